/** Formats the findings of a check as text. */
import { escapeControlCharacters } from "../api/kinds/text.js";
import { inEnglish } from "../client/component/phrase.js";
import type { CheckReport } from "./check.js";
import { type Finding, formatFinding, formatList, formatTarget, NOT_RUN } from "./finding.js";

const pluralize = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;

function groupBy<K>(findings: readonly Finding[], keyOf: (finding: Finding) => K): Map<K, Finding[]> {
  const groups = new Map<K, Finding[]>();
  for (const finding of findings) {
    const key = keyOf(finding);
    const group = groups.get(key);
    if (group) group.push(finding);
    else groups.set(key, [finding]);
  }
  return groups;
}

/** Ignored settings have the same code, but their server has run. See `describeSkip` in rules/skipped.ts. */
const isSkippedCommand = ({ code, message }: Finding): boolean =>
  code === NOT_RUN && !message.startsWith("the server in container ");

/** Replaces the notes about each workload's skipped commands with one. */
function summarizeSkips(findings: readonly Finding[]): Finding[] {
  const groups = groupBy(findings, (finding) => (isSkippedCommand(finding) ? formatTarget(finding.object) : finding));
  return [...groups.values()].map((group) => {
    if (group.length === 1) return group[0];
    const containers = formatList(group.map(({ field }) => /\[(.*?)\]/.exec(field)?.[1] ?? field));
    return {
      ...group[0],
      message: `${group.length} commands were not really run (containers: ${containers}); --all-notes lists them`,
    };
  });
}

/** A word that may be an object's name, or a countdown to the next attempt. */
const NAME_OR_COUNTDOWN = /, next \w+ (?:now|in(?: \d+ (?:s|min|h))+)|[a-z0-9][a-z0-9.-]*/g;

/** Findings are identical if they differ only in their countdowns, and in the names of their objects and pods. */
function identityOf({ severity, code, object: { kind, namespace, name }, field, message, fix, log }: Finding): string {
  const text = JSON.stringify([severity, code, kind, field, message, fix, log]);
  return text.replace(NAME_OR_COUNTDOWN, (word) =>
    word[0] === "," || word === namespace || `-${word}-`.includes(`-${name}-`) ? "" : word,
  );
}

function formatGroup([first, ...others]: readonly Finding[]): string[] {
  const lines = formatFinding(first, inEnglish);
  const targets = others
    .map(({ object }) => formatTarget(object))
    .filter((target) => target !== formatTarget(first.object));
  // Print only the first line of "not run" notes, because most of a chart's containers get one and the advice is always
  // the same.
  return [
    ...(first.code === NOT_RUN ? lines.slice(0, 1) : lines),
    ...(targets.length > 0
      ? [escapeControlCharacters(`  the same in ${targets.length} more: ${formatList(targets)}`)]
      : []),
  ];
}

/**
 * Returns a function that finds the error below which a finding is printed: that of the server which it could not
 * reach, or of that server's own server. Servers that wait for each other are each printed on their own.
 */
function createRootFinder(findings: readonly Finding[]): (finding: Finding) => Finding {
  const errors = groupBy(
    findings.filter(({ severity }) => severity === "error"),
    ({ object }) => formatTarget(object),
  );
  return (finding) => {
    const path = new Set<Finding>();
    let root = finding;
    while (!path.has(root)) {
      path.add(root);
      const server = root.causedBy && errors.get(formatTarget(root.causedBy))?.[0];
      if (!server) return root;
      root = server;
    }
    return finding;
  };
}

const MAX_EFFECTS = 5;

function formatEffects(effects: readonly Finding[]): string[] {
  const lines = effects
    .slice(0, MAX_EFFECTS)
    .map(({ object, message }) => `  effect: ${formatTarget(object)}: ${message}`);
  if (effects.length > MAX_EFFECTS) lines.push(`  and ${effects.length - MAX_EFFECTS} more effects`);
  return lines.map(escapeControlCharacters);
}

function formatFindings(findings: readonly Finding[]): string[] {
  const byRoot = groupBy(findings, createRootFinder(findings));
  const roots = findings.filter((finding) => byRoot.has(finding));
  return [...groupBy(roots, identityOf).values()].flatMap((group) => [
    ...formatGroup(group),
    ...formatEffects(group.flatMap((root) => byRoot.get(root)?.filter((finding) => finding !== root) ?? [])),
  ]);
}

/** Returns the lines of the report. The last one begins with `verdict`. */
export function formatReport({ workloads, findings: all }: CheckReport, verdict: string, allNotes = false): string[] {
  const findings = allNotes ? all : summarizeSkips(all);
  const counts = (["error", "warning", "note"] as const).map((severity) =>
    pluralize(findings.filter((finding) => finding.severity === severity).length, severity),
  );
  return [...formatFindings(findings), `${verdict}: ${[pluralize(workloads, "workload"), ...counts].join(", ")}`];
}
