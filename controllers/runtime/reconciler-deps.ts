import type { Client, Informers } from "../../client/client.js";
import { controllerClient } from "../../client/component/context.js";
import type { DecisionNotes } from "../../client/component/journal.js";
import type { Clock, ControllerContext, EventRecorder } from "../../client/component/types.js";

/** The dependencies of a workload reconciler. */
export interface ReconcilerDeps {
  /** Sends its requests as the controller's service account. */
  readonly client: Client;
  readonly informers: Informers;
  readonly clock: Clock;
  readonly recorder: EventRecorder;
  readonly notes: DecisionNotes;
}

/** `name`: the controller's service account, and the source of its Events; `kind`: the objects that it reconciles. */
export const createReconcilerDeps = (ctx: ControllerContext, name: string, kind: string): ReconcilerDeps => ({
  client: controllerClient(ctx.client, name),
  informers: ctx.informers,
  clock: ctx.clock,
  recorder: ctx.recorder(name),
  notes: ctx.journal.notes(name, kind),
});
