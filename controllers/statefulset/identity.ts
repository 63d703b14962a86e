/**
 * Names, labels, volumes and claims of a StatefulSet's pods, by ordinal. Source:
 * pkg/controller/statefulset/stateful_set_utils.go.
 */
import type { Features } from "../../api/kinds/releases/types.js";
import type { PersistentVolumeClaim, Pod, PodTemplateSpec, StatefulSet } from "../../client/api.js";
import { podFromTemplate } from "../../client/helpers/pod-template.js";

export const STATEFUL_SET = { apiVersion: "apps/v1", kind: "StatefulSet" } as const;
const POD_NAME_LABEL = "statefulset.kubernetes.io/pod-name";
const POD_INDEX_LABEL = "apps.kubernetes.io/pod-index";
const REVISION_LABEL = "controller-revision-hash";

/** A revision of the set's template. Pods have its `name` in their revision label. */
export interface Revision {
  readonly name: string;
  readonly template: PodTemplateSpec;
}

const MAX_INT32 = 0x7fffffff;
const ASCII_ZERO = 0x30;
const ASCII_NINE = 0x39;
const ASCII_DASH = 0x2d;

const isDigitCode = (code: number): boolean => code >= ASCII_ZERO && code <= ASCII_NINE;

/** Splits a pod's name into the set's name and the ordinal; the ordinal is -1 when there is none. */
export function parentAndOrdinal(podName: string): { parent: string; ordinal: number } {
  const start = ordinalOffset(podName);
  if (start < 0) return { parent: "", ordinal: -1 };
  return { parent: podName.slice(0, start - 1), ordinal: ordinalAt(podName, start) };
}

/**
 * Returns the position of the ordinal in a pod name, or -1 if the name does not end in `-<digits>`. It scans character
 * codes for speed, because every sync calls it for every pod.
 */
function ordinalOffset(podName: string): number {
  let start = podName.length;
  while (start > 0 && isDigitCode(podName.charCodeAt(start - 1))) start--;
  const endsInDigits = start < podName.length;
  const followsDash = start > 0 && podName.charCodeAt(start - 1) === ASCII_DASH;
  return endsInDigits && followsDash ? start : -1;
}

function ordinalAt(podName: string, start: number): number {
  const ordinal = Number(podName.slice(start));
  return ordinal <= MAX_INT32 ? ordinal : -1;
}

/** Returns -1 if the pod's name has no valid ordinal. */
export function ordinalOf(pod: Pod): number {
  const name = pod.metadata.name ?? "";
  const start = ordinalOffset(name);
  return start < 0 ? -1 : ordinalAt(name, start);
}

/** Whether the pod's name has the form `<set name>-<digits>`. */
export function isMemberOf(set: StatefulSet, pod: Pod, features: Features): boolean {
  const name = pod.metadata.name ?? "";
  if (features.StatefulSetCanonicalPodNames) return ordinalOf(pod) >= 0 && name === podName(set, ordinalOf(pod));
  const setName = set.metadata.name ?? "";
  return ordinalOffset(name) === setName.length + 1 && name.startsWith(setName);
}

export const startOrdinal = (set: StatefulSet): number => set.spec.ordinals?.start ?? 0;
export const replicasOf = (set: StatefulSet): number => set.spec.replicas ?? 1;
/** Whether the ordinal belongs to the set's replicas. */
export const isOrdinalInRange = (set: StatefulSet, ordinal: number): boolean =>
  ordinal >= startOrdinal(set) && ordinal < startOrdinal(set) + replicasOf(set);

export const podName = (set: StatefulSet, ordinal: number): string => `${set.metadata.name}-${ordinal}`;
const claimName = (set: StatefulSet, template: string, ordinal: number): string =>
  `${template}-${set.metadata.name}-${ordinal}`;
export const revisionOf = (pod: Pod): string => pod.metadata.labels?.[REVISION_LABEL] ?? "";

