/**
 * Finds literals that always fail when they are evaluated. Source: apiserver pkg/cel/environment/base.go ASTValidators,
 * cel-go cel/validator.go.
 */
import { regExpError } from "../regexp/index.js";
import { children, type Expr } from "./ast.js";
import type { Checker } from "./checker.js";
import { CONVERSIONS } from "./evaluate/conversions.js";
import { literalValue } from "./evaluate/literal.js";
import { invoke, isCelError } from "./evaluate/step.js";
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
  return !isCelError(invoke(convert, literalValue(arg)));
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

const reportMismatch = (source: CelSource, expr: Expr, expected: CelType, actual: CelType): void =>
  source.reportError(expr.offset, `expected type '${formatType(expected)}' but found '${formatType(actual)}'`);

/** Returns the type of a list element or map value. An optional element (`?x`) has the type of its content. */
function elementType(checker: Checker, element: Expr, isOptional: boolean): CelType {
  const type = checker.typeOf(element);
  if (!isOptional) return type;
  const [contentType] = unwrapOptional(type);
  return contentType;
}

/** Reports the first element whose type differs from that of the list's first element. */
function validateListTypes(list: Expr & { kind: "list" }, checker: Checker, source: CelSource): void {
  const types = list.elements.map((element, i) => elementType(checker, element, list.optionalIndices.has(i)));
  const mismatchIndex = types.findIndex((type) => !isEquivalent(types[0], type));
  if (mismatchIndex > 0) reportMismatch(source, list.elements[mismatchIndex], types[0], types[mismatchIndex]);
}

/** Reports every key and value whose type differs from that in the map's first entry. */
function validateMapTypes(map: Expr & { kind: "map" }, checker: Checker, source: CelSource): void {
  const [first, ...rest] = map.entries;
  if (!first) return;
  const firstKeyType = checker.typeOf(first.key);
  const firstValueType = elementType(checker, first.value, first.optional);
  for (const { key, value, optional } of rest) {
    const keyType = checker.typeOf(key);
    if (!isEquivalent(firstKeyType, keyType)) reportMismatch(source, key, firstKeyType, keyType);
    const valueType = elementType(checker, value, optional);
    if (!isEquivalent(firstValueType, valueType)) reportMismatch(source, value, firstValueType, valueType);
  }
}

/** Reports invalid durations, timestamps, patterns and format strings, and lists or maps with mixed types. */
export function validateLiterals(root: Expr, checker: Checker, source: CelSource): void {
  const visits = listNodes(root);
  const check = (name: string, isValid: (arg: Expr & { kind: "literal" }) => boolean): void => {
    for (const arg of literalArguments(visits, name))
      if (!isValid(arg)) source.reportError(arg.offset, `invalid ${name} argument`);
  };
  check("duration", (arg) => isValidConversion("duration", arg));
  check("timestamp", (arg) => isValidConversion("timestamp", arg));
  check("matches", (arg) => regExpError(String(arg.value)) === undefined);

  // Only the arguments of `format` may mix types.
  const outsideFormatCalls = visits.filter(([, isInFormatCall]) => !isInFormatCall);
  for (const [expr] of outsideFormatCalls) {
    if (expr.kind === "list") validateListTypes(expr, checker, source);
  }
  for (const [expr] of outsideFormatCalls) {
    if (expr.kind === "map") validateMapTypes(expr, checker, source);
  }

  for (const [expr] of visits) validateFormat(expr, checker, source);
}
