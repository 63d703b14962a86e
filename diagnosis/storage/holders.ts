/** Finds the nodes that have a claim's volume attached or mounted, whether or not a pod still says so. */
import { NODES, type Node, type PersistentVolume } from "../../client/api.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import { allowsMultiAttach } from "../../controllers/volume/attachdetach/plan.js";
import { volumeFitsNode } from "../../controllers/volume/match.js";
import { isOffline } from "../../kubelet/node/status.js";
import { namesOf } from "../findings/finding.js";
import { listAttachments } from "../objects/volumes.js";
import { placeOf } from "./place.js";
import type { ClaimStorage } from "./record.js";

export function findOfflineNode(informers: Informers, name = ""): Node | undefined {
  const node = informers.informer(NODES).get("", name);
  return node && isOffline(node) ? node : undefined;
}

export const listAttachedNodes = (informers: Informers, { volume }: ClaimStorage): string[] =>
  listAttachments(informers, volume?.metadata.name)
    .filter(({ status }) => status?.attached)
    .map(({ spec }) => spec.nodeName);

/** Lists the nodes in the volume's place, unless one of them responds. */
function listOfflineHome(informers: Informers, volume: PersistentVolume): string[] {
  const nodes = informers.informer(NODES).list();
  const fits = ({ metadata }: Node): boolean => volumeFitsNode(volume, metadata.labels ?? {});
  if (!placeOf(volume) || nodes.some((node) => !isOffline(node) && fits(node))) return [];
  return namesOf(nodes.filter(fits));
}

/** Lists the nodes that do not respond, and that keep the volume from all others. */
export function listOfflineHolders(informers: Informers, storage: ClaimStorage): Node[] {
  const { volume } = storage;
  if (!volume) return [];
  const mounting = storage.pods.filter((pod) => !isPodTerminal(pod)).flatMap(({ spec }) => spec.nodeName ?? []);
  const exclusive = allowsMultiAttach(volume) ? [] : [...mounting, ...listAttachedNodes(informers, storage)];
  return [...new Set([...exclusive, ...listOfflineHome(informers, volume)])].flatMap(
    (name) => findOfflineNode(informers, name) ?? [],
  );
}
