const MOST = 500;
const LONGEST = 1000;

/** Keeps the latest results of a function, as programs use the same patterns and expressions repeatedly. */
export function memoize<T>(make: (text: string) => T): (text: string) => T {
  const known = new Map<string, T>();
  return (text) => {
    const found = known.get(text);
    if (found !== undefined) return found;
    const made = make(text);
    if (known.size >= MOST) known.clear();
    if (text.length < LONGEST) known.set(text, made);
    return made;
  };
}
