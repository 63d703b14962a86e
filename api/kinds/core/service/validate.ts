/**
 * Validates Services, their updates and their load balancer status. Source: pkg/apis/core/validation validateService,
 * ValidateServiceUpdate, ValidateLoadBalancerStatus.
 */

import {
  type FieldError,
  forbidden,
  invalid,
  notSupportedText,
  PrintedValue,
  printAsJson,
  required,
} from "../../../machinery/field.js";
import { goJson } from "../../../machinery/go-json.js";
import { isValidCIDRForLegacyField, isValidIPForLegacyField, parseIPSloppy } from "../../../machinery/ip.js";
import { flagDuplicates } from "../../../machinery/lists.js";
import { isDNS1123Label, isDNS1123Subdomain, isQualifiedName, isValidPortNum } from "../../../machinery/names.js";
import type { LoadBalancerIngress, Service, ServicePort } from "../../schema/api/core.v1.js";
import { PROTOCOLS, validateEndpointIP, validatePortNumOrName } from "../../validation/core.js";
import { FieldReport } from "../../validation/field-report.js";
import { FIELD_IS_IMMUTABLE, validateKubeObjectMetaUpdate, validateLabels } from "../../validation/metadata.js";
import { SET_ONCE, validateClusterIPFields, validateIPListsUpdate } from "./cluster-ips.js";
import {
  allowsNodePorts,
  externallyAccessible,
  hasProxiedType,
  isHeadless,
  isLoadBalancer,
  needsHealthCheckNodePort,
  portsOf,
} from "./types.js";

const TOPOLOGY_HINTS = "service.kubernetes.io/topology-aware-hints";
const TOPOLOGY_MODE = "service.kubernetes.io/topology-mode";
const SOURCE_RANGES = "service.beta.kubernetes.io/load-balancer-source-ranges";
/** Formats a port for a duplicate error, as upstream's internal ServicePort with only the protocol and port set. */
const printPort = (port: ServicePort): PrintedValue =>
  new PrintedValue(
    `{"Name":"","Protocol":${goJson(port.protocol ?? "")},"AppProtocol":null,"Port":${port.port ?? 0},"TargetPort":0,"NodePort":0}`,
  );

const SERVICE_TYPES = ["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"];
const AFFINITIES = ["ClientIP", "None"];
const TRAFFIC_POLICIES = ["Cluster", "Local"];
const DISTRIBUTIONS = ["PreferClose", "PreferSameZone", "PreferSameNode"];
const IP_MODES = ["Proxy", "VIP"];
const ONLY_LOAD_BALANCER = "may only be used when `type` is 'LoadBalancer'";

/** A check of one aspect of a Service. `report` is at `spec`. */
type ServiceAspectCheck = (service: Service, report: FieldReport, old?: Service) => void;

const checkTopologyAnnotations: ServiceAspectCheck = ({ metadata: { annotations } }, report) => {
  const mode = annotations?.[TOPOLOGY_MODE];
  if (mode === undefined || mode === (annotations?.[TOPOLOGY_HINTS] ?? mode)) return;
  report.add(
    invalid(
      `metadata.annotations[${TOPOLOGY_MODE}]`,
      mode,
      `must match annotations[${TOPOLOGY_HINTS}] when both are specified`,
    ),
  );
};

/** A Service is reached through an external name, directly at its endpoints, or through its own ports. */
const checkAddressing: ServiceAspectCheck = ({ spec }, report) => {
  if (spec.type === "ExternalName") {
    const detail = "may not be set for ExternalName services";
    if (spec.clusterIPs?.length) report.forbidden("clusterIPs", detail);
    if (spec.ipFamilies?.length) report.forbidden("ipFamilies", detail);
    if (spec.ipFamilyPolicy != null) report.forbidden("ipFamilyPolicy", detail);
    report.checkRequired("externalName", spec.externalName?.replace(/\.$/, ""), isDNS1123Subdomain);
  } else if (!isHeadless(spec)) {
    report.checkRequired("ports", spec.ports?.length);
  } else if (allowsNodePorts(spec)) {
    report.invalid("clusterIPs[0]", "None", `may not be set to 'None' for ${spec.type} services`);
  }
};

const checkPorts: ServiceAspectCheck = ({ spec }, report) => {
  const ports = portsOf(spec);
  const isRepeated = flagDuplicates(ports.map(({ name }) => name));
  report.each("ports", ports, ({ name, port, protocol, targetPort, appProtocol }, item, i) => {
    if (name || ports.length > 1) item.checkRequired("name", name, isDNS1123Label);
    if (name && isRepeated[i]) item.duplicate("name", name);
    item.checkFormat("port", port ?? 0, isValidPortNum);
    item.checkRequiredEnum("protocol", protocol, PROTOCOLS);
    item.add(validatePortNumOrName(targetPort ?? 0, item.path("targetPort")));
    item.checkFormat("appProtocol", appProtocol, isQualifiedName);
  });
};

