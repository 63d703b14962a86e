/** The last step: formats the reports of paths as text, and as annotations for GitHub Actions. Pure. */
import { escapeControlCharacters } from "../../api/kinds/text.js";
import { formatFindings, pluralize } from "../../diagnosis/check/report.js";
import { formatList, formatTarget, NOT_RUN } from "../../diagnosis/findings/finding.js";
import { formatOwner } from "./applications/owners.js";
import type { PathReport, UpgradeChange } from "./record.js";
import type { ClusterNeed } from "./types.js";

const SEVERITIES = ["error", "warning", "note"];

const MAX_UNCHANGED_NAMES = 10;

export function nameUnit({ path, valuesFile, owners }: Pick<PathReport, "path" | "valuesFile" | "owners">): string {
  if (owners) return `${path} (${formatList(owners.map(formatOwner)) || "objects without an owner"})`;
  return valuesFile ? `${path} (${valuesFile})` : path;
}

/** An unchanged unit can carry the findings that belong to none. */
export const isPrinted = ({ isUnchanged, findings }: PathReport): boolean => !isUnchanged || findings.length > 0;

/** Lists each application on its own, also if several would share a cluster. */
function listUnchanged(reports: readonly PathReport[]): string[] {
  const unchanged = reports.filter(({ isUnchanged }) => isUnchanged);
  return unchanged.flatMap((report) => (report.owners?.length ? report.owners.map(formatOwner) : nameUnit(report)));
}

/** Says what the check has left out. */
export function formatSkipped(reports: readonly PathReport[], { excluded = [] }: ReportStyle): string[] {
  const names = listUnchanged(reports);
  const rest = names.length > MAX_UNCHANGED_NAMES ? `, and ${names.length - MAX_UNCHANGED_NAMES} more` : "";
  const lines: string[] = [];
  if (names.length > 0)
    lines.push(`${names.length} unchanged, and not checked: ${names.slice(0, MAX_UNCHANGED_NAMES).join(", ")}${rest}`);
  if (excluded.length > 0) lines.push(`excluded: ${excluded.join(", ")}`);
  return lines.map(escapeControlCharacters);
}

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

const MAX_LISTED_CHANGES = 20;

function formatChanges({ changes }: PathReport): string[] {
  function line(verb: string, isListed: (change: UpgradeChange) => unknown): string[] {
    const names = changes.filter(isListed).map(formatTarget);
    const rest = names.length > MAX_LISTED_CHANGES ? `, and ${names.length - MAX_LISTED_CHANGES} more` : "";
    return names.length > 0 ? [`${verb}: ${names.slice(0, MAX_LISTED_CHANGES).join(", ")}${rest}`] : [];
  }
  const images = changes.flatMap(({ images = [], ...object }) =>
    images.map(
      ({ container, from = "<none>", to = "<none>" }) =>
        `  ${formatTarget(object)}, container ${container}: ${from} → ${to}`,
    ),
  );
  return [
    ...line("deletes", ({ fate }) => fate === "deleted"),
    ...line("replaces", ({ fate }) => fate === "replaced"),
    ...line("restarts", ({ isRestarted }) => isRestarted),
    ...section("changes images:", images),
  ];
}

export interface ReportStyle {
  /** Describes where the paths were checked. */
  readonly platform: string;
  readonly allNotes?: boolean | undefined;
  /** The folders of `--exclude`. */
  readonly excluded?: readonly string[] | undefined;
  /** Colours the words of a verdict. */
  paint?(verdict: PathReport["verdict"], words: string): string;
}

const VERDICTS = { failed: "failed", none: "no verdict", passed: "passed" } as const;
/** The worst comes first. */
export const VERDICT_ORDER = ["failed", "none", "passed"] as const;

export const overallVerdict = (reports: readonly PathReport[]): PathReport["verdict"] =>
  VERDICT_ORDER.find((verdict) => reports.some((report) => report.verdict === verdict)) ?? "none";

const formatVerdict = (verdict: PathReport["verdict"], { paint }: ReportStyle): string =>
  paint?.(verdict, VERDICTS[verdict]) ?? VERDICTS[verdict];

