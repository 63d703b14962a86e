const MAX_ENTRIES = 500;
const MAX_KEY_LENGTH = 1000;

/** Caches recent results, because programs reuse the same patterns and expressions. */
export function memoize<T>(make: (text: string) => T): (text: string) => T {
  const known = new Map<string, T>();
  return (text) => {
    const found = known.get(text);
    if (found !== undefined) return found;
    const made = make(text);
    if (known.size >= MAX_ENTRIES) known.clear();
    if (text.length < MAX_KEY_LENGTH) known.set(text, made);
    return made;
  };
}
