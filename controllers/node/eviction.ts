import { sameJson } from "../../api/kinds/go-fmt.js";
import type { Node, Taint } from "../../api/kinds/schema/api/core.v1.js";
import { keyOf, NODES, PODS, type Pod, splitKey } from "../../client/api.js";
import { CHANGES_ONLY, type Informer } from "../../client/client.js";
import { controllerClient } from "../../client/component/context.js";
import type { Controller } from "../../client/component/types.js";
import { indexByNode } from "../../client/helpers/pod-util.js";
import { timestamp } from "../../client/helpers/time.js";
import { createWorkQueue, stoppable } from "../../client/workqueue/work-queue.js";
import { addConditionAndDeletePod } from "../runtime/writes.js";
import { getTolerationTime } from "./eviction-plan.js";

const NAME = "taint-eviction-controller";

const noExecuteTaints = (node: Node | undefined): Taint[] =>
  (node?.spec?.taints ?? []).filter((taint) => taint.effect === "NoExecute");
const differ = (a: unknown, b: unknown): boolean => !sameJson(a, b);

/** A pod that will be evicted. */
interface TimedEviction {
  readonly uid: string | undefined;
  /**
   * The time at which to delete the pod, in milliseconds. A later change to the length of its toleration does not move
   * this time.
   */
  readonly dueAt: number;
  /** Whether the "Marking for deletion" Event has been recorded. */
  isAnnounced?: boolean;
}

/**
 * Evicts pods from nodes with NoExecute taints. A pod is deleted at once if it does not tolerate a taint, or later when
 * its toleration expires. Source: pkg/controller/tainteviction.
 */
export const taintEvictionController: Controller = {
  name: NAME,
  start(ctx) {
    // Uses the node controller's role, like newTaintEvictionController in kube-controller-manager's core.go.
    const client = controllerClient(ctx.client, "node-controller").resource(PODS);
    const recorder = ctx.recorder(NAME);
    const nodes: Informer<Node> = ctx.informers.informer(NODES);
    const pods: Informer<Pod> = ctx.informers.informer(PODS);
    const podsOn = indexByNode(pods);
    const evictions = new Map<string, TimedEviction>();

    /** As in upstream's emitPodDeletionEvent, the Event has no pod UID. */
    const recordEvent = (key: string, action: string): void => {
      const { namespace, name } = splitKey(key);
      recorder.event(
        { apiVersion: "v1", kind: "Pod", metadata: { namespace, name } },
        "Normal",
        "TaintManagerEviction",
        `${action} Pod ${key}`,
      );
    };
    const cancel = (key: string): void => {
      if (evictions.delete(key)) recordEvent(key, "Cancelling deletion of");
    };
    /** Schedules, keeps or cancels a pod's eviction to match its node's taints. Returns the eviction, if any. */
    const updateEviction = (key: string, pod: Pod, node: Node | undefined, now: number): TimedEviction | undefined => {
      const scheduled = evictions.get(key);
      // Deleting a node neither schedules nor cancels an eviction.
      if (!node) return scheduled;
      const tolerationMs = getTolerationTime(pod, noExecuteTaints(node));
      if (tolerationMs === undefined) {
        cancel(key);
        return undefined;
      }
      if (scheduled) {
        const mustEvictEarlier = tolerationMs === 0 && scheduled.dueAt > now;
        if (!mustEvictEarlier) return scheduled;
        // The pod no longer tolerates the taints, so replace its future eviction with an immediate one.
        cancel(key);
      }
      const eviction: TimedEviction = { uid: pod.metadata.uid, dueAt: now + tolerationMs };
      evictions.set(key, eviction);
      return eviction;
    };
    const queue = createWorkQueue(ctx, {
      name: NAME,
      workers: 8,
      reconcile: async (key) => {
        const { namespace, name } = splitKey(key);
        const pod = pods.get(namespace, name);
        const previous = evictions.get(key);
        const isPodGoneOrReplaced = previous !== undefined && previous.uid !== pod?.metadata.uid;
        if (isPodGoneOrReplaced) cancel(key);
        if (!pod?.spec.nodeName) return undefined;
        const now = ctx.clock.now();
        const node = nodes.get("", pod.spec.nodeName);
        const eviction = updateEviction(key, pod, node, now);
        if (!eviction) return undefined;
        if (eviction.dueAt > now) return { requeueAfterMs: eviction.dueAt - now };
        if (!eviction.isAnnounced) recordEvent(key, "Marking for deletion");
        eviction.isAnnounced = true;
        await addConditionAndDeletePod(
          client,
          pod,
          "DeletionByTaintManager",
          "Taint manager: deleting due to NoExecute taint",
          timestamp(now),
        );
        evictions.delete(key);
        return undefined;
      },
    });
    const enqueuePod = (pod: Pod): void => {
      if (
        pod.spec?.nodeName &&
        (evictions.has(keyOf(pod)) || noExecuteTaints(nodes.get("", pod.spec.nodeName)).length > 0)
      )
        queue.add(keyOf(pod));
    };
    const enqueuePodsOn = (node: Node): void => {
      for (const pod of podsOn(node.metadata.name ?? "")) queue.add(keyOf(pod));
    };
    const cleanups = [
      nodes.handle({
        add: (node) => {
          if (noExecuteTaints(node).length > 0) enqueuePodsOn(node);
        },
        update: (node, old) => {
          if (differ(noExecuteTaints(node), noExecuteTaints(old))) enqueuePodsOn(node);
        },
      }),
      pods.handle(
        {
          add: enqueuePod,
          update: (pod, old) => {
            const { uid, generation } = old.metadata;
            const isReplacedOrMoved = pod.metadata.uid !== uid || pod.spec.nodeName !== old.spec.nodeName;
            if (
              isReplacedOrMoved ||
              (pod.metadata.generation !== generation && differ(pod.spec.tolerations, old.spec.tolerations))
            )
              enqueuePod(pod);
          },
          delete: (pod) => {
            if (evictions.has(keyOf(pod))) queue.add(keyOf(pod));
          },
        },
        CHANGES_ONLY,
      ),
    ];
    return stoppable(...cleanups, queue.stop);
  },
};