const checkSessionAffinity: ServiceAspectCheck = ({ spec }, report) => {
  const { sessionAffinity: affinity, sessionAffinityConfig: config } = spec;
  report.checkRequiredEnum("sessionAffinity", affinity, AFFINITIES);
  if (affinity === "None" && config)
    report.forbidden("sessionAffinityConfig", "must not be set when session affinity is None");
  if (affinity !== "ClientIP") return;

  // The error is at the timeout, or at the first absent field on the way to it.
  const field = ["sessionAffinityConfig", config && "clientIP", config?.clientIP && "timeoutSeconds"]
    .filter(Boolean)
    .join(".");
  const seconds = config?.clientIP?.timeoutSeconds;
  if (seconds == null) report.required(field, "when session affinity type is ClientIP");
  else if (seconds < 1 || seconds > 86400) report.invalid(field, seconds, "must be greater than 0 and less than 86400");
};

const checkExternalIPs: ServiceAspectCheck = ({ spec }, report, old) => {
  report.each("externalIPs", spec.externalIPs, (ip, item) => {
    const formatErrors = isValidIPForLegacyField(item.path(), ip, old?.spec?.externalIPs);
    item.add(formatErrors.length > 0 ? formatErrors : validateEndpointIP(ip, item.path()));
  });
};

const forbidUnusableNodePorts: ServiceAspectCheck = ({ spec }, report) => {
  if (spec.type !== "ClusterIP") return;
  report.each("ports", spec.ports, ({ nodePort }, item) => {
    if (nodePort) item.forbidden("nodePort", "may not be used when `type` is 'ClusterIP'");
  });
};

const checkPortClashes: ServiceAspectCheck = ({ spec }, report) => {
  const ports = portsOf(spec);
  if (ports.length < 2) return;
  const clashes = (field: "nodePort" | "port"): number[] =>
    flagDuplicates(ports.map((port) => `${port[field]}/${port.protocol}`)).flatMap((isRepeated, i) =>
      isRepeated ? i : [],
    );
  for (const i of clashes("nodePort")) {
    if (ports[i].nodePort) report.duplicate(`ports[${i}].nodePort`, ports[i].nodePort);
  }
  for (const i of clashes("port")) report.duplicate(`ports[${i}]`, printPort(ports[i]));
};

const checkSourceRanges: ServiceAspectCheck = ({ spec }, report, old) => {
  if (!spec.loadBalancerSourceRanges?.length) return;
  // The capital letter is upstream's.
  const list = report.at("LoadBalancerSourceRanges");
  if (!isLoadBalancer(spec)) list.forbidden("", ONLY_LOAD_BALANCER);
  const stored = old?.spec?.loadBalancerSourceRanges?.map((range) => range.trim());
  list.each("", spec.loadBalancerSourceRanges, (range, item) =>
    item.add(isValidCIDRForLegacyField(item.path(), range.trim(), stored)),
  );
};

/** The annotation counts only if the field that replaces it is empty. */
const checkSourceRangesAnnotation: ServiceAspectCheck = ({ metadata, spec }, report, old) => {
  const text = metadata.annotations?.[SOURCE_RANGES];
  if (text === undefined || spec.loadBalancerSourceRanges?.length) return;
  const path = `metadata.annotations[${SOURCE_RANGES}]`;
  if (!isLoadBalancer(spec)) report.add(forbidden(path, ONLY_LOAD_BALANCER));
  if (text.trim() === "" || text === old?.metadata.annotations?.[SOURCE_RANGES]) return;
  for (const range of text.split(",")) report.add(isValidCIDRForLegacyField(path, range.trim()));
};

const checkNodePortAllocation: ServiceAspectCheck = ({ spec }, report) => {
  const field = "allocateLoadBalancerNodePorts";
  const isSet = spec[field] != null;
  if (isSet === isLoadBalancer(spec)) return;
  // Upstream omits `spec` from the path of the second error.
  report.add(isSet ? forbidden(report.path(field), ONLY_LOAD_BALANCER) : required(field));
};

const checkLoadBalancerClass: ServiceAspectCheck = ({ spec }, report) => {
  if (isLoadBalancer(spec)) report.checkFormat("loadBalancerClass", spec.loadBalancerClass, isQualifiedName);
  else if (spec.loadBalancerClass != null) report.forbidden("loadBalancerClass", ONLY_LOAD_BALANCER);
};

