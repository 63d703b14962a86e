/** The controller that keeps the status of PodDisruptionBudgets current. */
import { matchesLabelSelector } from "../../api/kinds/labels.js";
import type { PodDisruptionBudgetStatus } from "../../api/kinds/schema/api/policy.v1.js";
import {
  keyOf,
  POD_DISRUPTION_BUDGETS,
  PODS,
  type Pod,
  type PodDisruptionBudget,
  splitKey,
  withGvk,
} from "../../client/api.js";
import type { Client, Informer, ResourceClient } from "../../client/client.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller, ControllerContext, Reconcile, ReconcileResult } from "../../client/controller/types.js";
import { errorMessage, ignoreErrors, isConflict, isNotFound } from "../../client/errors.js";
import { explainKind } from "../../client/explanations/journal.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import { createWorkQueue, podCountBy, toRunningController } from "../../client/workqueue/work-queue.js";
import { formatLabelSelectorAsGo } from "../runtime/format-selector.js";
import { canonicalJson } from "../runtime/hash.js";
import { indexBySelector, listByLabels } from "../runtime/label-index.js";
import type { ServedResources } from "../runtime/served-resources.js";
import { explainBudget } from "./explanations.js";
import {
  buildStatus,
  expectedCounts,
  failedStatus,
  findDisruptedPods,
  msUntilDisruptionExpires,
  needsControllerScale,
} from "./plan.js";
import { createScaleFinder } from "./scale.js";

const BUDGET_GVK = { apiVersion: "policy/v1", kind: "PodDisruptionBudget" };
const POD_GVK = { apiVersion: "v1", kind: "Pod" };

const selects = (budget: PodDisruptionBudget, pod: Pod): boolean =>
  matchesLabelSelector(budget.spec.selector, pod.metadata.labels);

/** Computes and writes the status of budgets. */
class BudgetReconciler {
  private readonly budgetClient: ResourceClient<PodDisruptionBudget>;
  private readonly findExpectedScale: ReturnType<typeof createScaleFinder>;

  constructor(
    client: Client,
    served: ServedResources,
    private readonly pods: Informer<Pod>,
    private readonly recorder: ReturnType<ControllerContext["recorder"]>,
    private readonly clock: ControllerContext["clock"],
  ) {
    this.budgetClient = client.resource(POD_DISRUPTION_BUDGETS);
    this.findExpectedScale = createScaleFinder(client, served);
  }

  /** Syncs a budget. A failure is reported in the budget's status, except that a conflict causes a retry. */
  async reconcile(budget: PodDisruptionBudget): Promise<ReconcileResult> {
    try {
      return await this.sync(budget);
    } catch (error) {
      if (isConflict(error)) throw error;
      if (isNotFound(error)) return undefined;
      await this.writeStatus(budget, failedStatus(budget, errorMessage(error), this.clock.now()));
      return undefined;
    }
  }

  private async sync(budget: PodDisruptionBudget): Promise<ReconcileResult> {
    const { pods, recorder, clock } = this;
    const selectedPods = listByLabels(pods, budget.metadata.namespace ?? "", budget.spec.selector?.matchLabels, (pod) =>
      selects(budget, pod),
    );
    if (selectedPods.length === 0) this.recordEvent(budget, "Normal", "NoPods", "No matching pods found");
    const scale = needsControllerScale(budget.spec) ? await this.readControllerScale(budget, selectedPods) : 0;

    const now = clock.now();
    const disruptions = findDisruptedPods(budget, selectedPods, now);
    const { namespace } = budget.metadata;
    // The message has the namespace twice, instead of the budget's name, to match upstream.
    for (const pod of disruptions.overdue)
      recorder.event(
        withGvk(pod, POD_GVK),
        "Warning",
        "NotDeleted",
        `Pod was expected by PDB ${namespace}/${namespace} to be deleted but it wasn't`,
      );

    const expected = expectedCounts(budget.spec, selectedPods.length, scale);
    await this.writeStatus(budget, buildStatus(budget, expected, disruptions.healthy, disruptions.pods, now));
    // Add 1 ms, because a pod is overdue only after its deadline.
    return disruptions.recheckAt === undefined ? undefined : { requeueAfterMs: disruptions.recheckAt - now + 1 };
  }

  /** Sums the replica counts of the pods' controllers. Records a warning for unmanaged pods or a failure. */
  private async readControllerScale(budget: PodDisruptionBudget, selectedPods: readonly Pod[]): Promise<number> {
    try {
      const { total, unmanaged } = await this.findExpectedScale(selectedPods);
      const selector = formatLabelSelectorAsGo(budget.spec.selector);
      if (unmanaged.length > 0)
        this.recordEvent(
          budget,
          "Warning",
          "UnmanagedPods",
          `Pods selected by this PodDisruptionBudget (selector: ${selector}) were found to be unmanaged. As a result, the status of the PDB cannot be calculated correctly, which may result in undefined behavior. To account for these pods please set ".spec.minAvailable" field of the PDB to an integer value.`,
        );
      return total;
    } catch (error) {
      this.recordEvent(
        budget,
        "Warning",
        "CalculateExpectedPodCountFailed",
        `Failed to calculate the number of expected pods: ${errorMessage(error)}`,
      );
      throw error;
    }
  }

