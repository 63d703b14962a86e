import type { NamedObject } from "../../../client/explanations/phrase.js";
import type { Reason } from "../../../diagnosis/why/types.js";
import { resolveKind } from "../../arguments/targets.js";
import type { CallContext } from "../context/call-context.js";
import { explainIfExists } from "../context/reasons.js";

/**
 * The kinds to check. Owners come before their dependents, so that a problem is reported only once, for the topmost
 * object.
 */
const KINDS = [
  "deployments.apps",
  "statefulsets.apps",
  "daemonsets.apps",
  "replicasets.apps",
  "jobs.batch",
  "pods",
  "persistentvolumeclaims",
];

const keyOf = ({ kind, namespace, name }: NamedObject): string => `${kind}/${namespace}/${name}`;

function* dependencyKeys(reasons: readonly Reason[]): Iterable<string> {
  for (const reason of reasons) {
    yield keyOf(reason.about);
    yield* reason.waitsFor.map(keyOf);
    yield* dependencyKeys(reason.below);
  }
}

/** Explains each blocked workload, pod and claim, unless another entry of the report already covers it. */
export async function describeUnreadyObjects(context: CallContext): Promise<string[]> {
  /** The keys of the objects that earlier report entries mention. */
  const mentionedKeys = new Set<string>();
  /** The UIDs of the objects already reported, and of their dependents. */
  const coveredUids = new Set<string | undefined>();
  const entries: string[] = [];
  for (const kind of KINDS.map((resource) => resolveKind(context.kinds, resource))) {
    for (const { metadata } of context.informers.informer(kind).list()) {
      const { namespace = "", name = "", uid, ownerReferences = [] } = metadata;
      const isOwnerCovered = ownerReferences.some((owner) => owner.controller && coveredUids.has(owner.uid));
      if (isOwnerCovered) coveredUids.add(uid);
      if (coveredUids.has(uid) || mentionedKeys.has(keyOf({ kind: kind.kind, namespace, name }))) continue;

      const explanation = await explainIfExists(context, { kind, namespace, name });
      if (!explanation?.reasons.length) continue;
      coveredUids.add(uid);
      for (const key of dependencyKeys(explanation.reasons)) mentionedKeys.add(key);
      entries.push(explanation.text);
    }
  }
  return entries;
}
