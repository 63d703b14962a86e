/** Validates how a slice, or one of its devices, selects its nodes. Source: pkg/apis/resource/validation. */

import { type FieldError, invalid, required } from "../../../machinery/field.js";
import { showInternal } from "../../core/pod/internal.js";
import { validateNodeSelector } from "../../core/pod/scheduling.js";
import { onlyWithFeature } from "../../releases/revised-errors.js";
import type { NodeSelector } from "../../schema/api/core.v1.js";
import type { Device, ResourceSliceSpec } from "../../schema/api/resource.v1.js";
import { isPresent } from "../../validation/each.js";
import { validateNodeName } from "../names.js";

const FIELDS = ["nodeName", "nodeSelector", "allNodes", "perDeviceNodeSelection"] as const;
type DeviceNodeChoice = Pick<ResourceSliceSpec, (typeof FIELDS)[number]>;

const SLICE_ONE_OF = "exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required";
const DEVICE_ONE_OF =
  "exactly one of `nodeName`, `nodeSelector`, or `allNodes` is required when `perDeviceNodeSelection` is set to true in the ResourceSlice spec";
const NOT_PER_DEVICE =
  "`nodeName`, `nodeSelector` and `allNodes` can only be set if `perDeviceNodeSelection` is set to true in the ResourceSlice spec";

function validateSingleTerm({ nodeSelectorTerms: terms }: NodeSelector, path: string): FieldError[] {
  if (terms?.length === 1) return [];
  const value = showInternal("[]NodeSelectorTerm", terms);
  return [invalid(`${path}.nodeSelectorTerms`, value, "must have exactly one node selector term")];
}

const FOR_SLICE = {
  emptyName: "must be either unset or set to a non-empty string",
  none: SLICE_ONE_OF,
  several: `${SLICE_ONE_OF}, but multiple fields are set`,
  termRule: validateSingleTerm,
};
const FOR_DEVICE: typeof FOR_SLICE = {
  emptyName: "must not be empty",
  none: DEVICE_ONE_OF,
  several: DEVICE_ONE_OF,
  termRule: (selector, path) => onlyWithFeature("StricterDeviceValidation", validateSingleTerm(selector, path)),
};

function validateChoice(
  owner: DeviceNodeChoice,
  { emptyName, none, several, termRule }: typeof FOR_SLICE,
  path: string,
): FieldError[] {
  const errors = FIELDS.flatMap((field) => {
    const value = owner[field];
    if (!isPresent(value) || value === true) return [];
    const at = `${path}.${field}`;
    if (value === false) return [invalid(at, value, "must be either unset or set to true")];
    if (typeof value === "object") return [...validateNodeSelector(value, false, at), ...termRule(value, at)];
    return value ? validateNodeName(value, at) : [invalid(at, value, emptyName)];
  });
  const chosen = FIELDS.filter((field) => owner[field]).map((field) => `\`${field}\``);
  if (chosen.length === 1) return errors;
  return [...errors, chosen.length === 0 ? required(path, none) : invalid(path, `{${chosen.join(", ")}}`, several)];
}

export const validateSliceNodes = (slice: DeviceNodeChoice, path: string): FieldError[] =>
  validateChoice(slice, FOR_SLICE, path);

export function validateDeviceNodes(device: Device, slice: DeviceNodeChoice, path: string): FieldError[] {
  if (slice.perDeviceNodeSelection) return validateChoice(device, FOR_DEVICE, path);
  return isPresent(device.nodeName ?? device.nodeSelector ?? device.allNodes)
    ? [invalid(path, null, NOT_PER_DEVICE)]
    : [];
}
