/**
 * What a user expects to find in a cluster, judging by what they have done and seen. It is plain data, so forks and
 * snapshots copy it with `structuredClone`.
 */

/** File contents by file name. */
export type Files = Record<string, string>;

export interface ExpectedWorkload {
  readonly namespace: string;
  readonly name: string;
  readonly replicas: number;
  readonly image: string;
}

export interface ExpectedClaim {
  readonly namespace: string;
  readonly name: string;
  readonly files: Files;
  /** The user did something that allows the claim to disappear. It must keep its files until it does. */
  mayBeDeleted: boolean;
}

export interface Model {
  /** By `namespace/name`. */
  readonly workloads: Map<string, ExpectedWorkload>;
  /** The claims that files were written to, by UID. */
  readonly claims: Map<string, ExpectedClaim>;
  /** The emptyDirs that files were written to, by the UID of their pod. */
  readonly emptyDirs: Map<string, Files>;
  /** The IP that each pod was first seen with, by UID. */
  readonly podIPs: Map<string, string>;
}

export const emptyModel = (): Model => ({
  workloads: new Map(),
  claims: new Map(),
  emptyDirs: new Map(),
  podIPs: new Map(),
});

export function allowClaimDeletion(model: Model, matches: (claim: ExpectedClaim) => boolean): void {
  for (const claim of model.claims.values()) if (matches(claim)) claim.mayBeDeleted = true;
}

/**
 * False for a claim such as `data-cache-2` after a scale-down: the retention policy of `cache` deletes the claims that
 * it no longer needs.
 */
export function isRetained(
  { workloads }: Model,
  { namespace, name }: Pick<ExpectedClaim, "namespace" | "name">,
): boolean {
  const [, workload, ordinal] = name.split("-");
  return workload !== "cache" || Number(ordinal) < (workloads.get(`${namespace}/cache`)?.replicas ?? 0);
}
