/**
 * Validates Services, their updates and their load balancer status. Source: pkg/apis/core/validation validateService,
 * ValidateServiceUpdate, ValidateLoadBalancerStatus.
 */

import {
  duplicate,
  type FieldError,
  forbidden,
  invalid,
  notSupported,
  notSupportedText,
  PrintedValue,
  printAsJson,
  required,
} from "../../../machinery/field.js";
import { goJson } from "../../../machinery/go-json.js";
import { isValidCIDRForLegacyField, isValidIPForLegacyField, parseIPSloppy } from "../../../machinery/ip.js";
import { isValidPortNum } from "../../../machinery/names.js";
import type { LoadBalancerIngress, Service, ServicePort } from "../../schema/api/core.v1.js";
import {
  PROTOCOLS,
  validateDNS1123Label,
  validateDNS1123Subdomain,
  validateEndpointIP,
  validateOneOf,
  validatePortNumOrName,
  validateQualifiedName,
} from "../../validation/core.js";
import { validateKubeObjectMetaUpdate, validateLabels } from "../../validation/metadata.js";
import { validateClusterIPFields, validateClusterIPsUpdate, validateIPFamiliesUpdate } from "./cluster-ips.js";
import {
  externallyAccessible,
  isHeadless,
  needsHealthCheckNodePort,
  type PartialServiceSpec,
  portsOf,
} from "./types.js";

const TYPES = ["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"];
const AFFINITIES = ["ClientIP", "None"];
const TRAFFIC_POLICIES = ["Cluster", "Local"];
const TRAFFIC_DISTRIBUTIONS = ["PreferClose", "PreferSameZone", "PreferSameNode"];
const IP_MODES = ["Proxy", "VIP"];
/** One day, in seconds. */
const MAX_AFFINITY_SECONDS = 86400;
const TOPOLOGY_HINTS = "service.kubernetes.io/topology-aware-hints";
const TOPOLOGY_MODE = "service.kubernetes.io/topology-mode";
const SOURCE_RANGES = "service.beta.kubernetes.io/load-balancer-source-ranges";
const ONLY_LOAD_BALANCER = "may only be used when `type` is 'LoadBalancer'";

const isSet = <T>(value: T): value is NonNullable<T> => value !== undefined && value !== null;

function validateType(spec: PartialServiceSpec): FieldError[] {
  const errors: FieldError[] = [];
  if (portsOf(spec).length === 0 && !isHeadless(spec) && spec.type !== "ExternalName")
    errors.push(required("spec.ports"));
  if ((spec.type === "LoadBalancer" || spec.type === "NodePort") && isHeadless(spec))
    errors.push(invalid("spec.clusterIPs[0]", "None", `may not be set to 'None' for ${spec.type} services`));
  if (spec.type !== "ExternalName") return errors;

  if (spec.clusterIPs?.length) errors.push(forbidden("spec.clusterIPs", "may not be set for ExternalName services"));
  if (spec.ipFamilies?.length) errors.push(forbidden("spec.ipFamilies", "may not be set for ExternalName services"));
  if (isSet(spec.ipFamilyPolicy))
    errors.push(forbidden("spec.ipFamilyPolicy", "may not be set for ExternalName services"));
  // A trailing dot marks the name as fully qualified.
  const cname = (spec.externalName ?? "").replace(/\.$/, "");
  return [
    ...errors,
    ...(cname ? validateDNS1123Subdomain(cname, "spec.externalName") : [required("spec.externalName")]),
  ];
}

function validatePort(port: ServicePort, requireName: boolean, seenNames: Set<string>, path: string): FieldError[] {
  const errors: FieldError[] = [];
  if (port.name) {
    errors.push(...validateDNS1123Label(port.name, `${path}.name`));
    if (seenNames.has(port.name)) errors.push(duplicate(`${path}.name`, port.name));
    seenNames.add(port.name);
  } else if (requireName) errors.push(required(`${path}.name`));
  for (const text of isValidPortNum(port.port ?? 0)) errors.push(invalid(`${path}.port`, port.port ?? 0, text));
  errors.push(...validateOneOf(port.protocol, PROTOCOLS, `${path}.protocol`));
  errors.push(...validatePortNumOrName(port.targetPort ?? 0, `${path}.targetPort`));
  if (isSet(port.appProtocol)) errors.push(...validateQualifiedName(port.appProtocol, `${path}.appProtocol`));
  return errors;
}

