import { inEnglish } from "../../../client/component/phrase.js";
import { formatFinding, translateFinding } from "../../check/finding.js";
import { listSubjects, runCheckRules } from "../../check/inspect.js";
import { readinessOf } from "../../check/rules/readiness.js";
import type { CallContext } from "../context.js";

/** Returns the errors that `mockube check` finds in objects that look ready. */
export const describeOtherErrors = ({ checkContext }: CallContext): string[] =>
  listSubjects(checkContext.informers)
    .filter((subject) => readinessOf(checkContext, subject) === true)
    .flatMap((subject) => runCheckRules(checkContext, subject, inEnglish))
    .filter(({ severity }) => severity === "error")
    .map((finding) => formatFinding(translateFinding(finding, inEnglish), inEnglish).join("\n"));
