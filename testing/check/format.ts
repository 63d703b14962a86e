/** The last step: formats the reports of paths as text, and as annotations for GitHub Actions. Pure. */
import { escapeControlCharacters } from "../../api/kinds/text.js";
import { formatFindings, pluralize } from "../../diagnosis/check/report.js";
import { formatList, formatTarget, NOT_RUN } from "../../diagnosis/findings/finding.js";
import type { PathReport, UpgradeChange } from "./record.js";
import type { ClusterNeed } from "./types.js";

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
export function formatTotal(reports: readonly PathReport[], style: ReportStyle): string {
  const count = (wanted: PathReport["verdict"]): number => reports.filter(({ verdict }) => verdict === wanted).length;
  const counts = `${count("passed")} passed, ${count("failed")} failed, ${count("none")} without a verdict`;
  return `${formatVerdict(overallVerdict(reports), style)}: ${pluralize(reports.length, "path")} (${counts})`;
}

/** The first line has the verdict. */
export function formatPathReport(report: PathReport, style: ReportStyle): string[] {
  const { path, steps, needs, objects, reason, remark } = report;
  const findings = report.findings
    .filter(({ code }) => style.allNotes || code !== NOT_RUN)
    .toSorted((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
  const blocks = formatFindings(findings);
  const count = (severity: string): string =>
    pluralize(blocks.filter(([first]) => first.startsWith(severity)).length, severity);
  const summary = [pluralize(objects, "object"), count("error"), count("warning"), pluralize(needs.length, "need")];
  const [cause, ...advice] = reason?.split("\n") ?? [`${summary.join(", ")} (${style.platform})`];
  const [headline, ...details] = [
    `${path}: ${cause}`,
    ...advice.map((line) => `  ${line}`),
    ...(remark ? [`  ${remark}`] : []),
    ...formatChanges(report),
    ...blocks.flat(),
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
  if (reports.length === 1) return formatPathReport(reports[0], style);
  return [formatTotal(reports, style), ...reports.flatMap((report) => ["", ...formatPathReport(report, style)])];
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
