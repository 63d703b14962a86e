/**
 * Validates the CEL rules in a CRD's schema. Reports rules that do not compile, cost too much, or use `oldSelf` on a
 * value whose old version cannot be identified. Source: apiextensions-apiserver
 * pkg/apis/apiextensions/validation/validation.go, cel_validation.go.
 */
import { estimateCost } from "../../../cel/cost/estimate.js";
import { formatFixed } from "../../../cel/library/numbers.js";
import { type FieldError, forbidden, internal, invalid } from "../../../machinery/field.js";
import type { Structural } from "../../schema/schema.js";
import { printRule } from "../definition/error-values.js";
import { type CompiledRule, compileRules, type RuleExpression } from "./compile.js";
import { escapeName } from "./escape.js";
import { findSchemasWithRules, type SchemasWithRules } from "./find-rules.js";
import { createSizeLookup, type DeclType, declaredType, isEmbedded, MAX_REQUEST_BYTES } from "./types.js";

/** The limit on an expression's cost after multiplying it by the number of values that it may validate. */
const EXPRESSION_LIMIT = 10_000_000;
/** The limit for the cost of all expressions together. */
const TOTAL_LIMIT = 100_000_000;
/** How many of the most expensive expressions are reported if the total limit is exceeded. */
const MAX_REPORTED_EXPRESSIONS = 4;

/** The map and list types whose entries can be matched to their old values. Undefined means that no type is set. */
const CORRELATABLE_MAP_TYPES = [undefined, "granular", "atomic"];
const CORRELATABLE_LIST_TYPES = ["map"];

export interface RuleOptions {
  /** Errors already found in the schema. Nodes with an error in or below them are skipped. */
  readonly schemaErrors?: readonly FieldError[];
  /** Skips the cost limit for individual expressions, for example if the schema has not changed. */
  readonly skipExpressionCostLimit?: boolean;
  /** Whether cost estimates assume the maximum allowed length for `metadata.name` and `metadata.generateName`. */
  readonly hasNameLengthLimit?: boolean;
  /** Whether the release has RevisedCEL. */
  readonly isCelRevised?: boolean;
}

interface CelSchemaContext {
  /** The CEL type of the node's values. Set only if an ancestor has rules. */
  readonly declared: DeclType | undefined;
  readonly isRoot: boolean;
  /** The maximum number of values that this node can have in one object, or Infinity if unbounded. */
  readonly cardinality: number;
  /** The path of the enclosing list or map, if any, whose entries cannot be correlated with old values. */
  readonly uncorrelatablePath: string | undefined;
}

/** Returns the maximum number of items or entries in one value of this node. */
function maxElements({ props }: Structural): number {
  const { type, maxItems, maxProperties, additionalProperties } = props;
  const isMap = type === "object" && additionalProperties !== undefined;
  if (type !== "array" && !isMap) return 1;
  const limit = isMap ? maxProperties : maxItems;
  return limit === undefined ? Number.POSITIVE_INFINITY : Math.max(0, limit);
}

const isUnbounded = (cardinality: number): boolean => cardinality === Number.POSITIVE_INFINITY;
const multiplyCosts = (a: number, b: number): number =>
  isUnbounded(a) || isUnbounded(b) ? Number.POSITIVE_INFINITY : a * b;

const HINT =
  "(try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared)";

function costExceededMessage(description: string, cost: number, limit: number): string {
  const factor = cost / limit;
  const factorText = factor > 100 ? "more than 100x" : `${formatFixed(factor, factor < 1.5 ? 6 : 1, false)}x`;
  return `${description} exceeds budget by factor of ${factorText} ${HINT}`;
}

class RuleValidator {
  readonly errors: FieldError[] = [];
  private totalCost = 0;
  /** The expressions that cost at least 1% of the total limit. */
  private readonly expensive: { readonly path: string; readonly cost: number }[] = [];

  constructor(
    private readonly options: RuleOptions,
    private readonly nodesWithRules: SchemasWithRules["nodes"],
  ) {}

  private addCost(path: string, cost: number, description: string): void {
    if (!this.options.skipExpressionCostLimit && cost > EXPRESSION_LIMIT)
      this.errors.push(forbidden(path, costExceededMessage(description, cost, EXPRESSION_LIMIT)));
    this.totalCost += cost;
    if (cost >= TOTAL_LIMIT / 100) this.expensive.push({ path, cost });
  }

  private hasErrors(path: string): boolean {
    return this.options.schemaErrors?.some(({ field }) => field === path || field.startsWith(`${path}.`)) ?? false;
  }

