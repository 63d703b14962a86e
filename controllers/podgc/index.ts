/**
 * Deletes pods that no kubelet will terminate, because their node is missing or out of service, or because they were
 * deleted before being scheduled. Also deletes terminated pods above the threshold.
 */
import { keyOf, NODES, type Node, PODS, type Pod } from "../../client/api.js";
import type { ResourceClient } from "../../client/client.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller, ControllerContext } from "../../client/controller/types.js";
import { isConflict, isNotFound } from "../../client/errors.js";
import { indexByNode, isPodTerminal, withPodCondition } from "../../client/helpers/pod-util.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { describeError } from "../../host/user-error.js";
import { modifyIfSameUid } from "../runtime/writes.js";
import { isTerminatedOrTerminating, type PodToCollect, planCollection } from "./plan.js";

const PERIOD_MS = 20_000;
/** The number of terminated pods to keep (--terminated-pod-gc-threshold). */
const THRESHOLD = 12_500;
/** The name of a pod index that holds all terminated and terminating pods under the key "". */
const TERMINATED_OR_TERMINATING_INDEX = "podgc/leaving";

/**
 * Deletes a pod after setting its phase to Failed, so that watchers do not see a Running pod disappear. An `orphan` is
 * a pod whose node no longer exists. Source: markFailedAndDeletePodWithCondition.
 */
async function forceDelete(
  ctx: ControllerContext,
  client: ResourceClient<Pod>,
  { pod, isOrphaned }: PodToCollect,
): Promise<void> {
  const { namespace = "", name = "", uid } = pod.metadata;
  const disruptionCondition = {
    type: "DisruptionTarget",
    status: "True",
    reason: "DeletionByPodGC",
    message: "PodGC: node no longer exists",
  };
  const markFailed = (current: Pod): Pod => {
    const conditions = isOrphaned
      ? withPodCondition(current, disruptionCondition, formatTimestamp(ctx.clock.now()))
      : undefined;
    return {
      ...current,
      status: {
        ...current.status,
        observedGeneration: current.metadata.generation,
        phase: "Failed",
        ...(conditions && { conditions }),
      },
    };
  };

  try {
    if (!isPodTerminal(pod)) await modifyIfSameUid(client, pod, markFailed, "status");
    await client.delete(namespace, name, { gracePeriodSeconds: 0, preconditions: { uid } });
  } catch (error) {
    // The pod may have been deleted, or replaced by a pod with the same name.
    if (!isNotFound(error) && !isConflict(error))
      ctx.log.warn({ pod: `${namespace}/${name}`, error: describeError(error) }, "a pod could not be collected");
  }
}

export const podGCController: Controller = {
  name: "pod-garbage-collector",
  start(ctx) {
    const pods = ctx.informers.informer(PODS);
    const nodes = ctx.informers.informer(NODES);
    const client = controllerClient(ctx.client, "pod-garbage-collector").resource(PODS);
    /** For each missing node, the time at which the controller stops waiting for the node and deletes its pods. */
    const quarantine = new Map<string, number>();
    const podsOn = indexByNode(pods);
    pods.addIndex(TERMINATED_OR_TERMINATING_INDEX, (pod) => (isTerminatedOrTerminating(pod) ? [""] : []));

    /** The names of nodes that were deleted, or that did not exist when a pod was bound to them. */
    const missingNodes = new Set<string>();
    const noteMissingNode = ({ spec: { nodeName } }: Pod): void => {
      if (nodeName && !nodes.get("", nodeName)) missingNodes.add(nodeName);
    };
    const cleanups = [
      pods.handle({
        canWait: true,
        add: noteMissingNode,
        update(pod, old) {
          if (pod.spec.nodeName !== old.spec.nodeName) noteMissingNode(pod);
        },
      }),
      nodes.handle({ delete: ({ metadata: { name = "" } }) => missingNodes.add(name) }),
    ];

    /**
     * Finds collectable pods through indexes. Scanning all pods, as upstream does, would block a large cluster for a
     * second.
     */
    const findCandidatePods = (): Pod[] => {
      // Forget the nodes that exist again or have no pods left.
      for (const node of missingNodes) {
        if (nodes.get("", node) || podsOn(node).length === 0) missingNodes.delete(node);
      }
      const found = new Set([
        ...pods.byIndex(TERMINATED_OR_TERMINATING_INDEX, ""),
        ...[...missingNodes].flatMap((node) => podsOn(node)),
      ]);
      return [...found].sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
    };

    const queue = createWorkQueue(ctx, {
      name: "pod-garbage-collector",
      reconcile: async () => {
        const nodeOf = (name: string): Node | undefined => nodes.get("", name);
        const podsToCollect = planCollection({
          pods: findCandidatePods(),
          nodeOf,
          quarantine,
          terminatedPodThreshold: THRESHOLD,
          now: ctx.clock.now(),
        });
        await Promise.all(podsToCollect.map((podToCollect) => forceDelete(ctx, client, podToCollect)));
        return { requeueAfterMs: PERIOD_MS, periodic: "periodic" };
      },
    });
    // Each run checks the whole cluster, so the queue has only one key.
    queue.add("");
    return toRunningController(...cleanups, queue.stop);
  },
};
