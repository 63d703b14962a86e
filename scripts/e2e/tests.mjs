// The tests in Kubernetes' e2e.test program, and what its output says of one of them. Pure.

/** Labels of tests that take long, disturb others, or need what a cluster does not have by default. */
const SPECIAL = /\[(Slow|Serial|Disruptive|Flaky|sig-windows|Provider:[^\]]*|Feature:[^\]]*|FeatureGate:[^\]]*)\]/;
const isConformance = (name) => name.includes("[Conformance]");
/** Tests of storage run for each driver. These need no server outside the cluster. */
const isOwnStorage = (name) => /\[Driver: (hostPath|hostPathSymlink|emptydir)\]/.test(name);

/** The lists by name. `presubmit`: what guards each change of Kubernetes itself, without what `conformance` has. */
export const LISTS = {
  conformance: isConformance,
  presubmit: (name) =>
    !isConformance(name) && !SPECIAL.test(name) && (!name.startsWith("[sig-storage]") || isOwnStorage(name)),
};

/** The names in the output of `e2e.test --list-tests`, whose lines have the place in the sources first. */
export const namesIn = (output) => [
  ...new Set([...output.matchAll(/^ +\S+\.go:\d+: (.+?) *$/gm)].map(([, name]) => name)),
];

/** Whether no other test may run meanwhile. */
export const isSerial = (name) => name.includes("[Serial]") || name.includes("Preemption");

/** The regular expression, in Go's syntax, that selects one test. */
export const focusOf = (name) => `${name.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")}$`;

/** What became of one test. `why`: the last message about it. */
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
