/** Source: pkg/apis/networking/validation ValidateIngressCreate, ValidateIngressUpdate, ValidateIngressStatusUpdate. */
import { type FieldError, invalid, notSupported, required } from "../../../machinery/field.js";
import { isValidIPForLegacyField, parseIPSloppy } from "../../../machinery/ip.js";
import {
  isDNS1123Label,
  isDNS1123Subdomain,
  isValidPortName,
  isValidPortNum,
  isWildcardDNS1123Subdomain,
  nameIsDNSSubdomain,
} from "../../../machinery/names.js";
import type { TypedLocalObjectReference } from "../../schema/api/core.v1.js";
import type {
  HTTPIngressPath,
  Ingress,
  IngressBackend,
  IngressLoadBalancerIngress,
  IngressRule,
  IngressSpec,
  IngressTLS,
} from "../../schema/api/networking.v1.js";
import { validateDNS1123Subdomain, validatePathSegment, validateRequired } from "../../validation/core.js";
import { validateKubeObjectMeta, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";

export const CLASS_ANNOTATION = "kubernetes.io/ingress.class";
const PATH_TYPES = ["Exact", "ImplementationSpecific", "Prefix"];
const BAD_SEQUENCES = ["//", "/./", "/../", "%2f", "%2F"];
const BAD_SUFFIXES = ["/..", "/."];

const toFieldErrors = (field: string, value: string, messages: readonly string[]): FieldError[] =>
  messages.map((text) => invalid(field, value, text));
const validateHost = (name: string, field: string): FieldError[] =>
  toFieldErrors(field, name, name.includes("*") ? isWildcardDNS1123Subdomain(name) : isDNS1123Subdomain(name));

/** Validates a reference to an object in the same namespace. Source: validateIngressTypedLocalObjectReference. */
function validateReference(ref: TypedLocalObjectReference, field: string): FieldError[] {
  const group = ref.apiGroup ?? undefined;
  return [
    ...(group === undefined ? [] : validateDNS1123Subdomain(group, `${field}.apiGroup`)),
    ...validatePathSegment(ref.kind, `${field}.kind`),
    ...validatePathSegment(ref.name, `${field}.name`),
  ];
}

function validateBackend(backend: IngressBackend | undefined, field: string): FieldError[] {
  const { service, resource } = backend ?? {};
  if (service && resource) return [invalid(field, "", "cannot set both resource and service backends")];
  if (resource) return validateReference(resource, `${field}.resource`);
  if (!service) return [invalid(field, "", "resource or service backend is required")];

  const fieldPath = `${field}.service`;
  const errors = validateRequired(service.name, isDNS1123Label, `${fieldPath}.name`);
  const { name, number } = service.port ?? {};
  if (name && number) return [...errors, invalid(field, "", "cannot set both port name & port number")];
  if (name) return [...errors, ...toFieldErrors(`${fieldPath}.port.name`, name, isValidPortName(name))];
  if (number)
    return [...errors, ...isValidPortNum(number).map((text) => invalid(`${fieldPath}.port.number`, number, text))];
  return [...errors, required(field, "port name or number is required")];
}

function validatePathText(path: string, type: string, field: string): FieldError[] {
  const relativePathErrors = path.startsWith("/") ? [] : [invalid(field, path, "must be an absolute path")];
  if (type === "ImplementationSpecific") return path ? relativePathErrors : [];
  return [
    ...relativePathErrors,
    ...BAD_SEQUENCES.filter((bad) => path.includes(bad)).map((bad) =>
      invalid(field, path, `must not contain '${bad}'`),
    ),
    ...BAD_SUFFIXES.filter((bad) => path.endsWith(bad)).map((bad) => invalid(field, path, `cannot end with '${bad}'`)),
  ];
}

function validatePath(path: HTTPIngressPath, field: string): FieldError[] {
  const type = path.pathType ?? undefined;
  if (type === undefined) return [required(`${field}.pathType`, "pathType must be specified")];
  return [
    ...(PATH_TYPES.includes(type)
      ? validatePathText(path.path ?? "", type, `${field}.path`)
      : [notSupported(`${field}.pathType`, type, PATH_TYPES)]),
    ...validateBackend(path.backend, `${field}.backend`),
  ];
}

function validateRuleValue(rule: IngressRule, field: string): FieldError[] {
  if (!rule.http) return [];
  const paths: readonly HTTPIngressPath[] = rule.http.paths ?? [];
  if (paths.length === 0) return [required(`${field}.http.paths`)];
  return paths.flatMap((path, i) => validatePath(path, `${field}.http.paths[${i}]`));
}

/** Options that let an update keep invalid values of the stored Ingress. */
interface IngressValidationOptions {
  readonly allowInvalidSecretNames: boolean;
  readonly allowInvalidWildcardRules: boolean;
}
const STRICT: IngressValidationOptions = { allowInvalidSecretNames: false, allowInvalidWildcardRules: false };

function optionsForUpdate(old: IngressSpec | undefined): IngressValidationOptions {
  return {
    allowInvalidSecretNames: (old?.tls ?? []).some(
      (tls) => tls.secretName && nameIsDNSSubdomain(tls.secretName, false).length > 0,
    ),
    allowInvalidWildcardRules: (old?.rules ?? []).some(
      (rule) => rule.host?.includes("*") && validateRuleValue(rule, "").length > 0,
    ),
  };
}

function validateRule(rule: IngressRule, field: string, options: IngressValidationOptions): FieldError[] {
  const name = rule.host ?? "";
  const errors: FieldError[] = [];
  if (name) {
    if (parseIPSloppy(name)) errors.push(invalid(`${field}.host`, name, "must be a DNS name, not an IP address"));
    errors.push(...validateHost(name, `${field}.host`));
  }
  const skipsPaths = options.allowInvalidWildcardRules && name.includes("*");
  return skipsPaths ? errors : [...errors, ...validateRuleValue(rule, field)];
}

const validateTLS = (tls: IngressTLS, field: string, options: IngressValidationOptions): FieldError[] => [
  ...(tls.hosts ?? []).flatMap((name, i) => validateHost(name, `${field}.hosts[${i}]`)),
  ...(tls.secretName && !options.allowInvalidSecretNames
    ? validateDNS1123Subdomain(tls.secretName, `${field}.secretName`)
    : []),
];

function validateSpec(spec: IngressSpec, options: IngressValidationOptions): FieldError[] {
  const { rules = [], tls = [], defaultBackend } = spec;
  const className = spec.ingressClassName ?? undefined;
  return [
    ...(rules.length === 0 && !defaultBackend
      ? [invalid("spec", spec.rules ?? null, "either `defaultBackend` or `rules` must be specified")]
      : []),
    ...(defaultBackend ? validateBackend(defaultBackend, "spec.defaultBackend") : []),
    ...rules.flatMap((rule, i) => validateRule(rule, `spec.rules[${i}]`, options)),
    ...tls.flatMap((entry, i) => validateTLS(entry, `spec.tls[${i}]`, options)),
    ...(className === undefined ? [] : validateDNS1123Subdomain(className, "spec.ingressClassName")),
  ];
}

export function validateIngress(object: Ingress): FieldError[] {
  const errors = validateSpec(object.spec ?? {}, STRICT);
  const annotation = object.metadata.annotations?.[CLASS_ANNOTATION];
  const className = object.spec?.ingressClassName ?? undefined;
  if (annotation !== undefined && className !== undefined && annotation !== className)
    errors.push(
      invalid(`annotations.${CLASS_ANNOTATION}`, annotation, "must match `ingressClassName` when both are specified"),
    );
  return errors;
}

export const validateIngressUpdate = (object: Ingress, old: Ingress): FieldError[] => [
  ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  ...validateKubeObjectMeta(object.metadata, true, nameIsDNSSubdomain),
  ...validateSpec(object.spec ?? {}, optionsForUpdate(old.spec)),
];

/** Returns the load balancer's addresses in the status of an Ingress. */
export const loadBalancerIngress = (object: Ingress): readonly IngressLoadBalancerIngress[] =>
  object.status?.loadBalancer?.ingress ?? [];

/** `oldIPs` are the stored addresses, which stay valid even if they fail the strict IP syntax. */
function validateLoadBalancerAddress(
  { ip, hostname }: IngressLoadBalancerIngress,
  path: string,
  oldIPs: readonly string[],
): FieldError[] {
  const errors: FieldError[] = [];
  if (ip) errors.push(...isValidIPForLegacyField(`${path}.ip`, ip, true, oldIPs));
  if (hostname) {
    errors.push(...validateDNS1123Subdomain(hostname, `${path}.hostname`));
    if (parseIPSloppy(hostname))
      errors.push(invalid(`${path}.hostname`, hostname, "must be a DNS name, not an IP address"));
  }
  return errors;
}

export function validateIngressStatusUpdate(object: Ingress, old: Ingress): FieldError[] {
  const oldIPs = loadBalancerIngress(old).flatMap(({ ip }) => ip || []);
  return [
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...loadBalancerIngress(object).flatMap((address, i) =>
      validateLoadBalancerAddress(address, `status.loadBalancer.ingress[${i}]`, oldIPs),
    ),
  ];
}
