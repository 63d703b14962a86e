/** Says what the volumes that nearly match a claim lack, by the predicates of match.ts, for `mockube why`. */
import type { NodeSelector } from "../../api/kinds/schema/api/core.v1.js";
import {
  NODES,
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  type PersistentVolumeClaim,
  STORAGE_CLASSES,
} from "../../client/api.js";
import type { Informers } from "../../client/client.js";
import { type PhraseValue, say } from "../../client/explanations/phrase.js";
import type { Refusal, Shortfall } from "../../client/explanations/refusals.js";
import { nodeTermMatches, type SelectableNode } from "../../client/helpers/nodes.js";
import { claimClass } from "./api.js";
import { findMismatches, volumeFitsNode } from "./match.js";

const FREE_VOLUMES = "volume.free";
const MAX_LISTED = 3;
const MAX_MISMATCHES = 2;

export const formatLabel = ({ labels }: SelectableNode, key: string): PhraseValue =>
  Object.hasOwn(labels, key) ? `${key}=${labels[key]}` : say`no label ${key}`;

/** Takes the first requirement that the node fails from each term, because it needs to match only one term. */
export function describeFailedTerms(selector: NodeSelector | undefined, node: SelectableNode) {
  const failed = (selector?.nodeSelectorTerms ?? []).flatMap(
    ({ matchExpressions = [], matchFields = [] }) =>
      matchExpressions.find((requirement) => !nodeTermMatches({ matchExpressions: [requirement] }, node)) ??
      matchFields.slice(0, 1),
  );
  const terms = failed.map(
    ({ key, operator: op, values = [] }) => key + (op === "In" ? "=" : ` ${op} `) + values.join("|"),
  );
  const key = failed.at(0)?.key ?? "metadata.name";
  const found = key === "metadata.name" ? node.name : formatLabel(node, key);
  return { needed: terms.slice(0, MAX_LISTED).join(" || ").trim() || "{}", found };
}

/** Whether a volume has no claim, and is not about to be deleted or erased. */
const isFree = ({ metadata, spec, status }: PersistentVolume): boolean =>
  !metadata.deletionTimestamp &&
  (status?.phase === "Available" || (status?.phase === "Released" && spec.persistentVolumeReclaimPolicy === "Retain"));

export function findNearVolumes(claim: PersistentVolumeClaim, informers: Informers): Refusal[] {
  const { volumeName } = claim.spec;
  const volumes = informers.informer(PERSISTENT_VOLUMES);
  volumes.addIndex(FREE_VOLUMES, (volume) => (isFree(volume) ? [""] : []));
  const candidates = volumeName ? [volumes.get("", volumeName) ?? []].flat() : volumes.byIndex(FREE_VOLUMES, "");
  // Only the scheduler compares a volume with nodes, and only for a claim that waits for its pod.
  const mode = informers.informer(STORAGE_CLASSES).get("", claimClass(claim))?.volumeBindingMode;
  const nodes = !volumeName && mode === "WaitForFirstConsumer" ? informers.informer(NODES).list() : [];
  const compareWithNodes = (volume: PersistentVolume): Shortfall[] => {
    if (nodes.length === 0 || nodes.some(({ metadata }) => volumeFitsNode(volume, metadata.labels ?? {}))) return [];
    const { name = "", labels = {} } = nodes[0].metadata;
    const { needed, found } = describeFailedTerms(volume.spec.nodeAffinity?.required, { name, labels });
    return [{ rule: "nodeAffinity", needed, found: say`${name}: ${found}` }];
  };
  // A volume of the claim's class was probably meant for it.
  const distance = ({ mismatches }: Refusal) =>
    mismatches.length + (mismatches[0].rule === "storageClassName" ? 1.5 : 0);
  return candidates
    .map((volume) => ({
      name: volume.metadata.name ?? "",
      mismatches: [...findMismatches(claim, volume), ...compareWithNodes(volume)],
    }))
    .filter(({ mismatches }) => mismatches.length > 0 && (volumeName || mismatches.length <= MAX_MISMATCHES))
    .sort((a, b) => distance(a) - distance(b))
    .slice(0, MAX_LISTED);
}
