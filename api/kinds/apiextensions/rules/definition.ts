/**
 * Findings on the rules in a definition's schema: rules that do not compile, cost too much, or use `oldSelf` where the
 * old value cannot be found. Source: apiextensions-apiserver pkg/apis/apiextensions/validation/validation.go,
 * cel_validation.go.
 */
import { estimateCost } from "../../../cel/cost/estimate.js";
import { fixed } from "../../../cel/library/numbers.js";
import { type FieldError, forbidden, internal, invalid } from "../../../machinery/field.js";
import { shownRule } from "../definition/shown.js";
import type { Structural } from "../structural.js";
import { type CompiledRule, compileRules, type RuleExpression } from "./compile.js";
import { escapeName } from "./escape.js";
import { findSchemasWithRules, type Ruled } from "./ruled.js";
import { type Declared, declaredType, isEmbedded, MAX_REQUEST_BYTES, sizesOf } from "./types.js";

/** The limit for the cost of one expression, times the number of values that it may have to validate. */
const EXPRESSION_LIMIT = 10_000_000;
/** The limit for the cost of all expressions together. */
const TOTAL_LIMIT = 100_000_000;

export interface RuleOptions {
  /** Other findings on the schema: a node that has such findings, in itself or below, is skipped. */
  readonly findings?: readonly FieldError[];
  /** Whether single expressions may exceed their limit, as in a schema that has not changed. */
  readonly anyCost?: boolean;
}

interface CelSchemaContext {
  /** The type of the values, where a node above has rules. */
  readonly declared: Declared | undefined;
  readonly isRoot: boolean;
  /** How many values there can be; Infinity where nothing limits them. */
  readonly count: number;
  /** The list or map that makes it impossible to find the old value. */
  readonly lost: string | undefined;
}

/** How many values a node can have below each of its own. */
function mostBelow({ props }: Structural): number {
  const { type, maxItems, maxProperties, additionalProperties } = props;
  const limit =
    type === "array" ? maxItems : type === "object" && additionalProperties !== undefined ? maxProperties : 1;
  return limit === undefined ? Number.POSITIVE_INFINITY : Math.max(0, limit);
}

const isEndless = (count: number): boolean => count === Number.POSITIVE_INFINITY;
const times = (a: number, b: number): number => (isEndless(a) || isEndless(b) ? Number.POSITIVE_INFINITY : a * b);

const HINT =
  "(try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared)";

function tooMuch(what: string, cost: number, limit: number): string {
  const factor = cost / limit;
  const shown = factor > 100 ? "more than 100x" : `${fixed(factor, factor < 1.5 ? 6 : 1, false)}x`;
  return `${what} exceeds budget by factor of ${shown} ${HINT}`;
}

class RuleReview {
  readonly errors: FieldError[] = [];
  private total = 0;
  private readonly expensive: { readonly path: string; readonly cost: number }[] = [];

  constructor(
    private readonly options: RuleOptions,
    private readonly nodes: Ruled["nodes"],
  ) {}

  private charge(path: string, cost: number, what: string): void {
    if (!this.options.anyCost && cost > EXPRESSION_LIMIT)
      this.errors.push(forbidden(path, tooMuch(what, cost, EXPRESSION_LIMIT)));
    this.total += cost;
    if (cost >= TOTAL_LIMIT / 100) this.expensive.push({ path, cost });
  }

  private isFaulty(path: string): boolean {
    return this.options.findings?.some(({ field }) => field === path || field.startsWith(`${path}.`)) ?? false;
  }

  visit(node: Structural, path: string, place: CelSchemaContext): void {
    if (!this.nodes.has(node)) return;
    const { props, properties, additional, items } = node;
    const rules = props["x-kubernetes-validations"] ?? [];
    const inScope = rules.length > 0 || place.declared !== undefined;
    const declared = inScope ? (place.declared ?? declaredType(node, place.isRoot || isEmbedded(node))) : undefined;
    const count = times(place.count, mostBelow(node));
    const isLost = (type: string | undefined, known: readonly (string | undefined)[]): string | undefined =>
      place.lost ?? (known.includes(type) ? undefined : path);
    const inner = { isRoot: false, count, lost: place.lost };
    if (typeof additional === "object")
      this.visit(additional, `${path}.additionalProperties`, { ...inner, declared: declared?.element });
    const lostFields = isLost(props["x-kubernetes-map-type"], [undefined, "granular", "atomic"]);
    for (const [name, property] of properties)
      if (this.nodes.has(property))
        this.visit(property, `${path}.properties[${name}]`, {
          ...inner,
          lost: lostFields,
          declared: declared?.fields?.get(escapeName(name) ?? ""),
        });
    if (items)
      this.visit(items, `${path}.items`, {
        ...inner,
        lost: isLost(props["x-kubernetes-list-type"], ["map"]),
        declared: declared?.element,
      });
    if (rules.length === 0 || this.isFaulty(path)) return;
    const at = `${path}.x-kubernetes-validations`;
    if (declared)
      for (const [i, compiled] of compileRules(rules, node, declared).entries())
        this.judge(compiled, `${at}[${i}]`, declared, place);
    else {
      const why =
        "failed to construct type information for x-kubernetes-validations rules: unable to convert structural schema to CEL declarations";
      this.errors.push(internal(at, `internal error: ${why}`));
    }
  }

  private judge(
    { source, rule, message, usesOld }: CompiledRule<RuleExpression>,
    at: string,
    declared: Declared,
    { count, lost }: CelSchemaContext,
  ): void {
    if (!rule) return;
    const sizes = sizesOf(declared);
    // Without a limit in the schema, the size of a request limits the number of values.
    const most = isEndless(count) ? Math.floor(MAX_REQUEST_BYTES / (declared.minSize + 1)) : count;
    if ("error" in rule) this.errors.push(invalid(`${at}.rule`, shownRule(source), rule.error));
    else this.charge(`${at}.rule`, times(estimateCost(rule.checked, sizes).max, most), "estimated rule cost");
    if (message && "error" in message)
      this.errors.push(invalid(`${at}.messageExpression`, shownRule(source), message.error));
    else if (message)
      this.charge(
        `${at}.messageExpression`,
        estimateCost(message.checked, sizes).max,
        "estimated messageExpression cost",
      );
    if (usesOld && lost !== undefined)
      this.errors.push(
        invalid(
          `${at}.rule`,
          source.rule,
          `oldSelf cannot be used on the uncorrelatable portion of the schema within ${lost}`,
        ),
      );
    if (!usesOld && source.optionalOldSelf !== undefined)
      this.errors.push(
        invalid(`${at}.optionalOldSelf`, source.optionalOldSelf, "may not be set if oldSelf is not used in rule"),
      );
  }

  finish(path: string): FieldError[] {
    if (this.total <= TOTAL_LIMIT) return this.errors;
    const most = this.expensive.sort((a, b) => b.cost - a.cost).slice(0, 4);
    const contributed = "contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema";
    this.errors.push(...most.map((each) => forbidden(each.path, contributed)));
    const what = "x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema";
    this.errors.push(forbidden(path, tooMuch(what, this.total, TOTAL_LIMIT)));
    return this.errors;
  }
}

/** Findings on the rules of a structural schema, which stands at `path`: `spec.validation.openAPIV3Schema`. */
export function ruleErrors(schema: Structural, path: string, options: RuleOptions = {}): FieldError[] {
  const review = new RuleReview(options, findSchemasWithRules(schema).nodes);
  review.visit(schema, path, { declared: undefined, isRoot: true, count: 1, lost: undefined });
  return review.finish(path);
}
