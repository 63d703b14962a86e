/** Formats the report of a path as text, and as annotations for GitHub Actions. Pure. */
import { escapeControlCharacters } from "../../api/kinds/text.js";
import { formatFindings, pluralize } from "../../diagnosis/check/report.js";
import { formatList, formatTarget, NOT_RUN } from "../../diagnosis/findings/finding.js";
import type { ClusterNeed, PathReport } from "./types.js";

const SEVERITIES = ["error", "warning", "note"];

function formatNeed({ kind, namespace, name, keys = [], file, createdBy, isNew }: ClusterNeed): string {
  const details = [keys.length > 0 && `keys: ${formatList(keys)}`, createdBy && `from ${createdBy}`].filter(Boolean);
  const what = `${kind} ${namespace ? `${namespace}/` : ""}${name}${details.length > 0 ? ` (${details.join("; ")})` : ""}`;
  return `  ${what}, for ${file}${isNew ? ", new in this change" : ""}`;
}

function formatUnchecked({ notChecked }: PathReport): string[] {
  return [...Map.groupBy(notChecked, ({ what }) => what)].map(([what, parts]) => {
    const files = parts.flatMap(({ file }) => file ?? []);
    return `  ${what}${files.length > 0 ? ` (${formatList(files)})` : ""}`;
  });
}

const section = (heading: string, lines: readonly string[]): string[] => (lines.length > 0 ? [heading, ...lines] : []);

/** `cluster` describes where the path was checked. */
export function formatPathReport(report: PathReport, verdict: string, cluster: string, allNotes = false): string[] {
  const { path, steps, needs, objects, reason } = report;
  const findings = report.findings
    .filter(({ code }) => allNotes || code !== NOT_RUN)
    .toSorted((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
  const blocks = formatFindings(findings);
  const count = (severity: string): string =>
    pluralize(blocks.filter(([first]) => first.startsWith(severity)).length, severity);
  const summary = [pluralize(objects, "object"), count("error"), count("warning"), pluralize(needs.length, "need")];
  const [cause, ...advice] = reason?.split("\n") ?? [];
  return [
    ...(steps.length > 0 ? [`${path}: ${steps.join(", ")}`] : []),
    ...blocks.flat(),
    ...section(
      "allowed removals:",
      report.allowedRemovals.map(({ what, by }) => escapeControlCharacters(`  ${what} (${by})`)),
    ),
    ...section("your cluster must supply:", needs.map(formatNeed)),
    ...section("not checked:", formatUnchecked(report)),
    ...(reason
      ? [`${verdict}: ${path}: ${cause}`, ...advice.map((line) => `  ${line}`)]
      : [`${verdict}: ${path}: ${summary.join(", ")} (${cluster})`]),
    ...(report.remark ? [`  ${report.remark}`] : []),
  ];
}

/** Source: GitHub's documentation of workflow commands. */
const escapeData = (text: string): string => text.replace(/[%\r\n]/g, encodeURIComponent);
const escapeProperty = (text: string): string => escapeData(text).replace(/[:,]/g, encodeURIComponent);

/** `toWorkspacePath` makes a file's path relative to the root of the checkout. */
export function formatAnnotations(
  { findings, reason, path }: PathReport,
  toWorkspacePath: (file: string) => string,
): string[] {
  const annotations = findings.flatMap(({ severity, code, object, message, fix, hasFix = true, file, line }) => {
    if (severity === "note") return [];
    const properties = [
      `file=${escapeProperty(toWorkspacePath(file))}`,
      ...(line ? [`line=${line}`] : []),
      `title=${code}`,
    ];
    const text = `${object.kind ? `${formatTarget(object)}: ` : ""}${message}${hasFix ? `\nfix: ${fix}` : ""}`;
    return `::${severity} ${properties.join(",")}::${escapeData(text)}`;
  });
  return reason ? [...annotations, `::error title=No verdict::${escapeData(`${path}: ${reason}`)}`] : annotations;
}
