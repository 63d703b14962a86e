/**
 * A claim's status: its allocation, the pods that use it, and the drivers' reports about its devices. Sources:
 * pkg/registry/resource/resourceclaim, pkg/apis/resource/validation.
 */

import {
  type FieldError,
  forbidden,
  invalid,
  PrintedValue,
  quote,
  required,
  tooMany,
} from "../../../machinery/field.js";
import { goJson } from "../../../machinery/go-json.js";
import { ipText, parseCIDRSloppy } from "../../../machinery/ip.js";
import { internalEqual, showInternal } from "../../core/pod/internal.js";
import { validateNodeSelector } from "../../core/pod/scheduling.js";
import type { Features, Release } from "../../releases/types.js";
import type {
  AllocatedDeviceStatus,
  AllocationResult,
  ResourceClaim,
  ResourceClaimConsumerReference,
} from "../../schema/api/resource.v1.js";
import { validateOneOf } from "../../validation/core.js";
import { isPresent, validateEach } from "../../validation/each.js";
import { FIELD_IS_IMMUTABLE, validateConditions, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";
import { MAX_CONFIGURATIONS, MAX_REQUESTS, RequestReferences } from "../claim-spec.js";
import { validateList } from "../lists.js";
import {
  validateCapacityNames,
  validateDriverName,
  validateLabelLike,
  validateMaxBytes,
  validatePoolName,
  validateUID,
} from "../names.js";
import {
  validateBindingConditions,
  validateConfiguration,
  validateRawObject,
  validateSkippedOperations,
  validateToleration,
} from "../selectors.js";

const MAX_CONSUMERS = 256;
const MAX_DEVICE_CONDITIONS = 8;
const MAX_DATA_BYTES = 10 * 1024;
const MAX_INTERFACE_NAME_BYTES = 256;
const MAX_HARDWARE_ADDRESS_BYTES = 128;
const MAX_IPS = 16;
/** Where the configuration of an allocation can come from. */
const SOURCES = ["FromClaim", "FromClass"];
/** The name of upstream's internal Go type, by which allocations are compared and printed. */
const ALLOCATION_TYPE = "AllocationResult";

/**
 * Identifies a device in allocation results and device statuses. `shareID` is set if several claims share the device.
 */
interface DeviceName {
  readonly driver: string;
  readonly pool: string;
  readonly device: string;
  readonly shareID?: string;
}

/** Serializes a device ID like Go's structured.SharedDeviceID, for use as a map key and in errors. */
const deviceID = ({ driver = "", pool = "", device = "", shareID = "" }: DeviceName): string =>
  goJson({ Driver: driver, Pool: pool, Device: device, ShareID: shareID });

const allocatedIDs = ({ status }: ResourceClaim): Set<string> =>
  new Set(status?.allocation?.devices?.results?.map(deviceID));

/** Removes the drivers' reports about the devices that an update takes from the claim. */
export function dropDeallocatedDevices(object: ResourceClaim, old: ResourceClaim): void {
  const { status } = object;
  if (!status?.devices) return;
  const released = allocatedIDs(old);
  for (const id of allocatedIDs(object)) released.delete(id);
  status.devices = status.devices.filter((report) => !released.has(deviceID(report)));
  if (status.devices.length === 0) delete status.devices;
}

/**
 * Validates that an address with a prefix length is in canonical form. Source: apimachinery util/validation
 * IsValidInterfaceAddress.
 */
function validateInterfaceAddress(value: string, path: string): FieldError[] {
  const cidr = parseCIDRSloppy(value);
  if (!cidr)
    return [invalid(path, value, "must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)")];
  // For an IPv4-mapped IPv6 address, subtract the 96 bits that precede the IPv4 part.
  const length = cidr.ip.is4 && cidr.prefixLength > 32 ? cidr.prefixLength - 96 : cidr.prefixLength;
  const canonical = `${ipText(cidr.ip)}/${length}`;
  return value === canonical ? [] : [invalid(path, value, `must be in canonical form (${quote(canonical)})`)];
}

const consumerKey = (consumer: ResourceClaimConsumerReference): string =>
  JSON.stringify([consumer.apiGroup ?? "", consumer.resource ?? "", consumer.name ?? "", consumer.uid ?? ""]);

/**
 * Validates the consumers of a claim: they need an allocation, and a claim that is being deleted accepts no new ones.
 */
function validateReservations(object: ResourceClaim, old: ResourceClaim): FieldError[] {
  const consumers: ResourceClaimConsumerReference[] = object.status?.reservedFor ?? [];
  if (consumers.length === 0) return [];
  if (!object.status?.allocation)
    return [forbidden("status.reservedFor", "may not be specified when `allocated` is not set")];
  if (!object.metadata.deletionTimestamp) return [];
  const oldConsumers = new Set((old.status?.reservedFor ?? []).map(consumerKey));
  if (consumers.every((consumer) => oldConsumers.has(consumerKey(consumer)))) return [];
  return [
    forbidden(
      "status.reservedFor",
      "new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set",
    ),
  ];
}

const validateDeviceName = ({ driver, pool, device }: DeviceName, path: string): FieldError[] => [
  ...validateDriverName(driver, `${path}.driver`),
  ...validatePoolName(pool, `${path}.pool`),
  ...validateLabelLike(device, `${path}.device`),
];

const validateShare = ({ shareID }: DeviceName, path: string): FieldError[] =>
  isPresent(shareID) ? validateUID(shareID, `${path}.shareID`) : [];

function validateReportContent(
  { conditions, data, networkData: network }: AllocatedDeviceStatus,
  path: string,
): FieldError[] {
  const count = conditions?.length ?? 0;
  return [
    ...(count > MAX_DEVICE_CONDITIONS ? [tooMany(`${path}.conditions`, count, MAX_DEVICE_CONDITIONS)] : []),
    ...validateConditions(conditions ?? [], `${path}.conditions`),
    ...(isPresent(data) ? validateRawObject(data, `${path}.data`, MAX_DATA_BYTES) : []),
    ...validateMaxBytes(network?.interfaceName, MAX_INTERFACE_NAME_BYTES, `${path}.networkData.interfaceName`),
    ...validateMaxBytes(network?.hardwareAddress, MAX_HARDWARE_ADDRESS_BYTES, `${path}.networkData.hardwareAddress`),
    ...validateList(
      network?.ips,
      `${path}.networkData.ips`,
      { max: MAX_IPS, uniqueBy: String },
      validateInterfaceAddress,
    ),
  ];
}

function validateReports(claim: ResourceClaim): FieldError[] {
  if (!claim.status?.devices) return [];
  const allocated = allocatedIDs(claim);
  const printID = (report: DeviceName): PrintedValue => new PrintedValue(deviceID(report));
  return validateList(claim.status.devices, "status.devices", { uniqueBy: printID }, (report, at) => [
    ...validateDeviceName(report, at),
    ...validateShare(report, at),
    ...(allocated.has(deviceID(report))
      ? []
      : [invalid(at, printID(report), "must be an allocated device in the claim")]),
    ...validateReportContent(report, at),
  ]);
}

/** An allocation is validated when it is set. After that, it can only be removed. */
function validateAllocation(
  { spec, status }: ResourceClaim,
  stored: AllocationResult | undefined,
  features: Features,
): FieldError[] {
  const path = "status.allocation";
  const allocation = status?.allocation;
  if (!allocation || (stored && internalEqual(ALLOCATION_TYPE, allocation, stored))) return [];
  if (stored) return [invalid(path, showInternal(ALLOCATION_TYPE, allocation), FIELD_IS_IMMUTABLE)];

  const { devices, nodeSelector } = allocation;
  const references = new RequestReferences(spec);
  return [
    ...validateList(devices?.results, `${path}.devices.results`, { max: MAX_REQUESTS }, (result, at) => [
      ...references.validate(result.request ?? "", `${at}.request`),
      ...validateDeviceName(result, at),
      ...validateBindingConditions(result, at),
      ...validateSkippedOperations(result.skipNodeOperations, `${at}.skipNodeOperations`),
      ...validateCapacityNames(result.consumedCapacity, `${at}.consumedCapacity`),
      ...(features.RevisedDeviceValidation
        ? validateEach(result.tolerations, `${at}.tolerations`, validateToleration)
        : []),
      ...validateShare(result, at),
    ]),
    ...validateList(
      devices?.config,
      `${path}.devices.config`,
      { max: MAX_CONFIGURATIONS * SOURCES.length },
      (entry, at) => [
        ...validateOneOf(entry.source, SOURCES, `${at}.source`),
        ...references.validateScope(entry, at),
        ...validateConfiguration(entry, at),
      ],
    ),
    ...(nodeSelector ? validateNodeSelector(nodeSelector, false, `${path}.nodeSelector`) : []),
  ];
}

const validateConsumer = (consumer: ResourceClaimConsumerReference, path: string): FieldError[] =>
  (["resource", "name", "uid"] as const)
    .filter((field) => !consumer[field])
    .map((field) => required(`${path}.${field}`));

export const validateClaimStatusUpdate = (
  object: ResourceClaim,
  old: ResourceClaim,
  { features }: Release,
): FieldError[] => [
  ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  ...validateList(
    object.status?.reservedFor,
    "status.reservedFor",
    { max: MAX_CONSUMERS, uniqueBy: ({ uid }) => uid ?? "" },
    validateConsumer,
  ),
  ...validateReports(object),
  ...validateReservations(object, old),
  ...validateAllocation(object, old.status?.allocation, features),
];
