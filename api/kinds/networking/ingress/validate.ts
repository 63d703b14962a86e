/**
 * Validates Ingresses.
 * Source: pkg/apis/networking/validation ValidateIngressCreate, ValidateIngressUpdate, ValidateIngressStatusUpdate.
 */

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
import type {
  HTTPIngressPath,
  Ingress,
  IngressBackend,
  IngressLoadBalancerIngress,
  IngressRule,
  IngressSpec,
  ServiceBackendPort,
} from "../../schema/api/networking.v1.js";
import { validateDNS1123Subdomain, validatePathSegment, validateRequired } from "../../validation/core.js";
import { isPresent, validateEach } from "../../validation/each.js";
import { validateKubeObjectMeta, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";

export const CLASS_ANNOTATION = "kubernetes.io/ingress.class";
const PATH_TYPES = ["Exact", "ImplementationSpecific", "Prefix"];
const BAD_SEQUENCES = ["//", "/./", "/../", "%2f", "%2F"];
const BAD_SUFFIXES = ["/..", "/."];

const toFieldErrors = (field: string, value: string, messages: readonly string[]): FieldError[] =>
  messages.map((text) => invalid(field, value, text));
const validateHost = (name: string, field: string): FieldError[] =>
  toFieldErrors(field, name, name.includes("*") ? isWildcardDNS1123Subdomain(name) : isDNS1123Subdomain(name));

const validateOptionalSubdomain = (name: string | undefined, path: string): FieldError[] =>
  isPresent(name) ? validateDNS1123Subdomain(name, path) : [];

function validateBackendPort({ name, number }: ServiceBackendPort, backendPath: string): FieldError[] {
  if (!name && !number) return [required(backendPath, "port name or number is required")];
  if (name && number) return [invalid(backendPath, "", "cannot set both port name & port number")];
  return name
    ? validateRequired(name, isValidPortName, `${backendPath}.service.port.name`)
    : validateRequired(number, isValidPortNum, `${backendPath}.service.port.number`);
}

function validateBackend({ service, resource }: IngressBackend, path: string): FieldError[] {
  if (service && !resource)
    return [
      ...validateRequired(service.name, isDNS1123Label, `${path}.service.name`),
      ...validateBackendPort(service.port ?? {}, path),
    ];
  if (resource && !service)
    return [
      ...validateOptionalSubdomain(resource.apiGroup, `${path}.resource.apiGroup`),
      ...validatePathSegment(resource.kind, `${path}.resource.kind`),
      ...validatePathSegment(resource.name, `${path}.resource.name`),
    ];
  const text = service ? "cannot set both resource and service backends" : "resource or service backend is required";
  return [invalid(path, "", text)];
}

function urlPathFaults({ path = "", pathType }: HTTPIngressPath): string[] {
  const faults = path.startsWith("/") ? [] : ["must be an absolute path"];
  if (pathType === "ImplementationSpecific") return path ? faults : [];
  return [
    ...faults,
    ...BAD_SEQUENCES.filter((text) => path.includes(text)).map((text) => `must not contain '${text}'`),
    ...BAD_SUFFIXES.filter((text) => path.endsWith(text)).map((text) => `cannot end with '${text}'`),
  ];
}

function validateRoutes({ http }: IngressRule, path: string): FieldError[] {
  if (http && !http.paths?.length) return [required(`${path}.http.paths`)];
  return validateEach(http?.paths, `${path}.http.paths`, (route, at) => {
    if (!isPresent(route.pathType)) return [required(`${at}.pathType`, "pathType must be specified")];
    const matchErrors = PATH_TYPES.includes(route.pathType)
      ? toFieldErrors(`${at}.path`, route.path ?? "", urlPathFaults(route))
      : [notSupported(`${at}.pathType`, route.pathType, PATH_TYPES)];
    return [...matchErrors, ...validateBackend(route.backend ?? {}, `${at}.backend`)];
  });
}

function validateRuleHost({ host }: IngressRule, path: string): FieldError[] {
  if (!host) return [];
  return [
    ...(parseIPSloppy(host) ? [invalid(path, host, "must be a DNS name, not an IP address")] : []),
    ...validateHost(host, path),
  ];
}

const hasWildcard = ({ host }: IngressRule): boolean => host?.includes("*") ?? false;

function validateSpec(
  { defaultBackend, rules, tls, ingressClassName }: IngressSpec = {},
  stored?: IngressSpec,
): FieldError[] {
  // Two checks are waived for an Ingress that already fails them.
  const waivesWildcardRoutes = stored?.rules?.some((rule) => hasWildcard(rule) && validateRoutes(rule, "").length > 0);
  const waivesSecretNames = stored?.tls?.some(
    ({ secretName }) => secretName && isDNS1123Subdomain(secretName).length > 0,
  );
  const isEmpty = !defaultBackend && !rules?.length;
  return [
    ...(isEmpty ? [invalid("spec", rules, "either `defaultBackend` or `rules` must be specified")] : []),
    ...(defaultBackend ? validateBackend(defaultBackend, "spec.defaultBackend") : []),
    ...validateEach(rules, "spec.rules", (rule, at) => [
      ...validateRuleHost(rule, `${at}.host`),
      ...(waivesWildcardRoutes && hasWildcard(rule) ? [] : validateRoutes(rule, at)),
    ]),
    ...validateEach(tls, "spec.tls", ({ hosts, secretName }, at) => [
      ...validateEach(hosts, `${at}.hosts`, validateHost),
      ...(secretName && !waivesSecretNames ? validateDNS1123Subdomain(secretName, `${at}.secretName`) : []),
    ]),
    ...validateOptionalSubdomain(ingressClassName, "spec.ingressClassName"),
  ];
}

export function validateIngress({ metadata, spec }: Ingress): FieldError[] {
  const errors = validateSpec(spec);
  const annotated = metadata.annotations?.[CLASS_ANNOTATION];
  const className = spec?.ingressClassName ?? annotated;
  if (annotated === undefined || annotated === className) return errors;
  return [
    ...errors,
    invalid(`annotations.${CLASS_ANNOTATION}`, annotated, "must match `ingressClassName` when both are specified"),
  ];
}

export const validateIngressUpdate = (object: Ingress, old: Ingress): FieldError[] => [
  ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  ...validateKubeObjectMeta(object.metadata, true, nameIsDNSSubdomain),
  ...validateSpec(object.spec, old.spec),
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
  if (ip) errors.push(...isValidIPForLegacyField(`${path}.ip`, ip, oldIPs));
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
