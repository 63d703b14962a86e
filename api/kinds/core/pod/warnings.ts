/** Warnings about accepted pods and templates. Source: pkg/api/pod/warnings.go, pkg/api/node/util.go. */
import { quote } from "../../../machinery/field.js";
import { warningsForIP } from "../../../machinery/ip.js";
import { isDNS1123Label } from "../../../machinery/names.js";
import { canonicalQuantity } from "../../../machinery/quantity.js";
import type { ObjectMeta } from "../../object.js";
import type {
  Container,
  EnvVar,
  Pod,
  PodAffinity,
  PodSpec,
  PodTemplateSpec,
  Volume,
} from "../../schema/api/core.v1.js";
import { deprecatedNodeLabel, warningsForNodeSelectorTerm } from "../../validation/node-labels.js";
import {
  APPARMOR_PREFIX,
  appArmorFromAnnotation,
  SECCOMP_CONTAINER_PREFIX,
  SECCOMP_POD_ANNOTATION,
} from "./annotations.js";
import { internalEqual } from "./internal.js";
import { overlappingPathWarnings } from "./overlaps.js";
import { portWarnings } from "./port-warnings.js";
import { isWholeAmount } from "./resources.js";
import { cacheBySpec } from "./spec-cache.js";
import { listContainersWithPaths } from "./visit.js";

const DEPRECATED_ANNOTATIONS: readonly (readonly [key: string, message: string])[] = [
  ["scheduler.alpha.kubernetes.io/critical-pod", 'non-functional in v1.16+; use the "priorityClassName" field instead'],
  ["security.alpha.kubernetes.io/sysctls", 'non-functional in v1.11+; use the "sysctls" field instead'],
  ["security.alpha.kubernetes.io/unsafe-sysctls", 'non-functional in v1.11+; use the "sysctls" field instead'],
];

/** Deprecated volume sources, as `[field, name in the warning, message]`. */
const DEPRECATED_VOLUMES = [
  ["photonPersistentDisk", "photonPersistentDisk", "deprecated in v1.11, non-functional in v1.16+"],
  ["gitRepo", "gitRepo", "deprecated in v1.11, and disabled by default in v1.33+"],
  ["scaleIO", "scaleIO", "deprecated in v1.16, non-functional in v1.22+"],
  ["flocker", "flocker", "deprecated in v1.22, non-functional in v1.25+"],
  ["storageos", "storageOS", "deprecated in v1.22, non-functional in v1.25+"],
  ["quobyte", "quobyte", "deprecated in v1.22, non-functional in v1.25+"],
  ["glusterfs", "glusterfs", "deprecated in v1.25, non-functional in v1.26+"],
] as const;

/** The container resources that are measured in bytes. */
const BYTE_RESOURCES = ["memory", "ephemeral-storage"];

const fractionalByteWarning = (path: string, value: string): string =>
  `${path}: fractional byte value ${quote(canonicalQuantity(value))} is invalid, must be an integer`;

function fractionalByteWarningsIn(
  list: Readonly<Record<string, string>> | undefined,
  names: readonly string[],
  path: string,
): string[] {
  return names.flatMap((name) => {
    const value = list?.[name];
    return value === undefined || isWholeAmount(String(value))
      ? []
      : [fractionalByteWarning(`${path}[${name}]`, String(value))];
  });
}

/** Warns about fractional byte values in the claim spec at `path`. */
export const claimSpecWarnings = (
  spec: { resources?: { requests?: object; limits?: object } } | undefined,
  path: string,
): string[] => [
  ...fractionalByteWarningsIn(
    spec?.resources?.requests as Record<string, string>,
    ["storage"],
    `${path}.resources.requests`,
  ),
  ...fractionalByteWarningsIn(
    spec?.resources?.limits as Record<string, string>,
    ["storage"],
    `${path}.resources.limits`,
  ),
];

function schedulingWarnings(spec: PodSpec, path: string): string[] {
  const result: string[] = [];
  for (const key of Object.keys(spec.nodeSelector ?? {}).sort()) {
    const message = deprecatedNodeLabel(key);
    if (message) result.push(`${path}.nodeSelector[${key}]: ${message}`);
  }

  const affinity = spec.affinity?.nodeAffinity;
  const fieldPath = `${path}.affinity.nodeAffinity`;
  for (const [i, term] of (affinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? []).entries())
    result.push(
      ...warningsForNodeSelectorTerm(
        term,
        `${fieldPath}.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[${i}]`,
      ),
    );
  for (const [i, term] of (affinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).entries())
    result.push(
      ...warningsForNodeSelectorTerm(
        term.preference,
        `${fieldPath}.preferredDuringSchedulingIgnoredDuringExecution[${i}].preference`,
        true,
      ),
    );

  for (const [i, constraint] of (spec.topologySpreadConstraints ?? []).entries()) {
    const message = deprecatedNodeLabel(constraint.topologyKey);
    if (message)
      result.push(`${path}.topologySpreadConstraints[${i}].topologyKey: ${constraint.topologyKey} is ${message}`);
    if (!constraint.labelSelector)
      result.push(
        `${path}.topologySpreadConstraints[${i}].labelSelector: a null labelSelector results in matching no pod`,
      );
  }
  return result;
}

