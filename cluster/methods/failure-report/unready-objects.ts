import { findChains } from "../../../diagnosis/causes/index.js";
import { keyOfObject } from "../../../diagnosis/findings/finding.js";
import { flattenChain } from "../../../diagnosis/findings/sentence.js";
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

/**
 * Lists each blocked workload, pod and claim, unless another entry of the report already covers it. An explanation
 * reads the object's whole namespace, so an entry is written only if the report shows it. The keys are those of
 * `keyOfObject`.
 */
export function describeUnreadyObjects(context: CallContext): Map<string, () => Promise<string>> {
  /** The keys of the objects that earlier report entries mention. */
  const mentionedKeys = new Set<string>();
  /** The UIDs of the objects already reported, and of their dependents. */
  const coveredUids = new Set<string | undefined>();
  const entries = new Map<string, () => Promise<string>>();
  for (const kind of KINDS.map((resource) => resolveKind(context.kinds, resource))) {
    for (const { metadata } of context.informers.informer(kind).list()) {
      const { namespace = "", name = "", uid, ownerReferences = [] } = metadata;
      const isOwnerCovered = ownerReferences.some((owner) => owner.controller && coveredUids.has(owner.uid));
      if (isOwnerCovered) coveredUids.add(uid);
      const ref = { kind: kind.kind, namespace, name };
      if (coveredUids.has(uid) || mentionedKeys.has(keyOfObject(ref))) continue;

      const reasons = findChains(context.checkContext, ref).flatMap(flattenChain);
      if (reasons.length === 0) continue;
      coveredUids.add(uid);
      for (const other of reasons.flatMap(({ about, waitsFor = [] }) => [about, ...waitsFor]))
        mentionedKeys.add(keyOfObject(other));
      entries.set(keyOfObject(ref), async () => {
        const explanation = await explainIfExists(context, { kind, namespace, name });
        return explanation?.reasons.length ? explanation.text : "";
      });
    }
  }
  return entries;
}
