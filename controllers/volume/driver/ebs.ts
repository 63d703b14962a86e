/** Validates requests as the EBS driver and EC2 do. Pure. Source: aws-ebs-csi-driver pkg/driver/controller.go. */
import { quote } from "../../../api/machinery/field.js";
import type { DriverParameters } from "./driver.js";
import { DriverError } from "./errors.js";

/** The string-valued parameters, in lower case because the driver ignores case. */
const TEXT_PARAMETERS: ReadonlySet<string> = new Set(
  `fstype type encrypted kmskeyid allowautoiopspergbincrease allowautoiopsincreaseonmodify blockexpress blocksize
  inodesize bytesperinode numberofinodes ext4bigalloc ext4clustersize ext4encryptionsupport
  blockattachuntilinitialized`.split(/\s+/),
);
const INTEGER_PARAMETERS = ["iops", "iopsPerGB", "throughput", "volumeInitializationRate"];

/** Throws for the first parameter of a StorageClass that CreateVolume does not accept. */
export function checkEbsParameters(parameters: DriverParameters): void {
  for (const [key, value] of Object.entries(parameters)) {
    const integerParameter = INTEGER_PARAMETERS.find((name) => name.toLowerCase() === key.toLowerCase());
    if (integerParameter && !/^[+-]?\d+$/.test(value))
      throw new DriverError(
        "InvalidArgument",
        `Could not parse invalid ${integerParameter}: strconv.ParseInt: parsing ${quote(value)}: invalid syntax`,
      );
    if (!integerParameter && !TEXT_PARAMETERS.has(key.toLowerCase()) && !key.startsWith("tagSpecification"))
      throw new DriverError("InvalidArgument", `Invalid parameter key ${key} for CreateVolume`);
  }
}

/** The largest volume of each type, in GiB. */
const MAX_GIB: ReadonlyMap<string, number> = new Map(
  Object.entries({ standard: 1024, gp2: 16_384, io1: 16_384, st1: 16_384, sc1: 16_384 }),
);
/** The limit for io2 and for the default type, gp3. */
const DEFAULT_MAX_GIB = 65_536;

const VOLUME_TYPES: ReadonlySet<string> = new Set([...MAX_GIB.keys(), "gp3", "io2"]);

const typeOf = (parameters: DriverParameters): string =>
  Object.entries(parameters).findLast(([key]) => key.toLowerCase() === "type")?.[1] || "gp3";

/** EC2's error for a volume type that does not exist. The message says "creation" even for a modification. */
function typeError(operation: string, parameters: DriverParameters): string | undefined {
  const type = typeOf(parameters);
  if (VOLUME_TYPES.has(type.toLowerCase())) return undefined;
  return `operation error EC2: ${operation}, api error UnknownVolumeType: Unsupported volume type '${type}' for volume creation.`;
}

const invalidModification = (handle: string, error: string): DriverError =>
  new DriverError(
    "InvalidArgument",
    `Could not modify volume (invalid argument) ${quote(handle)}: invalid argument: ${error}`,
  );

export function checkEbsModify(handle: string, parameters: DriverParameters): void {
  const error = typeError("ModifyVolume", parameters);
  if (error) throw invalidModification(handle, error);
}

/** EC2's error for a volume that is too large for its type; undefined if it fits. */
function sizeError(operation: string, bytes: number, parameters: DriverParameters): string | undefined {
  const sizeGiB = Math.ceil(bytes / 2 ** 30);
  const maxGiB = MAX_GIB.get(typeOf(parameters).toLowerCase()) ?? DEFAULT_MAX_GIB;
  if (sizeGiB <= maxGiB) return undefined;
  return `operation error EC2: ${operation}, api error InvalidParameterValue: Volume of ${sizeGiB}GiB is too large; maximum is ${maxGiB}GiB.`;
}

export function checkEbsCreate(name: string, bytes: number, parameters: DriverParameters): void {
  const error = typeError("CreateVolume", parameters) ?? sizeError("CreateVolume", bytes, parameters);
  if (error)
    throw new DriverError("Aborted", `Could not create volume "${name}": could not create volume in EC2: ${error}`);
}

/**
 * Throws if the new size is too large. The driver uses the gRPC code Internal, which the resizer treats as retryable.
 * The resizer therefore keeps retrying until the user lowers the request.
 */
export function checkEbsExpandSize(handle: string, bytes: number, parameters: DriverParameters): void {
  const error = sizeError("ModifyVolume", bytes, parameters);
  if (!error) return;
  const cause = invalidModification(handle, error);
  throw new DriverError("Internal", `Could not resize volume ${quote(handle)}: ${cause.message}`);
}
