/** Finds the nodes that have a claim's volume attached or mounted, whether or not a pod still says so. */
import { NODES, type Node } from "../../client/api.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import { allowsMultiAttach } from "../../controllers/volume/attachdetach/plan.js";
import { isOffline } from "../../kubelet/node/status.js";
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

/** Lists the nodes that do not respond, and that keep the volume from all others. */
export function listOfflineHolders(informers: Informers, storage: ClaimStorage): Node[] {
  const { volume } = storage;
  if (!volume) return [];
  const place = placeOf(volume);
  const home = place?.kind === "node" && place.names.length === 1 ? place.names : [];
  const mounting = storage.pods.filter((pod) => !isPodTerminal(pod)).flatMap(({ spec }) => spec.nodeName ?? []);
  const exclusive = allowsMultiAttach(volume) ? [] : [...mounting, ...listAttachedNodes(informers, storage)];
  return [...new Set([...home, ...exclusive])].flatMap((name) => findOfflineNode(informers, name) ?? []);
}
