/** Groups pods by node. Pure. */
import type { ClusterSnapshot } from "../history/history.js";
import type { NodeObjectSummary, PodSummary } from "../history/summary.js";
import { displayStateOf, type PodDisplayState } from "./pods.js";

export interface NodeModel {
  readonly key: string;
  readonly name: string;
  readonly node: NodeObjectSummary | undefined;
  readonly pods: readonly { readonly key: string; readonly name: string; readonly look: PodDisplayState }[];
  /** The number of all pods, if a filter has left some out. */
  readonly unfilteredCount?: number | undefined;
}

/**
 * Returns why a node cannot run pods, if there is a problem. "stopped" is separate, because a stopped node becomes
 * NotReady only after a delay.
 */
export function nodeProblem(node: NodeObjectSummary): "stopped" | "notReady" | undefined {
  if (node.stopped) return "stopped";
  return node.ready ? undefined : "notReady";
}

/** Groups pods by node. Unscheduled pods come last, in an unnamed group. */
export function buildNodeModels(
  snapshot: ClusterSnapshot,
  isShown: (namespace: string) => boolean,
): readonly NodeModel[] {
  const nodes = new Map<
    string,
    { key: string; name: string; node: NodeObjectSummary | undefined; pods: NodeModel["pods"][number][] }
  >();
  const entryFor = (name: string) => {
    const entry = nodes.get(name) ?? { key: `Node//${name}`, name, node: undefined, pods: [] };
    nodes.set(name, entry);
    return entry;
  };

  for (const [key, object] of snapshot) {
    if (object.kind === "Node") {
      entryFor(object.name).node = object;
    } else if (object.kind === "Pod" && !object.ended && isShown(object.namespace)) {
      // Finished pods are left out, because they use no resources of a node.
      entryFor(object.node ?? "").pods.push(podOf(key, object));
    }
  }

  const unnamedLast = (a: NodeModel, b: NodeModel): number => Number(a.name === "") - Number(b.name === "");
  return [...nodes.values()].sort((a, b) => unnamedLast(a, b) || (a.name < b.name ? -1 : 1));
}

const podOf = (key: string, pod: PodSummary): NodeModel["pods"][number] => ({
  key,
  name: pod.name,
  look: displayStateOf(pod),
});
