/**
 * The rules of one node of a schema, compiled. Source: apiextensions-apiserver pkg/apiserver/schema/cel/compilation.go.
 */
import { children, type Expr } from "../../../cel/ast.js";
import { type CelProgram, compileProgram } from "../../../cel/evaluate/program.js";
import { CelEnvironment, type CheckedExpression, typeText } from "../../../cel/index.js";
import { formatType, unwrapOptional } from "../../../cel/types.js";
import type { ValidationRule } from "../../schema/api/apiextensions.v1.js";
import type { Structural } from "../../schema/schema.js";
import { resolveFieldPath } from "../field-path.js";
import { unescapeName } from "./escape.js";
import { type DeclType, TypeNames } from "./types.js";

/** A compiled program or its compilation error. */
export type ProgramOrError = { readonly program: CelProgram } | { readonly error: string };
/** A `ProgramOrError` that also keeps the result of the type check. */
export type RuleExpression =
  { readonly program: CelProgram; readonly checked: CheckedExpression } | { readonly error: string };

export interface CompiledRule<E extends ProgramOrError = ProgramOrError> {
  readonly source: ValidationRule;
  /** Undefined for an empty rule. */
  readonly rule: E | undefined;
  readonly message: E | undefined;
  /** Whether the rule reads `oldSelf`. */
  readonly usesOldSelf: boolean;
  /** The field that errors are reported on, relative to the node. Empty for the node itself. */
  readonly field: string;
}

/** The CEL type name of `self`. Upstream includes the current time in this name, so no rule can depend on it. */
const SELF_TYPE = "selfType";

function createEnvironment(declared: DeclType, optionalOld: boolean): CelEnvironment {
  const names = new TypeNames();
  const self = formatType(names.typeAtPath(SELF_TYPE, declared));
  return new CelEnvironment({
    variables: { self, oldSelf: optionalOld ? `optional_type(${self})` : self },
    dynamicTypes: names.provider,
  });
}

function unescapeSelectedField(expr: Expr, facts: CheckedExpression["typeInfo"]): void {
  const [operand, name] = fieldSelectionOf(expr);
  // Escaped names, such as `a__dash__b`, always contain two underscores.
  if (!operand || !name?.includes("__")) return;
  // Map keys are not escaped.
  const [operandType] = unwrapOptional(facts.typeOf(operand));
  if (operandType.kind !== "struct") return;

  const unescaped = unescapeName(name);
  if (unescaped === undefined) return;
  if (expr.kind === "select") Object.assign(expr, { field: unescaped, sourceName: name });
  else if (expr.kind === "call") (expr.args[1] as { value: string }).value = unescaped;
}

/**
 * Rewrites a syntax tree in place, replacing CEL's escaped field names with the JSON names. The program can then read
 * objects directly, without a copy that has escaped keys.
 */
function unescapeFieldNames({ tree, typeInfo }: CheckedExpression): void {
  const seen = new Set<Expr>();
  const stack = [tree];
  for (let expr = stack.pop(); expr; expr = stack.pop()) {
    if (seen.has(expr)) continue;
    seen.add(expr);
    stack.push(...children(expr));
    unescapeSelectedField(expr, typeInfo);
  }
}

/** Returns the operand and the field name of `a.b` or `a.?b`, and nothing for other expressions. */
function fieldSelectionOf(expr: Expr): [operand?: Expr, name?: string] {
  if (expr.kind === "select") return [expr.operand, expr.field];
  if (expr.kind === "call" && expr.name === "_?._") return [expr.args[0], literalText(expr.args[1])];
  return [];
}

const literalText = (expr: Expr | undefined): string | undefined =>
  expr?.kind === "literal" && typeof expr.value === "string" ? expr.value : undefined;

/** Compiles a rule (type bool) or a messageExpression (type string), whose error messages differ. */
function compile(
  environment: CelEnvironment,
  text: string,
  wanted: "bool" | "string",
  isCelRevised: boolean | undefined,
): RuleExpression {
  const isMessage = wanted === "string";
  const checked = environment.compile(text, isCelRevised);
  if ("error" in checked)
    return { error: `${isMessage ? "messageExpression " : ""}compilation failed: ${checked.error}` };
  if (typeText(checked.type) !== wanted)
    return {
      error: isMessage ? "messageExpression must evaluate to a string" : "cel expression must evaluate to a bool",
    };

  unescapeFieldNames(checked);
  const program = compileProgram(checked);
  return "error" in program
    ? { error: `${isMessage ? "messageExpression" : "program"} instantiation failed: ${program.error}` }
    : { program, checked };
}

/** Converts a rule's fieldPath to the notation of error messages, such as `spec.labels[key]`. */
function formatFieldPath(path: string | undefined, node: Structural): string {
  if (!path) return "";
  const found = resolveFieldPath(path, node);
  if ("error" in found) return "";
  return found.steps.reduce((text, { name, isMapKey }) => {
    if (isMapKey) return `${text}[${name}]`;
    return text ? `${text}.${name}` : name;
  }, "");
}

/** Compiles rules for the node whose values they validate. */
export function compileRules(
  rules: readonly ValidationRule[],
  node: Structural,
  declared: DeclType,
  isCelRevised?: boolean,
): CompiledRule<RuleExpression>[] {
  // One environment for each value of `optionalOldSelf`.
  const environments = new Map<boolean, CelEnvironment>();
  return rules.map((source) => {
    const { rule = "", messageExpression = "", optionalOldSelf = false } = source;
    if (rule.trim() === "") return { source, rule: undefined, message: undefined, usesOldSelf: false, field: "" };

    const environment = environments.getOrInsertComputed(optionalOldSelf, () =>
      createEnvironment(declared, optionalOldSelf),
    );
    const compiled = compile(environment, rule, "bool", isCelRevised);
    if ("error" in compiled) return { source, rule: compiled, message: undefined, usesOldSelf: false, field: "" };
    return {
      source,
      rule: compiled,
      message: messageExpression === "" ? undefined : compile(environment, messageExpression, "string", isCelRevised),
      usesOldSelf: compiled.program.variables.includes("oldSelf"),
      field: formatFieldPath(source.fieldPath, node),
    };
  });
}
