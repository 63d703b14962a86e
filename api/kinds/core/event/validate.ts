/** Source: pkg/apis/core/validation/events.go: the lenient rules of core/v1. events.k8s.io/v1 has further rules. */
import { type FieldError, invalid, required } from "../../../machinery/field.js";
import { byteLength, isDNS1123Subdomain } from "../../../machinery/names.js";
import type { Event } from "../../schema/api/core.v1.js";
import { validateQualifiedName } from "../../validation/core.js";

const MAX_FIELD_BYTES = 128;
const MAX_MESSAGE_BYTES = 1024;

/**
 * Whether the Event's namespace is allowed for an Event about an object in `objectNamespace`, which is "" for a
 * cluster-scoped object.
 */
function isInAllowedNamespace(event: Event, objectNamespace: string): boolean {
  const namespace = event.metadata.namespace ?? "";
  if (event.eventTime) return objectNamespace !== "" || namespace === "default" || namespace === "kube-system";
  // A legacy Event must be in its object's namespace, or in "default" if the object is cluster-scoped.
  const allowedNamespaces = objectNamespace === "" ? ["", "default"] : [objectNamespace];
  return allowedNamespaces.includes(namespace);
}

/** Validates the fields that are checked only if the Event has an `eventTime`. */
function validateReportingFields(event: Event, reporterField: string): FieldError[] {
  const errors: FieldError[] = [];
  const checkLength = (field: string, value: string, limit: number): void => {
    if (byteLength(value) > limit) errors.push(invalid(field, "", `can have at most ${limit} characters`));
  };
  const checkRequired = (field: string, value: string): void => {
    if (value === "") errors.push(required(field));
    checkLength(field, value, MAX_FIELD_BYTES);
  };

  const reporter: string = event.reportingComponent ?? "";
  if (reporter === "") errors.push(required(reporterField));
  errors.push(...validateQualifiedName(reporter, reporterField));
  checkRequired("reportingInstance", event.reportingInstance ?? "");
  checkRequired("action", event.action ?? "");
  checkRequired("reason", event.reason ?? "");
  checkLength("message", event.message ?? "", MAX_MESSAGE_BYTES);
  return errors;
}

/**
 * Runs the validation that both Event API groups share. `reporterField` is the field's name in errors, which differs
 * between the groups.
 */
export function validateLegacyEvent(
  event: Event,
  reporterField: "reportingComponent" | "reportingController",
): FieldError[] {
  const errors: FieldError[] = [];
  const namespace = event.metadata.namespace ?? "";
  const objectNamespace: string = event.involvedObject?.namespace ?? "";
  if (!isInAllowedNamespace(event, objectNamespace))
    errors.push(invalid("involvedObject.namespace", objectNamespace, "does not match event.namespace"));
  if (event.eventTime) errors.push(...validateReportingFields(event, reporterField));
  return [...errors, ...isDNS1123Subdomain(namespace).map((text) => invalid("namespace", namespace, text))];
}
