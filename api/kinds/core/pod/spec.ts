/** Validates pod specs and pod templates. Source: pkg/apis/core/validation ValidatePodSpec, ValidatePodTemplateSpec. */
import {
  duplicate,
  EMPTY_PATH,
  type FieldError,
  forbidden,
  invalid,
  required,
  tooLong,
} from "../../../machinery/field.js";
import { isValidIPForLegacyField } from "../../../machinery/ip.js";
import { byteLength, inclusiveRange, isDNS1123SubdomainWithUnderscore } from "../../../machinery/names.js";
import type { ObjectMeta } from "../../object.js";
import type { PodDNSConfig, PodResourceClaim, PodSpec, PodTemplateSpec } from "../../schema/api/core.v1.js";
import {
  validateDNS1123Label,
  validateDNS1123Subdomain,
  validateOneOf,
  validateQualifiedName,
} from "../../validation/core.js";
import { validateAnnotations, validateLabels } from "../../validation/metadata.js";
import { MIRROR_POD, validateAppArmorMatch, validatePodAnnotations, validateSeccompMatch } from "./annotations.js";
import {
  type ContainerContext,
  validateContainers,
  validateEphemeralContainers,
  validateInitContainers,
} from "./containers.js";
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

const validateOptionalName = (value: string | undefined, path: string): FieldError[] =>
  value ? validateDNS1123Subdomain(value, path) : [];

function validateResourceClaims(
  claims: readonly PodResourceClaim[] | undefined,
  meta: ObjectMeta | undefined,
  path: string,
): FieldError[] {
  const seen = new Set<string>();
  return (claims ?? []).flatMap((claim, i) => {
    // Upstream reports this error with an empty field path.
    if (meta?.annotations && MIRROR_POD in meta.annotations)
      return [forbidden(EMPTY_PATH, "static pods do not support resource claims")];
    const itemPath = `${path}[${i}]`;
    const errors: FieldError[] = [];
    if (!claim.name) errors.push(required(`${itemPath}.name`));
    else if (seen.has(claim.name)) errors.push(duplicate(`${itemPath}.name`, claim.name));
    else errors.push(...validateDNS1123Label(claim.name, `${itemPath}.name`));
    seen.add(claim.name ?? "");
    const { resourceClaimName: claimName, resourceClaimTemplateName: template } = claim;
    const badValue = showInternal("PodResourceClaim", claim);
    if (claimName !== undefined && template !== undefined)
      errors.push(
        invalid(
          itemPath,
          badValue,
          "at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified",
        ),
      );
    if (claimName === undefined && template === undefined)
      errors.push(invalid(itemPath, badValue, "must specify one of: `resourceClaimName`, `resourceClaimTemplateName`"));
    if (claimName !== undefined) errors.push(...validateDNS1123Subdomain(claimName, `${itemPath}.resourceClaimName`));
    if (template !== undefined)
      errors.push(...validateDNS1123Subdomain(template, `${itemPath}.resourceClaimTemplateName`));
    return errors;
  });
}

function validateDNSConfig(config: PodDNSConfig | undefined, policy: string | undefined, path: string): FieldError[] {
  if (policy === "None") {
    if (!config) return [required(path, "must provide `dnsConfig` when `dnsPolicy` is None")];
    if (!config.nameservers?.length)
      return [required(`${path}.nameservers`, "must provide at least one DNS nameserver when `dnsPolicy` is None")];
  }
  if (!config) return [];
  const { nameservers = [], searches = [], options = [] } = config;
  const errors: FieldError[] = [];
  if (nameservers.length > 3)
    errors.push(invalid(`${path}.nameservers`, nameservers, "must not have more than 3 nameservers"));
  for (const [i, nameserver] of nameservers.entries())
    errors.push(...isValidIPForLegacyField(`${path}.nameservers[${i}]`, nameserver, true));
  if (searches.length > 32)
    errors.push(invalid(`${path}.searches`, searches, "must not have more than 32 search paths"));
  if (byteLength(searches.join(" ")) > 2048)
    errors.push(
      invalid(
        `${path}.searches`,
        searches,
        "must not have more than 2048 characters (including spaces) in the search list",
      ),
    );
  for (const [i, search] of searches.entries()) {
    if (search === ".") continue;
    const withoutTrailingDot = search.endsWith(".") ? search.slice(0, -1) : search;
    for (const text of isDNS1123SubdomainWithUnderscore(withoutTrailingDot))
      errors.push(invalid(`${path}.searches[${i}]`, withoutTrailingDot, text));
  }
  for (const [i, option] of options.entries())
    if (!option.name) errors.push(required(`${path}.options[${i}]`, "must not be empty"));
  return errors;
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
      return (options.resourceIsPod || hostPort !== 0) && hostPort !== (port.containerPort ?? 0)
        ? [
            invalid(
              `${path}.containers[${i}].ports[${j}].hostPort`,
              hostPort,
              "must match `containerPort` when `hostNetwork` is true",
            ),
          ]
        : [];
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
    ...(byteLength(name) > 64 ? [tooLong(fieldPath, 64)] : []),
    ...validateDNS1123Subdomain(name, fieldPath),
  ];
}

