import { sameJson } from "../../api/kinds/go-fmt.js";
import type { Node, Taint } from "../../api/kinds/schema/api/core.v1.js";
import { keyOf, NODES, PODS, type Pod, splitKey } from "../../client/api.js";
import { CHANGES_ONLY, type Informer } from "../../client/client.js";
import type { EventRecorder } from "../../client/component/types.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller } from "../../client/controller/types.js";
import { indexByNode } from "../../client/helpers/pod-util.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { addConditionAndDeletePod } from "../runtime/writes.js";
import { getTolerationTime, toleratesAll } from "./eviction-plan.js";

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

/** Whether a pod's update can change whether or when it is evicted. */
function affectsEviction(pod: Pod, old: Pod): boolean {
  const { uid, generation } = old.metadata;
  const isReplacedOrMoved = pod.metadata.uid !== uid || pod.spec.nodeName !== old.spec.nodeName;
  if (isReplacedOrMoved) return true;
  return pod.metadata.generation !== generation && differ(pod.spec.tolerations, old.spec.tolerations);
}

/** Tracks the pending evictions by pod key, and records their Events. */
class TaintEvictionSchedule {
  private readonly evictions = new Map<string, TimedEviction>();

  constructor(private readonly recorder: EventRecorder) {}

  has(key: string): boolean {
    return this.evictions.has(key);
  }

  dueAtOf(pod: Pod): number | undefined {
    const scheduled = this.evictions.get(keyOf(pod));
    return scheduled?.uid === pod.metadata.uid ? scheduled?.dueAt : undefined;
  }

  cancelIfPodGoneOrReplaced(key: string, pod: Pod | undefined): void {
    const scheduled = this.evictions.get(key);
    if (scheduled && scheduled.uid !== pod?.metadata.uid) this.cancel(key);
  }

  /** Schedules, keeps or cancels a pod's eviction to match its node's taints. Returns the eviction, if any. */
  update(key: string, pod: Pod, node: Node | undefined, now: number): TimedEviction | undefined {
    const scheduled = this.evictions.get(key);
    // Deleting a node neither schedules nor cancels an eviction.
    if (!node) return scheduled;

    const taints = noExecuteTaints(node);
    const tolerationMs = getTolerationTime(pod, taints);
    if (tolerationMs === undefined) {
      this.cancel(key);
      return undefined;
    }
    if (scheduled) {
      // Even a toleration of 0 seconds keeps the scheduled time. Source: processPodOnNode.
      const mustEvictEarlier = !toleratesAll(pod, taints) && scheduled.dueAt > now;
      if (!mustEvictEarlier) return scheduled;
      // The pod no longer tolerates the taints, so replace its future eviction with an immediate one.
      this.cancel(key);
    }

    const eviction: TimedEviction = { uid: pod.metadata.uid, dueAt: now + tolerationMs };
    this.evictions.set(key, eviction);
    return eviction;
  }

  announceOnce(key: string, eviction: TimedEviction): void {
    if (!eviction.isAnnounced) this.recordEvent(key, "Marking for deletion");
    eviction.isAnnounced = true;
  }

  complete(key: string): void {
    this.evictions.delete(key);
  }

  private cancel(key: string): void {
    const wasScheduled = this.evictions.delete(key);
    if (wasScheduled) this.recordEvent(key, "Cancelling deletion of");
  }

  /** As in upstream's emitPodDeletionEvent, the Event has no pod UID. */
  private recordEvent(key: string, action: string): void {
    const { namespace, name } = splitKey(key);
    this.recorder.event(
      { apiVersion: "v1", kind: "Pod", metadata: { namespace, name } },
      "Normal",
      "TaintManagerEviction",
      `${action} Pod ${key}`,
    );
  }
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
    const evictions = new TaintEvictionSchedule(ctx.recorder(NAME));
    const nodes: Informer<Node> = ctx.informers.informer(NODES);
    const pods: Informer<Pod> = ctx.informers.informer(PODS);
    const podsOn = indexByNode(pods);
    ctx.journal.refusals.evictionTime = (pod) => evictions.dueAtOf(pod);

    const queue = createWorkQueue(ctx, {
      name: NAME,
      workers: 8,
      reconcile: async (key) => {
        const { namespace, name } = splitKey(key);
        const pod = pods.get(namespace, name);
        evictions.cancelIfPodGoneOrReplaced(key, pod);
        if (!pod?.spec.nodeName) return undefined;

        const now = ctx.clock.now();
        const node = nodes.get("", pod.spec.nodeName);
        const eviction = evictions.update(key, pod, node, now);
        if (!eviction) return undefined;
        if (eviction.dueAt > now) return { requeueAfterMs: eviction.dueAt - now };

        evictions.announceOnce(key, eviction);
        await addConditionAndDeletePod(
          client,
          pod,
          "DeletionByTaintManager",
          "Taint manager: deleting due to NoExecute taint",
          formatTimestamp(now),
        );
        evictions.complete(key);
        return undefined;
      },
    });

    const enqueuePod = (pod: Pod): void => {
      if (!pod.spec?.nodeName) return;
      const mayBeEvicted = evictions.has(keyOf(pod)) || noExecuteTaints(nodes.get("", pod.spec.nodeName)).length > 0;
      if (mayBeEvicted) queue.add(keyOf(pod));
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
            if (affectsEviction(pod, old)) enqueuePod(pod);
          },
          delete: (pod) => {
            if (evictions.has(keyOf(pod))) queue.add(keyOf(pod));
          },
        },
        CHANGES_ONLY,
      ),
    ];
    return toRunningController(...cleanups, queue.stop);
  },
};
