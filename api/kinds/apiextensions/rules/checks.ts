/**
 * Indexes the schema nodes that have CEL rules, so that validation can skip the rest. Source: apiextensions-apiserver
 * pkg/apiserver/schema/cel/validation.go NewValidator.
 */
import { children } from "../../../cel/ast.js";
import type { CelValue } from "../../../cel/evaluate/values.js";
import type { CheckedExpression } from "../../../cel/index.js";
import { typeText } from "../../../cel/types.js";
import { memoizePerSchema, type Structural } from "../../schema/schema.js";
import { toStructural } from "../structural.js";
import { type CompiledRule, compileRules, type ProgramOrError } from "./compile.js";
import { escapeName } from "./escape.js";
import { findSchemasWithRules, type SchemasWithRules } from "./find-rules.js";
import { type DeclType, declaredType, isEmbedded } from "./types.js";
import { collectFieldUses } from "./uses.js";
import { createValueReader, plainValue } from "./values.js";

/** A node's compiled rules, and the function that converts its values to CEL. */
export interface SchemaRules {
  readonly list: readonly CompiledRule[];
  /** Whether any rule reads `oldSelf`. */
  readonly usesOldSelf: boolean;
  readonly toCelValue: (value: unknown) => CelValue;
}

/** The CEL operators whose result depends on a list's `x-kubernetes-list-type`. */
const LIST_TYPE_OPERATORS = new Set(["_==_", "_!=_", "_+_"]);

const SCALARS = new Set([
  "bool",
  "int",
  "uint",
  "double",
  "string",
  "bytes",
  "google.protobuf.Duration",
  "google.protobuf.Timestamp",
  "null_type",
  "type",
]);

/** The list type (set or map) matters only if an expression compares or adds non-scalar values. */
function dependsOnListTypes({ typeInfo }: CheckedExpression): boolean {
  for (const [call, { name }] of typeInfo.calls) {
    if (!LIST_TYPE_OPERATORS.has(name)) continue;
    if (children(call).some((arg) => !SCALARS.has(typeText(typeInfo.typeOf(arg))))) return true;
  }
  return false;
}

/** Keeps only an expression's program, to free the much larger syntax tree and type information. */
const programOnly = (expression: ProgramOrError | undefined): ProgramOrError | undefined =>
  expression && "program" in expression ? { program: expression.program } : expression;

function compileSchemaRules(
  ruleSchema: Structural,
  node: Structural,
  declared: DeclType,
  isResource: boolean,
): SchemaRules {
  const list = compileRules(ruleSchema.props["x-kubernetes-validations"] ?? [], node, declared);
  const checked = list
    .flatMap(({ rule, message }) => [rule, message])
    .flatMap((item) => (item && "checked" in item ? [item.checked] : []));
  const needsListTypes = checked.some(dependsOnListTypes);

  // Only the fields that the rules read need to be converted to CEL values.
  const uses = collectFieldUses(
    checked.map(({ tree }) => tree),
    ["self", "oldSelf"],
  );
  const readValue = (createValueReader(node, uses, needsListTypes, isResource) ?? ((value) => value)) as (
    value: CelValue,
  ) => CelValue;

  const compacted = list.map((item) => ({ ...item, rule: programOnly(item.rule), message: programOnly(item.message) }));
  return {
    list: compacted,
    usesOldSelf: list.some(({ usesOldSelf }) => usesOldSelf),
    toCelValue: (value) => readValue(plainValue(value, uses) as CelValue),
  };
}

/** One thing to do with a value: run rules on it, or apply further steps to it or to its children. */
export type RuleStep =
  | { readonly on: "self"; readonly node: Structural; readonly rules: () => SchemaRules }
  | { readonly on: "items"; readonly node: Structural; readonly steps: readonly RuleStep[] }
  | { readonly on: "property"; readonly name: string; readonly steps: readonly RuleStep[] }
  | { readonly on: "branch" | "values"; readonly steps: readonly RuleStep[] };

/** What a schema declares about the values at one position. */
interface RuleSubject {
  readonly node: Structural;
  readonly type: DeclType | undefined;
  readonly isResource: boolean;
}

const subjectOf = (node: Structural | boolean | undefined, type: DeclType | undefined): RuleSubject | undefined =>
  typeof node === "object" ? { node, type, isResource: isEmbedded(node) } : undefined;

function propertySubject(parent: RuleSubject, name: string): RuleSubject | undefined {
  const node = parent.node.properties.get(name);
  if (!node) return undefined;
  const spelling = escapeName(name);
  // A property that the parent's rules cannot name may still have rules of its own.
  const type = spelling === undefined ? declaredType(node, isEmbedded(node)) : parent.type?.fields?.get(spelling);
  return type && subjectOf(node, type);
}

function ownSteps(holder: Structural, { node, type, isResource }: RuleSubject): RuleStep[] {
  if (!type || !holder.props["x-kubernetes-validations"]?.length) return [];
  let compiled: SchemaRules | undefined;
  return [{ on: "self", node, rules: () => (compiled ??= compileSchemaRules(holder, node, type, isResource)) }];
}

/** Plans the rules at and below `holder`, which is the subject's own node except inside an `allOf`. */
function planSteps(
  holder: Structural | boolean | undefined,
  subject: RuleSubject | undefined,
  index: SchemasWithRules,
): RuleStep[] {
  if (typeof holder !== "object" || !subject || !index.nodes.has(holder)) return [];
  const { node, type } = subject;
  const branches = (holder.props.allOf ?? []).map(toStructural);
  const steps: RuleStep[] = [
    ...ownSteps(holder, subject),
    { on: "branch", steps: branches.flatMap((branch) => planSteps(branch, subject, findSchemasWithRules(branch))) },
    { on: "items", node, steps: planSteps(holder.items, subjectOf(node.items, type?.element), index) },
    { on: "values", steps: planSteps(holder.additional, subjectOf(node.additional, type?.element), index) },
  ];
  for (const [name, child] of holder.properties) {
    if (index.nodes.has(child))
      steps.push({ on: "property", name, steps: planSteps(child, propertySubject(subject, name), index) });
  }
  return steps.filter((step) => step.on === "self" || step.steps.length > 0);
}

/** Returns the steps that reach all rules of a resource's schema, in the order of their errors. */
export const rulePlanOf = memoizePerSchema((schema: Structural): readonly RuleStep[] => {
  const index = findSchemasWithRules(schema);
  if (!index.hasRulesOutsideAllOf) return [];
  return planSteps(schema, { node: schema, type: declaredType(schema, true), isResource: true }, index);
});
