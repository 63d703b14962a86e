/** Validates pod specs and pod templates. Source: pkg/apis/core/validation ValidatePodSpec, ValidatePodTemplateSpec. */

import { EMPTY_PATH, type FieldError, forbidden, invalid, required, tooLong } from "../../../machinery/field.js";
import { isValidIPForLegacyField } from "../../../machinery/ip.js";
import { flagDuplicates } from "../../../machinery/lists.js";
import {
  byteLength,
  inclusiveRangeError,
  isDNS1123Label,
  isDNS1123Subdomain,
  isDNS1123SubdomainWithUnderscore,
} from "../../../machinery/names.js";
import type { ObjectMeta } from "../../object.js";
import type { PodDNSConfig, PodResourceClaim, PodSpec, PodTemplateSpec } from "../../schema/api/core.v1.js";
import {
  validateDNS1123Label,
  validateDNS1123Subdomain,
  validateOneOf,
  validateQualifiedName,
} from "../../validation/core.js";
import { errorsOfItems, FieldReport } from "../../validation/field-report.js";
import { validateAnnotations, validateLabels } from "../../validation/metadata.js";
import {
  MIRROR_POD_ANNOTATION,
  validateAppArmorMatch,
  validatePodAnnotations,
  validateSeccompMatch,
} from "./annotations.js";
import { type ContainerContext, validateContainers } from "./containers.js";
import { validatePodNetwork } from "./disabled-features.js";
import { validateFileKeyRefVolumes } from "./env.js";
import { showInternal } from "./internal.js";
import type { PodValidationOptions } from "./options.js";
import { validateOverhead, validatePodResources } from "./resources.js";
import {
  validateAffinity,
  validateSchedulingGates,
  validateTolerations,
  validateTopologySpreadConstraints,
} from "./scheduling.js";
import {
  validateHostUsers,
  validateOS,
  validatePodSecurityContext,
  validateShareProcessNamespace,
  validateWindowsHostProcess,
} from "./security.js";
import { validateVolumes } from "./volumes.js";

const MAX_INT32 = 2147483647;
const DNS_POLICIES = ["ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"];
const MAX_HOSTNAME_BYTES = 64;

const validateOptionalName = (value: string | undefined, path: string): FieldError[] =>
  value ? validateDNS1123Subdomain(value, path) : [];

const CLAIM_SOURCES = ["resourceClaimName", "resourceClaimTemplateName"] as const;

function validateResourceClaims(
  claims: readonly PodResourceClaim[] | undefined,
  meta: ObjectMeta | undefined,
  path: string,
): FieldError[] {
  if (!claims) return [];
  if (meta?.annotations?.[MIRROR_POD_ANNOTATION] !== undefined)
    return claims.map(() => forbidden(EMPTY_PATH, "static pods do not support resource claims"));

  const isRepeated = flagDuplicates(claims.map(({ name }) => name));
  return errorsOfItems(path, claims, (claim, report, i) => {
    if (claim.name && isRepeated[i]) report.duplicate("name", claim.name);
    else report.checkRequired("name", claim.name, isDNS1123Label);

    const sources = CLAIM_SOURCES.filter((field) => claim[field] !== undefined);
    if (sources.length !== 1) {
      const detail =
        sources.length === 0
          ? "must specify one of: `resourceClaimName`, `resourceClaimTemplateName`"
          : "at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified";
      report.invalid("", showInternal("PodResourceClaim", claim), detail);
    }
    for (const field of sources) report.checkFormat(field, claim[field], isDNS1123Subdomain);
  });
}

