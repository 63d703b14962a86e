/** Compiles a pattern that matches exactly, or by prefix if it ends with `*`. */
export function compilePattern(pattern: string): (text: string) => boolean {
  if (!pattern.endsWith("*")) return (text) => text === pattern;
  const start = pattern.slice(0, -1);
  return (text) => text.startsWith(start);
}
