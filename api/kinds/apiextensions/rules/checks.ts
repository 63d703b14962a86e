/**
 * Indexes the schema nodes that have CEL rules, so that validation can skip the rest. Source: apiextensions-apiserver
 * pkg/apiserver/schema/cel/validation.go NewValidator.
 */
import { children } from "../../../cel/ast.js";
import type { CelValue } from "../../../cel/evaluate/values.js";
import type { CheckedExpression } from "../../../cel/index.js";
import { typeText } from "../../../cel/types.js";
import { memoizePerSchema } from "../../schema/schema.js";
import { type Structural, toStructural } from "../structural.js";
import { type CompiledRule, compileRules, type ProgramOrError } from "./compile.js";
import { escapeName } from "./escape.js";
import { findSchemasWithRules, type SchemasWithRules } from "./find-rules.js";
import { type DeclType, declaredType, isEmbedded } from "./types.js";
import { collectFieldUses } from "./uses.js";
import { createValueReader, plainValue } from "./values.js";

/** A node's compiled rules, and the function that converts its values to CEL. */
interface SchemaRules {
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

/** The checks of a node's children. */
interface ChildChecks {
  readonly properties: ReadonlyMap<string, RuleChecks>;
  readonly additionalProperties: RuleChecks | undefined;
  readonly items: RuleChecks | undefined;
  /** Rules that appear in an `allOf` of the node. */
  readonly allOf: readonly RuleChecks[];
}

/** The rules of a schema node, and the children that have rules. */
export class RuleChecks implements ChildChecks {
  readonly properties: ReadonlyMap<string, RuleChecks>;
  readonly additionalProperties: RuleChecks | undefined;
  readonly items: RuleChecks | undefined;
  readonly allOf: readonly RuleChecks[];
  private compiled: SchemaRules | undefined;

  constructor(
    private readonly ruleSchema: Structural,
    readonly node: Structural,
    private readonly declared: DeclType | undefined,
    private readonly isResource: boolean,
    children: ChildChecks,
  ) {
    this.properties = children.properties;
    this.additionalProperties = children.additionalProperties;
    this.items = children.items;
    this.allOf = children.allOf;
  }

  /** The node's rules. They are compiled on first use, because many CRDs never have an object. */
  get rules(): SchemaRules | undefined {
    if (!this.declared || !hasOwnRules(this.ruleSchema)) return undefined;
    this.compiled ??= compileSchemaRules(this.ruleSchema, this.node, this.declared, this.isResource);
    return this.compiled;
  }
}

const hasOwnRules = ({ props }: Structural): boolean => Boolean(props["x-kubernetes-validations"]?.length);

/**
 * Returns the CEL type of a property. A property whose name CEL cannot express is missing from its parent's type, but
 * may still have its own rules.
 */
function propertyType(name: string, typeSchema: Structural, parentType: DeclType | undefined): DeclType | undefined {
  const escaped = escapeName(name);
  return escaped === undefined ? declaredType(typeSchema, isEmbedded(typeSchema)) : parentType?.fields?.get(escaped);
}

/** Builds checks from the rules in `ruleSchema` and the types in `node`. The two differ inside an `allOf`. */
function buildChecks(
  ruleSchema: Structural,
  node: Structural,
  declared: DeclType | undefined,
  isResource: boolean,
  nodesWithRules: SchemasWithRules["nodes"],
): RuleChecks | undefined {
  const buildChild = (
    child: Structural | boolean | undefined,
    typeSchema: Structural | boolean | undefined,
    type: DeclType | undefined,
  ): RuleChecks | undefined =>
    typeof child === "object" && typeof typeSchema === "object" && nodesWithRules.has(child)
      ? buildChecks(child, typeSchema, type, isEmbedded(typeSchema), nodesWithRules)
      : undefined;

  const properties = new Map<string, RuleChecks>();
  for (const [name, child] of ruleSchema.properties) {
    if (!nodesWithRules.has(child)) continue;
    const typeSchema = node.properties.get(name);
    const type = typeSchema && propertyType(name, typeSchema, declared);
    const checks = type && buildChild(child, typeSchema, type);
    if (checks) properties.set(name, checks);
  }
  const additionalProperties = buildChild(ruleSchema.additional, node.additional, declared?.element);
  const items = buildChild(ruleSchema.items, node.items, declared?.element);
  const allOf = (ruleSchema.props.allOf ?? []).flatMap((part) => {
    const inner = toStructural(part);
    return buildChecks(inner, node, declared, isResource, findSchemasWithRules(inner).nodes) ?? [];
  });

  const hasChildChecks = properties.size > 0 || additionalProperties || items || allOf.length > 0;
  if (!hasOwnRules(ruleSchema) && !hasChildChecks) return undefined;
  return new RuleChecks(ruleSchema, node, declared, isResource, { properties, additionalProperties, items, allOf });
}

/** The rules of a kind's schema; undefined when it has none. */
export const getRuleChecks = memoizePerSchema((schema: Structural): RuleChecks | undefined => {
  const { hasRulesOutsideAllOf, nodes } = findSchemasWithRules(schema);
  if (!hasRulesOutsideAllOf) return undefined;
  const isResource = true;
  return buildChecks(schema, schema, declaredType(schema, isResource), isResource, nodes);
});
