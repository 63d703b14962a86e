import { keyOf, PODS, type Pod, splitKey } from "../../client/api.js";
import type { EventRecorder } from "../../client/component/types.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller, ReconcileResult } from "../../client/controller/types.js";
import {
  RESOURCE_CLAIMS,
  RESOURCE_SLICES,
  type ResourceClaim,
  type ResourceSlice,
} from "../../client/helpers/resource-claims.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { addConditionAndDeletePod } from "../runtime/writes.js";
import { claimEvictionTime, hasNoExecuteTaint, type PoolLookup, podEvictionTime } from "./plan.js";
import { trackTaintRules } from "./rules.js";

const NAME = "device-taint-eviction-controller";
const BY_POOL = "devicetainteviction/pool";
/** The eviction deadline of a pod or claim that no taint affects. */
const NEVER = Number.POSITIVE_INFINITY;

const poolKey = (driver: string, pool: string): string => `${driver}/${pool}`;

function allocatedPoolKeys({ status }: ResourceClaim): string[] {
  const devices = status?.allocation?.devices?.results ?? [];
  return [...new Set(devices.map(({ driver, pool }) => poolKey(driver, pool)))];
}

function recordEvent(recorder: EventRecorder, { metadata: { namespace, name, uid } }: Pod, message: string): void {
  const involvedObject = { apiVersion: "v1", kind: "Pod", metadata: { namespace, name, uid } };
  recorder.event(involvedObject, "Normal", "DeviceTaintManagerEviction", message);
}

/**
 * Deletes pods whose devices have NoExecute taints that their claims do not tolerate. Source:
 * pkg/controller/devicetainteviction.
 */
export const deviceTaintEvictionController: Controller = {
  name: NAME,
  start(ctx) {
    const client = controllerClient(ctx.client, NAME).resource(PODS);
    const recorder = ctx.recorder(NAME);
    const pods = ctx.informers.informer(PODS);
    const claims = ctx.informers.informer<ResourceClaim>(RESOURCE_CLAIMS);
    const slices = ctx.informers.informer<ResourceSlice>(RESOURCE_SLICES);
    slices.addIndex(BY_POOL, ({ spec }) => [poolKey(spec.driver, spec.pool.name)]);
    claims.addIndex(BY_POOL, allocatedPoolKeys);
    const slicesOf: PoolLookup = (driver, pool) => slices.byIndex(BY_POOL, poolKey(driver, pool));

    /** The UIDs of pods that will be deleted. */
    const pendingEvictions = new Set<string>();
    const ruleTracker = ctx.release.features.DRADeviceTaintRules
      ? trackTaintRules(ctx, NAME, slicesOf, () => claims.list().forEach(enqueuePodsOf))
      : undefined;

    const reconcile = async (key: string): Promise<ReconcileResult> => {
      const { namespace, name } = splitKey(key);
      const pod = pods.get(namespace, name);
      if (!pod?.spec.nodeName || pod.metadata.deletionTimestamp) return undefined;

      const { uid = "" } = pod.metadata;
      const now = ctx.clock.now();
      const evictAt = podEvictionTime(
        pod,
        (claim) => claims.get(namespace, claim),
        slicesOf,
        ctx.release.features,
        ruleTracker?.list(),
      );
      if (evictAt === NEVER) {
        const wasPending = pendingEvictions.delete(uid);
        if (wasPending) recordEvent(recorder, pod, "Cancelling deletion");
        return undefined;
      }
      pendingEvictions.add(uid);
      ruleTracker?.scheduleStatusUpdate();
      if (evictAt > now) return { requeueAfterMs: evictAt - now };

      recordEvent(recorder, pod, "Marking for deletion");
      const evictingRules = ruleTracker?.findEvictingRules(pod) ?? [];
      await addConditionAndDeletePod(
        client,
        pod,
        "DeletionByDeviceTaintManager",
        "Device Taint manager: deleting due to NoExecute taint",
        formatTimestamp(now),
      );
      ruleTracker?.countEviction(evictingRules);
      return undefined;
    };
    const queue = createWorkQueue(ctx, { name: NAME, workers: 8, reconcile });

    const enqueuePodsOf = (claim: ResourceClaim): void => {
      const isTainted = claimEvictionTime(claim, slicesOf, ctx.release.features, ruleTracker?.list()) !== NEVER;
      for (const { name, uid } of claim.status?.reservedFor ?? []) {
        if (isTainted || pendingEvictions.has(uid)) queue.add(`${claim.metadata.namespace}/${name}`);
      }
    };
    const onSliceChange = (slice: ResourceSlice, old?: ResourceSlice): void => {
      const { driver, pool, devices = [] } = slice.spec;
      const isOrWasTainted = devices.some(hasNoExecuteTaint) || old?.spec.devices?.some(hasNoExecuteTaint);
      if (!isOrWasTainted) return;
      for (const claim of claims.byIndex(BY_POOL, poolKey(driver, pool.name))) enqueuePodsOf(claim);
    };

    return toRunningController(
      slices.handle({
        add: (slice) => onSliceChange(slice),
        update: onSliceChange,
        delete: (slice) => onSliceChange(slice),
      }),
      claims.handle({ add: enqueuePodsOf, update: enqueuePodsOf }),
      pods.handle({
        update: (pod, old) => {
          // A pod's claims are reserved before it is bound, but only bound pods are evicted. Check the pod again when
          // it gets a node.
          if (pod.spec.resourceClaims && pod.spec.nodeName && !old.spec.nodeName) queue.add(keyOf(pod));
        },
        delete: ({ metadata }) => {
          const wasPending = pendingEvictions.delete(metadata.uid ?? "");
          if (wasPending) ruleTracker?.scheduleStatusUpdate();
        },
      }),
      () => ruleTracker?.stop(),
      queue.stop,
    );
  },
};
