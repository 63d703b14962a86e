import { inEnglish } from "../../../client/explanations/phrase.js";
import { translatorFor } from "../../../client/explanations/usage.js";
import { isAddon } from "../../../client/helpers/addons.js";
import type { CheckContext } from "../../../diagnosis/context.js";
import { listErasureWarnings, withErasureWarnings } from "../../../diagnosis/erasures/warnings.js";
import { completeFinding } from "../../../diagnosis/evidence/log-excerpt.js";
import { formatFinding, NOT_RUN, type RawFinding } from "../../../diagnosis/findings/finding.js";
import { withNameCache } from "../../../diagnosis/objects/similar-names.js";
import { type CheckSubject, podsOf } from "../../../diagnosis/objects/workloads.js";
import { listSubjects, runCheckRules } from "../../../diagnosis/rules/index.js";
import { readinessOf } from "../../../diagnosis/rules/readiness.js";
import { findReportedFailures } from "../../../diagnosis/symptoms/index.js";
import { findRefusedUpdates } from "../../../diagnosis/updates/index.js";
import { findWriteLoops } from "../../../diagnosis/updates/write-loops.js";
import type { CallContext } from "../context/call-context.js";

/** The fixes of these findings can remove what keeps a volume's files, so the warnings about those come first. */
function formatAll(context: CheckContext, findings: readonly RawFinding[]): string[] {
  if (findings.length === 0) return [];
  const warned = withErasureWarnings(context);
  const warnings = new Set(findings.flatMap(({ object }) => listErasureWarnings(warned, object.namespace)));
  return [...warnings, ...findings].map((raw) =>
    formatFinding(completeFinding(warned, raw, translatorFor(context)), inEnglish).join("\n"),
  );
}

/** The section on unready objects already has the findings of the others. */
const listReady = (context: CheckContext): CheckSubject[] =>
  listSubjects(context.informers).filter((subject) => readinessOf(context, subject) === true);

/** Returns the errors that `mockube check` finds in objects that look ready. */
export function describeOtherErrors({ checkContext }: CallContext): string[] {
  const context = withNameCache(checkContext);
  const errors = listReady(context)
    .flatMap((subject) => runCheckRules(context, subject, translatorFor(context)))
    .filter(({ severity }) => severity === "error");
  return formatAll(context, errors);
}

/** Describes the container commands that were skipped because they cannot be simulated. */
export const describeSkippedCommands = ({ checkContext: context }: CallContext): string[] =>
  listReady(context)
    .filter((subject) => !podsOf(context.informers, subject).some(isAddon))
    .flatMap((subject) => runCheckRules(context, subject, translatorFor(context)))
    .flatMap((raw) => (raw.code === NOT_RUN ? completeFinding(context, raw, translatorFor(context)).message : []));

export const describeWriteLoops = async ({ checkContext }: CallContext, afterFailure: boolean): Promise<string[]> =>
  formatAll(checkContext, await findWriteLoops(checkContext, () => true, afterFailure));

export const describeReportedFailures = ({ checkContext }: CallContext): string[] =>
  formatAll(checkContext, findReportedFailures(checkContext));

export const describeRefusedUpdates = ({ checkContext }: CallContext): string[] =>
  // The report has a section of its own for pruned fields.
  formatAll(
    checkContext,
    findRefusedUpdates(checkContext).filter(({ code }) => code !== "PrunedField"),
  );
