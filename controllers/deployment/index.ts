import { DEPLOYMENTS, type Deployment, keyOf, PODS, REPLICA_SETS } from "../../client/api.js";
import type { Controller } from "../../client/controller/types.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { enqueueOwnersHandler, resolveControllerRef } from "../runtime/enqueue-owners.js";
import { createReconcilerDeps } from "../runtime/reconciler-deps.js";
import { createReconcile } from "./reconcile.js";

const NAME = "deployment-controller";

/** Rolls out Deployments by scaling their ReplicaSets. The decisions are made in plan.ts and replica-counts.ts. */
export const deploymentController: Controller = {
  name: NAME,
  start(ctx) {
    const deployments = ctx.informers.informer(DEPLOYMENTS);
    const sets = ctx.informers.informer(REPLICA_SETS);
    const pods = ctx.informers.informer(PODS);
    const reconcile = createReconcile(createReconcilerDeps(ctx, NAME, "Deployment"));
    const queue = createWorkQueue(ctx, { name: "deployment", workers: 5, reconcile });
    const enqueue = (deployment: Deployment): void => queue.add(keyOf(deployment));

    const removeHandlers = [
      deployments.handle({ canWait: true, add: enqueue, update: enqueue, delete: enqueue }),
      sets.handle({
        canWait: true,
        ...enqueueOwnersHandler({
          owners: deployments,
          kind: "Deployment",
          selectorOf: (deployment) => deployment.spec.selector,
          enqueue: queue.add,
        }),
      }),
      // The Recreate strategy waits until the last old pod is gone. A ReplicaSet's replica counts do not show that
      // moment, so watch for pod deletions.
      pods.handle({
        delete: (pod) => {
          const set = resolveControllerRef(sets, "ReplicaSet", pod);
          const deployment = set && resolveControllerRef(deployments, "Deployment", set);
          if (deployment?.spec.strategy?.type === "Recreate") enqueue(deployment);
        },
      }),
    ];
    return toRunningController(...removeHandlers, queue.stop);
  },
};
