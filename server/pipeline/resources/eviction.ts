/** The eviction subresource of pods. */

import { isTerminalPhase } from "../../../api/kinds/core/pod/phase.js";
import { storageKey } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { Pod, PodCondition } from "../../../api/kinds/schema/api/core.v1.js";
import type { Eviction, PodDisruptionBudget } from "../../../api/kinds/schema/api/policy.v1.js";
import { invalid as invalidField } from "../../../api/machinery/field.js";
import { badRequest, bareInternalError, invalid, isConflict, notFound } from "../../errors.js";
import { canonicalize, copyToEdit } from "../../objects/normalize.js";
import { formatTimestamp } from "../../objects/timestamp.js";
import { objectResponse, successStatus } from "../contracts/responses.js";
import type { DecisionServices, RequestContext, RequestTarget, Services, VerbResponse } from "../contracts/types.js";
import { type DeleteParameters, validateDeleteOptions } from "../options/delete-options.js";
import { admitBody } from "../verbs/connect.js";
import { checkPreconditions, remove } from "../verbs/delete.js";
import { get } from "../verbs/get.js";
import { type CommitDecision, commit } from "../write/commit.js";
import { decideWithoutWrite } from "../write/deciding.js";
import { createBudgetBusyError, findDisruptionBudget, takeDisruption } from "./disruption-budget.js";
import { withPodCondition } from "./pod-conditions.js";

type EvictionOptions = DeleteParameters & { readonly dryRun?: readonly string[] };

const EVICTION_KIND = { group: "policy", kind: "Eviction" };
/** How often to try deleting a pod when the deletion fails with a conflict. Applies only if no budget is checked. */
const MAX_ATTEMPTS = 20;

/**
 * POST pods/NAME/eviction: a deletion that disruption budgets may refuse. Source:
 * pkg/registry/core/pod/storage/eviction.go.
 */
export async function evict(
  input: Eviction,
  target: RequestTarget<Pod>,
  request: RequestContext,
  services: Services,
): Promise<VerbResponse> {
  const { options, ctx } = await decideWithoutWrite(services, (attempt) =>
    admitEviction(input, target, request, attempt),
  );

  const hasClientVersion = options.preconditions?.resourceVersion !== undefined;
  for (let attempt = 1; ; attempt++) {
    const pod = get(services, target).object;
    const plan = planEviction(services, pod, hasClientVersion);
    if (plan.charges) await takeDisruption(services, ctx, plan.charges, target.name);
    try {
      const deleted = await markAndRemove(services, ctx, target, plan.isPinned ? pinnedTo(pod, options) : options);
      return objectResponse(201, { ...successStatus(services, deleted), code: 201 });
    } catch (error) {
      if (hasClientVersion || !isConflict(error)) throw error;
      if (plan.waivedBy) throw createBudgetBusyError(plan.waivedBy.metadata.name ?? "");
      if (!plan.isRetried || attempt === MAX_ATTEMPTS) throw error;
    }
  }
}

interface PodEvictionTerms {
  /** The budget that loses one of its allowed disruptions. */
  readonly charges?: PodDisruptionBudget;
  /** The budget that lets this unhealthy pod go for free. */
  readonly waivedBy?: PodDisruptionBudget;
  /** Whether only the version read may be removed, since the pod could become healthy meanwhile. */
  readonly isPinned?: boolean;
  /** Whether a conflict leads to a new plan. */
  readonly isRetried?: boolean;
}

function planEviction(services: Services, pod: Pod, hasClientVersion: boolean): PodEvictionTerms {
  const { phase, conditions } = pod.status ?? {};
  if (isTerminalPhase(phase) || pod.metadata.deletionTimestamp) return { isRetried: true };
  if (phase === "Pending") return { isRetried: true, isPinned: !hasClientVersion };
  const budget = findDisruptionBudget(services, pod);
  if (!budget) return {};
  const isReady = conditions?.some(({ type, status }) => type === "Ready" && status === "True");
  return !isReady && waivesUnhealthyPods(budget) ? { waivedBy: budget, isPinned: true } : { charges: budget };
}

