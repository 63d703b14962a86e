/** Describes an object that waits for nothing. */
import { isKind } from "../../api/kinds/conventions.js";
import type { Kind } from "../../api/kinds/kind.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import { objectPhrase } from "../findings/sentence.js";
import type { CheckSubject } from "../objects/workloads.js";
import { hasRules } from "../rules/index.js";
import { isCordoned } from "./drains.js";

/**
 * Kinds whose controllers record every reason for waiting. For other kinds, only the garbage collector's reasons are
 * known.
 */
const EXPLAINED_KINDS: ReadonlySet<string> = new Set([
  "CertificateSigningRequest",
  "CronJob",
  "DaemonSet",
  "Deployment",
  "HorizontalPodAutoscaler",
  "Ingress",
  "Job",
  "Namespace",
  "Node",
  "PersistentVolume",
  "PersistentVolumeClaim",
  "Pod",
  "PodDisruptionBudget",
  "ReplicaSet",
  "ReplicationController",
  "Service",
  "StatefulSet",
]);

/** A custom kind, such as Knative's Service, can share a built-in kind's name. */
export const isExplained = (kind: Kind): boolean => Boolean(kind.schema.builtIn) && EXPLAINED_KINDS.has(kind.kind);

/** Whether a custom kind has the name of a kind whose reasons are recorded. */
export const isNamesake = (kind: Kind): boolean => !isExplained(kind) && EXPLAINED_KINDS.has(kind.kind);

/** The sentence includes the object's phase, or its number of ready pods. */
function describeState(kind: Kind, { ref: about, object }: CheckSubject): Phrase {
  if (!isExplained(kind))
    return hasRules(kind)
      ? say`${objectPhrase(about)} has no known problems`
      : say`mockube has no rules for the kind ${about.kind}, so it cannot tell whether ${about.name} works`;

  const { spec, status } = object;
  const { phase, conditions, readyReplicas } = status ?? {};
  const isTrue = (type: string): boolean =>
    (conditions ?? []).some((condition) => condition.type === type && condition.status === "True");
  const name = objectPhrase(about);
  if (isKind(object, "Service", about.kind) && object.spec.type === "ExternalName")
    return say`${name} is an alias for ${object.spec.externalName}`;
  if (phase === "Succeeded" || isTrue("Complete")) return say`${name} has completed`;
  // Without controllers, an object has no reasons even though it is not ready.
  const isReady =
    about.kind === "Pod" || about.kind === "Node" ? isTrue("Ready") : !phase || phase === "Bound" || phase === "Active";
  if (!isReady) return say`${name} is not ready, and no controller reports a reason`;
  if (isCordoned({ ref: about, object })) return say`${name} is ready, but cordoned, so it gets no new pods`;
  if (phase) return say`${name} is ready (${phase})`;
  const describeReadyPods = (count: number, desired: number): Phrase =>
    say`${name} is ready (${count} of ${desired} pods)`;
  if (isKind(object, "DaemonSet", about.kind))
    return describeReadyPods(object.status?.numberReady ?? 0, object.status?.desiredNumberScheduled ?? 0);
  return spec?.replicas === undefined || !spec.template
    ? say`${name} is ready`
    : describeReadyPods(readyReplicas ?? 0, spec.replicas);
}

export function describeIdleObject(kind: Kind, subject: CheckSubject): Phrase {
  const { deletionTimestamp, finalizers = [] } = subject.object.metadata;
  // Without controllers, nothing records a reason, and nothing removes a finalizer.
  if (!deletionTimestamp || finalizers.length === 0) return describeState(kind, subject);
  return say`${objectPhrase(subject.ref)} is being deleted, and waits for its finalizer ${finalizers.join(", ")}`;
}
