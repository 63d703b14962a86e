type SharedMembers = Record<string, unknown>;

/**
 * Deduplicates memory by replacing subtrees of `value` with equal subtrees of `neighbour`. This is safe because parsed
 * objects are immutable. Non-JSON values are skipped. Returns whether the two values are deeply equal.
 */
export function shareEqualSubtrees(value: unknown, neighbour: unknown): boolean {
  if (value === neighbour) return true;
  if (typeof value !== "object" || typeof neighbour !== "object" || value === null || neighbour === null) return false;
  const type = Object.getPrototypeOf(value);
  if (type !== Object.getPrototypeOf(neighbour)) return false;
  if (type === Array.prototype) return shareItems(value as unknown[], neighbour as unknown[]);
  return type === Object.prototype && shareMembers(value as SharedMembers, neighbour as SharedMembers);
}

function shareItems(list: unknown[], neighbour: readonly unknown[]): boolean {
  const isMutable = !Object.isFrozen(list);
  let isEqual = list.length === neighbour.length;
  for (let i = 0; i < list.length && i < neighbour.length; i++) {
    if (!shareEqualSubtrees(list[i], neighbour[i])) isEqual = false;
    else if (isMutable) list[i] = neighbour[i];
  }
  return isEqual;
}

/**
 * Shares equal property values, and returns whether the objects are equal. Key order counts, because it determines the
 * serialized bytes.
 */
function shareMembers(object: SharedMembers, neighbour: SharedMembers): boolean {
  const isMutable = !Object.isFrozen(object);
  const neighbourKeys = Object.keys(neighbour);
  let isEqual = true;
  let keyCount = 0;
  for (const key in object) {
    if (key !== neighbourKeys[keyCount++]) {
      isEqual = false;
      if (!Object.hasOwn(neighbour, key)) continue;
    }
    // equal strings are also replaced, because they are usually separate copies
    if (!shareEqualSubtrees(object[key], neighbour[key])) isEqual = false;
    else if (isMutable) object[key] = neighbour[key];
  }
  return isEqual && keyCount === neighbourKeys.length;
}
