/** Selects what a failed test's report shows of the findings of `mockube check`, and of the refusals that `why` lists. */

import { translatorFor } from "../../../client/explanations/usage.js";
import { isAddon } from "../../../client/helpers/addons.js";
import { collectFindings } from "../../../diagnosis/check/index.js";
import { formatFindings } from "../../../diagnosis/check/report.js";
import type { CheckContext } from "../../../diagnosis/context.js";
import { completeFinding } from "../../../diagnosis/evidence/log-excerpt.js";
import type { FindingCode } from "../../../diagnosis/findings/codes.js";
import {
  type Finding,
  formatTarget,
  keyOfObject,
  NOT_RUN,
  type RawFinding,
} from "../../../diagnosis/findings/finding.js";
import { findWorkload, podsOf, WORKLOADS } from "../../../diagnosis/objects/workloads.js";
import { listCustomSubjects, listSubjects } from "../../../diagnosis/rules/index.js";
import { readinessOf } from "../../../diagnosis/rules/readiness.js";
import { describeOwnRefusals } from "../../../diagnosis/why/remarks.js";

/** The sections of the report that show findings. */
type FindingSection = "verdicts" | "problems" | "writeLoops" | "skipped" | "refusedUpdates";

export interface ReportFindings {
  readonly context: CheckContext;
  /** The keys of the objects in the section on unready objects. */
  readonly unready: ReadonlySet<string>;
  readonly bySection: Partial<Record<FindingSection, readonly RawFinding[]>>;
}

/** The notes that tell of something that has gone wrong. The others say what was assumed, or what may be intended. */
const NOTES_OF_TROUBLE: ReadonlySet<FindingCode> = new Set([
  "ClosedTargetPort",
  "DeletionHeldUp",
  "ErasedClaim",
  "HiddenData",
  "PendingErasure",
  "Refused",
  "Restarted",
  "StrandedClaim",
  "WarningEvent",
]);

/** Tests also use the report to assert that nothing is wrong, so a likely mistake is shown only after a failure. */
function sectionOf(
  { code, severity, isVerdict, repeatsReasons }: RawFinding,
  afterFailure: boolean,
): FindingSection | undefined {
  if (isVerdict) return "verdicts";
  if (code === NOT_RUN) return "skipped";
  if (code === "WriteLoop") return "writeLoops";
  if (code === "RefusedUpdate") return "refusedUpdates";
  // The section on fields that were not stored has it, along with its request.
  if (code === "PrunedField") return undefined;
  if (severity === "error") return "problems";
  // `why` states some notes as causes, such as a selector that leaves a Service without endpoints.
  const isTrouble = severity === "warning" || repeatsReasons || NOTES_OF_TROUBLE.has(code);
  return isTrouble && afterFailure ? "problems" : undefined;
}

/** Whether the section on unready objects has the finding, as part of the answer of `why`. */
function isExplained({ object, repeatsReasons }: RawFinding, unready: ReadonlySet<string>): boolean {
  if (unready.has(keyOfObject(object))) return true;
  return repeatsReasons === true && (WORKLOADS.has(object.kind) || object.kind === "PersistentVolumeClaim");
}

/** Without a failure, only a mistake in an object that looks ready is a problem. Any other may be on its way. */
function selectCertainProblems(context: CheckContext, findings: readonly RawFinding[]): RawFinding[] {
  const ready = listSubjects(context.informers).filter((subject) => readinessOf(context, subject) === true);
  const readyKeys = new Set(ready.map(({ ref }) => keyOfObject(ref)));
  const isCertain = ({ object, concerns }: RawFinding): boolean => !concerns && readyKeys.has(keyOfObject(object));
  return findings.filter((raw) => sectionOf(raw, false) !== "problems" || isCertain(raw));
}

export async function collectReportFindings(
  checkContext: CheckContext,
  afterFailure: boolean,
  unready: ReadonlySet<string>,
): Promise<ReportFindings> {
  const { context, findings } = await collectFindings(checkContext, translatorFor(checkContext), { afterFailure });
  const selected = afterFailure ? findings : selectCertainProblems(context, findings);
  const unexplained = selected.filter((raw) => !isExplained(raw, unready));
  const hasFix = unexplained.some((raw) => raw.fix && sectionOf(raw, afterFailure));
  const bySection: Partial<Record<FindingSection, RawFinding[]>> = {};
  for (const raw of unexplained) {
    // A fix can remove what keeps a volume's files, so none is shown without the warnings about those.
    const section = raw.isAboutFiles && hasFix ? "problems" : sectionOf(raw, afterFailure);
    if (!section) continue;
    bySection[section] ??= [];
    bySection[section].push(raw);
  }
  return { context, unready, bySection };
}

const firstLineOf = (text: string): string => text.split("\n", 1)[0];

/** A finding that has the same fix as an earlier message, such as a failed fetch, has the same cause. */
function isSaid({ object, message, fix, hasFix }: Finding, said: string): boolean {
  if (!said.includes(object.name)) return false;
  return said.includes(firstLineOf(message)) || (hasFix === true && said.includes(fix));
}

const SEVERITY_RANKS = { error: 0, warning: 1, note: 2 };

/** Errors come first. Among the rest, the objects that the test's error or a fault names matter most. */
function sortByRelevance(findings: readonly Finding[], said: string): Finding[] {
  const rankOf = ({ severity, object }: Finding): number =>
    SEVERITY_RANKS[severity] + (severity === "error" || said.includes(object.name) ? 0 : 2);
  const ranked = findings.map((finding) => ({ finding, rank: rankOf(finding) }));
  return ranked.sort((a, b) => a.rank - b.rank).map(({ finding }) => finding);
}

/** Lists the findings of one section as `mockube check` prints them, with one entry for each cause. */
export function describeFindings(
  { context, bySection }: ReportFindings,
  section: FindingSection,
  said: string,
): string[] {
  const translate = translatorFor(context);
  const completed = (bySection[section] ?? []).map((raw) => completeFinding(context, raw, translate));
  const news = completed.filter((finding) => !isSaid(finding, said));
  return formatFindings(sortByRelevance(news, said)).map((lines) => lines.join("\n"));
}

/** Describes the container commands that were skipped because they cannot be simulated. */
export function describeSkippedCommands({ context, bySection }: ReportFindings): string[] {
  const isOfAddon = ({ object }: RawFinding): boolean => {
    const workload = findWorkload(context.informers, object);
    return workload !== undefined && podsOf(context.informers, workload).some(isAddon);
  };
  const skipped = (bySection.skipped ?? []).filter((raw) => !isOfAddon(raw));
  return skipped.map((raw) => completeFinding(context, raw, translatorFor(context)).message);
}

/** Lists what ready containers and proxies were refused. One refusal is no finding, but it can fail a test. */
export function describeRefusedOperations({ context, unready }: ReportFindings, said: string): string[] {
  const translate = translatorFor(context);
  const subjects = [...listSubjects(context.informers), ...listCustomSubjects(context)];
  return subjects
    .filter(({ ref }) => !unready.has(keyOfObject(ref)))
    .flatMap((subject) =>
      describeOwnRefusals(context, subject, translate)
        .filter((refusal) => !said.includes(firstLineOf(refusal)))
        .map((refusal) => `${formatTarget(subject.ref)}: ${refusal.replaceAll("\n", "\n  ")}`),
    );
}
