/**
 * System tests try mockube together with the machine: packages with npm, pip and Go, and terminals and sandboxes in namespaces of Linux. They are slow, and few
 * changes concern them, so `npm test` leaves them to `npm run test:system`. CI runs both.
 */
export const SYSTEM_TESTS: readonly string[] = [
  "test/ships/image.test.ts",
  "test/ships/lines.test.ts",
  "test/cli/class/sandbox.test.ts",
  "test/cli/class/terminal/browser.test.ts",
  "test/cli/class/terminal/terminal.test.ts",
  "test/cli/run/run.test.ts",
];

const ALL = ["test/**/*.test.ts", "examples/**/*.test.ts"];

/** The files of a run. `mode`: Vitest's, which the scripts of package.json set. `words`: its command line, where a path chooses among all files. */
export function filesOf(mode: string, words: readonly string[]): { readonly include: string[]; readonly exclude: string[] } {
  if (mode === "system") return { include: [...SYSTEM_TESTS], exclude: [] };
  const isUsual = mode === "usual" && !words.some((word) => /^(\.[\\/])?test[\\/]/.test(word));
  return { include: ALL, exclude: isUsual ? [...SYSTEM_TESTS] : [] };
}
