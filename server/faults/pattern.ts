/** Matches an exact text, or a prefix: a star at the end matches any rest. */
export function compilePattern(pattern: string): (text: string) => boolean {
  if (!pattern.endsWith("*")) return (text) => text === pattern;
  const start = pattern.slice(0, -1);
  return (text) => text.startsWith(start);
}
