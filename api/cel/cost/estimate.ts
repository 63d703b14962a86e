/**
 * Estimates the cost of an expression before it runs. Each node's estimate, which also describes its value, follows
 * from those of its operands. Sources: cel-go checker/cost.go; apiserver pkg/cel/library/cost.go.
 */

import { type Comprehension, children, type Expr } from "../ast.js";
import { codePointCount } from "../evaluate/values.js";
import type { CheckedExpression } from "../index.js";
import { type CelType, unwrapOptional } from "../types.js";
import { priceCall } from "./formulas.js";
import { add, type CostRange, fixed, multiply, ONE, UNKNOWN, union, ZERO } from "./range.js";
import { LIST_COST, MAP_COST, STRUCT_COST } from "./runtime.js";

/**
 * Returns the maximum size of the value at a path, or undefined if unknown. The first segment is a variable name, which
 * upstream ignores. Later segments are field names, `@items`, `@values` or `@keys`.
 */
export type SizeEstimator = (path: readonly string[]) => number | undefined;

/** The sizes of what a list or map holds. */
interface ContentSizes {
  readonly kind: "list" | "map";
  readonly keys: CostRange;
  readonly values: CostRange;
}

/** What is known about a value before the expression runs. */
interface ValueOutline {
  /** Its place in the schema. */
  readonly path?: readonly string[];
  readonly size?: CostRange;
  readonly content?: ContentSizes;
}

interface ExprEstimate extends ValueOutline {
  readonly cost: CostRange;
}

type LocalOutlines = ReadonlyMap<string, ValueOutline>;

const SCALAR_KINDS = new Set(["bool", "int", "uint", "double", "duration", "timestamp"]);

function isScalar(type: CelType): boolean {
  const [content, wasOptional] = unwrapOptional(type);
  return wasOptional ? isScalar(content) : SCALAR_KINDS.has(type.kind);
}

const sizeOf = ({ size }: ValueOutline): CostRange => size ?? UNKNOWN;
const pathBelow = ({ path = [] }: ValueOutline, segment: string): string[] => [...path, segment];
const unionOf = (ranges: readonly CostRange[]): CostRange | undefined =>
  ranges.length > 0 ? ranges.reduce(union) : undefined;
const memberSize = (members: readonly ValueOutline[]): CostRange => unionOf(members.map(sizeOf)) ?? ZERO;

/** Adds from the left. Costs can exceed 2^53, where the order of additions changes the sum. */
const totalCost = (parts: readonly ExprEstimate[], start = ZERO): CostRange =>
  parts.reduce((sum, { cost }) => add(sum, cost), start);

function eitherContent({ content: a }: ValueOutline, { content: b }: ValueOutline): ContentSizes | undefined {
  return a && b && { kind: a.kind, keys: union(a.keys, b.keys), values: union(a.values, b.values) };
}

const listEstimate = (elements: readonly ExprEstimate[]): ExprEstimate => ({
  cost: add(fixed(LIST_COST), totalCost(elements)),
  size: fixed(elements.length),
  content: { kind: "list", keys: ONE, values: memberSize(elements) },
});

function mapEstimate(keysAndValues: readonly ExprEstimate[]): ExprEstimate {
  const keys = keysAndValues.filter((_, i) => i % 2 === 0);
  const values = keysAndValues.filter((_, i) => i % 2 === 1);
  return {
    cost: add(fixed(MAP_COST), totalCost([...keys, ...values])),
    size: fixed(keys.length),
    content: { kind: "map", keys: memberSize(keys), values: memberSize(values) },
  };
}

const shortCircuit = ([a, b]: readonly ExprEstimate[]): ExprEstimate => ({
  cost: { min: a.cost.min, max: add(a.cost, b.cost).max },
});

/** The calls whose estimate does not depend on overloads. */
const BUILT_IN_CALLS = new Map<string, (operands: readonly ExprEstimate[]) => ExprEstimate>([
  ["_&&_", shortCircuit],
  ["_||_", shortCircuit],
  [
    "_?_:_",
    ([condition, a, b]) => ({
      cost: add(condition.cost, union(a.cost, b.cost)),
      size: union(sizeOf(a), sizeOf(b)),
      content: eitherContent(a, b),
    }),
  ],
  ["dyn", ([{ cost, size, content }]) => ({ cost: add(ONE, cost), size, content })],
]);

/** Whether a loop never runs, and only gives a name to its initial value. */
const isBinding = ({ range, condition, accumulator }: Comprehension): boolean =>
  range.kind === "list" &&
  range.elements.length === 0 &&
  condition.kind === "literal" &&
  condition.value === false &&
  accumulator !== "__result__";

function loopVariables({ iterVar, iterVar2 }: Comprehension, range: ValueOutline, type: CelType): LocalOutlines {
  const isList = (range.content ?? type).kind === "list";
  const key = { path: pathBelow(range, isList ? "@indices" : "@keys"), size: range.content?.keys };
  const value = { path: pathBelow(range, isList ? "@items" : "@values"), size: range.content?.values };
  if (iterVar2 === undefined) return new Map([[iterVar, isList ? value : key]]);
  return new Map([
    [iterVar, key],
    [iterVar2, value],
  ]);
}

class CostAnalysis {
  /** A macro can put a node into the tree twice. */
  private readonly estimates = new Map<Expr, ExprEstimate>();

  constructor(
    private readonly facts: CheckedExpression["typeInfo"],
    private readonly sizes: SizeEstimator,
  ) {}