function waivesUnhealthyPods({ spec, status }: PodDisruptionBudget): boolean {
  const { currentHealthy = 0, desiredHealthy = 0 } = status ?? {};
  return spec?.unhealthyPodEvictionPolicy === "AlwaysAllow" || (desiredHealthy > 0 && currentHealthy >= desiredHealthy);
}

const pinnedTo = ({ metadata: { resourceVersion } }: ApiObject, options: EvictionOptions): EvictionOptions => ({
  ...options,
  preconditions: { ...options.preconditions, resourceVersion },
});

/** Gives the pod its DisruptionTarget condition, and deletes it in a second write. */
async function markAndRemove(
  services: Services,
  ctx: RequestContext,
  target: RequestTarget<Pod>,
  options: EvictionOptions,
): Promise<ApiObject> {
  const { kind, namespace, name } = target;
  const { uid, resourceVersion } = options.preconditions ?? {};
  const mark = (current: Pod | undefined, attempt: DecisionServices): CommitDecision => {
    if (!current) throw notFound({ group: "", resource: "pods" }, name);
    const preconditions = { uid: uid || undefined, resourceVersion: resourceVersion || undefined };
    checkPreconditions(kind, current, { preconditions });
    return {
      action: "put",
      object: canonicalize(kind, withDisruptionTargetCondition(current, attempt.now()), current),
    };
  };
  const marked = ctx.dryRun ? undefined : await commit(services, ctx, kind, storageKey(kind, namespace, name), mark);

  // As upstream, invalid options leave the condition behind.
  const errors = validateDeleteOptions(options);
  if (errors.length > 0) throw invalid({ group: "meta.k8s.io", kind: "DeleteOptions" }, "", errors);
  const removal = marked && resourceVersion !== undefined ? pinnedTo(marked.object, options) : options;
  return (await remove(services, ctx, target, removal, { skipAdmission: true })).object;
}

/** Admits and validates an Eviction, and returns its options. */
function admitEviction(
  input: Eviction,
  target: RequestTarget<Pod>,
  request: RequestContext,
  services: DecisionServices,
): { readonly options: EvictionOptions; readonly ctx: RequestContext } {
  const { body, validate } = admitBody(services, request, target, input);
  if (body.metadata.name !== target.name) throw badRequest("name in URL does not match name in Eviction object");
  const options: EvictionOptions = body.deleteOptions ?? {};
  if (body.deleteOptions?.ignoreStoreReadErrorWithClusterBreakingPotential)
    throw invalid(EVICTION_KIND, target.name, [
      invalidField(
        "deleteOptions.ignoreStoreReadErrorWithClusterBreakingPotential",
        true,
        "can not be set for pod eviction, try after removing the option",
      ),
    ]);
  const ctx = { ...request, dryRun: mergeDryRun(request, options.dryRun ?? []) };
  validate();
  return { options, ctx };
}

/** Combines dryRun from the URL and the body, rejecting conflicting values. Source: propagateDryRun. */
function mergeDryRun(ctx: RequestContext, inBody: readonly string[]): boolean {
  if (ctx.dryRun && inBody.length > 0 && (inBody.length > 1 || inBody[0] !== "All"))
    throw bareInternalError(`Non-matching dry-run options in request and content: [All] and [${inBody.join(" ")}]`);
  return ctx.dryRun || inBody.length > 0;
}

function withDisruptionTargetCondition(current: Pod, now: number): Pod {
  const pod = copyToEdit(current);
  const condition: PodCondition = {
    type: "DisruptionTarget",
    status: "True",
    reason: "EvictionByEvictionAPI",
    message: "Eviction API: evicting",
  };
  pod.status = { ...pod.status, conditions: withPodCondition(pod.status?.conditions, condition, formatTimestamp(now)) };
  return pod;
}
