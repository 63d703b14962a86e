/** When the components of a cluster start: its controllers, kubelets and DNS. */

import type { DeferredInitialSync } from "../../client/in-process/deferred-initial-sync.js";
import type { InheritedBudgets } from "../../simulation/runtime/work-registry.js";
import type { ForkLease } from "./fork-lease.js";

/** They start with the API server, before the cluster is ready. */
interface ImmediateStart {
  readonly kind: "at-once";
  /** Resolves when the cluster is ready. Events are held back until then. */
  readonly whenReady: Promise<void>;
}

/** In a large cluster, they start after it is ready, and it may never be idle. See `assembly/deferred-start.ts`. */
export interface DeferredStart {
  readonly kind: "deferred";
  /** Resolves when the cluster is ready. Events are held back until then. */
  readonly whenReady: Promise<void>;
  readonly initialSync: DeferredInitialSync;
  /** Resolves when the components accept new work, or when the cluster stops. */
  whenAcceptingWork(): Promise<void>;
  /** Resolves when all components run and have seen all existing objects, or when the cluster stops. */
  ensureStarted(): Promise<void>;
}

/** In a fork, they start when they are first needed. See `forks/running-fork.ts`. */
interface ForkStart {
  readonly kind: "fork";
  /** Starts the components if necessary, and resolves when they run. */
  ensureStarted(): Promise<void>;
  /** Writes the fork's port into the `kubernetes` endpoints. Returns undefined once that is done. */
  updateApiEndpoints(): Promise<void> | undefined;
  /** What the origin has found out about its busy containers. */
  readonly inheritedBudgets: InheritedBudgets | undefined;
  /** Set if a client has created the fork over HTTP or gRPC. */
  readonly lease: ForkLease | undefined;
}

export type StartMode = ImmediateStart | DeferredStart | ForkStart;

export const forkLeaseOf = (start: StartMode): ForkLease | undefined =>
  start.kind === "fork" ? start.lease : undefined;
