/** Watches DeviceTaintRules and reports their progress. Source: pkg/controller/devicetainteviction. */
import { DEVICE_TAINT_RULES } from "../../api/kinds/resources.js";
import type { DeviceTaintRule } from "../../api/kinds/schema/api/resource.v1.js";
import { semanticEqual } from "../../api/kinds/validation/equality.js";
import { PODS, type Pod } from "../../client/api.js";
import { controllerClient } from "../../client/controller/context.js";
import type { ControllerContext, RunningController } from "../../client/controller/types.js";
import { RESOURCE_CLAIMS, RESOURCE_SLICES, type ResourceClaim } from "../../client/helpers/resource-claims.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { ruleSelects } from "../runtime/device-taint-rules.js";
import { type PoolLookup, podEvictionTime } from "./plan.js";
import { evictionCondition, type RuleImpact } from "./rule-condition.js";

/** The delay between a pod change and the update of a rule's status. Source: ruleStatusPeriod. */
const STATUS_DELAY_MS = 10_000;

const NO_SLICES: PoolLookup = () => [];

interface TaintRuleTracker extends RunningController {
  list(): readonly DeviceTaintRule[];
  /** Returns the rules that evict a pod, now or when its tolerations end. */
  findEvictingRules(pod: Pod): readonly DeviceTaintRule[];
  /** Adds one evicted pod to the count of each rule. */
  countEviction(evictingRules: readonly DeviceTaintRule[]): void;
  /** Schedules a status update for the NoExecute rules. */
  scheduleStatusUpdate(): void;
}

/**
 * Starts watching DeviceTaintRules and updating their status. Calls `onChange` when the pods of all claims must be
 * checked for eviction again.
 */
export function trackTaintRules(
  ctx: ControllerContext,
  controllerName: string,
  slicesOf: PoolLookup,
  onChange: () => void,
): TaintRuleTracker {
  const client = controllerClient(ctx.client, controllerName).resource(DEVICE_TAINT_RULES);
  const rules = ctx.informers.informer(DEVICE_TAINT_RULES);
  const pods = ctx.informers.informer(PODS);
  const claims = ctx.informers.informer(RESOURCE_CLAIMS);
  const slices = ctx.informers.informer(RESOURCE_SLICES);
  /** The number of pods that each rule has evicted. */
  const evictionsByRuleUid = new Map<string | undefined, number>();

  /** Whether this rule alone would evict the pod, ignoring the taints in ResourceSlices. */
  function evicts(rule: DeviceTaintRule, pod: Pod): boolean {
    const getClaim = (name: string): ResourceClaim | undefined => claims.get(pod.metadata.namespace ?? "", name);
    return Number.isFinite(podEvictionTime(pod, getClaim, NO_SLICES, ctx.release.features, [rule]));
  }

  function measureImpact(rule: DeviceTaintRule): RuleImpact {
    // Whatever the rule's effect is, find the pods that it would evict with the effect NoExecute.
    const ruleAsNoExecute = {
      ...rule,
      spec: { ...rule.spec, taint: { key: "", ...rule.spec.taint, effect: "NoExecute" } },
    };
    const published = slices.list().flatMap(({ spec: { driver, pool, devices = [] } }) => {
      const isOutdated = slicesOf(driver, pool.name).some(({ spec }) => spec.pool.generation > pool.generation);
      return isOutdated ? [] : devices.map(({ name }) => ({ driver, pool: pool.name, device: name }));
    });
    const allocated = claims.list().flatMap(({ status }) => status?.allocation?.devices?.results ?? []);
    return {
      podNamespaces: pods
        .list()
        .filter((pod) => pod.spec.nodeName && !pod.metadata.deletionTimestamp && evicts(ruleAsNoExecute, pod))
        .map(({ metadata }) => metadata.namespace ?? ""),
      publishedDevices: published.filter((device) => ruleSelects(rule, device)).length,
      allocatedDevices: allocated.filter((device) => ruleSelects(rule, device)).length,
      evictedPods: evictionsByRuleUid.get(rule.metadata.uid) ?? 0,
    };
  }

  async function updateStatus(name: string): Promise<void> {
    const rule = rules.get("", name);
    if (!rule) return;
    const { uid, generation } = rule.metadata;
    const lastTransitionTime = formatTimestamp(ctx.clock.now());
    const condition = {
      ...evictionCondition(rule.spec.taint?.effect, measureImpact(rule)),
      observedGeneration: generation,
      lastTransitionTime,
    };
    const isUpToDate = rule.status?.conditions?.some((old) => semanticEqual({ ...old, lastTransitionTime }, condition));
    if (isUpToDate) return;

    const configuration = {
      apiVersion: "resource.k8s.io/v1",
      kind: "DeviceTaintRule",
      metadata: { name, uid },
      status: { conditions: [condition] },
    };
    await client.patch("", name, "application/apply-patch+yaml", configuration, {
      subresource: "status",
      fieldManager: controllerName,
      force: true,
    });
  }

  // A rule's status must report pending evictions before they start. `onChange` starts them, so it is called after the
  // status update.
  const queue = createWorkQueue(ctx, {
    name: "device-taint-rules",
    reconcile: (name) => updateStatus(name).finally(onChange),
  });
  const enqueue = ({ metadata }: DeviceTaintRule): void => queue.add(metadata.name ?? "");
  const unsubscribe = rules.handle({
    add(rule) {
      // In a forked cluster, the eviction count restarts at 0. A rule that inherited a status is not queued, so it
      // keeps that status.
      if (!ctx.isResumed || !rule.status?.conditions) enqueue(rule);
    },
    update(rule, old) {
      if (rule.metadata.generation !== old.metadata.generation) enqueue(rule);
    },
    delete({ metadata }) {
      evictionsByRuleUid.delete(metadata.uid);
      onChange();
    },
  });

  return {
    list: () => rules.list(),
    findEvictingRules: (pod) => rules.list().filter((rule) => evicts(rule, pod)),
    countEviction(evictingRules) {
      for (const { metadata } of evictingRules)
        evictionsByRuleUid.set(metadata.uid, (evictionsByRuleUid.get(metadata.uid) ?? 0) + 1);
    },
    scheduleStatusUpdate() {
      for (const { metadata, spec } of rules.list()) {
        if (spec.taint?.effect === "NoExecute") queue.addAfter(metadata.name ?? "", STATUS_DELAY_MS);
      }
    },
    ...toRunningController(unsubscribe, queue.stop),
  };
}
