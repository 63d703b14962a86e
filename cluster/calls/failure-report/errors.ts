import { inEnglish } from "../../../client/component/phrase.js";
import type { CheckContext } from "../../../diagnosis/context.js";
import { formatFinding, type RawFinding } from "../../../diagnosis/finding.js";
import { listSubjects, runCheckRules } from "../../../diagnosis/inspect.js";
import { completeFinding } from "../../../diagnosis/log-excerpt.js";
import { readinessOf } from "../../../diagnosis/rules/readiness.js";
import { withNameCache } from "../../../diagnosis/similar-names.js";
import { findWriteLoops } from "../../../diagnosis/write-loop-findings.js";
import type { CallContext } from "../context.js";

const formatAll = (context: CheckContext, findings: readonly RawFinding[]): string[] =>
  findings.map((raw) => formatFinding(completeFinding(context, raw, inEnglish), inEnglish).join("\n"));

/** Returns the errors that `mockube check` finds in objects that look ready. */
export function describeOtherErrors({ checkContext }: CallContext): string[] {
  const context = withNameCache(checkContext);
  const errors = listSubjects(context.informers)
    .filter((subject) => readinessOf(context, subject) === true)
    .flatMap((subject) => runCheckRules(context, subject, inEnglish))
    .filter(({ severity }) => severity === "error");
  return formatAll(context, errors);
}

export const describeWriteLoops = async ({ checkContext }: CallContext, afterFailure: boolean): Promise<string[]> =>
  formatAll(checkContext, await findWriteLoops(checkContext, () => true, afterFailure));
