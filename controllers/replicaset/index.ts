import { keyOf, PODS, type ReplicaSet } from "../../client/api.js";
import { CHANGES_ONLY } from "../../client/client.js";
import type { Controller, ControllerContext, RunningController } from "../../client/controller/types.js";
import { createWorkQueue, podCountBy, toRunningController } from "../../client/workqueue/work-queue.js";
import { enqueueOwnersHandler } from "../runtime/enqueue-owners.js";
import { createReconcilerDeps } from "../runtime/reconciler-deps.js";
import { type Flavour, REPLICA_SET, REPLICATION_CONTROLLER } from "./flavours.js";
import { createReconcile } from "./reconcile.js";

/** Maintains the replica count of ReplicaSets. The decisions are made in plan.ts and rank.ts. */
export const replicaSetController: Controller = createReplicaController(REPLICA_SET);

/** Runs the ReplicaSet logic for ReplicationControllers, as upstream does. */
export const replicationControllerController: Controller = createReplicaController(REPLICATION_CONTROLLER);

function createReplicaController(flavour: Flavour): Controller {
  return { name: flavour.component, start: (ctx) => start(ctx, flavour) };
}

function start(ctx: ControllerContext, flavour: Flavour): RunningController {
  const { component, gvk, resource, selectorOf } = flavour;
  const sets = ctx.informers.informer<ReplicaSet>(resource);
  const pods = ctx.informers.informer(PODS);
  const reconcile = createReconcile({ ...createReconcilerDeps(ctx, component, gvk.kind), flavour });
  const queue = createWorkQueue(ctx, {
    name: resource.resource,
    workers: 5,
    podCountOf: podCountBy(sets, (set) => set.status?.replicas),
    reconcile,
  });
  const enqueue = (set: ReplicaSet): void => queue.add(keyOf(set));
  return toRunningController(
    sets.handle({ canWait: true, add: enqueue, update: enqueue, delete: enqueue }),
    pods.handle(enqueueOwnersHandler({ owners: sets, kind: gvk.kind, selectorOf, enqueue: queue.add }), CHANGES_ONLY),
    queue.stop,
  );
}
