/**
 * The status of flow schemas and priority levels: metadata cannot change, and condition types must be unique. Source:
 * pkg/registry/flowcontrol, pkg/apis/flowcontrol/validation.
 */
import { duplicate, type FieldError, printAsJson, required } from "../../machinery/field.js";
import type { FlowSchema, PriorityLevelConfiguration } from "../schema/api/flowcontrol.v1.js";
import { SPEC_AND_METADATA, statusView } from "../status.js";

export function validateFlowConditions(object: FlowSchema | PriorityLevelConfiguration): FieldError[] {
  const seen = new Set<string>();
  return (object.status?.conditions ?? []).flatMap(({ type = "" }, i) => {
    const path = `status.conditions[${i}].type`;
    const errors = seen.has(type) ? [duplicate(path, printAsJson(type))] : [];
    seen.add(type);
    return type === "" ? [...errors, required(path)] : errors;
  });
}

export const flowStatus = statusView({
  resetFields: SPEC_AND_METADATA,
  prepareForUpdate(object, old) {
    const { managedFields } = object.metadata;
    object.metadata = { ...old.metadata };
    if (managedFields) object.metadata.managedFields = managedFields;
    else delete object.metadata.managedFields;
  },
  validateUpdate: validateFlowConditions,
});
