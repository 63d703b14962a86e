/**
 * Checks `format` calls whose format string and argument list are both literals, such as `'%d'.format([1])`. Source:
 * cel-go ext/formatting.go.
 */

import { children, type Expr } from "./ast.js";
import type { Checker } from "./checker.js";
import { CLAUSE_PATTERN, clauseSyntaxError, clauseTypeError, FORMAT_CLAUSES } from "./format-clauses.js";
import type { CelSource } from "./source.js";

/** Returns an element and everything within its nested list and map literals, in source order. */
const withContents = (element: Expr): Expr[] =>
  element.kind === "list" || element.kind === "map" ? [element, ...children(element).flatMap(withContents)] : [element];

function findFault(
  template: string,
  elements: readonly Expr[],
  checker: Checker,
): { message: string; at?: Expr } | undefined {
  const clauses = [...template.matchAll(CLAUSE_PATTERN)].filter(([written]) => written !== "%%");
  for (const [i, clause] of clauses.entries()) {
    const [written, precision, letter] = clause;
    if (written === "%") return { message: "unexpected end of string" };
    if (i >= elements.length) return { message: `index ${i} out of range` };
    const message = clauseSyntaxError(template, clause.index, precision, Number.MAX_SAFE_INTEGER + 1);
    if (message) return { message };

    const accepted = ["dyn", ...FORMAT_CLAUSES[letter][1]];
    const misfit = withContents(elements[i]).find((part) => !accepted.includes(checker.typeOf(part).kind));
    if (misfit) return { message: clauseTypeError(letter, checker.typeOf(misfit).name), at: misfit };
  }
  if (clauses.length === elements.length) return undefined;
  return {
    message: `too many arguments supplied to string.format (expected ${clauses.length}, got ${elements.length})`,
  };
}

/** Checks a call of `format` when its text and its arguments are literals. */
export function validateFormat(expr: Expr, checker: Checker, source: CelSource): void {
  if (expr.kind !== "call" || expr.name !== "format") return;
  const { target, args } = expr;
  if (target?.kind !== "literal" || target.type !== "string" || args[0]?.kind !== "list") return;
  const fault = findFault(target.value as string, args[0].elements, checker);
  if (fault) source.reportError((fault.at ?? expr).offset, fault.message);
}
