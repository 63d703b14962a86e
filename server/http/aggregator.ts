/** Adds the groups of APIServices to the list of API groups. Source: kube-aggregator pkg/apiserver handler_apis.go. */
import { apiService } from "../../api/kinds/apiregistration/apiservice/index.js";
import { builtInPriority, CUSTOM_PRIORITY, type Priority } from "../../api/kinds/apiregistration/priorities.js";
import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import { type ApiGroup, compareVersions } from "../../api/kinds/groups.js";
import { storagePrefix } from "../../api/kinds/kind.js";
import type { Store } from "../../storage/index.js";
import { decodeEntry } from "../objects/entries.js";

interface RegisteredVersion {
  readonly version: string;
  readonly priority: Priority;
}

const HIGHEST_PRIORITY: Priority = { group: Number.MAX_SAFE_INTEGER, version: 1 };

const priorityOf = ({ release }: KindCatalogue, group: string, version: string): Priority =>
  builtInPriority(group, version, release) ?? (group === apiService.group ? HIGHEST_PRIORITY : CUSTOM_PRIORITY);

type DiscoveryForm = "plain" | "aggregated";

/**
 * Collects the versions of each group: those that this server serves, and then those that only APIServices register.
 */
function collectVersionsByGroup(
  kinds: KindCatalogue,
  store: Store,
  form: DiscoveryForm,
): Map<string, RegisteredVersion[]> {
  const groups = new Map<string, RegisteredVersion[]>();
  const add = (group: string, version: string, priority: Priority): void => {
    const existing = groups.get(group);
    if (existing) existing.push({ version, priority });
    else groups.set(group, [{ version, priority }]);
  };

  for (const { name, versions } of kinds.groups) {
    for (const version of versions) add(name, version, priorityOf(kinds, name, version));
  }
  for (const entry of store.list(storagePrefix(apiService)).entries) {
    const { group, version, groupPriorityMinimum, versionPriority, service } = decodeEntry(entry, apiService).spec;
    if (!group || !version || kinds.hasVersion(group, version)) continue;
    if (form === "aggregated" && !service) continue;
    add(group, version, { group: groupPriorityMinimum, version: versionPriority });
  }
  return groups;
}

/** Computes a group's sort keys: its highest priority, and a name that orders groups of equal priority. */
function rankGroup(name: string, versions: readonly RegisteredVersion[], form: DiscoveryForm) {
  const rank = Math.max(...versions.map((version) => version.priority.group));
  if (form === "aggregated") return { rank, tieBreaker: name };
  // Plain discovery breaks ties by the names of the APIServices.
  const apiServiceNames = versions
    .filter((version) => version.priority.group === rank)
    .map((version) => `${version.version}.${name}`);
  return { rank, tieBreaker: apiServiceNames.sort()[0] };
}

const byVersionPriority = (a: RegisteredVersion, b: RegisteredVersion): number =>
  b.priority.version - a.priority.version || compareVersions(a.version, b.version);

/**
 * Returns built-in and APIService groups in priority order. Aggregated discovery omits unavailable versions and breaks
 * ties differently.
 */
export function registeredGroups(kinds: KindCatalogue, store: Store, form: DiscoveryForm): ApiGroup[] {
  return [...collectVersionsByGroup(kinds, store, form)]
    .map(([name, versions]) => ({ name, versions, ...rankGroup(name, versions, form) }))
    .sort((a, b) => b.rank - a.rank || (a.tieBreaker < b.tieBreaker ? -1 : 1))
    .map(({ name, versions }) => ({ name, versions: versions.sort(byVersionPriority).map(({ version }) => version) }));
}