function validateDNSConfig(config: PodDNSConfig | undefined, policy: string | undefined, path: string): FieldError[] {
  if (policy === "None" && !config?.nameservers?.length) {
    return config
      ? [required(`${path}.nameservers`, "must provide at least one DNS nameserver when `dnsPolicy` is None")]
      : [required(path, "must provide `dnsConfig` when `dnsPolicy` is None")];
  }
  if (!config) return [];

  const { nameservers = [], searches = [], options } = config;
  const report = new FieldReport(path);
  const checkSize = (field: keyof PodDNSConfig, size: number, max: number, unit: string): void => {
    if (size > max) report.invalid(field, config[field], `must not have more than ${max} ${unit}`);
  };
  checkSize("nameservers", nameservers.length, 3, "nameservers");
  report.each("nameservers", nameservers, (ip, item) => item.add(isValidIPForLegacyField(item.path(), ip)));
  checkSize("searches", searches.length, 32, "search paths");
  checkSize("searches", byteLength(searches.join(" ")), 2048, "characters (including spaces) in the search list");
  report.each("searches", searches, (domain, item) => {
    if (domain !== ".") item.checkFormat("", domain.replace(/\.$/, ""), isDNS1123SubdomainWithUnderscore);
  });
  report.each("options", options, ({ name }, item) => {
    if (!name) item.required("", "must not be empty");
  });
  return report.errors;
}

/**
 * Checks that each host port equals its container port if the pod uses the host network. A pod template may omit the
 * host port.
 */
function validateHostNetworkPorts(spec: PodSpec, path: string, options: PodValidationOptions): FieldError[] {
  if (!spec.hostNetwork) return [];
  return (spec.containers ?? []).flatMap((container, i) =>
    (container.ports ?? []).flatMap((port, j) => {
      const hostPort = port.hostPort ?? 0;
      if (hostPort === 0 && !options.resourceIsPod) return [];
      if (hostPort === (port.containerPort ?? 0)) return [];
      const fieldPath = `${path}.containers[${i}].ports[${j}].hostPort`;
      return [invalid(fieldPath, hostPort, "must match `containerPort` when `hostNetwork` is true")];
    }),
  );
}

function validateHostnameOverride(spec: PodSpec, path: string): FieldError[] {
  const name = spec.hostnameOverride;
  if (name === undefined) return [];
  const fieldPath = `${path}.hostnameOverride`;
  return [
    ...(spec.setHostnameAsFQDN ? [forbidden(fieldPath, "may not be specified when setHostnameAsFQDN is true")] : []),
    ...(spec.hostNetwork ? [forbidden(fieldPath, "may not be specified when hostNetwork is true")] : []),
    ...(byteLength(name) > MAX_HOSTNAME_BYTES ? [tooLong(fieldPath, MAX_HOSTNAME_BYTES)] : []),
    ...validateDNS1123Subdomain(name, fieldPath),
  ];
}

function validateActiveDeadline(seconds: number | undefined, path: string): FieldError[] {
  if (seconds === undefined) return [];
  return seconds < 1 || seconds > MAX_INT32 ? [invalid(path, seconds, inclusiveRangeError(1, MAX_INT32))] : [];
}

const validateHostAliases = (aliases: PodSpec["hostAliases"], path: string): FieldError[] =>
  (aliases ?? []).flatMap((alias, i) => [
    ...isValidIPForLegacyField(`${path}[${i}].ip`, alias.ip ?? ""),
    ...(alias.hostnames ?? []).flatMap((host, j) => validateDNS1123Subdomain(host, `${path}[${i}].hostnames[${j}]`)),
  ]);

const validatePreemptionPolicy = (policy: string | undefined, path: string): FieldError[] =>
  policy === undefined ? [] : validateOneOf(policy, ["PreemptLowerPriority", "Never"], path);

