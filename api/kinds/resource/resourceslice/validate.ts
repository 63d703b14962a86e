/** Validates the spec of a ResourceSlice. Source: pkg/apis/resource/validation ValidateResourceSlice and its update. */

import { type FieldError, invalid } from "../../../machinery/field.js";
import { internalEqual } from "../../core/pod/internal.js";
import type { Features } from "../../releases/types.js";
import type { Device, ResourcePool, ResourceSliceSpec } from "../../schema/api/resource.v1.js";
import { validateImmutableField, validateImmutableType } from "../../validation/metadata.js";
import { byName, validateList } from "../lists.js";
import { validateDriverName, validatePoolName } from "../names.js";
import { validateSkippedOperations } from "../selectors.js";
import { listValuesOf, validateCounterSets, validateDevice } from "./device.js";
import { validateSliceNodes } from "./nodes.js";

const MAX_COUNTER_SETS = 8;
const MAX_DEVICES = 128;
/** The reduced maximum of devices per slice. It applies if any device has taints, counters or lists, which take more space. */
const MAX_LARGE_DEVICES = 64;

type PartialSliceSpec = Partial<ResourceSliceSpec>;

const validatePool = (
  { name, resourceSliceCount: count = 0, generation = 0 }: Partial<ResourcePool>,
  path: string,
): FieldError[] => [
  ...validatePoolName(name, `${path}.name`),
  ...(count > 0 ? [] : [invalid(`${path}.resourceSliceCount`, count, "must be greater than zero")]),
  ...(generation >= 0 ? [] : [invalid(`${path}.generation`, generation, "must be greater than or equal to zero")]),
];

const validateSameOwner = (spec: PartialSliceSpec, old: PartialSliceSpec, path: string): FieldError[] => [
  ...validateImmutableField(spec.pool?.name ?? "", old.pool?.name ?? "", `${path}.pool.name`),
  ...validateImmutableField(spec.driver ?? "", old.driver ?? "", `${path}.driver`),
  ...validateImmutableType(spec.nodeName, old.nodeName, `${path}.nodeName`),
];

const isLarge = ({ taints, consumesCounters, attributes }: Device): boolean =>
  Boolean(taints?.length || consumesCounters?.length) || Object.values(attributes ?? {}).some(listValuesOf);

function validateDevices(
  spec: PartialSliceSpec,
  old: PartialSliceSpec | undefined,
  path: string,
  features: Features,
): FieldError[] {
  const isKept =
    features.StricterDeviceValidation &&
    old &&
    old.perDeviceNodeSelection === spec.perDeviceNodeSelection &&
    internalEqual("[]Device", spec.devices, old.devices);
  if (isKept) return [];
  // The list is reversed so that the first device of a name wins.
  const stored = new Map(old?.devices?.map((device) => [byName(device), device] as const).reverse());
  const max = spec.devices?.some(isLarge) ? MAX_LARGE_DEVICES : MAX_DEVICES;
  return validateList(spec.devices, path, { max, uniqueBy: byName }, (device, at) =>
    validateDevice(device, stored.get(byName(device)), spec, at, features),
  );
}

export function validateSliceSpec(
  spec: PartialSliceSpec,
  old: PartialSliceSpec | undefined,
  path: string,
  features: Features,
): FieldError[] {
  const isMixed = spec.devices && spec.sharedCounters;
  return [
    ...validateDriverName(spec.driver, `${path}.driver`),
    ...validatePool(spec.pool ?? {}, `${path}.pool`),
    ...(old ? validateSameOwner(spec, old, path) : []),
    ...validateSliceNodes(spec, path),
    ...(isMixed ? [invalid(path, "", "only one of `sharedCounters` or `devices` is allowed")] : []),
    ...validateDevices(spec, old, `${path}.devices`, features),
    ...validateCounterSets(spec.sharedCounters, "name", MAX_COUNTER_SETS, `${path}.sharedCounters`),
    ...validateSkippedOperations(spec.skipNodeOperations, `${path}.skipNodeOperations`),
  ];
}