/** Has none of the user's text. */
export function formatTotal(all: readonly PathReport[], style: ReportStyle): string {
  const reports = all.filter(({ isUnchanged }) => !isUnchanged);
  const verdict = formatVerdict(overallVerdict(all), style);
  if (reports.length === 0) return `${verdict}: nothing has changed, so nothing was checked`;
  const count = (wanted: PathReport["verdict"]): number => reports.filter((report) => report.verdict === wanted).length;
  const counts = `${count("passed")} passed, ${count("failed")} failed, ${count("none")} without a verdict`;
  const noun = reports.some(({ valuesFile, owners }) => valuesFile || owners) ? "check" : "path";
  return `${verdict}: ${pluralize(reports.length, noun)} (${counts})`;
}

/** Each rendering of a chart shows the same mistake. `printed` maps the findings of earlier reports to their names. */
function withoutPrinted(
  blocks: readonly (readonly string[])[],
  report: PathReport,
  printed: Map<string, string>,
): string[] {
  const name = nameUnit(report);
  const findFirst = (block: readonly string[]): string => printed.getOrInsert([report.path, ...block].join("\n"), name);
  const groups = [...Map.groupBy(blocks, findFirst)];
  return groups.flatMap(([first, own]) =>
    first === name ? own.flat() : `${pluralize(own.length, "finding")} as for ${first}`,
  );
}

/** The first line has the verdict. */
export function formatPathReport(
  report: PathReport,
  style: ReportStyle,
  printed = new Map<string, string>(),
): string[] {
  const { steps, needs, objects, reason, remark } = report;
  const findings = report.findings
    .filter(({ code }) => style.allNotes || code !== NOT_RUN)
    .toSorted((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
  const blocks = formatFindings(findings);
  const count = (severity: string): string =>
    pluralize(blocks.filter(([first]) => first.startsWith(severity)).length, severity);
  const summary = [pluralize(objects, "object"), count("error"), count("warning")];
  if (needs.length > 0) summary.push(pluralize(needs.length, "prerequisite"));
  const [cause, ...advice] = reason?.split("\n") ?? [`${summary.join(", ")} (${style.platform})`];
  const [headline, ...details] = [
    `${nameUnit(report)}: ${cause}`,
    ...advice.map((line) => `  ${line}`),
    ...(remark ? [`  ${remark}`] : []),
    ...formatChanges(report),
    ...withoutPrinted(blocks, report, printed),
    ...section(
      "allowed removals:",
      report.allowedRemovals.map(({ what, by }) => `  ${what} (${by})`),
    ),
    ...section("your cluster must supply:", needs.map(formatNeed)),
    ...(steps.length > 0 ? [`steps: ${steps.join(", ")}`] : []),
    ...section("not checked:", formatUnchecked(report)),
  ].map(escapeControlCharacters);
  return [`${formatVerdict(report.verdict, style)}: ${headline}`, ...details];
}

/** Several reports get a total before them. */
export function formatReports(reports: readonly PathReport[], style: ReportStyle): string[] {
  const skipped = formatSkipped(reports, style);
  if (reports.length === 1 && !reports[0].isUnchanged) return [...formatPathReport(reports[0], style), ...skipped];
  const printed = new Map<string, string>();
  const lines = reports.filter(isPrinted).flatMap((report) => ["", ...formatPathReport(report, style, printed)]);
  return [formatTotal(reports, style), ...skipped, ...lines];
}

/** Source: GitHub's documentation of workflow commands. */
const escapeData = (text: string): string => text.replace(/[%\r\n]/g, encodeURIComponent);
const escapeProperty = (text: string): string => escapeData(text).replace(/[:,]/g, encodeURIComponent);

/** `toWorkspacePath` makes a file's path relative to the root of the checkout. */
export function formatAnnotations(report: PathReport, toWorkspacePath: (file: string) => string): string[] {
  const { findings, reason } = report;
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
  return reason
    ? [...annotations, `::error title=No verdict::${escapeData(`${nameUnit(report)}: ${reason}`)}`]
    : annotations;
}
