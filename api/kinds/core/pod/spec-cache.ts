/**
 * Caches the results of pod spec checks. Pods from one template have the same spec, apart from the random name of their
 * service account token volume.
 */
import { cloneJson } from "../../../machinery/exact.js";
import { countDefinedKeys, sameJson } from "../../go-fmt.js";
import type { Pod } from "../../schema/api/core.v1.js";

/** A small cache is enough, because pods from one template usually arrive consecutively. */
const MAX_ENTRIES = 4;
/** A spec is not cached if its containers and volumes together exceed this number. */
const MAX_PARTS = 32;
const TOKEN_VOLUME = /^kube-api-access-[a-z0-9]{5}$/;

interface CachedSpec {
  readonly spec: unknown;
  /** The name of the volume with the token. */
  readonly tokenVolumeName: string | undefined;
}

/**
 * Returns a pod's cache key, or undefined if its results must not be cached. Large pods are excluded. So are pods whose
 * checks depend on more than the spec: those with annotations, and those with claims whose names may derive from the
 * pod's name.
 */
function cacheKey({ metadata, spec }: Pod): CachedSpec | undefined {
  const { containers, volumes, resourceClaims } = spec;
  const parts = (containers?.length ?? 0) + (volumes?.length ?? 0);
  if (parts > MAX_PARTS || metadata.annotations) return undefined;
  if (resourceClaims || volumes?.some((volume) => volume.ephemeral)) return undefined;
  return { spec, tokenVolumeName: volumes?.find(({ name }) => TOKEN_VOLUME.test(name))?.name };
}

/** Deep equality that treats `tokenA` in `a` as equal to `tokenB` in `b`. */
function equalIgnoringToken(a: unknown, b: unknown, tokenA: string, tokenB: string): boolean {
  if (a === tokenA || b === tokenB) return a === tokenA && b === tokenB;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return a === b;
  if (Array.isArray(a)) {
    if (!Array.isArray(b) || a.length !== b.length) return false;
    // With a callback here, V8 would allocate its captured variables at every call of this function.
    for (let i = 0; i < a.length; i++) {
      if (!equalIgnoringToken(a[i], b[i], tokenA, tokenB)) return false;
    }
    return true;
  }
  if (Array.isArray(b)) return false;

  const left = a as Record<string, unknown>;
  const right = b as Record<string, unknown>;
  let leftFieldCount = 0;
  for (const key in left) {
    if (left[key] === undefined) continue;
    if (!equalIgnoringToken(left[key], right[key], tokenA, tokenB)) return false;
    leftFieldCount++;
  }
  return leftFieldCount === countDefinedKeys(right);
}

const sameSpec = (a: CachedSpec, b: CachedSpec): boolean =>
  a.tokenVolumeName === undefined || b.tokenVolumeName === undefined
    ? sameJson(a.spec, b.spec)
    : equalIgnoringToken(a.spec, b.spec, a.tokenVolumeName, b.tokenVolumeName);

/**
 * Wraps a check, so that it is skipped if an equal spec has recently passed. For any pod that `cacheKey` accepts, the
 * check's result must depend only on the spec.
 */
export function cacheBySpec<Result, Args extends readonly unknown[]>(
  check: (pod: Pod, ...args: Args) => Result[],
): (pod: Pod, ...args: Args) => Result[] {
  let passedSpecs: readonly CachedSpec[] = [];
  return (pod, ...args) => {
    const key = cacheKey(pod);
    if (key === undefined) return check(pod, ...args);
    if (passedSpecs.some((cached) => sameSpec(key, cached))) return [];

    const results = check(pod, ...args);
    if (results.length === 0) {
      // Cache a copy, because the pod may still be modified.
      const entry = { spec: cloneJson(key.spec), tokenVolumeName: key.tokenVolumeName };
      passedSpecs = [entry, ...passedSpecs.slice(0, MAX_ENTRIES - 1)];
    }
    return results;
  };
}
