/** Adds the groups of APIServices to the list of API groups. Source: kube-aggregator pkg/apiserver handler_apis.go. */
import { apiService } from "../../api/kinds/apiregistration/apiservice/index.js";
import { builtInPriority, CUSTOM_PRIORITY, type Priority } from "../../api/kinds/apiregistration/priorities.js";
import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import { type ApiGroup, compareVersions } from "../../api/kinds/groups.js";
import { storagePrefix } from "../../api/kinds/kind.js";
import type { Store } from "../../storage/index.js";
import { decodeEntry } from "../pipeline/objects.js";

interface RegisteredVersion {
  readonly version: string;
  readonly priority: Priority;
}

const HIGHEST_PRIORITY: Priority = { group: Number.MAX_SAFE_INTEGER, version: 1 };

const priorityOf = ({ release }: KindCatalogue, group: string, version: string): Priority =>
  builtInPriority(group, version, release) ?? (group === apiService.group ? HIGHEST_PRIORITY : CUSTOM_PRIORITY);

/**
 * Returns built-in and APIService groups in priority order. Aggregated discovery omits unavailable versions and breaks
 * ties differently.
 */
export function registeredGroups(kinds: KindCatalogue, store: Store, form: "plain" | "aggregated"): ApiGroup[] {
  const groups = new Map<string, RegisteredVersion[]>();
  const add = (group: string, version: string, priority: Priority): void => {
    const existing = groups.get(group);
    if (existing) existing.push({ version, priority });
    else groups.set(group, [{ version, priority }]);
  };
  for (const { name, versions } of kinds.groups)
    for (const version of versions) add(name, version, priorityOf(kinds, name, version));
  for (const entry of store.list(storagePrefix(apiService)).entries) {
    const { group, version, groupPriorityMinimum, versionPriority, service } = decodeEntry(entry, apiService).spec;
    if (!group || !version || kinds.hasVersion(group, version) || (form === "aggregated" && !service)) continue;
    add(group, version, { group: groupPriorityMinimum, version: versionPriority });
  }
  const ranked = [...groups].map(([name, versions]) => {
    const rank = Math.max(...versions.map((version) => version.priority.group));
    // If two groups have the same priority, plain discovery orders them by the names of their APIServices.
    const names = versions
      .filter((version) => version.priority.group === rank)
      .map((version) => `${version.version}.${name}`);
    return { name, versions, rank, tie: form === "aggregated" ? name : names.reduce((a, b) => (b < a ? b : a)) };
  });
  return ranked
    .sort((a, b) => b.rank - a.rank || (a.tie < b.tie ? -1 : 1))
    .map(({ name, versions }) => ({
      name,
      versions: versions
        .sort((a, b) => b.priority.version - a.priority.version || compareVersions(a.version, b.version))
        .map((version) => version.version),
    }));
}
