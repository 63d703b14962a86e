/** The options of the faults that act on nodes, containers and the network. */
import type { OnlyFault } from "../../../server/faults/options.js";

/** Stops the kubelet on a simulated node, like `mockube node stop`. Its containers keep running. */
export interface NodeFault extends OnlyFault<"node"> {
  /** The name of the node. */
  readonly node: string;
}

/** Cuts a node's power: its containers die, and its addresses fall silent. Ending the fault boots the node. */
export interface PowerOffFault extends OnlyFault<"powerOff"> {
  /** A node, as `node-1` or `node/node-1`, or a pod on it, as `pod/db-0`. */
  readonly powerOff: string;
  /** The pod's namespace. Default: `default`. */
  readonly namespace?: string;
}

/** Sends SIGKILL to all processes of a container, once. */
export interface KillFault extends OnlyFault<"kill"> {
  /** The pod, as `db-0` or `pod/db-0`. */
  readonly kill: string;
  /** Default: all running containers of the pod. */
  readonly container?: string;
  /** The pod's namespace. Default: `default`. */
  readonly namespace?: string;
}

/** Suspends the processes of a container as SIGSTOP does, until the fault or the container ends. */
export interface FreezeFault extends OnlyFault<"freeze"> {
  /** The pod, as `db-0` or `pod/db-0`. */
  readonly freeze: string;
  /** Default: all running containers of the pod. */
  readonly container?: string;
  /** The pod's namespace. Default: `default`. */
  readonly namespace?: string;
}

/** Drops the packets between two sides, in both directions and on open connections too. */
export interface PartitionFault extends OnlyFault<"partition"> {
  /** Pods and nodes, as `pod/db-0` or `node/node-1`. They still reach each other. A node includes its pods. */
  readonly partition: string | readonly string[];
  /** The other side: pods, nodes or `apiserver`. Default: everything else. */
  readonly from?: string | readonly string[];
  /** The namespace of the pods. Default: `default`. */
  readonly namespace?: string;
}

/** A fault of a node, a container or the network. `cluster.fault` resolves once it is in effect. */
export type MachineFault = NodeFault | PowerOffFault | KillFault | FreezeFault | PartitionFault;

/** The further options of each type. */
export const MACHINE_FAULT_OPTIONS = {
  node: [],
  powerOff: ["namespace"],
  kill: ["container", "namespace"],
  freeze: ["container", "namespace"],
  partition: ["from", "namespace"],
} as const;

type MachineFaultType = keyof typeof MACHINE_FAULT_OPTIONS;
type AnyFault = Partial<Record<MachineFaultType, unknown>> | undefined;

export const machineTypesOf = (options: AnyFault): MachineFaultType[] =>
  (Object.keys(MACHINE_FAULT_OPTIONS) as MachineFaultType[]).filter((type) => options?.[type] !== undefined);

export const isMachineFault = (options: AnyFault): options is MachineFault => machineTypesOf(options).length > 0;