function podAffinityWarnings(affinity: PodAffinity | undefined, path: string): string[] {
  const message = "a null labelSelector results in matching no pod";
  return [
    ...(affinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).flatMap((term, i) =>
      term.labelSelector
        ? []
        : [`${path}.requiredDuringSchedulingIgnoredDuringExecution[${i}].labelSelector: ${message}`],
    ),
    ...(affinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).flatMap((term, i) =>
      term.podAffinityTerm?.labelSelector
        ? []
        : [`${path}.preferredDuringSchedulingIgnoredDuringExecution[${i}].podAffinityTerm.labelSelector: ${message}`],
    ),
  ];
}

/** Returns a warning for each item whose key already appeared earlier in the list. */
function warnDuplicates<T>(
  items: readonly T[] | undefined,
  key: (item: T) => string,
  formatWarning: (i: number, key: string) => string,
): string[] {
  const seen = new Set<string>();
  return (items ?? []).flatMap((item, i) => {
    const itemKey = key(item);
    const isDuplicate = seen.has(itemKey);
    seen.add(itemKey);
    return isDuplicate ? [formatWarning(i, itemKey)] : [];
  });
}

/** Whether a variable's value contains its own earlier value and something more. */
function extendsEarlierValue({ name, value, valueFrom }: EnvVar): boolean {
  const reference = `$(${name ?? ""})`;
  return !valueFrom && value !== reference && Boolean(value?.includes(reference));
}

/**
 * Warns about environment variables that are defined again. Extending the earlier value, as in `$(PATH):/bin`, is
 * accepted.
 */
function hiddenVariableWarnings(env: readonly EnvVar[], fieldPath: string): string[] {
  const result: string[] = [];
  const names = new Set<string>();
  for (const [i, variable] of env.entries()) {
    const name = variable.name ?? "";
    if (names.has(name) && !extendsEarlierValue(variable))
      result.push(
        `${fieldPath}.env[${i}]: hides previous definition of ${quote(name)}, which may be dropped when using apply`,
      );
    names.add(name);
  }
  return result;
}

/** Whether the container gets its AppArmor profile from an annotation, which differs from the pod's profile. */
function reliesOnAppArmorAnnotation(container: Container, spec: PodSpec, meta: ObjectMeta): boolean {
  const annotation = meta.annotations?.[APPARMOR_PREFIX + container.name];
  if (annotation === undefined || container.securityContext?.appArmorProfile) return false;
  const podProfile = spec.securityContext?.appArmorProfile;
  return !podProfile || !internalEqual("*AppArmorProfile", podProfile, appArmorFromAnnotation(annotation));
}

function containerResourceWarnings({ resources }: Container, path: string): string[] {
  if (!resources?.limits && !resources?.requests) return [];
  return BYTE_RESOURCES.flatMap((name) => [
    ...fractionalByteWarningsIn(resources.limits as Record<string, string>, [name], `${path}.resources.limits`),
    ...fractionalByteWarningsIn(resources.requests as Record<string, string>, [name], `${path}.resources.requests`),
  ]);
}

function containerWarnings(
  spec: PodSpec,
  meta: ObjectMeta,
  path: string,
  metaPath: string,
  isTemplate: boolean,
): string[] {
  const result: string[] = [];
  const mayHaveWarnings = (container: Container): unknown =>
    meta.annotations || container.env || container.resources?.limits || container.resources?.requests;
  for (const [container, fieldPath] of listContainersWithPaths(spec, path, mayHaveWarnings)) {
    const seccompKey = SECCOMP_CONTAINER_PREFIX + container.name;
    if (!container.securityContext?.seccompProfile && meta.annotations?.[seccompKey] !== undefined)
      result.push(
        `${metaPath}.annotations[${seccompKey}]: non-functional in v1.27+; use the "seccompProfile" field instead`,
      );
    if (isTemplate && reliesOnAppArmorAnnotation(container, spec, meta))
      result.push(
        `${metaPath}.annotations[${APPARMOR_PREFIX + container.name}]: deprecated since v1.30; use the "appArmorProfile" field instead`,
      );
    result.push(...containerResourceWarnings(container, fieldPath));
    if (container.env) result.push(...hiddenVariableWarnings(container.env, fieldPath));
  }
  return result;
}

