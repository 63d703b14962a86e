import { inEnglish } from "../../../client/component/phrase.js";
import { formatFinding, type RawFinding, translateFinding } from "../../check/finding.js";
import { listSubjects, runCheckRules } from "../../check/inspect.js";
import { readinessOf } from "../../check/rules/readiness.js";
import { findWriteLoops } from "../../check/write-loop-findings.js";
import type { CallContext } from "../context.js";

const format = (finding: RawFinding): string =>
  formatFinding(translateFinding(finding, inEnglish), inEnglish).join("\n");

/** Returns the errors that `mockube check` finds in objects that look ready. */
export const describeOtherErrors = ({ checkContext }: CallContext): string[] =>
  listSubjects(checkContext.informers)
    .filter((subject) => readinessOf(checkContext, subject) === true)
    .flatMap((subject) => runCheckRules(checkContext, subject, inEnglish))
    .filter(({ severity }) => severity === "error")
    .map(format);

export const describeWriteLoops = async ({ checkContext }: CallContext, afterFailure: boolean): Promise<string[]> =>
  (await findWriteLoops(checkContext, afterFailure)).map(format);
