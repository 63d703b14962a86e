/**
 * Checks a request against its namespace's quotas, and computes their new usage. Source: apiserver
 * pkg/admission/plugin/resourcequota CheckRequest.
 */

import { signQuantity } from "../../../../machinery/quantity.js";
import {
  addResourceLists,
  canonicalResourceList,
  findExceededResources,
  maskResourceList,
  quantityOf,
  type ResourceList,
  sortedQuantities,
  subtractResourceLists,
  withoutZeros,
} from "../../../resource-list.js";
import type { ResourceQuota } from "../../../schema/api/core.v1.js";
import {
  matchesQuotaScopes,
  type QuotaEvaluationContext,
  type QuotaEvaluator,
  type QuotaRequest,
} from "./evaluator.js";

/** A denied request. The message follows `is forbidden: `. */
interface QuotaDenial {
  readonly refused: string;
}

/** The new status.used of a quota. */
interface Charge {
  readonly quota: ResourceQuota;
  readonly used: ResourceList;
}

const formatAmounts = (list: ResourceList): string =>
  sortedQuantities(list)
    .map(([name, amount]) => `${name}=${amount}`)
    .join(",");

/** A quota that applies to an object, with the sorted names of the resources that it limits for it. */
interface ApplicableQuota {
  readonly quota: ResourceQuota;
  readonly measured: readonly string[];
}

/** A charge, with the amounts that it adds. */
type DemandedCharge = Charge & { readonly demand: ResourceList };

const limitedNames = (quota: ResourceQuota): string[] => Object.keys(quota.status?.hard ?? {});

/** Explains why a quota cannot judge an object, if either lacks a value. */
function describeGap(
  { quota, measured }: ApplicableQuota,
  evaluator: QuotaEvaluator,
  request: QuotaRequest,
): string | undefined {
  const { name } = quota.metadata;
  const missing = evaluator.checkConstraints?.(measured, request.object);
  if (missing) return `failed quota: ${name}: ${missing}`;
  if (measured.every((resource) => quantityOf(quota.status?.used, resource) !== undefined)) return undefined;
  return `status unknown for quota: ${name}, resources: ${measured.join(",")}`;
}

function describeExcess({ quota, used, demand }: DemandedCharge): string | undefined {
  const hard = canonicalResourceList(quota.status?.hard);
  const exceeded = findExceededResources(used, hard).filter((name) => Object.hasOwn(demand, name));
  if (exceeded.length === 0) return undefined;
  const show = (list: ResourceList): string => formatAmounts(maskResourceList(list, exceeded));
  const before = canonicalResourceList(quota.status?.used);
  return `exceeded quota: ${quota.metadata.name}, requested: ${show(demand)}, used: ${show(before)}, limited: ${show(hard)}`;
}

/** Returns the new usage of each quota that a request adds to. Without `isEnforced`, quotas may be exceeded. */
export function chargeQuotas(
  evaluator: QuotaEvaluator,
  quotas: readonly ResourceQuota[],
  request: QuotaRequest,
  context: QuotaEvaluationContext,
  isEnforced = true,
): Charge[] | QuotaDenial {
  if (!evaluator.handles(request)) return [];
  const { object, old } = request;
  const applicable = quotas
    .map((quota) => ({ quota, measured: evaluator.matchingResources(limitedNames(quota).sort(), context) }))
    .filter(({ quota, measured }) => measured.length > 0 && matchesQuotaScopes(evaluator, quota.spec, object));
  const gap = isEnforced && applicable.map((entry) => describeGap(entry, evaluator, request)).find(Boolean);
  if (gap) return { refused: gap };

  const usage = evaluator.usage(object, context);
  const negative = Object.keys(usage).filter((name) => signQuantity(usage[name]) < 0);
  if (negative.length > 0) return { refused: `quota usage is negative for resource(s): ${negative.sort().join(",")}` };

  // A quota that already counts the stored object is charged only for its growth.
  let growth: ResourceList | undefined;
  const unchargedUsage = (quota: ResourceQuota): ResourceList => {
    if (!old || !matchesQuotaScopes(evaluator, quota.spec, old)) return usage;
    growth ??= subtractResourceLists(usage, evaluator.usage(old, context));
    return growth;
  };
  const charges = applicable.flatMap(({ quota }): DemandedCharge[] => {
    const demand = withoutZeros(maskResourceList(unchargedUsage(quota), limitedNames(quota)));
    return Object.keys(demand).length > 0
      ? [{ quota, demand, used: addResourceLists(quota.status?.used, demand) }]
      : [];
  });

  const excess = isEnforced && request.subresource !== "status" && charges.map(describeExcess).find(Boolean);
  return excess ? { refused: excess } : charges.map(({ quota, used }) => ({ quota, used }));
}
