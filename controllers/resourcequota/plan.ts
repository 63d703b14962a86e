/** The new status of a quota. Source: pkg/controller/resourcequota syncResourceQuota. */
import {
  addLists,
  equalLists,
  findExceededResources,
  listOf,
  maskList,
  type ResourceList,
  withoutZeros,
} from "../../api/kinds/resource-list.js";
import type { ResourceQuota } from "../../client/api.js";

/**
 * The new status from the measured usage; undefined when nothing differs. Usage that could not be measured stays as it
 * was.
 */
export function plan(
  quota: ResourceQuota,
  measured: ResourceList,
): { hard: Record<string, string>; used: Record<string, string> } | undefined {
  const hard = listOf(quota.spec?.hard);
  const used = maskList({ ...listOf(quota.status?.used), ...measured }, Object.keys(hard));
  return equalLists(hard, quota.status?.hard) && equalLists(used, quota.status?.used)
    ? undefined
    : { hard: { ...hard }, used: { ...used } };
}

/** Whether the status reports usage for every limit, in which case a recount is not urgent. */
export const isComplete = ({ spec, status }: ResourceQuota): boolean =>
  equalLists(spec?.hard, status?.hard) &&
  Object.keys(status?.hard ?? {}).every((name) => status?.used?.[name] !== undefined);

/**
 * Whether admission would reject replacements for deleted objects, because the status still includes their usage,
 * `released`.
 */
export function blocksReplacements({ status }: ResourceQuota, released: ResourceList): boolean {
  const hard = maskList(listOf(status?.hard), Object.keys(withoutZeros(released)));
  return findExceededResources(addLists(status?.used, released), hard).length > 0;
}