/** The claim templates by name, in order. When a name appears twice, the last one counts. */
const claimTemplates = (set: StatefulSet): Map<string, PersistentVolumeClaim> =>
  new Map(
    (set.spec.volumeClaimTemplates ?? []).map((template) => [
      template.metadata?.name ?? "",
      template as PersistentVolumeClaim,
    ]),
  );

/** The names of an ordinal's claims. */
export function claimNames(set: StatefulSet, ordinal: number): string[] {
  if (!set.spec.volumeClaimTemplates?.length) return [];
  return [...claimTemplates(set).keys()].map((name) => claimName(set, name, ordinal));
}

/**
 * Builds the PersistentVolumeClaims for an ordinal. The selector's `matchLabels` are added to each template's labels,
 * and win in a conflict.
 */
export function buildClaims(set: StatefulSet, ordinal: number): PersistentVolumeClaim[] {
  return [...claimTemplates(set)].map(([name, template]) => {
    const claim = structuredClone(template) as PersistentVolumeClaim;
    const labels = { ...claim.metadata.labels, ...set.spec.selector?.matchLabels };
    claim.apiVersion = "v1";
    claim.kind = "PersistentVolumeClaim";
    claim.metadata.name = claimName(set, name, ordinal);
    claim.metadata.namespace = set.metadata.namespace;
    if (Object.keys(labels).length > 0) claim.metadata.labels = labels;
    return claim;
  });
}

/** Whether the pod has the right name and pod-name label. As upstream, the index label is not checked. */
export function identityMatches(set: StatefulSet, pod: Pod): boolean {
  const { name, namespace, labels } = pod.metadata;
  if (namespace !== set.metadata.namespace || labels?.[POD_NAME_LABEL] !== name) return false;
  const ordinal = ordinalOf(pod);
  return ordinal >= 0 && name === podName(set, ordinal);
}

/** Whether the pod mounts its own claim for every claim template. */
export function storageMatches(set: StatefulSet, pod: Pod): boolean {
  const ordinal = ordinalOf(pod);
  const mountsOwnClaim = (template: string): boolean => {
    const volume = pod.spec.volumes?.findLast(({ name }) => name === template);
    return volume?.persistentVolumeClaim?.claimName === claimName(set, template, ordinal);
  };
  return (
    ordinal >= 0 && (set.spec.volumeClaimTemplates ?? []).every(({ metadata }) => mountsOwnClaim(metadata?.name ?? ""))
  );
}

/** Sets the identity labels of a pod, in place. */
export function setIdentity(set: StatefulSet, pod: Pod): void {
  const ordinal = ordinalOf(pod);
  const name = podName(set, ordinal);
  pod.metadata.name = name;
  pod.metadata.namespace = set.metadata.namespace;
  pod.metadata.labels = { ...pod.metadata.labels, [POD_NAME_LABEL]: name, [POD_INDEX_LABEL]: String(ordinal) };
}

/** Adds a volume to the pod for each claim template, ahead of the pod's other volumes. */
export function setStorage(set: StatefulSet, pod: Pod): void {
  const ordinal = ordinalOf(pod);
  const templates = claimTemplates(set);
  const claims = [...templates.keys()].map((name) => ({
    name,
    persistentVolumeClaim: { claimName: claimName(set, name, ordinal) },
  }));
  const otherVolumes = (pod.spec.volumes ?? []).filter((volume) => !templates.has(volume.name));
  if (claims.length + otherVolumes.length > 0) pod.spec.volumes = [...claims, ...otherVolumes];
}

/** Builds the pod for an ordinal from the template of `revision`. */
export function newPod(set: StatefulSet, ordinal: number, revision: Revision): Pod {
  const pod = podFromTemplate(revision.template, set, STATEFUL_SET);
  pod.metadata.name = podName(set, ordinal);
  setIdentity(set, pod);
  pod.spec.hostname = pod.metadata.name;
  // An empty serviceName leaves the field out.
  if (set.spec.serviceName) pod.spec.subdomain = set.spec.serviceName;
  else delete pod.spec.subdomain;
  setStorage(set, pod);
  pod.metadata.labels![REVISION_LABEL] = revision.name;
  return pod;
}
