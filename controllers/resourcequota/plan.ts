/** Computes the status of a ResourceQuota. Source: pkg/controller/resourcequota syncResourceQuota. */
import {
  addResourceLists,
  canonicalResourceList,
  findExceededResources,
  maskResourceList,
  type ResourceList,
  resourceListsEqual,
  withoutZeros,
} from "../../api/kinds/resource-list.js";
import type { ResourceQuota } from "../../client/api.js";

/**
 * Builds the new status from the measured usage, or returns undefined if the status is unchanged. A resource that could
 * not be measured keeps its previous usage.
 */
export function plan(
  quota: ResourceQuota,
  measured: ResourceList,
): { hard: Record<string, string>; used: Record<string, string> } | undefined {
  const hard = canonicalResourceList(quota.spec?.hard);
  const used = maskResourceList({ ...canonicalResourceList(quota.status?.used), ...measured }, Object.keys(hard));
  const isUnchanged = resourceListsEqual(hard, quota.status?.hard) && resourceListsEqual(used, quota.status?.used);
  return isUnchanged ? undefined : { hard: { ...hard }, used: { ...used } };
}

/** Whether the status reports usage for every limit, in which case a recount is not urgent. */
export const hasUsageForAllLimits = ({ spec, status }: ResourceQuota): boolean =>
  resourceListsEqual(spec?.hard, status?.hard) &&
  Object.keys(status?.hard ?? {}).every((name) => status?.used?.[name] !== undefined);

/**
 * Whether recreating deleted objects would exceed the quota. `released` is the usage of those objects, which the status
 * still includes.
 */
export function blocksReplacements({ status }: ResourceQuota, released: ResourceList): boolean {
  const hard = maskResourceList(canonicalResourceList(status?.hard), Object.keys(withoutZeros(released)));
  return findExceededResources(addResourceLists(status?.used, released), hard).length > 0;
}
