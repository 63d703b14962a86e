import type { Release } from "../../api/kinds/releases/types.js";
import type { Client, Informers } from "../../client/client.js";
import type { Clock, EventRecorder } from "../../client/component/types.js";
import { controllerClient } from "../../client/controller/context.js";
import type { ControllerContext } from "../../client/controller/types.js";
import type { DecisionNotes } from "../../client/explanations/journal.js";

/** The dependencies of a workload reconciler. */
export interface ReconcilerDeps {
  /** A client that authenticates as the controller's service account. */
  readonly client: Client;
  readonly informers: Informers;
  readonly release: Release;
  readonly clock: Clock;
  readonly recorder: EventRecorder;
  /** Records what each object is waiting for, which `mockube why` shows. */
  readonly notes: DecisionNotes;
}

/**
 * Builds the dependencies for a reconciler of `kind`. `name` is both the controller's service account and the source of
 * its Events.
 */
export const createReconcilerDeps = (ctx: ControllerContext, name: string, kind: string): ReconcilerDeps => ({
  client: controllerClient(ctx.client, name),
  informers: ctx.informers,
  release: ctx.release,
  clock: ctx.clock,
  recorder: ctx.recorder(name),
  notes: ctx.journal.createNotes(name, kind),
});
