// Selects tests from Kubernetes' e2e.test program, and parses their results. Pure.

/** Labels of tests that take long, disturb others, or need what a cluster does not have by default. */
const SPECIAL = /\[(Slow|Serial|Disruptive|Flaky|sig-windows|Provider:[^\]]*|Feature:[^\]]*|FeatureGate:[^\]]*)\]/;
const isConformance = (name) => name.includes("[Conformance]");
/** Tests of storage run for each driver. These need no server outside the cluster. */
const isOwnStorage = (name) => /\[Driver: (hostPath|hostPathSymlink|emptydir)\]/.test(name);

/**
 * The test lists by name. `presubmit` has the tests that gate Kubernetes' own pull requests, except for conformance
 * tests.
 */
export const LISTS = {
  conformance: isConformance,
  presubmit: (name) =>
    !isConformance(name) && !SPECIAL.test(name) && (!name.startsWith("[sig-storage]") || isOwnStorage(name)),
};

/** The names in the output of `e2e.test --list-tests`, whose lines start with a source location. */
export const namesIn = (output) => [
  ...new Set([...output.matchAll(/^ +\S+\.go:\d+: (.+?) *$/gm)].map(([, name]) => name)),
];

/** Whether no other test may run meanwhile. */
export const isSerial = (name) => name.includes("[Serial]") || name.includes("Preemption");

/** The regular expression, in Go's syntax, that selects one test. */
export const focusOf = (name) => `${name.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")}$`;

/** The result of one test. `why` is its last status message. */
export function verdictOf(output, { code, isLate }) {
  const [, passed = "0", failed = "0"] = /(\d+) Passed \| (\d+) Failed/.exec(output) ?? [];
  const messages = [...output.matchAll(/\[(?:FAILED|TIMEDOUT|PANICKED|INTERRUPTED|SKIPPED)\] (?!in \[)(.*)/g)].map(
    ([, text]) => text.trim(),
  );
  const why = messages.at(-1) ?? output.trim().split("\n").at(-1) ?? "";
  if (isLate || /\[TIMEDOUT\]/.test(output)) return { verdict: "late", why };
  if (failed !== "0") return { verdict: "failed", why };
  if (passed !== "0" && code === 0) return { verdict: "passed", why: "" };
  // a test that does not fit the cluster ends without a verdict of its own
  return code === 0 ? { verdict: "skipped", why: messages.at(-1) ?? "" } : { verdict: "broken", why };
}

/**
 * Divides tests into batches of at most `size`, with at least one batch for each worker if possible. Slow tests are
 * often neighbours in the list, so neighbours go to different batches.
 */
export function toBatches(names, size, workers) {
  const count = Math.max(Math.ceil(names.length / size), Math.min(workers, names.length));
  return Array.from({ length: count }, (_, batch) => names.filter((_name, i) => i % count === batch));
}

const VERDICT_OF_STATE = {
  passed: "passed",
  skipped: "skipped",
  failed: "failed",
  panicked: "failed",
  timedout: "late",
};
const withSingleSpaces = (text) => text.trim().replace(/\s+/g, " ");
const nameOfSpec = (spec) => withSingleSpaces([...(spec.ContainerHierarchyTexts ?? []), spec.LeafNodeText].join(" "));

/** The results of the named tests in Ginkgo's JSON report. Tests that did not run are left out. */
export function verdictsIn(suites, names) {
  // Ginkgo also calls a test skipped if it was never started. Only a test that skips itself has a message.
  const specs = suites
    .flatMap((suite) => suite.SpecReports ?? [])
    .filter((spec) => spec.State !== "skipped" || spec.Failure?.Message);
  const failedHook = specs.find((spec) => spec.LeafNodeType !== "It" && spec.State !== "passed");
  return names.flatMap((name) => {
    const matching = specs.filter((spec) => nameOfSpec(spec) === withSingleSpaces(name));
    if (matching.length === 0) return [];
    // Several specs can share a name. The test passes only if they all do, and the suite's own hooks too.
    const { State, Failure } = matching.find((spec) => spec.State !== "passed") ?? failedHook ?? matching[0];
    const seconds = Math.round(matching[0].RunTime / 1e9);
    return { name, verdict: VERDICT_OF_STATE[State] ?? "broken", seconds, why: Failure?.Message ?? "" };
  });
}
