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
