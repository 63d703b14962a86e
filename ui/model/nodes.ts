/** Groups pods by node. Pure. */
import type { Scene } from "../history/history.js";
import type { NodeObjectSummary, PodSummary } from "../history/summary.js";
import { lookOf, type PodLook } from "./pods.js";

export interface NodePicture {
  readonly key: string;
  readonly name: string;
  readonly node: NodeObjectSummary | undefined;
  readonly pods: readonly { readonly key: string; readonly name: string; readonly look: PodLook }[];
}

/** Why a node cannot run its pods. A stopped node only becomes NotReady after a delay. */
export function nodeProblem(node: NodeObjectSummary): "stopped" | "notReady" | undefined {
  if (node.stopped) return "stopped";
  return node.ready ? undefined : "notReady";
}

/** Pods without a node come last, in a group without a name. */
export function nodesOf(scene: Scene, isShown: (namespace: string) => boolean): readonly NodePicture[] {
  const machines = new Map<
    string,
    { key: string; name: string; node: NodeObjectSummary | undefined; pods: NodePicture["pods"][number][] }
  >();
  const entryFor = (name: string) => {
    const entry = machines.get(name) ?? { key: `Node//${name}`, name, node: undefined, pods: [] };
    machines.set(name, entry);
    return entry;
  };
  for (const [key, glimpse] of scene) {
    if (glimpse.kind === "Node") entryFor(glimpse.name).node = glimpse;
    // finished pods use no resources of a node
    else if (glimpse.kind === "Pod" && !glimpse.ended && isShown(glimpse.namespace))
      entryFor(glimpse.node ?? "").pods.push(podOf(key, glimpse));
  }
  return [...machines.values()].sort(
    (a, b) => Number(a.name === "") - Number(b.name === "") || (a.name < b.name ? -1 : 1),
  );
}

const podOf = (key: string, pod: PodSummary): NodePicture["pods"][number] => ({
  key,
  name: pod.name,
  look: lookOf(pod),
});
