/**
 * System tests are slow, or test mockube together with other software of the machine. `npm test` leaves them to `npm run test:system`. CI runs both.
 */
export const SYSTEM_TESTS: readonly string[] = [
  // packages and test runners
  "test/ships/image.test.ts",
  "test/ships/lines.test.ts",
  "test/cli/package.test.ts",
  "test/cluster/runners/runners.test.ts",
  "test/cli/envtest/envtest.test.ts",
  "test/cli/run/run.test.ts",
  // labs, classes and browsers
  "test/cli/lab/labs.test.ts",
  "test/cli/lab/exam.test.ts",
  "test/cli/class/class.test.ts",
  "test/cli/class/sandbox.test.ts",
  "test/cli/class/terminal/browser.test.ts",
  "test/cli/class/terminal/terminal.test.ts",
  "test/cli/page/browser.test.ts",
  "test/ui/lesson.test.ts",
  // the commands in documents, except those in the README and the tour
  "test/readme/docs.test.ts",
  "test/readme/examples.test.ts",
  "test/readme/failures.test.ts",
  "test/readme/tutorials.test.ts",
  "test/examples/gooperator.test.ts",
  // the benchmark, crash loops, fuzzers and exhaustive grids
  "test/bench/bench.test.ts",
  "test/crash/restore.test.ts",
  "test/crash/server.test.ts",
  "test/crash/store.test.ts",
  "test/histories/histories.test.ts",
  "test/wire/fuzz/fuzz.test.ts",
  "test/dns/fuzz.test.ts",
  "test/controllers/statefulset/invariants/grid.test.ts",
];

const ALL = ["test/**/*.test.ts", "examples/**/*.test.ts"];

/** The files of a run. `mode`: Vitest's, which the scripts of package.json set. `words`: its command line, where a path chooses among all files. */
export function filesOf(mode: string, words: readonly string[]): { readonly include: string[]; readonly exclude: string[] } {
  if (mode === "system") return { include: [...SYSTEM_TESTS], exclude: [] };
  const isUsual = mode === "usual" && !words.some((word) => /^(\.[\\/])?test[\\/]/.test(word));
  return { include: ALL, exclude: isUsual ? [...SYSTEM_TESTS] : [] };
}
