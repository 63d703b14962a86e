/** Describes refused statements and data directories for the record of failed operations. */

import type { Operation } from "../../../containers/contract/index.js";
import { SystemError } from "../../errors.js";
import type { SqlFailure } from "./errors.js";

/** Any other first word may be a misplaced value. */
const VERB =
  /^(?:ALTER|BEGIN|CHANGE|COMMIT|CREATE|DELETE|DROP|GRANT|INSERT|REPLACE|REVOKE|SELECT|SET|SHOW|START|STOP|TRUNCATE|UPDATE|USE|WITH)\b/;
const MAX_COMPARED_LENGTH = 200;
/** One more than a report lists, so that it can tell that there are others. */
const MAX_ENTRIES = 9;

/** Statements that differ only in their strings and numbers are the same operation. */
export function describeStatement(sql: string, failure: SqlFailure | undefined): Operation | undefined {
  if (failure && !failure.summary) return undefined;
  const start = sql.trimStart().slice(0, MAX_COMPARED_LENGTH).toUpperCase();
  const target = start.replace(/'[^']*'?|\b\d+\b/g, "?");
  return { kind: "command", target, verb: VERB.exec(start)?.[0] ?? "…", error: failure?.summary };
}

export function describeNonEmptyFolder(target: string, names: readonly string[]): Operation {
  const { code, message } = new SystemError("ENOTEMPTY");
  return { kind: "file", target, code, error: message, entries: names.slice(0, MAX_ENTRIES) };
}