function validateAffinity(spec: PartialServiceSpec): FieldError[] {
  const config = spec.sessionAffinityConfig;
  const path = "spec.sessionAffinityConfig";
  if (!spec.sessionAffinity) return [required("spec.sessionAffinity")];
  if (!AFFINITIES.includes(spec.sessionAffinity))
    return [notSupported("spec.sessionAffinity", spec.sessionAffinity, AFFINITIES)];
  if (spec.sessionAffinity === "None")
    return isSet(config) ? [forbidden(path, "must not be set when session affinity is None")] : [];

  const timeout = config?.clientIP?.timeoutSeconds;
  if (!config) return [required(path, "when session affinity type is ClientIP")];
  if (!config.clientIP) return [required(`${path}.clientIP`, "when session affinity type is ClientIP")];
  if (timeout === undefined || timeout === null)
    return [required(`${path}.clientIP.timeoutSeconds`, "when session affinity type is ClientIP")];
  if (timeout > 0 && timeout <= MAX_AFFINITY_SECONDS) return [];
  return [
    invalid(`${path}.clientIP.timeoutSeconds`, timeout, `must be greater than 0 and less than ${MAX_AFFINITY_SECONDS}`),
  ];
}

/** Formats a port for a duplicate error, as upstream's internal ServicePort with only the protocol and port set. */
const printPort = (port: ServicePort): PrintedValue =>
  new PrintedValue(
    `{"Name":"","Protocol":${goJson(port.protocol ?? "")},"AppProtocol":null,"Port":${port.port ?? 0},"TargetPort":0,"NodePort":0}`,
  );

/** Rejects duplicate ports and node ports, and any node port on a ClusterIP Service. */
function validatePortSet(spec: PartialServiceSpec): FieldError[] {
  const errors: FieldError[] = [];
  const ports = portsOf(spec);
  for (const [i, port] of ports.entries()) {
    if (spec.type === "ClusterIP" && port.nodePort)
      errors.push(forbidden(`spec.ports[${i}].nodePort`, "may not be used when `type` is 'ClusterIP'"));
  }

  const nodePorts = new Set<string>();
  for (const [i, port] of ports.entries()) {
    if (!port.nodePort) continue;
    const key = `${port.protocol}/${port.nodePort}`;
    if (nodePorts.has(key)) errors.push(duplicate(`spec.ports[${i}].nodePort`, port.nodePort));
    nodePorts.add(key);
  }

  const seen = new Set<string>();
  for (const [i, port] of ports.entries()) {
    const key = `${port.protocol}/${port.port}`;
    if (seen.has(key)) errors.push(duplicate(`spec.ports[${i}]`, printPort(port)));
    seen.add(key);
  }
  return errors;
}

/** Validates load balancer source ranges in the spec or in the legacy annotation. Both may contain spaces. */
function validateSourceRanges(object: Service, spec: PartialServiceSpec, old: Service | undefined): FieldError[] {
  const ranges = spec.loadBalancerSourceRanges ?? [];
  const errors: FieldError[] = [];
  if (ranges.length > 0) {
    const path = "spec.LoadBalancerSourceRanges";
    if (spec.type !== "LoadBalancer") errors.push(forbidden(path, ONLY_LOAD_BALANCER));
    const existing = (old?.spec?.loadBalancerSourceRanges ?? []).map((s: string) => s.trim());
    for (const [i, range] of ranges.entries())
      errors.push(...isValidCIDRForLegacyField(`${path}[${i}]`, range.trim(), /* strict */ true, existing));
    return errors;
  }

  const annotation = object.metadata.annotations?.[SOURCE_RANGES];
  if (annotation === undefined) return errors;
  const path = `metadata.annotations[${SOURCE_RANGES}]`;
  if (spec.type !== "LoadBalancer") errors.push(forbidden(path, ONLY_LOAD_BALANCER));
  if (old && old.metadata.annotations?.[SOURCE_RANGES] === annotation) return errors;
  if (annotation.trim() === "") return errors;
  for (const range of annotation.trim().split(","))
    errors.push(...isValidCIDRForLegacyField(path, range.trim(), /* strict */ true));
  return errors;
}

