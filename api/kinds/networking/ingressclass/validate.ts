/** Source: pkg/apis/networking/validation ValidateIngressClass(Update). */
import { type FieldError, forbidden, notSupportedText, required, tooLong } from "../../../machinery/field.js";
import { byteLength, isDomainPrefixedPath, nameIsDNSSubdomain } from "../../../machinery/names.js";
import type { IngressClass, IngressClassParametersReference } from "../../schema/api/networking.v1.js";
import { validateDNS1123Label, validateDNS1123Subdomain, validatePathSegment } from "../../validation/core.js";
import {
  validateImmutableField,
  validateKubeObjectMeta,
  validateKubeObjectMetaUpdate,
} from "../../validation/metadata.js";

const MAX_CONTROLLER_LENGTH = 250;
const SCOPES = ["Cluster", "Namespace"];
const PARAMETERS_PATH = "spec.parameters";

function validateScope(parameters: IngressClassParametersReference): FieldError[] {
  const scope = parameters.scope ?? undefined;
  const namespace = parameters.namespace ?? undefined;
  const namespacePath = `${PARAMETERS_PATH}.namespace`;
  if (scope === undefined) return [required(`${PARAMETERS_PATH}.scope`)];
  if (!SCOPES.includes(scope)) return [notSupportedText(`${PARAMETERS_PATH}.scope`, scope, SCOPES)];
  if (scope === "Cluster")
    return namespace === undefined ? [] : [forbidden(namespacePath, "`parameters.scope` is set to 'Cluster'")];
  return namespace === undefined
    ? [required(namespacePath, "`parameters.scope` is set to 'Namespace'")]
    : validateDNS1123Label(namespace, namespacePath);
}

function validateParameters(parameters: IngressClassParametersReference | undefined): FieldError[] {
  if (!parameters) return [];
  const group = parameters.apiGroup ?? undefined;
  return [
    ...(group === undefined ? [] : validateDNS1123Subdomain(group, `${PARAMETERS_PATH}.apiGroup`)),
    ...validatePathSegment(parameters.kind, `${PARAMETERS_PATH}.kind`),
    ...validatePathSegment(parameters.name, `${PARAMETERS_PATH}.name`),
    ...validateScope(parameters),
  ];
}

export function validateIngressClass(object: IngressClass): FieldError[] {
  const controller: string = object.spec?.controller ?? "";
  return [
    ...(byteLength(controller) > MAX_CONTROLLER_LENGTH ? [tooLong("spec.controller", MAX_CONTROLLER_LENGTH)] : []),
    ...isDomainPrefixedPath("spec.controller", controller),
    ...validateParameters(object.spec?.parameters ?? undefined),
  ];
}

export const validateIngressClassUpdate = (object: IngressClass, old: IngressClass): FieldError[] => [
  ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  ...validateImmutableField(object.spec?.controller ?? "", old.spec?.controller ?? "", "spec.controller"),
  ...validateKubeObjectMeta(object.metadata, false, nameIsDNSSubdomain),
  ...validateIngressClass(object),
];
