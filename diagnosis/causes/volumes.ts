/** Finds the volumes that keep a pod from starting because they belong to another node. */
import { isKind } from "../../api/kinds/conventions.js";
import {
  NODES,
  type Node,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  type Pod,
  splitKey,
  VOLUME_ATTACHMENTS,
} from "../../client/api.js";
import { command, kubectlPatch } from "../../client/component/commands.js";
import type { ControllerDecision } from "../../client/component/journal.js";
import { type Phrase, say } from "../../client/component/phrase.js";
import { isNodeReady } from "../../client/helpers/nodes.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import { claimKeysOf } from "../../controllers/volume/api.js";
import { BY_VOLUME, volumeKeys } from "../../controllers/volume/attachdetach/api.js";
import { allowsMultiAttach } from "../../controllers/volume/attachdetach/plan.js";
import { volumeFitsNode } from "../../controllers/volume/match.js";
import { formatList } from "../finding.js";
import { topWorkloadOf } from "../workloads.js";
import type { Advice } from "./advice.js";
import { podsUsingClaim, startWithEmptyVolumes } from "./claims.js";
import { acceptsPods, restoreNode } from "./nodes.js";

const claimNameOf = ({ spec }: PersistentVolume): string => spec.claimRef?.name ?? "";

const boundVolumesOf = (informers: Informers, pod: Pod): PersistentVolume[] =>
  claimKeysOf(pod)
    .map(splitKey)
    .flatMap(({ namespace, name }) => informers.informer(PERSISTENT_VOLUME_CLAIMS).get(namespace, name) ?? [])
    .flatMap(({ spec }) => informers.informer(PERSISTENT_VOLUMES).get("", spec.volumeName ?? "") ?? []);

/** Formats a volume's node affinity, such as `kubernetes.io/hostname=node-1`. */
const formatTopology = ({ spec }: PersistentVolume): string =>
  formatList(
    (spec.nodeAffinity?.required?.nodeSelectorTerms ?? [])
      .flatMap(({ matchExpressions = [] }) => matchExpressions)
      .map(({ key, operator, values = [] }) => `${key}${operator === "In" ? "=" : ` ${operator} `}${values.join("|")}`),
  );

/** Says how to replace the lost nodes of a volume. A new node can attach a zonal disk, but not a local one. */
function replaceNodes(volume: PersistentVolume): Phrase {
  const required = volume.spec.nodeAffinity?.required?.nodeSelectorTerms?.[0]?.matchExpressions ?? [];
  // CSI drivers have their own labels, such as topology.gke.io/zone.
  const isZonal = required.every(({ key, operator }) => /\/(?:zone|region)$/.test(key) && operator === "In");
  const zone = isZonal ? required.find(({ key }) => key.endsWith("/zone"))?.values?.[0] : undefined;
  if (zone) return say`add a node: ${command("mockube", "node", "add", "--zone", zone)}`;
  return say`bring back a node with ${formatTopology(volume)}`;
}

/** Finds the pod's volumes that are tied to a node or zone in which no node accepts pods. */
export function adviseOnPinnedVolumes(informers: Informers, pod: Pod, nodes: readonly Node[]): Advice | undefined {
  const fits = (volume: PersistentVolume, node: Node): boolean => volumeFitsNode(volume, node.metadata.labels ?? {});
  const pinned = boundVolumesOf(informers, pod).filter(
    (volume) => volume.spec.nodeAffinity && !nodes.some((node) => acceptsPods(node) && fits(volume, node)),
  );
  const [volume] = pinned;
  if (!volume) return undefined;

  const topology = formatTopology(volume);
  const tie = say`claim ${claimNameOf(volume)} ties ${pod.metadata.name} to ${topology} through volume ${volume.metadata.name}`;
  const node = nodes.find((candidate) => fits(volume, candidate));
  const restore = node ? restoreNode(node) : replaceNodes(volume);
  const startEmpty = startWithEmptyVolumes(informers, pinned.map(claimNameOf), pod);
  return {
    field: "volumes",
    cause: node
      ? say`${tie}, and node ${node.metadata.name} ${isNodeReady(node) ? say`is cordoned` : say`is not Ready`}`
      : say`${tie}, and there is no such node`,
    // A cordon is no reason to give up data.
    fix: node && isNodeReady(node) ? restore : say`${restore}. Or ${startEmpty}`,
  };
}

/** Says how two pods on different nodes can stop competing for a volume. */
function separatePods(informers: Informers, pod: Pod, holder: Pod): Phrase {
  const { ref, object } = topWorkloadOf(informers, pod);
  const isOwnPredecessor = topWorkloadOf(informers, holder).object.metadata.uid === object.metadata.uid;
  if (!isOwnPredecessor || !isKind(object, "Deployment", ref.kind) || object.spec.replicas !== 1)
    return say`give each pod its own claim, run the pods on one node, or use a ReadWriteMany volume`;
  const recreate = kubectlPatch(ref, { spec: { strategy: { type: "Recreate", rollingUpdate: null } } });
  return say`stop the old pod before the new one starts: ${recreate}`;
}

function adviseOnAttachment(informers: Informers, pod: Pod, volume: PersistentVolume, nodeName: string): Advice {
  const claim = claimNameOf(volume);
  const attached = say`volume ${volume.metadata.name} of claim ${claim} is still attached to node ${nodeName} (Multi-Attach)`;
  const node = informers.informer(NODES).get("", nodeName);
  if (node && !isNodeReady(node)) {
    // Source: KEP-2268, non-graceful node shutdown.
    const taint = "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute";
    const detach = say`force the detach, which can corrupt data unless the node is really off: ${command("kubectl", "taint", "node", nodeName, taint)}`;
    return {
      cause: say`${attached}, and node ${nodeName} ${say`is not Ready`}`,
      fix: say`${restoreNode(node)}. Or ${detach}`,
    };
  }
  const holder = podsUsingClaim(informers, `${pod.metadata.namespace}/${claim}`).find(
    (other) => other.spec.nodeName === nodeName && isPodActive(other),
  );
  if (!holder) return { cause: attached };
  return { cause: say`${attached}, where ${holder.metadata.name} uses it`, fix: separatePods(informers, pod, holder) };
}

/** Finds a volume that the pod waits for, and that only one node can attach at a time. */
export function adviseOnMultiAttach(informers: Informers, pod: Pod, reason: ControllerDecision): Advice | undefined {
  for (const { kind, name } of reason.waitsFor ?? []) {
    const volume = kind === "PersistentVolume" ? informers.informer(PERSISTENT_VOLUMES).get("", name) : undefined;
    if (!volume || allowsMultiAttach(volume)) continue;
    const attachments = informers.informer(VOLUME_ATTACHMENTS);
    attachments.addIndex(BY_VOLUME, volumeKeys);
    const other = attachments.byIndex(BY_VOLUME, name).find(({ spec }) => spec.nodeName !== pod.spec.nodeName);
    if (other) return { field: "volumes", ...adviseOnAttachment(informers, pod, volume, other.spec.nodeName) };
  }
  return undefined;
}