function validateLoadBalancerClass(spec: PartialServiceSpec, old?: PartialServiceSpec): FieldError[] {
  const errors: FieldError[] = [];
  const path = "spec.loadBalancerClass";
  if (
    old?.type === "LoadBalancer" &&
    spec.type === "LoadBalancer" &&
    (old.loadBalancerClass ?? null) !== (spec.loadBalancerClass ?? null)
  )
    errors.push(
      invalid(path, spec.loadBalancerClass && printAsJson(spec.loadBalancerClass), "may not change once set"),
    );
  if (!isSet(spec.loadBalancerClass)) return errors;
  return [
    ...errors,
    ...(spec.type === "LoadBalancer"
      ? validateQualifiedName(spec.loadBalancerClass, path)
      : [forbidden(path, ONLY_LOAD_BALANCER)]),
  ];
}

function validateExternalTrafficPolicy(spec: PartialServiceSpec): FieldError[] {
  const policy = spec.externalTrafficPolicy ?? "";
  const path = "spec.externalTrafficPolicy";
  if (externallyAccessible(spec)) return validateOneOf(policy, TRAFFIC_POLICIES, path);
  return policy ? [invalid(path, printAsJson(policy), "may only be set for externally-accessible services")] : [];
}

function validateHealthCheckNodePort(spec: PartialServiceSpec): FieldError[] {
  const port = spec.healthCheckNodePort ?? 0;
  const path = "spec.healthCheckNodePort";
  const isNeeded = needsHealthCheckNodePort(spec);
  if (port === 0) return isNeeded ? [required(path)] : [];
  if (isNeeded) return isValidPortNum(port).map((text) => invalid(path, port, text));
  return [invalid(path, port, "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'")];
}

function validateInternalTrafficPolicy({ type, internalTrafficPolicy: policy }: PartialServiceSpec): FieldError[] {
  const path = "spec.internalTrafficPolicy";
  if (isSet(policy)) return TRAFFIC_POLICIES.includes(policy) ? [] : [notSupported(path, policy, TRAFFIC_POLICIES)];
  return ["NodePort", "LoadBalancer", "ClusterIP"].includes(type ?? "") ? [required(path)] : [];
}

function validateTrafficDistribution({ trafficDistribution }: PartialServiceSpec): FieldError[] {
  if (!isSet(trafficDistribution) || TRAFFIC_DISTRIBUTIONS.includes(trafficDistribution)) return [];
  return [notSupportedText("spec.trafficDistribution", trafficDistribution, TRAFFIC_DISTRIBUTIONS)];
}

function validateTopologyAnnotations(object: Service): FieldError[] {
  const { [TOPOLOGY_HINTS]: hints, [TOPOLOGY_MODE]: mode } = object.metadata.annotations ?? {};
  if (mode === undefined || hints === undefined || mode === hints) return [];
  return [
    invalid(
      `metadata.annotations[${TOPOLOGY_MODE}]`,
      mode,
      `must match annotations[${TOPOLOGY_HINTS}] when both are specified`,
    ),
  ];
}

function validatePorts(spec: PartialServiceSpec): FieldError[] {
  const seenNames = new Set<string>();
  const ports = portsOf(spec);
  return ports.flatMap((port, i) => validatePort(port, ports.length > 1, seenNames, `spec.ports[${i}]`));
}

function validateExternalIPs(spec: PartialServiceSpec, old: Service | undefined): FieldError[] {
  return (spec.externalIPs ?? []).flatMap((ip, i) => {
    const path = `spec.externalIPs[${i}]`;
    const formatErrors = isValidIPForLegacyField(path, ip, /* strict */ true, old?.spec?.externalIPs ?? []);
    return formatErrors.length > 0 ? formatErrors : validateEndpointIP(ip, path);
  });
}

