import { semanticEqual } from "../../api/kinds/validation/equality.js";
import { CONTROLLER_REVISIONS, DAEMON_SETS, type DaemonSet, keyOf, NODES, PODS } from "../../client/api.js";
import { CHANGES_ONLY } from "../../client/client.js";
import type { Controller, ControllerContext, RunningController } from "../../client/controller/types.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { createWorkQueue, podCountBy, toRunningController } from "../../client/workqueue/work-queue.js";
import { enqueueOwnersHandler } from "../runtime/enqueue-owners.js";
import { createReconcilerDeps } from "../runtime/reconciler-deps.js";
import { nodeEligibility } from "./nodes.js";
import { createReconcile } from "./reconcile.js";

const NAME = "daemonset-controller";
const BY_NODE = "daemonset-node";

/** Keeps one pod of each DaemonSet on every node that it selects. The decisions are made in plan.ts and nodes.ts. */
export const daemonSetController: Controller = { name: NAME, start };

function start(ctx: ControllerContext): RunningController {
  const sets = ctx.informers.informer(DAEMON_SETS);
  const pods = ctx.informers.informer(PODS);
  const nodes = ctx.informers.informer(NODES);
  const revisions = ctx.informers.informer(CONTROLLER_REVISIONS);
  const deps = createReconcilerDeps(ctx, NAME, "DaemonSet");
  const queue = createWorkQueue(ctx, {
    name: "daemonset",
    workers: 2,
    podCountOf: podCountBy(sets, (set) => set.status?.desiredNumberScheduled),
    reconcile: createReconcile(deps),
  });

  pods.addIndex(BY_NODE, (pod) =>
    pod.spec.nodeName && controllerOf(pod)?.kind === "DaemonSet" ? [pod.spec.nodeName] : [],
  );
  const setKeysWithPodsOn = (node: string): Set<string> =>
    new Set(pods.byIndex(BY_NODE, node).map((pod) => `${pod.metadata.namespace}/${controllerOf(pod)?.name}`));

  /**
   * Handles changed nodes. It requeues each DaemonSet that must add or remove a pod on the node, or whose count of
   * misscheduled pods may be outdated. Source: syncNodeUpdate.
   */
  const nodeQueue = createWorkQueue(ctx, {
    name: "daemonset-node-updates",
    workers: 2,
    reconcile: async (name) => {
      const node = nodes.get("", name);
      if (!node) return;
      const setsWithPods = setKeysWithPodsOn(name);
      for (const set of sets.list()) {
        const { shouldRun: shouldStartPod, shouldContinueRunning: mayKeepPod } = nodeEligibility(set, node);
        const hasPod = setsWithPods.has(keyOf(set));
        const hasMisscheduledPods = (set.status?.numberMisscheduled ?? 0) > 0;
        const needsSync = hasPod ? !mayKeepPod || hasMisscheduledPods : shouldStartPod;
        if (needsSync) queue.add(keyOf(set));
      }
    },
  });

  const enqueue = (set: DaemonSet): void => queue.add(keyOf(set));
  const ownerHandler = enqueueOwnersHandler({
    owners: sets,
    kind: "DaemonSet",
    selectorOf: (set) => set.spec.selector,
    enqueue: queue.add,
  });
  const removeHandlers = [
    sets.handle({ add: enqueue, update: enqueue, delete: (set) => deps.notes.record(keyOf(set)) }),
    pods.handle(ownerHandler, CHANGES_ONLY),
    revisions.handle({
      ...ownerHandler,
      add: (revision) => {
        // A new revision that already has an owner needs no sync. Source: addHistory
        if (!controllerOf(revision)) ownerHandler.add(revision);
      },
    }),
    nodes.handle({
      canWait: true,
      add: ({ metadata: { name = "" } }) => {
        nodeQueue.add(name);
        // If the node was deleted and recreated, its existing pods must be counted again.
        for (const key of setKeysWithPodsOn(name)) queue.add(key);
      },
      update: (node, old) => {
        const isUnchanged =
          semanticEqual(node.metadata.labels, old.metadata.labels) &&
          semanticEqual(node.spec?.taints, old.spec?.taints);
        if (!isUnchanged) nodeQueue.add(node.metadata.name ?? "");
      },
    }),
  ];
  return toRunningController(...removeHandlers, nodeQueue.stop, queue.stop);
}
