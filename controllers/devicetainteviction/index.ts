import { keyOf, PODS, type Pod, splitKey } from "../../client/api.js";
import { controllerClient } from "../../client/component/context.js";
import type { Controller } from "../../client/component/types.js";
import {
  RESOURCE_CLAIMS,
  RESOURCE_SLICES,
  type ResourceClaim,
  type ResourceSlice,
} from "../../client/helpers/resource-claims.js";
import { timestamp } from "../../client/helpers/time.js";
import { createWorkQueue, stoppable } from "../../client/workqueue/work-queue.js";
import { addConditionAndDeletePod } from "../runtime/writes.js";
import { claimDeadline, hasNoExecuteTaint, type PoolLookup, podDeadline } from "./plan.js";
import { trackTaintRules } from "./rules.js";

const NAME = "device-taint-eviction-controller";
const BY_POOL = "devicetainteviction/pool";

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
    slices.addIndex(BY_POOL, ({ spec }) => [`${spec.driver}/${spec.pool.name}`]);
    claims.addIndex(BY_POOL, ({ status }) => [
      ...new Set(status?.allocation?.devices?.results?.map(({ driver, pool }) => `${driver}/${pool}`)),
    ]);
    const slicesOf: PoolLookup = (driver, pool) => slices.byIndex(BY_POOL, `${driver}/${pool}`);
    /** The UIDs of pods that will be deleted. */
    const pendingEvictions = new Set<string>();
    const recordEvent = ({ metadata: { namespace, name, uid } }: Pod, message: string): void =>
      recorder.event(
        { apiVersion: "v1", kind: "Pod", metadata: { namespace, name, uid } },
        "Normal",
        "DeviceTaintManagerEviction",
        message,
      );

    const ruleTracker = ctx.release.features.DRADeviceTaintRules
      ? trackTaintRules(ctx, NAME, slicesOf, () => claims.list().forEach(enqueuePodsOf))
      : undefined;
    const queue = createWorkQueue(ctx, {
      name: NAME,
      workers: 8,
      reconcile: async (key) => {
        const { namespace, name } = splitKey(key);
        const pod = pods.get(namespace, name);
        if (!pod?.spec.nodeName || pod.metadata.deletionTimestamp) return undefined;
        const { uid = "" } = pod.metadata;
        const now = ctx.clock.now();
        const evictAt = podDeadline(pod, (claim) => claims.get(namespace, claim), slicesOf, ruleTracker?.list());
        if (evictAt === Number.POSITIVE_INFINITY) {
          if (pendingEvictions.delete(uid)) recordEvent(pod, "Cancelling deletion");
          return undefined;
        }
        pendingEvictions.add(uid);
        ruleTracker?.scheduleStatusUpdate();
        if (evictAt > now) return { requeueAfterMs: evictAt - now };
        recordEvent(pod, "Marking for deletion");
        const evictingRules = ruleTracker?.findEvictingRules(pod) ?? [];
        await addConditionAndDeletePod(
          client,
          pod,
          "DeletionByDeviceTaintManager",
          "Device Taint manager: deleting due to NoExecute taint",
          timestamp(now),
        );
        ruleTracker?.countEviction(evictingRules);
        return undefined;
      },
    });
    const enqueuePodsOf = (claim: ResourceClaim): void => {
      const isTainted = claimDeadline(claim, slicesOf, ruleTracker?.list()) !== Number.POSITIVE_INFINITY;
      for (const { name, uid } of claim.status?.reservedFor ?? [])
        if (isTainted || pendingEvictions.has(uid)) queue.add(`${claim.metadata.namespace}/${name}`);
    };
    const onSliceChange = (slice: ResourceSlice, old?: ResourceSlice): void => {
      const { driver, pool, devices = [] } = slice.spec;
      if ([...devices, ...(old?.spec.devices ?? [])].some(hasNoExecuteTaint))
        for (const claim of claims.byIndex(BY_POOL, `${driver}/${pool.name}`)) enqueuePodsOf(claim);
    };
    return stoppable(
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
          if (pendingEvictions.delete(metadata.uid ?? "")) ruleTracker?.scheduleStatusUpdate();
        },
      }),
      () => ruleTracker?.stop(),
      queue.stop,
    );
  },
};