/** Validates a pod spec, reporting errors in upstream's order. `meta` is absent for templates. */
export function validatePodSpec(
  spec: PodSpec,
  meta: ObjectMeta | undefined,
  path: string,
  options: PodValidationOptions,
): FieldError[] {
  const [volumes, volumeErrors] = validateVolumes(spec.volumes, meta, `${path}.volumes`, options);
  const resourceClaimNames = new Set((spec.resourceClaims ?? []).map((claim) => claim.name).filter(Boolean));
  const ctx: ContainerContext = { spec, volumes, resourceClaimNames, options };
  const { runtimeClassName } = spec;
  return [
    ...(spec.terminationGracePeriodSeconds === undefined ? [required(`${path}.terminationGracePeriodSeconds`)] : []),
    ...volumeErrors,
    ...validateResourceClaims(spec.resourceClaims, meta, `${path}.resourceClaims`),
    ...validateContainers(path, ctx),
    ...validatePodResources(spec, resourceClaimNames, path, options),
    ...validateHostNetworkPorts(spec, path, options),
    ...validateOneOf(spec.restartPolicy, ["Always", "OnFailure", "Never"], `${path}.restartPolicy`),
    ...validateOneOf(spec.dnsPolicy, DNS_POLICIES, `${path}.dnsPolicy`),
    ...validateLabels(spec.nodeSelector, `${path}.nodeSelector`),
    ...validatePodSecurityContext(spec, `${path}.securityContext`, options),
    ...(options.features.InternalTypesMatchV1 ? validateShareProcessNamespace(spec, path) : []),
    ...validateAffinity(spec.affinity, options, `${path}.affinity`),
    ...validateDNSConfig(spec.dnsConfig, spec.dnsPolicy, `${path}.dnsConfig`),
    ...(spec.readinessGates ?? []).flatMap((gate, i) =>
      validateQualifiedName(gate.conditionType ?? "", `${path}.readinessGates[${i}].conditionType`),
    ),
    ...validateSchedulingGates(spec.schedulingGates, `${path}.schedulingGates`),
    ...validateTopologySpreadConstraints(spec.topologySpreadConstraints, `${path}.topologySpreadConstraints`, options),
    ...validateWindowsHostProcess(spec, path),
    ...validateHostUsers(spec, path, options),
    ...validatePodNetwork(spec, path),
    ...validateHostnameOverride(spec, path),
    ...validateOptionalName(spec.serviceAccountName || spec.serviceAccount, `${path}.serviceAccountName`),
    ...validateOptionalName(spec.nodeName, `${path}.nodeName`),
    ...validateActiveDeadline(spec.activeDeadlineSeconds, `${path}.activeDeadlineSeconds`),
    ...(spec.hostname ? validateDNS1123Label(spec.hostname, `${path}.hostname`) : []),
    ...(spec.subdomain ? validateDNS1123Label(spec.subdomain, `${path}.subdomain`) : []),
    ...validateTolerations(spec.tolerations, `${path}.tolerations`, options),
    ...validateHostAliases(spec.hostAliases, `${path}.hostAliases`),
    ...validateOptionalName(spec.priorityClassName, `${path}.priorityClassName`),
    ...(runtimeClassName === undefined ? [] : validateDNS1123Subdomain(runtimeClassName, `${path}.runtimeClassName`)),
    ...validatePreemptionPolicy(spec.preemptionPolicy, `${path}.preemptionPolicy`),
    ...validateOverhead(
      spec.overhead as Record<string, string>,
      `${path}.overhead`,
      options.allowIndivisibleHugePagesValues,
    ),
    ...validateOS(spec, path, options.features),
    ...validateFileKeyRefVolumes(spec, path),
  ];
}

/** Validates a pod template's labels, annotations and spec; ephemeral containers are not allowed in it. */
export function validatePodTemplateSpec(
  template: PodTemplateSpec,
  path: string,
  options: PodValidationOptions,
): FieldError[] {
  const meta = template.metadata ?? {};
  const spec = template.spec ?? { containers: [] };
  return [
    ...validateLabels(meta.labels, `${path}.labels`),
    ...validateAnnotations(meta.annotations, `${path}.annotations`),
    ...validatePodAnnotations(meta.annotations, spec, `${path}.annotations`, options),
    ...validatePodSpec(spec, undefined, `${path}.spec`, options),
    ...validateSeccompMatch(meta.annotations, spec, `${path}.spec`),
    ...validateAppArmorMatch(meta.annotations, spec, `${path}.spec`),
    ...(spec.ephemeralContainers?.length
      ? [forbidden(`${path}.spec.ephemeralContainers`, "ephemeral containers not allowed in pod template")]
      : []),
  ];
}