  estimate(expr: Expr, locals: LocalOutlines): ExprEstimate {
    let result = this.estimates.get(expr);
    if (result) return result;

    const name = this.facts.resolvedNames.get(expr);
    if (name !== undefined) result = this.variable(expr, locals.get(name) ?? { path: [name] });
    else if (expr.kind === "comprehension") result = this.loop(expr, locals);
    else {
      const operands: ExprEstimate[] = [];
      for (const operand of this.operandsOf(expr)) operands.push(this.estimate(operand, locals));
      result = this.combine(expr, operands);
    }
    if (!result.size) result = { ...result, size: this.declaredSize(expr, result.path) };
    this.estimates.set(expr, result);
    return result;
  }

  /** Returns a node's children, without the namespace of a function. */
  private operandsOf(expr: Expr): readonly Expr[] {
    return expr.kind === "call" && !this.facts.calls.get(expr)?.isMethod ? expr.args : children(expr);
  }

  private schemaSize(path: ValueOutline["path"]): CostRange | undefined {
    const max = path && this.sizes(path);
    return max === undefined ? undefined : { min: 0, max };
  }

  /** Returns the size that follows from the schema or the type. */
  private declaredSize(expr: Expr, path: ValueOutline["path"]): CostRange | undefined {
    return this.schemaSize(path) ?? (isScalar(this.facts.typeOf(expr)) ? ONE : undefined);
  }

  private elementSize(list: ValueOutline): CostRange {
    const root = list.path?.[0];
    if (root === undefined || root === "@result" || root === "__result__") return UNKNOWN;
    return this.schemaSize(pathBelow(list, "@items")) ?? UNKNOWN;
  }

  private variable(expr: Expr, { path, size, content }: ValueOutline): ExprEstimate {
    if (expr.kind === "ident" && expr.name.startsWith(".")) return { cost: ONE, path };
    return { cost: ONE, path, size: this.declaredSize(expr, path) ?? size, content };
  }

  private combine(expr: Expr, operands: readonly ExprEstimate[]): ExprEstimate {
    switch (expr.kind) {
      case "literal":
        return { cost: ZERO, size: typeof expr.value === "string" ? fixed(codePointCount(expr.value)) : ONE };
      case "select":
        return this.selection(expr, operands[0]);
      case "list":
        return listEstimate(operands);
      case "map":
        return mapEstimate(operands);
      case "struct":
        return { cost: totalCost(operands, fixed(STRUCT_COST)) };
      case "call":
        return BUILT_IN_CALLS.get(expr.name)?.(operands) ?? this.call(expr, operands);
      default:
        return { cost: ZERO };
    }
  }

  private selection(expr: Expr & { kind: "select" }, owner: ExprEstimate): ExprEstimate {
    if (expr.testOnly) return { cost: owner.cost };
    const { kind } = this.facts.typeOf(expr.operand);
    const cost = kind === "map" || kind === "struct" ? add(owner.cost, ONE) : owner.cost;
    return { cost, path: pathBelow(owner, expr.sourceName ?? expr.field) };
  }

  private call(expr: Expr, estimates: readonly ExprEstimate[]): ExprEstimate {
    const callee = this.facts.calls.get(expr);
    if (!callee) return { cost: totalCost(estimates, ONE) };
    const { name, overloads } = callee;
    const [first, second] = estimates;
    if (name === "_[_]") {
      const containers = overloads.map(({ args }) => args[0].kind);
      return { cost: totalCost(estimates, ONE), ...this.member(first, containers) };
    }

    const operands = this.operandsOf(expr).map((operand, i) => ({
      type: this.facts.typeOf(operand),
      size: estimates[i].size,
      literal: operand.kind === "literal" && typeof operand.value === "bigint" ? operand.value : undefined,
    }));
    const elementSize = (): CostRange => this.elementSize(first);
    const prices = overloads.map((overload) => priceCall(name, { overload, operands, elementSize }));
    return {
      cost: totalCost(estimates, unionOf(prices.map(({ cost }) => cost))),
      size: unionOf(prices.flatMap(({ size }) => size ?? [])),
      content: name === "_+_" ? eitherContent(first, second) : undefined,
    };
  }

  /** Describes the result of an index. A dynamic container may be of several kinds. */
  private member(container: ValueOutline, kinds: readonly string[]): ValueOutline {
    const itemPath = kinds.includes("list") ? pathBelow(container, "@items") : undefined;
    const path = kinds.includes("map") ? pathBelow(container, "@values") : itemPath;
    return path ? { path, size: container.content?.values ?? this.schemaSize(itemPath) } : {};
  }

  private loop(loop: Comprehension, outer: LocalOutlines): ExprEstimate {
    const range = this.estimate(loop.range, outer);
    const init = this.estimate(loop.init, outer);
    const withAccumulator = new Map(outer).set(loop.accumulator, init);
    const result = this.estimate(loop.result, withAccumulator);
    const once = totalCost([range, init, result]);
    if (isBinding(loop)) return { cost: once, size: result.size, content: result.content };

    const inBody = new Map([...withAccumulator, ...loopVariables(loop, range, this.facts.typeOf(loop.range))]);
    const step = this.estimate(loop.step, inBody);
    const perIteration = add(this.estimate(loop.condition, inBody).cost, step.cost);
    const cost = add(once, multiply(sizeOf(range), perIteration));
    if (loop.init.kind === "list" || loop.init.kind === "map")
      return { cost, size: sizeOf(range), content: step.content };
    return { cost, size: loop.init.kind === "literal" ? init.size : undefined };
  }
}

/**
 * Returns the minimum and maximum cost of a type-checked expression. `sizes` provides the maximum sizes of its inputs.
 */
export function estimateCost({ tree, typeInfo }: CheckedExpression, sizes: SizeEstimator): CostRange {
  try {
    return new CostAnalysis(typeInfo, sizes).estimate(tree, new Map()).cost;
  } catch (error) {
    // A very deep expression overflows the stack.
    if (error instanceof RangeError) return UNKNOWN;
    throw error;
  }
}