  /** Writes the status if it has changed. A concurrent change to the budget causes a conflict and a requeue. */
  private async writeStatus(budget: PodDisruptionBudget, status: PodDisruptionBudgetStatus): Promise<void> {
    if (canonicalJson(status) === canonicalJson(budget.status ?? {})) return;
    await this.budgetClient.updateStatus(budget.metadata.namespace ?? "", { ...withGvk(budget, BUDGET_GVK), status });
  }

  private recordEvent(budget: PodDisruptionBudget, type: "Normal" | "Warning", reason: string, message: string): void {
    this.recorder.event(withGvk(budget, BUDGET_GVK), type, reason, message);
  }
}

function withDisruptionTargetReset(pod: Pod, observedGeneration: Pod["metadata"]["generation"], now: number): Pod {
  const conditions = pod.status?.conditions?.map((condition) =>
    condition.type === "DisruptionTarget"
      ? {
          type: condition.type,
          observedGeneration,
          status: "False",
          lastProbeTime: null as never,
          lastTransitionTime: formatTimestamp(now),
        }
      : condition,
  );
  return { ...pod, status: { ...pod.status, conditions } };
}

/** Resets the DisruptionTarget condition of a pod that was marked for disruption but not deleted in time. */
function createStaleConditionReconcile(
  podClient: ResourceClient<Pod>,
  pods: Informer<Pod>,
  clock: ControllerContext["clock"],
): Reconcile {
  return async (key) => {
    const { namespace, name } = splitKey(key);
    const pod = pods.get(namespace, name);
    const remainingMs = pod && msUntilDisruptionExpires(pod, clock.now());
    if (remainingMs === undefined) return undefined;
    if (remainingMs > 0) return { requeueAfterMs: remainingMs };

    const clearStaleCondition = (current: Pod): Pod | undefined => {
      const isStillStale = msUntilDisruptionExpires(current, clock.now()) === 0;
      return isStillStale ? withDisruptionTargetReset(current, pod?.metadata.generation, clock.now()) : undefined;
    };
    await podClient
      .modify(namespace, name, clearStaleCondition, { subresource: "status" })
      .catch(ignoreErrors(isNotFound));
    return undefined;
  };
}

/**
 * Maintains the status of PodDisruptionBudgets, which the API server uses to allow or deny evictions. Source:
 * pkg/controller/disruption.
 */
export const disruptionController = (served: ServedResources): Controller => ({
  name: "disruption-controller",
  start(ctx) {
    const { clock } = ctx;
    const budgets = ctx.informers.informer(POD_DISRUPTION_BUDGETS);
    const pods = ctx.informers.informer(PODS);
    const client = controllerClient(ctx.client, "disruption-controller");
    const recorder = ctx.recorder("controllermanager");
    const reconciler = new BudgetReconciler(client, served, pods, recorder, clock);

    const queue = createWorkQueue(ctx, {
      name: "disruption",
      podCountOf: podCountBy(budgets, (budget) => budget.status?.expectedPods),
      reconcile: async (key) => {
        const { namespace, name } = splitKey(key);
        const budget = budgets.get(namespace, name);
        return budget ? reconciler.reconcile(budget) : undefined;
      },
    });

    const staleConditionQueue = createWorkQueue(ctx, {
      name: "stale-pod-disruption",
      reconcile: createStaleConditionReconcile(client.resource(PODS), pods, clock),
    });

    const candidateBudgets = indexBySelector(budgets, (budget) => budget.spec.selector?.matchLabels);
    const updatesAll = ctx.release.features.PodUpdatesAllBudgets;
    const budgetsOf = (pod: Pod): PodDisruptionBudget[] =>
      pod.metadata.labels || updatesAll ? candidateBudgets(pod).filter((budget) => selects(budget, pod)) : [];
    /** Enqueues the pod's budgets, or only the first one. Records a warning if several match. */
    const enqueueBudget = (pod: Pod): void => {
      const matching = budgetsOf(pod);
      if (matching.length > 1) {
        const { namespace, name } = pod.metadata;
        const names = matching.map((budget) => JSON.stringify(budget.metadata.name));
        const detail = updatesAll
          ? ` [${names.sort().join(" ")}]. Overlapping PDBs are unsupported for eviction.`
          : `.  Chose ${names[0]} arbitrarily.`;
        const message = `Pod ${JSON.stringify(namespace)}/${JSON.stringify(name)} matches multiple PodDisruptionBudgets${detail}`;
        recorder.event(withGvk(pod, POD_GVK), "Warning", "MultiplePodDisruptionBudgets", message);
      }
      for (const budget of updatesAll ? matching : matching.slice(0, 1)) queue.add(keyOf(budget));
    };
    const onPodChange = (pod: Pod, old?: Pod): void => {
      if (old && updatesAll) for (const budget of budgetsOf(old)) queue.add(keyOf(budget));
      enqueueBudget(pod);
      if (msUntilDisruptionExpires(pod, clock.now()) !== undefined) staleConditionQueue.add(keyOf(pod));
    };

    const cleanups = [
      ctx.journal.registerSource("disruption-controller", explainKind("PodDisruptionBudget", budgets, explainBudget)),
      budgets.handle({ add: (budget) => queue.add(keyOf(budget)), update: (budget) => queue.add(keyOf(budget)) }),
      pods.handle({ canWait: true, add: (pod) => onPodChange(pod), update: onPodChange, delete: enqueueBudget }),
    ];
    return toRunningController(...cleanups, queue.stop, staleConditionQueue.stop);
  },
});