/** Validates a pod spec, reporting errors in upstream's order. `meta` is absent for templates. */
export function validatePodSpec(
  spec: PodSpec,
  meta: ObjectMeta | undefined,
  path: string,
  options: PodValidationOptions,
): FieldError[] {
  const [volumes, volumeErrors] = validateVolumes(spec.volumes, meta, `${path}.volumes`, options);
  const claims = new Set((spec.resourceClaims ?? []).map((claim) => claim.name).filter(Boolean));
  const ctx: ContainerContext = { spec, volumes, claims, options };
  const errors: FieldError[] = [
    ...(spec.terminationGracePeriodSeconds === undefined ? [required(`${path}.terminationGracePeriodSeconds`)] : []),
    ...volumeErrors,
    ...validateResourceClaims(spec.resourceClaims, meta, `${path}.resourceClaims`),
    ...validateContainers(`${path}.containers`, ctx),
    ...validateInitContainers(`${path}.initContainers`, ctx),
    ...validateEphemeralContainers(`${path}.ephemeralContainers`, ctx),
    ...validatePodResources(spec, claims, `${path}.resources`, options),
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
    ...validateHostnameOverride(spec, path),
    ...validateOptionalName(spec.serviceAccountName || spec.serviceAccount, `${path}.serviceAccountName`),
    ...validateOptionalName(spec.nodeName, `${path}.nodeName`),
  ];
  const deadline = spec.activeDeadlineSeconds;
  if (deadline !== undefined && (deadline < 1 || deadline > MAX_INT32))
    errors.push(invalid(`${path}.activeDeadlineSeconds`, deadline, inclusiveRange(1, MAX_INT32)));
  if (spec.hostname) errors.push(...validateDNS1123Label(spec.hostname, `${path}.hostname`));
  if (spec.subdomain) errors.push(...validateDNS1123Label(spec.subdomain, `${path}.subdomain`));
  errors.push(...validateTolerations(spec.tolerations, `${path}.tolerations`, options));
  for (const [i, alias] of (spec.hostAliases ?? []).entries()) {
    errors.push(...isValidIPForLegacyField(`${path}.hostAliases[${i}].ip`, alias.ip ?? "", true));
    for (const [j, host] of (alias.hostnames ?? []).entries())
      errors.push(...validateDNS1123Subdomain(host, `${path}.hostAliases[${i}].hostnames[${j}]`));
  }
  errors.push(...validateOptionalName(spec.priorityClassName, `${path}.priorityClassName`));
  const runtimeClass = spec.runtimeClassName;
  if (runtimeClass !== undefined) errors.push(...validateDNS1123Subdomain(runtimeClass, `${path}.runtimeClassName`));
  if (spec.preemptionPolicy !== undefined)
    errors.push(...validateOneOf(spec.preemptionPolicy, ["PreemptLowerPriority", "Never"], `${path}.preemptionPolicy`));
  errors.push(
    ...validateOverhead(
      spec.overhead as Record<string, string>,
      `${path}.overhead`,
      options.allowIndivisibleHugePagesValues,
    ),
  );
  errors.push(...validateOS(spec, path, options.features));
  return [...errors, ...validateFileKeyRefVolumes(spec, path)];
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
