/**
 * Finds the trouble of objects whose own status looks healthy: a workload with a pod on a node that has just stopped,
 * and a bound claim that such a node holds, or that keeps a pod from starting.
 */

import type { PersistentVolume, Pod } from "../../client/api.js";
import { podRef, refOf } from "../../client/explanations/journal.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { isPodActive, isPodTerminal } from "../../client/helpers/pod-util.js";
import type { CheckContext } from "../context.js";
import type { DecisionChain } from "../findings/sentence.js";
import { findWorkload, podsOf } from "../objects/workloads.js";
import { findOfflineNode, listOfflineHolders } from "../storage/holders.js";
import { type ClaimStorage, storageAbout } from "../storage/record.js";
import { adviseOnMultiAttach } from "./attachments.js";
import { findChains } from "./index.js";

const MAX_FOLLOWED_PODS = 3;

export interface ClaimTrouble {
  readonly condition: "nodeDown" | "blocksPod";
  readonly chains: DecisionChain[];
}

/** Whether a node would take the pod, but for this claim. */
function keepsOffNodes({ journal }: CheckContext, { ref, claim }: ClaimStorage, pod: Pod): boolean {
  const isExclusive = claim?.spec.accessModes?.includes("ReadWriteOncePod");
  const refusals = journal.refusals.nodes?.(pod) ?? [];
  if (refusals.some(({ mismatches }) => mismatches.length === 0)) return false;
  return refusals.some(({ mismatches }) =>
    mismatches.every(
      (mismatch) => mismatch.claim === ref.name || (isExclusive && mismatch.rule === "VolumeRestrictions"),
    ),
  );
}

/** Whether the pod waits for a volume that stays attached to another node. */
const awaitsAttachment = ({ informers, journal }: CheckContext, { metadata }: PersistentVolume, pod: Pod): boolean =>
  journal
    .decisionsAbout(podRef(pod))
    .filter(({ waitsFor = [] }) => waitsFor.some(({ name }) => name === metadata.name))
    .some((reason) => adviseOnMultiAttach(informers, pod, reason)?.isFailure);

function findBlockedPod(context: CheckContext, storage: ClaimStorage, volume: PersistentVolume): Pod | undefined {
  const pending = storage.pods.filter((pod) => isPodActive(pod) && pod.status?.phase === "Pending");
  return pending.find((pod) =>
    pod.spec.nodeName ? awaitsAttachment(context, volume, pod) : keepsOffNodes(context, storage, pod),
  );
}

/** A bound claim has no reasons of its own for this, so the chains are those of its pod or node. */
export function findClaimTrouble(context: CheckContext, storage: ClaimStorage): ClaimTrouble | undefined {
  const { volume } = storage;
  if (!volume) return undefined;
  const node = listOfflineHolders(context.informers, storage).at(0);
  const stranded = node && storage.pods.find((pod) => pod.spec.nodeName === node.metadata.name && !isPodTerminal(pod));
  const pod = stranded ?? findBlockedPod(context, storage, volume);
  const about = pod ? podRef(pod) : node && refOf("Node", node);
  const chains = about ? findChains(context, about) : [];
  return chains.length > 0 ? { condition: node ? "nodeDown" : "blocksPod", chains } : undefined;
}

/** Like `findChains`, but for an object without reasons, it returns those of the pod or node that troubles it. */
export function findOwnOrIndirectChains(context: CheckContext, about: NamedObject): DecisionChain[] {
  const { informers } = context;
  const own = findChains(context, about);
  if (own.length > 0) return own;
  const storage = storageAbout(context, about);
  if (storage) return findClaimTrouble(context, storage)?.chains ?? [];

  const workload = findWorkload(informers, about);
  const pods = workload ? podsOf(informers, workload) : [];
  const stranded = pods.filter((pod) => isPodActive(pod) && findOfflineNode(informers, pod.spec.nodeName));
  return stranded.slice(0, MAX_FOLLOWED_PODS).flatMap((pod) => findChains(context, podRef(pod)));
}
