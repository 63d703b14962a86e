/**
 * Finds literals that always fail when they are evaluated. Source: apiserver pkg/cel/environment/base.go ASTValidators,
 * cel-go cel/validator.go.
 */
import { regExpError } from "../regexp/index.js";
import { children, type Expr } from "./ast.js";
import type { Checker } from "./checker.js";
import { CONVERSIONS } from "./evaluate/conversions.js";
import { literalValue } from "./evaluate/literal.js";
import { invoke, isFailed } from "./evaluate/step.js";
import { validateFormat } from "./formatting.js";
import type { CelSource } from "./source.js";
import { type CelType, formatType, unwrapOptional } from "./types.js";

/** A syntax node, and whether it is inside a call of `format`. */
type ExprVisit = readonly [expr: Expr, isInFormatCall: boolean];

/** Lists all nodes in pre-order, visiting shared nodes once. */
function listNodes(root: Expr): ExprVisit[] {
  const result: ExprVisit[] = [];
  const seen = new Set<Expr>();
  const stack: ExprVisit[] = [[root, false]];
  for (let next = stack.pop(); next; next = stack.pop()) {
    const [expr, isInFormatCall] = next;
    if (seen.has(expr)) continue;
    seen.add(expr);
    result.push(next);
    const childrenInFormatCall = isInFormatCall || (expr.kind === "call" && expr.name === "format");
    for (const child of [...children(expr)].reverse()) stack.push([child, childrenInFormatCall]);
  }
  return result;
}

/** Whether a conversion accepts a literal. */
function isValidConversion(name: string, arg: Expr & { kind: "literal" }): boolean {
  const convert = CONVERSIONS[name];
  return !isFailed(invoke(convert, literalValue(arg)));
}

/** Returns the first argument of each call of the function `name`, if that argument is a literal. */
function literalArguments(visits: readonly ExprVisit[], name: string): (Expr & { kind: "literal" })[] {
  const calls = visits
    .map(([expr]) => expr)
    .filter((expr): expr is Expr & { kind: "call" } => expr.kind === "call" && expr.name === name);
  return calls.map((call) => call.args[0]).filter((arg): arg is Expr & { kind: "literal" } => arg?.kind === "literal");
}

/** Whether two types are equal except for the names of parameters. */
const isEquivalent = (a: CelType, b: CelType): boolean =>
  a.kind === b.kind &&
  a.params.length === b.params.length &&
  (a.kind === "param" || a.name === b.name) &&
  a.params.every((type, i) => isEquivalent(type, b.params[i]));

/** Reports invalid durations, timestamps, patterns and format strings, and lists or maps with mixed types. */
export function validateLiterals(root: Expr, checker: Checker, source: CelSource): void {
  const visits = listNodes(root);
  const check = (name: string, isValid: (arg: Expr & { kind: "literal" }) => boolean): void => {
    for (const arg of literalArguments(visits, name))
      if (!isValid(arg)) source.report(arg.offset, `invalid ${name} argument`);
  };
  check("duration", (arg) => isValidConversion("duration", arg));
  check("timestamp", (arg) => isValidConversion("timestamp", arg));
  check("matches", (arg) => regExpError(String(arg.value)) === undefined);
  const reportMismatch = (expr: Expr, expected: CelType, actual: CelType): void =>
    source.report(expr.offset, `expected type '${formatType(expected)}' but found '${formatType(actual)}'`);
  // Only the arguments of `format` may mix types.
  const outsideFormatCalls = visits.filter(([, isInFormatCall]) => !isInFormatCall);
  for (const [expr] of outsideFormatCalls) {
    if (expr.kind !== "list") continue;
    const types = expr.elements.map((element, i) =>
      expr.optional.has(i) ? unwrapOptional(checker.typeOf(element))[0] : checker.typeOf(element),
    );
    const mismatchIndex = types.findIndex((type) => !isEquivalent(types[0], type));
    if (mismatchIndex > 0) reportMismatch(expr.elements[mismatchIndex], types[0], types[mismatchIndex]);
  }
  for (const [expr] of outsideFormatCalls) {
    const [first, ...rest] = expr.kind === "map" ? expr.entries : [];
    if (!first) continue;
    const getValueType = (entry: typeof first): CelType =>
      entry.optional ? unwrapOptional(checker.typeOf(entry.value))[0] : checker.typeOf(entry.value);
    const keyType = checker.typeOf(first.key);
    const valueType = getValueType(first);
    for (const entry of rest) {
      if (!isEquivalent(keyType, checker.typeOf(entry.key)))
        reportMismatch(entry.key, keyType, checker.typeOf(entry.key));
      if (!isEquivalent(valueType, getValueType(entry))) reportMismatch(entry.value, valueType, getValueType(entry));
    }
  }
  for (const [expr] of visits) validateFormat(expr, checker, source);
}
