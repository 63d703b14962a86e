/**
 * The evidence of the binder and the scheduler: what each volume lacks for a claim, and each node for a pod. It is
 * computed when the diagnosis asks, with the predicates that make the decision, and is never stored.
 */
import type { PersistentVolumeClaim, Pod } from "../api.js";
import type { PhraseValue } from "./phrase.js";

/** A requirement that a volume or node does not meet. */
export interface Shortfall {
  /** The field that makes the requirement, such as `accessModes` or `nodeSelector`, or else the scheduler's plugin. */
  readonly rule: string;
  readonly needed: string;
  readonly found: PhraseValue;
  /** The claim whose volume makes the requirement. */
  readonly claim?: string;
}

/** A volume or node, with all that it lacks. */
export interface Refusal {
  readonly name: string;
  readonly mismatches: readonly Shortfall[];
}

/** A connection that a NetworkPolicy has dropped. `snatAddress` is the source address after SNAT, if it differs. */
export interface BlockedConnection {
  readonly from: string;
  readonly to: { readonly address: string; readonly port: number };
  readonly protocol: "TCP" | "UDP" | "SCTP";
  readonly snatAddress?: string | undefined;
  readonly since?: number;
}

/** Each component sets its function when it starts. */
export interface RefusalSources {
  /** Returns the few volumes that come closest to matching a claim, the closest first. */
  volumes?: (claim: PersistentVolumeClaim) => Refusal[];
  /** Judges all nodes. Returns nothing if PreFilter already rejects the pod. */
  nodes?: (pod: Pod) => Refusal[];
  /** When a pod is due to be evicted for a taint of its node, in epoch milliseconds. */
  evictionTime?: (pod: Pod) => number | undefined;
  /** Unlike the others, these are remembered: the latest ones that have not succeeded since. */
  connections?: () => BlockedConnection[];
}
