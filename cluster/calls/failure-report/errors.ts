import { inEnglish } from "../../../client/component/phrase.js";
import { formatFinding, type RawFinding, translateFinding } from "../../../diagnosis/finding.js";
import { listSubjects, runCheckRules } from "../../../diagnosis/inspect.js";
import { readinessOf } from "../../../diagnosis/rules/readiness.js";
import { withNameCache } from "../../../diagnosis/similar-names.js";
import { findWriteLoops } from "../../../diagnosis/write-loop-findings.js";
import type { CallContext } from "../context.js";

const format = (finding: RawFinding): string =>
  formatFinding(translateFinding(finding, inEnglish), inEnglish).join("\n");

/** Returns the errors that `mockube check` finds in objects that look ready. */
export function describeOtherErrors({ checkContext }: CallContext): string[] {
  const context = withNameCache(checkContext);
  return listSubjects(context.informers)
    .filter((subject) => readinessOf(context, subject) === true)
    .flatMap((subject) => runCheckRules(context, subject, inEnglish))
    .filter(({ severity }) => severity === "error")
    .map(format);
}

export const describeWriteLoops = async ({ checkContext }: CallContext, afterFailure: boolean): Promise<string[]> =>
  (await findWriteLoops(checkContext, afterFailure)).map(format);
