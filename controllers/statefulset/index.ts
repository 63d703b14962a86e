import {
  keyOf,
  PERSISTENT_VOLUME_CLAIMS,
  type PersistentVolumeClaim,
  PODS,
  STATEFUL_SETS,
  type StatefulSet,
} from "../../client/api.js";
import { CHANGES_ONLY } from "../../client/client.js";
import type { Controller } from "../../client/controller/types.js";
import { createWorkQueue, podCountBy, toRunningController } from "../../client/workqueue/work-queue.js";
import { enqueueOwnersHandler } from "../runtime/enqueue-owners.js";
import { createReconcilerDeps } from "../runtime/reconciler-deps.js";
import { explainPod } from "./explanations.js";
import { parentAndOrdinal } from "./identity.js";
import { createReconcile } from "./reconcile.js";
import { explainPodAwaitingRecreate } from "./recreate-explanations.js";

const NAME = "statefulset-controller";

/** Connects informers to the StatefulSet work queue. The decisions are in plan.ts. */
export const statefulSetController: Controller = {
  name: NAME,
  start(ctx) {
    const sets = ctx.informers.informer(STATEFUL_SETS);
    const pods = ctx.informers.informer(PODS);
    const claims = ctx.informers.informer(PERSISTENT_VOLUME_CLAIMS);
    const reconcile = createReconcile(createReconcilerDeps(ctx, NAME, "StatefulSet"));
    const queue = createWorkQueue(ctx, {
      name: "statefulset",
      workers: 5,
      podCountOf: podCountBy(sets, (set) => set.status?.replicas),
      reconcile,
    });
    const enqueue = (set: StatefulSet): void => queue.add(keyOf(set));
    const enqueueSetsOfOwningPods = (claim: PersistentVolumeClaim): void => {
      const { namespace = "", ownerReferences = [] } = claim.metadata;
      for (const ref of ownerReferences) {
        if (ref.kind !== "Pod") continue;
        const set = sets.get(namespace, parentAndOrdinal(ref.name).parent);
        if (set) enqueue(set);
      }
    };

    const unsubscribes = [
      // Explains the state of a StatefulSet's pod for `mockube why`.
      ctx.journal.registerSource(NAME, ({ kind, namespace = "", name }) => {
        const { parent, ordinal } = parentAndOrdinal(name);
        const set = kind === "Pod" && ordinal >= 0 ? sets.get(namespace, parent) : undefined;
        if (!set) return [];
        const pod = pods.get(namespace, name);
        const statements = ctx.journal.decisionsAbout({ kind: "StatefulSet", namespace, name: parent });
        const awaitingRecreate = !pod && explainPodAwaitingRecreate(set, ordinal, statements);
        return awaitingRecreate ? [awaitingRecreate] : explainPod(set, name, ordinal, pod, statements);
      }),
      sets.handle({ canWait: true, add: enqueue, update: enqueue, delete: enqueue }),
      pods.handle(
        enqueueOwnersHandler({
          owners: sets,
          kind: "StatefulSet",
          selectorOf: (set) => set.spec.selector,
          enqueue: queue.add,
        }),
        CHANGES_ONLY,
      ),
      // A replacement pod may be waiting for its old claim to be deleted. As upstream, other changes to claims do not
      // enqueue the StatefulSet.
      claims.handle({ delete: enqueueSetsOfOwningPods }),
    ];
    return toRunningController(...unsubscribes, queue.stop);
  },
};