function volumeWarnings(volume: Volume, path: string): string[] {
  const result: string[] = [];
  for (const [field, name, message] of DEPRECATED_VOLUMES) {
    if (volume[field]) result.push(`${path}.${name}: ${message}`);
  }
  if (volume.ephemeral)
    result.push(
      ...claimSpecWarnings(volume.ephemeral.volumeClaimTemplate?.spec, `${path}.ephemeral.volumeClaimTemplate.spec`),
    );
  for (const field of ["cephfs", "rbd"] as const) {
    if (volume[field]) result.push(`${path}.${field}: deprecated in v1.28, non-functional in v1.31+`);
  }
  return result;
}

const pullSecretWarnings = (spec: PodSpec, path: string): string[] => [
  ...warnDuplicates(
    spec.imagePullSecrets,
    (reference) => reference.name ?? "",
    (i, name) => `${path}.imagePullSecrets[${i}].name: duplicate name ${quote(name)}`,
  ),
  ...(spec.imagePullSecrets ?? []).flatMap((reference, i) =>
    reference.name ? [] : [`${path}.imagePullSecrets[${i}].name: invalid empty name ""`],
  ),
];

/** Returns a pod spec's warnings. `root` is the template's path with a trailing dot, or "" for a pod. */
function specWarnings(spec: PodSpec, meta: ObjectMeta, root: string): string[] {
  const path = `${root}spec`;
  const metaPath = `${root}metadata`;
  const result = schedulingWarnings(spec, path);
  for (const [key, message] of DEPRECATED_ANNOTATIONS) {
    if (meta.annotations?.[key] !== undefined) result.push(`${metaPath}.annotations[${key}]: ${message}`);
  }

  for (const [i, volume] of (spec.volumes ?? []).entries())
    result.push(...volumeWarnings(volume, `${path}.volumes[${i}]`));
  result.push(
    ...overlappingPathWarnings(spec.volumes),
    ...warnDuplicates(
      spec.hostAliases,
      (alias) => alias.ip ?? "",
      (i, ip) => `${path}.hostAliases[${i}].ip: duplicate ip ${quote(ip)}`,
    ),
    ...pullSecretWarnings(spec, path),
    ...fractionalByteWarningsIn(spec.overhead as Record<string, string>, BYTE_RESOURCES, `${path}.overhead`),
  );

  if (!spec.securityContext?.seccompProfile && meta.annotations?.[SECCOMP_POD_ANNOTATION] !== undefined)
    result.push(
      `${metaPath}.annotations[${SECCOMP_POD_ANNOTATION}]: non-functional in v1.27+; use the "seccompProfile" field instead`,
    );
  result.push(...containerWarnings(spec, meta, path, metaPath, root !== ""), ...portWarnings(spec, path));
  if ((spec.terminationGracePeriodSeconds ?? 0) < 0)
    result.push(
      `${path}.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1`,
    );
  result.push(
    ...podAffinityWarnings(spec.affinity?.podAffinity, `${path}.affinity.podAffinity`),
    ...podAffinityWarnings(spec.affinity?.podAntiAffinity, `${path}.affinity.podAntiAffinity`),
  );

  for (const [i, nameserver] of (spec.dnsConfig?.nameservers ?? []).entries())
    result.push(...warningsForIP(`${path}.dnsConfig.nameservers[${i}]`, nameserver));
  for (const [i, alias] of (spec.hostAliases ?? []).entries())
    result.push(...warningsForIP(`${path}.hostAliases[${i}].ip`, alias.ip ?? ""));
  return result;
}

/** Returns the warnings for a new pod. Updates get none, because they mostly come from controllers. */
export function podWarnings(object: Pod, old?: Pod): string[] {
  if (old) return [];
  const messages = isDNS1123Label(object.metadata.name ?? "");
  const name = `metadata.name: this is used in the Pod's hostname, which can result in surprising behavior; a DNS label is recommended: [${messages.join(" ")}]`;
  return [...(messages.length > 0 ? [name] : []), ...podSpecWarnings(object)];
}

const podSpecWarnings = cacheBySpec(({ metadata, spec }) => specWarnings(spec, metadata, ""));

/** Returns warnings about the pod template at `path`, such as `spec.template`. */
export const podTemplateWarnings = (template: PodTemplateSpec | undefined, path: string): string[] =>
  template ? specWarnings(template.spec ?? ({} as PodSpec), template.metadata ?? {}, `${path}.`) : [];
