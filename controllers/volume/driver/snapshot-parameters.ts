/** The parameters that drivers accept from a VolumeSnapshotClass. Pure. */
import type { DriverParameters } from "./driver.js";
import { DriverError, type GrpcCode } from "./errors.js";

interface SnapshotParameters {
  /** The accepted parameter names, in lower case because drivers ignore case. */
  readonly accepted: readonly string[];
  /** Any parameter with this prefix is accepted too. */
  readonly prefix?: string;
  readonly code: GrpcCode;
  readonly formatError: (name: string) => string;
}

/** Throws for the first parameter that the driver does not know. */
export function checkSnapshotParameters(
  { accepted, prefix, code, formatError }: SnapshotParameters,
  parameters: DriverParameters,
): void {
  const isAccepted = (name: string): boolean =>
    accepted.includes(name.toLowerCase()) || (prefix !== undefined && name.startsWith(prefix));
  const unknown = Object.keys(parameters).find((name) => !isAccepted(name));
  if (unknown !== undefined) throw new DriverError(code, formatError(unknown));
}

const splitNames = (names: string): string[] => names.split(" ");

/** Source: aws-ebs-csi-driver pkg/driver/controller.go CreateSnapshot. */
export const EBS_SNAPSHOTS: SnapshotParameters = {
  accepted: splitNames(
    "fastsnapshotrestoreavailabilityzones outpostarn lockmode lockduration lockexpirationdate lockcooloffperiod",
  ),
  prefix: "tagSpecification",
  code: "InvalidArgument",
  formatError: (name) => `Invalid parameter key ${name} for CreateSnapshot`,
};

/** Source: gcp-compute-persistent-disk-csi-driver pkg/parameters ExtractAndDefaultSnapshotParameters. */
export const GCE_DISK_SNAPSHOTS: SnapshotParameters = {
  accepted: splitNames("storage-locations snapshot-type image-family labels resource-tags"),
  code: "InvalidArgument",
  formatError: (name) => `Invalid snapshot parameters: parameters contains invalid option "${name}"`,
};

/** Source: azuredisk-csi-driver pkg/azuredisk/controllerserver.go CreateSnapshot. */
export const AZURE_DISK_SNAPSHOTS: SnapshotParameters = {
  accepted: splitNames(
    "tags incremental resourcegroup location useragent subscriptionid dataaccessauthmode networkaccesspolicy publicnetworkaccess tagvaluedelimiter instantaccessdurationminutes",
  ),
  code: "Internal",
  formatError: (name) => `AzureDisk - invalid option ${name} in VolumeSnapshotClass`,
};
