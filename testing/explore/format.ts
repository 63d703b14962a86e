/** Formats an exploration's results as lines of text. */
import type { ExploredStep, ExploreFinding, ExploreReport, StateDifference } from "./types.js";

const MAX_DIFFERENCES = 10;
const MAX_WIDTH = 240;
const ERROR_IN_LOG = /\b(err|error|exception)"?[:=] ?("(\\.|[^"\\])*"|.*)/i;
const NOTES = {
  "status-only": "only a custom resource's status differs",
  "not-repeated": "the difference did not appear in every run",
};

const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;
const shorten = (text: string, start = 0): string =>
  `${start > 0 ? "…" : ""}${text.slice(start, start + MAX_WIDTH)}${text.length > start + MAX_WIDTH ? "…" : ""}`;

/** Structured loggers put the error after many other fields, and a wrapped error ends with its cause. */
function shortenLogLine(line: string): string {
  const withBothEnds = (text: string, length: number): string =>
    text.length > 2 * length ? `${text.slice(0, length)}…${text.slice(-length)}` : text;
  const error = ERROR_IN_LOG.exec(line);
  if (!error || line.length <= 2 * MAX_WIDTH) return withBothEnds(line, MAX_WIDTH);
  const [before, after] = [line.slice(0, error.index), line.slice(error.index + error[0].length)];
  return (
    withBothEnds(before, MAX_WIDTH / 2) + withBothEnds(error[0], 2 * MAX_WIDTH) + withBothEnds(after, MAX_WIDTH / 4)
  );
}

const formatLog = (log: readonly string[]): string[] =>
  log.length > 0
    ? ["  The log ends with:", ...log.map((line) => `    ${shortenLogLine(line.replaceAll("\t", " "))}`)]
    : [];
const titleOf = ({ step, note }: ExploreFinding): string =>
  note ? `Note on ${step} (${NOTES[note]})` : `Finding in ${step}`;
const placeOf = ({ subject, field }: StateDifference): string => (field ? `${subject}: ${field}` : subject);

function formatDifference(difference: StateDifference): string[] {
  const { expected, actual } = difference;
  // Long values, such as configuration files, are shown from shortly before their first difference.
  let same = 0;
  while (same < expected.length && expected[same] === actual[same]) same++;
  const start = Math.max(0, same - MAX_WIDTH / 2);
  return [
    `  ${placeOf(difference)}`,
    `    expected: ${shorten(expected, start)}`,
    `    actual:   ${shorten(actual, start)}`,
  ];
}

export function formatExploreFinding(finding: ExploreFinding, replayCommand: string): string[] {
  const { faults, differences, restartHeals, log } = finding;
  const hidden = differences.length - MAX_DIFFERENCES;
  return [
    `${titleOf(finding)}, with ${shorten(faults[0].description)}`,
    ...differences.slice(0, MAX_DIFFERENCES).flatMap(formatDifference),
    ...(hidden > 0 ? [`  --json shows ${hidden} more.`] : []),
    ...(restartHeals === undefined
      ? []
      : [`  Restarting the operator ${restartHeals ? "heals" : "does not heal"} it.`]),
    ...formatLog(log),
    "  To run it again and keep the cluster:",
    `    ${replayCommand}`,
    "",
  ];
}

export function formatStepProgress({ name, state, faults, explored }: ExploredStep): string {
  if (state === "clean-runs") return `${name}: clean runs`;
  return `${name}: ${faults.length > 0 ? `${explored} of ${counted(faults.length, "fault")}` : "no faults"} explored`;
}

export function formatExploreSummary({ result, quietMs, steps, findings, notes, unexplored }: ExploreReport): string[] {
  const explored = steps.reduce((sum, step) => sum + step.explored, 0);
  const verdict = {
    passed: "Passed",
    findings: unexplored.length > 0 ? "Failed and incomplete" : "Failed",
    incomplete: "Incomplete",
  };
  return [
    ...steps.flatMap((step) => [
      formatStepProgress({ ...step, state: "done" }),
      ...step.irregular
        .slice(0, MAX_DIFFERENCES)
        .map((action) => `  left out, as only some clean runs have it: ${shorten(action)}`),
      ...(step.irregular.length > MAX_DIFFERENCES ? ["  --json shows more."] : []),
    ]),
    ...[...findings, ...notes].flatMap((finding) => [
      "",
      `${titleOf(finding)}: ${placeOf(finding.differences[0])} (expected: ${shorten(finding.differences[0].expected)}, actual: ${shorten(finding.differences[0].actual)})`,
      ...finding.faults.map(({ id, description }) => `  ${id.padEnd(14)}  ${shorten(description)}`),
    ]),
    ...unexplored.flatMap(({ step, fault, reason, log }) => [
      "",
      ...`Not explored in ${step}: ${reason}`.split("\n"),
      ...(fault ? [`  ${fault.id}  ${shorten(fault.description)}`] : []),
      ...formatLog(log),
    ]),
    "",
    `${verdict[result]}: ${counted(findings.length, "finding")} and ${counted(notes.length, "note")} from ${counted(explored, "fault")}, with a quiet period of ${quietMs / 1000}s.`,
  ];
}
