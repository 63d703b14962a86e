/**
 * Checks evictions against PodDisruptionBudgets. Source: pkg/registry/core/pod/storage/eviction.go checkAndDecrement.
 */
import { matchesLabelSelector } from "../../../api/kinds/labels.js";
import { emptyStruct } from "../../../api/kinds/object.js";
import {
  DISRUPTION_ALLOWED,
  disruptionCondition,
  withDisruptionCondition,
} from "../../../api/kinds/policy/poddisruptionbudget/condition.js";
import type { Release } from "../../../api/kinds/releases/types.js";
import { POD_DISRUPTION_BUDGETS } from "../../../api/kinds/resources.js";
import type { Pod } from "../../../api/kinds/schema/api/core.v1.js";
import type { Condition } from "../../../api/kinds/schema/api/meta.v1.js";
import type { PodDisruptionBudget, PodDisruptionBudgetStatus } from "../../../api/kinds/schema/api/policy.v1.js";
import { type ApiError, bareInternalError, customError, forbidden } from "../../errors.js";
import { formatTimestamp } from "../../objects/timestamp.js";
import { lookupObjects } from "../admission/lookup.js";
import type { RequestContext, Services } from "../contracts/types.js";
import { modify } from "../verbs/update.js";

const RESOURCE = { group: "policy", resource: "poddisruptionbudget" };
const VIOLATION_MESSAGE = "Cannot evict pod as it would violate the pod's disruption budget.";
/** The maximum number of approved evictions that the controller has not observed yet. */
const MAX_DISRUPTED_PODS = 2000;
const BUSY_RETRY_AFTER_SECONDS = 10;
const API_SERVER = {
  user: { name: "system:apiserver", groups: ["system:masters"] },
  userAgent: "kube-apiserver",
  fieldManager: "",
};

const tooManyRequests = (message: string, retryAfterSeconds?: number): ApiError =>
  customError(429, "TooManyRequests", VIOLATION_MESSAGE, {
    causes: [{ reason: "DisruptionBudget", message }],
    ...(retryAfterSeconds ? { retryAfterSeconds } : {}),
  });

/** Tells the client to retry, because the budget's status is out of date. */
export const createBudgetBusyError = (name: string): ApiError =>
  tooManyRequests(`The disruption budget ${name} is still being processed by the server.`, BUSY_RETRY_AFTER_SECONDS);

/** Finds the PodDisruptionBudget that selects a pod. Multiple matches are an error. */
export function findDisruptionBudget(services: Services, pod: Pod): PodDisruptionBudget | undefined {
  const budgets = lookupObjects(services, POD_DISRUPTION_BUDGETS, pod.metadata.namespace).filter((budget) =>
    matchesLabelSelector(budget.spec?.selector, pod.metadata.labels),
  );
  if (budgets.length > 1)
    throw bareInternalError(
      "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.",
    );
  return budgets[0];
}

function budgetViolationError(
  name: string,
  status: PodDisruptionBudgetStatus,
  condition: Condition | undefined,
): ApiError {
  const { currentHealthy: healthy = 0, desiredHealthy: desired = 0 } = status;
  const blockingCondition = condition?.status === "False" && condition.message ? condition : undefined;
  if (blockingCondition?.reason === "SyncFailed")
    return tooManyRequests(
      `The disruption budget ${name} does not allow evicting pods currently because it failed sync: ${blockingCondition.message}`,
    );
  if (healthy <= desired)
    return tooManyRequests(`The disruption budget ${name} needs ${desired} healthy pods and has ${healthy} currently`);
  const reason = blockingCondition ? ` (${blockingCondition.reason}): ${blockingCondition.message}` : "";
  return tooManyRequests(`The disruption budget ${name} does not allow evicting pods currently${reason}`);
}

function budgetForbiddenError(name: string, reason: string, cause: string, { features }: Release): ApiError {
  const error = forbidden(RESOURCE, name, reason);
  if (!features.ForbiddenEvictionCauses) return error;
  const message = `The disruption budget ${name} does not allow evicting pods currently: ${cause}`;
  return customError(403, "Forbidden", error.status.message ?? "", {
    ...error.status.details,
    causes: [{ reason: "DisruptionBudget", message }],
  });
}

/**
 * Uses up one of the budget's allowed disruptions for this pod, writing as the API server's own user. A dry run only
 * checks that a disruption is allowed.
 */
export async function takeDisruption(
  services: Services,
  ctx: RequestContext,
  budget: PodDisruptionBudget,
  pod: string,
): Promise<void> {
  const { kinds } = services;
  if (ctx.dryRun) return requireDisruptionAllowed(budget, kinds.release);

  const { namespace = "", name = "" } = budget.metadata;
  const target = { kind: kinds.require(POD_DISRUPTION_BUDGETS), namespace, name, subresource: "status" };
  const now = formatTimestamp(services.now());
  await modify(services, { ...ctx, ...API_SERVER }, target, (current) => {
    requireDisruptionAllowed(current, kinds.release);
    return { ...current, status: statusAfterEviction(statusOf(current), pod, now) };
  });
}

const statusOf = ({ status }: PodDisruptionBudget): PodDisruptionBudgetStatus => status ?? emptyStruct();

function requireDisruptionAllowed(budget: PodDisruptionBudget, release: Release): void {
  const { name = "", generation = 0 } = budget.metadata;
  const status = statusOf(budget);
  const { observedGeneration = 0, disruptionsAllowed = 0, disruptedPods, conditions } = status;
  const forbid = (reason: string, cause = reason): ApiError => budgetForbiddenError(name, reason, cause, release);
  const condition = conditions?.find(({ type }) => type === DISRUPTION_ALLOWED);
  const refusal = [
    observedGeneration < generation && createBudgetBusyError(name),
    disruptionsAllowed < 0 && forbid("pdb disruptions allowed is negative"),
    Object.keys(disruptedPods ?? {}).length > MAX_DISRUPTED_PODS &&
      forbid(
        "DisruptedPods map too big - too many evictions not confirmed by PDB controller",
        "too many pending evictions not confirmed by PDB controller",
      ),
    disruptionsAllowed === 0 && budgetViolationError(name, status, condition),
  ].find(Boolean);
  if (refusal) throw refusal;
}

function statusAfterEviction(status: PodDisruptionBudgetStatus, pod: string, now: string): PodDisruptionBudgetStatus {
  const { disruptionsAllowed = 0, disruptedPods, conditions, observedGeneration } = status;
  return {
    ...status,
    disruptionsAllowed: disruptionsAllowed - 1,
    disruptedPods: { ...disruptedPods, [pod]: now },
    ...(disruptionsAllowed === 1 && {
      conditions: withDisruptionCondition(conditions, disruptionCondition(0), observedGeneration, now),
    }),
  };
}
