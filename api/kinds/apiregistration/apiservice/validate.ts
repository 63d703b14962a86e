/** Source: kube-aggregator pkg/apis/apiregistration/validation. */
import { type FieldError, invalid, notSupported, quote, required } from "../../../machinery/field.js";
import { isDNS1035Label, isDNS1123Subdomain, isValidPortNum, nameIsPathSegment } from "../../../machinery/names.js";
import type { APIService, APIServiceSpec } from "../../schema/api/apiregistration.v1.js";
import { validateObjectMeta, validateObjectMetaUpdate } from "../../validation/metadata.js";

const specOf = (object: APIService | undefined): Partial<APIServiceSpec> => object?.spec ?? {};

/** An APIService is named after its version and group, so a generated name is never valid. */
export function apiServiceName(name: string, _prefix: boolean, object?: APIService): string[] {
  const messages = nameIsPathSegment(name, false);
  if (messages.length > 0) return messages;
  const { version = "", group = "" } = specOf(object);
  return name === `${version}.${group}`
    ? []
    : [`must be \`spec.version+"."+spec.group\`: ${quote(`${version}.${group}`)}`];
}

/** Validates an APIService without `spec.service`, which the API server serves itself. */
function validateLocalBackend({ caBundle, insecureSkipTLSVerify }: Partial<APIServiceSpec>): FieldError[] {
  const errors: FieldError[] = [];
  const bytes = Buffer.from(caBundle ?? "", "base64").length;
  if (bytes > 0) errors.push(invalid("spec.caBundle", `${bytes} bytes`, "local APIServices may not have a caBundle"));
  if (insecureSkipTLSVerify)
    errors.push(invalid("spec.insecureSkipTLSVerify", true, "local APIServices may not have insecureSkipTLSVerify"));
  return errors;
}

function validateServiceBackend(
  service: NonNullable<APIServiceSpec["service"]>,
  { caBundle, insecureSkipTLSVerify }: Partial<APIServiceSpec>,
): FieldError[] {
  const errors: FieldError[] = [];
  if (!service.namespace) errors.push(required("spec.service.namespace"));
  if (!service.name) errors.push(required("spec.service.name"));
  const port = service.port ?? 0;
  const messages = isValidPortNum(port);
  if (messages.length > 0) errors.push(invalid("spec.service.port", port, `port is not valid: ${messages.join(", ")}`));
  if (insecureSkipTLSVerify && caBundle)
    errors.push(invalid("spec.insecureSkipTLSVerify", true, "may not be true if caBundle is present"));
  return errors;
}

export function validateAPIService(object: APIService): FieldError[] {
  const spec = specOf(object);
  const { group = "", version = "", groupPriorityMinimum = 0, versionPriority = 0, service } = spec;
  const errors: FieldError[] = [];
  if (group === "" && version !== "v1")
    errors.push(required("spec.group", "only v1 may have an empty group and it better be legacy kube"));
  if (group !== "") errors.push(...isDNS1123Subdomain(group).map((text) => invalid("spec.group", group, text)));
  errors.push(...isDNS1035Label(version).map((text) => invalid("spec.version", version, text)));
  if (groupPriorityMinimum <= 0 || groupPriorityMinimum > 20000)
    errors.push(invalid("spec.groupPriorityMinimum", groupPriorityMinimum, "must be positive and less than 20000"));
  if (versionPriority <= 0 || versionPriority > 1000)
    errors.push(invalid("spec.versionPriority", versionPriority, "must be positive and less than 1000"));

  const backendErrors = service ? validateServiceBackend(service, spec) : validateLocalBackend(spec);
  return [...errors, ...backendErrors];
}

export const validateAPIServiceUpdate = (object: APIService, old: APIService): FieldError[] => [
  ...validateObjectMetaUpdate(object.metadata, old.metadata),
  ...validateObjectMeta(object.metadata, false, (name, prefix) => apiServiceName(name, prefix, object)),
  ...validateAPIService(object),
];

const STATUSES = ["True", "False", "Unknown"];

export const validateAPIServiceStatusUpdate = (object: APIService, old: APIService): FieldError[] => [
  ...validateObjectMetaUpdate(object.metadata, old.metadata),
  ...(object.status?.conditions ?? []).flatMap(({ status = "" }, i) =>
    STATUSES.includes(status) ? [] : [notSupported(`status.conditions[${i}].status`, status, STATUSES)],
  ),
];
