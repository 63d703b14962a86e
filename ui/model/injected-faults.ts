/** The faults that a user has injected. Pure. */
import type { PodSummary } from "../history/summary.js";

export interface ShownFault {
  readonly id: string;
  readonly type: "node" | "powerOff" | "freeze" | "partition";
  readonly targets: readonly { readonly kind: string; readonly namespace?: string; readonly name: string }[];
  readonly text: string;
}

/** Finds a fault of the pod or its node. A stopped kubelet leaves the pod's containers alone. */
export function findFaultOf(faults: readonly ShownFault[], pod: PodSummary): ShownFault | undefined {
  const isAffected = ({ kind, namespace, name }: ShownFault["targets"][number]): boolean =>
    kind === "Node" ? name === pod.node : name === pod.name && namespace === pod.namespace;
  return faults.find(({ type, targets }) => type !== "node" && targets.some(isAffected));
}
