import { compareValues } from "../machinery/compare.js";
import { builtInPriority, CUSTOM_PRIORITY } from "./apiregistration/priorities.js";

/** A group and its versions, the preferred one first. */
export interface ApiGroup {
  readonly name: string;
  readonly versions: readonly string[];
}

/** The stages of an API version, least stable first. */
const STAGES = ["alpha", "beta", "stable"];

/** Parses a version such as `v1` or `v2beta3`. Returns undefined for a name that does not have this form. */
function parseKubeVersion(name: string): { stability: number; major: number; minor: number } | undefined {
  const match = /^v(\d+)(?:(alpha|beta)(\d+))?$/.exec(name);
  if (!match) return undefined;
  const [, major, stage = "stable", minor = "0"] = match;
  return { stability: STAGES.indexOf(stage), major: Number(major), minor: Number(minor) };
}

/**
 * Orders API versions by Kubernetes priority, for example v2, v1, v1beta1, v1alpha1. Source: apimachinery pkg/version
 * CompareKubeAwareVersionStrings.
 */
export function compareVersions(a: string, b: string): number {
  const versionA = parseKubeVersion(a);
  const versionB = parseKubeVersion(b);
  if (versionA && versionB)
    return (
      versionB.stability - versionA.stability || versionB.major - versionA.major || versionB.minor - versionA.minor
    );

  // Names that are not Kubernetes-style versions come last, in alphabetical order.
  if (versionA) return -1;
  if (versionB) return 1;
  return compareValues(a, b);
}

/**
 * Returns a group's sort key. Built-in groups sort by priority, starting with the core group and
 * apiregistration.k8s.io. Other groups share the last key and sort by name.
 */
function sortKey(group: string): number {
  // 17999 is just below the core group's priority, 18000.
  const priority = group === "apiregistration.k8s.io" ? 17999 : (builtInPriority(group, "")?.group ?? 0);
  return priority > CUSTOM_PRIORITY.group ? -priority : 0;
}

/** Sorts groups and their versions in discovery order. The core group (name "") comes first. */
export function sortGroups(versions: ReadonlyMap<string, Iterable<string>>): ApiGroup[] {
  return [...versions]
    .sort(([a], [b]) => sortKey(a) - sortKey(b) || (a < b ? -1 : 1))
    .map(([name, groupVersions]) => ({ name, versions: [...groupVersions].sort(compareVersions) }));
}