function validateAllocateNodePorts(spec: PartialServiceSpec): FieldError[] {
  const isFieldSet = isSet(spec.allocateLoadBalancerNodePorts);
  if (spec.type === "LoadBalancer") return isFieldSet ? [] : [required("allocateLoadBalancerNodePorts")];
  return isFieldSet ? [forbidden("spec.allocateLoadBalancerNodePorts", ONLY_LOAD_BALANCER)] : [];
}

/** Validates everything except metadata; runs after allocation. */
export function validateService(object: Service, old?: Service): FieldError[] {
  const spec: PartialServiceSpec = object.spec ?? {};
  return [
    ...validateTopologyAnnotations(object),
    ...validateType(spec),
    ...validatePorts(spec),
    ...validateLabels(spec.selector, "spec.selector"),
    ...validateAffinity(spec),
    ...validateClusterIPFields(spec, old?.spec),
    ...validateExternalIPs(spec, old),
    ...validateOneOf(spec.type, TYPES, "spec.type"),
    ...validatePortSet(spec),
    ...validateSourceRanges(object, spec, old),
    ...validateAllocateNodePorts(spec),
    ...validateLoadBalancerClass(spec),
    ...validateExternalTrafficPolicy(spec),
    ...validateHealthCheckNodePort(spec),
    ...validateInternalTrafficPolicy(spec),
    ...validateTrafficDistribution(spec),
  ];
}

export function validateServiceUpdate(object: Service, old: Service): FieldError[] {
  const spec: PartialServiceSpec = object.spec ?? {};
  const oldSpec: PartialServiceSpec = old.spec ?? {};
  const errors = [
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...validateClusterIPsUpdate(oldSpec, spec),
    ...validateIPFamiliesUpdate(oldSpec, spec),
    ...validateLoadBalancerClass(spec, oldSpec),
  ];
  if (
    needsHealthCheckNodePort(oldSpec) &&
    needsHealthCheckNodePort(spec) &&
    (oldSpec.healthCheckNodePort ?? 0) !== (spec.healthCheckNodePort ?? 0)
  )
    errors.push(forbidden("spec.healthCheckNodePort", "field is immutable"));
  return [...errors, ...validateService(object, old)];
}

function validateIPMode({ ip, ipMode }: LoadBalancerIngress, path: string): FieldError[] {
  if (!isSet(ipMode)) return ip ? [required(path, "must be specified when `ip` is set")] : [];
  if (!ip) return [forbidden(path, "may not be specified when `ip` is not set")];
  return IP_MODES.includes(ipMode) ? [] : [notSupported(path, ipMode, IP_MODES)];
}

export function validateServiceStatusUpdate(object: Service, old: Service): FieldError[] {
  const errors = validateKubeObjectMetaUpdate(object.metadata, old.metadata);
  const ingress: LoadBalancerIngress[] = object.status?.loadBalancer?.ingress ?? [];
  const path = "status.loadBalancer.ingress";
  if (object.spec?.type !== "LoadBalancer" && ingress.length > 0)
    return [...errors, forbidden(path, "may only be used when `spec.type` is 'LoadBalancer'")];

  const existing = (old.status?.loadBalancer?.ingress ?? []).flatMap((i: LoadBalancerIngress) => (i.ip ? [i.ip] : []));
  for (const [i, entry] of ingress.entries()) {
    const itemPath = `${path}[${i}]`;
    if (entry.ip) errors.push(...isValidIPForLegacyField(`${itemPath}.ip`, entry.ip, /* strict */ true, existing));
    errors.push(...validateIPMode(entry, `${itemPath}.ipMode`));
    if (!entry.hostname) continue;
    errors.push(...validateDNS1123Subdomain(entry.hostname, `${itemPath}.hostname`));
    if (parseIPSloppy(entry.hostname))
      errors.push(invalid(`${itemPath}.hostname`, entry.hostname, "must be a DNS name, not an IP address"));
  }
  return errors;
}