  visit(node: Structural, path: string, context: CelSchemaContext): void {
    if (!this.nodesWithRules.has(node)) return;
    const { props, properties, additional, items } = node;
    const rules = props["x-kubernetes-validations"] ?? [];
    let { declared } = context;
    if (rules.length > 0) declared ??= declaredType(node, context.isRoot || isEmbedded(node));

    const cardinality = multiplyCosts(context.cardinality, maxElements(node));
    /**
     * Returns the children's `uncorrelatablePath`: the inherited one, or this node's path if its list or map type
     * cannot match entries to old values.
     */
    const findUncorrelatable = (
      type: string | undefined,
      correlatableTypes: readonly (string | undefined)[],
    ): string | undefined => context.uncorrelatablePath ?? (correlatableTypes.includes(type) ? undefined : path);
    const childContext = { isRoot: false, cardinality, uncorrelatablePath: context.uncorrelatablePath };

    if (typeof additional === "object")
      this.visit(additional, `${path}.additionalProperties`, { ...childContext, declared: declared?.element });
    const fieldsUncorrelatablePath = findUncorrelatable(props["x-kubernetes-map-type"], CORRELATABLE_MAP_TYPES);
    for (const [name, property] of properties) {
      if (!this.nodesWithRules.has(property)) continue;
      this.visit(property, `${path}.properties[${name}]`, {
        ...childContext,
        uncorrelatablePath: fieldsUncorrelatablePath,
        declared: declared?.fields?.get(escapeName(name) ?? ""),
      });
    }
    if (items)
      this.visit(items, `${path}.items`, {
        ...childContext,
        uncorrelatablePath: findUncorrelatable(props["x-kubernetes-list-type"], CORRELATABLE_LIST_TYPES),
        declared: declared?.element,
      });

    if (rules.length > 0 && !this.hasErrors(path)) this.validateRules(node, path, declared, context);
  }

  private validateRules(
    node: Structural,
    path: string,
    declared: DeclType | undefined,
    context: CelSchemaContext,
  ): void {
    const fieldPath = `${path}.x-kubernetes-validations`;
    if (!declared) {
      const reason =
        "failed to construct type information for x-kubernetes-validations rules: unable to convert structural schema to CEL declarations";
      this.errors.push(internal(fieldPath, `internal error: ${reason}`));
      return;
    }
    const rules = node.props["x-kubernetes-validations"] ?? [];
    for (const [i, compiled] of compileRules(rules, node, declared, this.options.isCelRevised ?? false).entries())
      this.validateRule(compiled, `${fieldPath}[${i}]`, declared, context);
  }

  private validateRule(
    { source, rule, message, usesOldSelf }: CompiledRule<RuleExpression>,
    fieldPath: string,
    declared: DeclType,
    { cardinality, uncorrelatablePath }: CelSchemaContext,
  ): void {
    if (!rule) return;
    const sizes = createSizeLookup(declared, this.options.hasNameLengthLimit);
    // If the schema does not limit the number of values, assume as many as fit into one request.
    const maxValues = isUnbounded(cardinality) ? Math.floor(MAX_REQUEST_BYTES / (declared.minSize + 1)) : cardinality;
    if ("error" in rule) {
      this.errors.push(invalid(`${fieldPath}.rule`, printRule(source), rule.error));
    } else {
      const cost = multiplyCosts(estimateCost(rule.checked, sizes).max, maxValues);
      this.addCost(`${fieldPath}.rule`, cost, "estimated rule cost");
    }

    if (message && "error" in message) {
      this.errors.push(invalid(`${fieldPath}.messageExpression`, printRule(source), message.error));
    } else if (message) {
      const cost = estimateCost(message.checked, sizes).max;
      this.addCost(`${fieldPath}.messageExpression`, cost, "estimated messageExpression cost");
    }

    if (usesOldSelf && uncorrelatablePath !== undefined)
      this.errors.push(
        invalid(
          `${fieldPath}.rule`,
          source.rule,
          `oldSelf cannot be used on the uncorrelatable portion of the schema within ${uncorrelatablePath}`,
        ),
      );
    if (!usesOldSelf && source.optionalOldSelf !== undefined)
      this.errors.push(
        invalid(
          `${fieldPath}.optionalOldSelf`,
          source.optionalOldSelf,
          "may not be set if oldSelf is not used in rule",
        ),
      );
  }

  /** Checks the total cost, and returns all errors. */
  finish(path: string): FieldError[] {
    if (this.totalCost <= TOTAL_LIMIT) return this.errors;
    const mostExpensive = this.expensive.sort((a, b) => b.cost - a.cost).slice(0, MAX_REPORTED_EXPRESSIONS);
    const contributed = "contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema";
    this.errors.push(...mostExpensive.map((item) => forbidden(item.path, contributed)));
    const description = "x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema";
    this.errors.push(forbidden(path, costExceededMessage(description, this.totalCost, TOTAL_LIMIT)));
    return this.errors;
  }
}

/**
 * Validates the CEL rules of a structural schema. `path` is the schema's location in the CRD, such as
 * `spec.validation.openAPIV3Schema`.
 */
export function ruleErrors(schema: Structural, path: string, options: RuleOptions = {}): FieldError[] {
  const validator = new RuleValidator(options, findSchemasWithRules(schema).nodes);
  validator.visit(schema, path, { declared: undefined, isRoot: true, cardinality: 1, uncorrelatablePath: undefined });
  return validator.finish(path);
}