const checkTrafficRouting: ServiceAspectCheck = ({ spec }, report) => {
  const { externalTrafficPolicy: policy, healthCheckNodePort: port, trafficDistribution: distribution } = spec;
  if (externallyAccessible(spec)) report.checkRequiredEnum("externalTrafficPolicy", policy, TRAFFIC_POLICIES);
  else if (policy)
    report.invalid("externalTrafficPolicy", printAsJson(policy), "may only be set for externally-accessible services");

  if (needsHealthCheckNodePort(spec)) report.checkRequired("healthCheckNodePort", port, isValidPortNum);
  else if (port)
    report.invalid(
      "healthCheckNodePort",
      port,
      "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'",
    );

  report.checkEnum("internalTrafficPolicy", spec.internalTrafficPolicy, TRAFFIC_POLICIES);
  if (spec.internalTrafficPolicy == null && hasProxiedType(spec)) report.required("internalTrafficPolicy");
  if (distribution != null && !DISTRIBUTIONS.includes(distribution))
    report.add(notSupportedText("spec.trafficDistribution", distribution, DISTRIBUTIONS));
};

/** The checks of every Service, in the order of their errors. */
const CHECKS: readonly ServiceAspectCheck[] = [
  checkTopologyAnnotations,
  checkAddressing,
  checkPorts,
  ({ spec }, report) => report.add(validateLabels(spec.selector, "spec.selector")),
  checkSessionAffinity,
  ({ spec }, report, old) => report.add(validateClusterIPFields(spec, old?.spec)),
  checkExternalIPs,
  ({ spec }, report) => report.checkRequiredEnum("type", spec.type, SERVICE_TYPES),
  forbidUnusableNodePorts,
  checkPortClashes,
  checkSourceRanges,
  checkSourceRangesAnnotation,
  checkNodePortAllocation,
  checkLoadBalancerClass,
  checkTrafficRouting,
];

/** Validates a defaulted Service. Addresses and ranges that `old` has may stay in a legacy format. */
export function validateService(object: Service, old?: Service): FieldError[] {
  const report = new FieldReport("spec");
  for (const check of CHECKS) check(object, report, old);
  return report.errors;
}

export function validateServiceUpdate(object: Service, old: Service): FieldError[] {
  const { spec } = object;
  const both = [spec, old.spec];
  const report = new FieldReport("spec");
  report.add(validateKubeObjectMetaUpdate(object.metadata, old.metadata));
  report.add(validateIPListsUpdate(spec, old.spec));

  const className = spec.loadBalancerClass ?? null;
  if (both.every(isLoadBalancer) && className !== (old.spec.loadBalancerClass ?? null))
    report.invalid("loadBalancerClass", className && printAsJson(className), SET_ONCE);
  // As upstream, an update reports these errors twice.
  checkLoadBalancerClass(object, report);
  if (both.every(needsHealthCheckNodePort) && (spec.healthCheckNodePort ?? 0) !== (old.spec.healthCheckNodePort ?? 0))
    report.forbidden("healthCheckNodePort", FIELD_IS_IMMUTABLE);
  return report.errors.concat(validateService(object, old));
}

function checkIngress(
  { ip, ipMode, hostname }: LoadBalancerIngress,
  storedIPs: string[] | undefined,
  report: FieldReport,
): void {
  if (ip) {
    report.add(isValidIPForLegacyField(report.path("ip"), ip, storedIPs));
    if (ipMode == null) report.required("ipMode", "must be specified when `ip` is set");
    report.checkEnum("ipMode", ipMode, IP_MODES);
  } else if (ipMode != null) {
    report.forbidden("ipMode", "may not be specified when `ip` is not set");
  }
  if (!hostname) return;
  report.checkFormat("hostname", hostname, isDNS1123Subdomain);
  if (parseIPSloppy(hostname)) report.invalid("hostname", hostname, "must be a DNS name, not an IP address");
}

export function validateServiceStatusUpdate(object: Service, old: Service): FieldError[] {
  const report = new FieldReport("status.loadBalancer.ingress");
  report.add(validateKubeObjectMetaUpdate(object.metadata, old.metadata));
  const entries = object.status?.loadBalancer?.ingress;
  const storedIPs = old.status?.loadBalancer?.ingress?.map(({ ip }) => ip ?? "");
  if (isLoadBalancer(object.spec)) report.each("", entries, (entry, item) => checkIngress(entry, storedIPs, item));
  else if (entries?.length) report.forbidden("", "may only be used when `spec.type` is 'LoadBalancer'");
  return report.errors;
}
