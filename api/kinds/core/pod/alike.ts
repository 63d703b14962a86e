/**
 * Pods of one template have the same spec, apart from the random name of the volume with their token. What checks find
 * in it need not be found again for each.
 */
import { cloneJson } from "../../../machinery/exact.js";
import { sameJson } from "../../go-fmt.js";
import type { Pod } from "../../schema/api/core.v1.js";

/** Pods of one template mostly come one after the other. */
const MAX_KNOWN = 4;
/** Specs with more containers and volumes are not kept. */
const MAX_PARTS = 32;
const TOKEN_VOLUME = /^kube-api-access-[a-z0-9]{5}$/;

interface KnownSpec {
  readonly spec: unknown;
  /** The name of the volume with the token. */
  readonly token: string | undefined;
}

/**
 * Undefined if checks look at more than the spec: at annotations, or at the name of the pod, which its own claims have.
 */
function specOf({ metadata, spec }: Pod): KnownSpec | undefined {
  const { containers, volumes, resourceClaims } = spec;
  const parts = (containers?.length ?? 0) + (volumes?.length ?? 0);
  if (metadata.annotations || resourceClaims || parts > MAX_PARTS || volumes?.some((volume) => volume.ephemeral))
    return undefined;
  return { spec, token: volumes?.find(({ name }) => TOKEN_VOLUME.test(name))?.name };
}

/** Whether two values are equal, if each has its own token wherever the other has its. */
function isAlike(a: unknown, b: unknown, tokenA: string, tokenB: string): boolean {
  if (typeof a === "string") return a === tokenA ? b === tokenB : a === b && b !== tokenB;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return a === b;
  if (Array.isArray(a))
    return Array.isArray(b) && a.length === b.length && a.every((item, i) => isAlike(item, b[i], tokenA, tokenB));
  const [left, right] = [a as Record<string, unknown>, b as Record<string, unknown>];
  let count = 0;
  for (const key in left) {
    if (left[key] === undefined) continue;
    if (!isAlike(left[key], right[key], tokenA, tokenB)) return false;
    count++;
  }
  for (const key in right) if (right[key] !== undefined) count--;
  return count === 0 && !Array.isArray(b);
}

const areAlike = (a: KnownSpec, b: KnownSpec): boolean =>
  a.token === undefined || b.token === undefined ? sameJson(a.spec, b.spec) : isAlike(a.spec, b.spec, a.token, b.token);

/**
 * A check that does not run for specs like one in which it has found nothing. It must depend on no other part of the
 * pod, except as `specOf` says.
 */
export function onceForAlike<Finding, More extends readonly unknown[]>(
  check: (pod: Pod, ...more: More) => Finding[],
): (pod: Pod, ...more: More) => Finding[] {
  let clean: readonly KnownSpec[] = [];
  return (pod, ...more) => {
    const own = specOf(pod);
    if (own === undefined) return check(pod, ...more);
    if (clean.some((known) => areAlike(own, known))) return [];
    const found = check(pod, ...more);
    // a copy, because the object is still being edited
    if (found.length === 0) clean = [{ spec: cloneJson(own.spec), token: own.token }, ...clean.slice(0, MAX_KNOWN - 1)];
    return found;
  };
}
