/**
 * Estimates the cost of an expression before it runs. Costs depend on the sizes of strings, lists and maps, so the walk
 * over the tree also records each node's size and its path, such as `self.ports.@items`. The path is used to look up
 * the maximum size in the schema. Source: cel-go checker/cost.go.
 */
import type { Comprehension, Expr } from "../ast.js";
import type { Overload } from "../declarations.js";
import type { CheckedExpression } from "../index.js";
import type { CelType } from "../types.js";
import type { Argument, CallEstimate, CallEstimator } from "./arguments.js";
import { estimateCall, unionEstimates } from "./calls.js";
import { add, type CostRange, fixed, MAX_COST, multiply, ONE, UNKNOWN, union, ZERO } from "./range.js";
import { LIST_COST, MAP_COST, STRUCT_COST } from "./runtime.js";

/**
 * Returns the maximum size of the value at a path, or undefined if unknown. The first segment is a variable name, which
 * upstream ignores. Later segments are field names, `@items`, `@values` or `@keys`.
 */
export type SizeEstimator = (path: readonly string[]) => number | undefined;

/** Sizes of the keys and values in a list or a map. */
interface EntrySizeEstimate {
  readonly container: "list" | "map";
  readonly key: CostRange;
  readonly value: CostRange;
}

/** The schema path and the sizes of a variable that a comprehension declares. */
interface Local {
  readonly path: readonly string[];
  readonly size: CostRange | undefined;
  readonly entry: EntrySizeEstimate | undefined;
}

const SCALARS = new Set(["bool", "double", "duration", "int", "timestamp", "uint"]);
const isScalar = (type: CelType): boolean =>
  SCALARS.has(type.kind) || (type.name === "optional_type" && type.params[0] !== undefined && isScalar(type.params[0]));
/** Whether a name is that of the hidden variable in which a macro's loop builds its result. */
const isAccumulator = (name: string | undefined): boolean => name === "@result" || name === "__result__";

/** Returns the size of a literal. */
function literalSize(expr: Expr): number | undefined {
  if (expr.kind === "list") return expr.elements.length;
  if (expr.kind === "map") return expr.entries.length;
  if (expr.kind !== "literal") return undefined;
  return typeof expr.value === "string" ? [...expr.value].length : 1;
}

/**
 * Used in place of the overloads of an unresolved call. Its single entry makes the loop over the overloads run once.
 */
const UNKNOWN_OVERLOAD: readonly (Overload | undefined)[] = [undefined];

class Estimator {
  private readonly paths = new Map<Expr, readonly string[]>();
  private readonly sizes = new Map<Expr, CostRange>();
  private readonly entrySizesByNode = new Map<Expr, EntrySizeEstimate>();
  private readonly costs = new Map<Expr, CostRange>();
  private locals: ReadonlyMap<string, Local> = new Map();

  constructor(
    private readonly facts: CheckedExpression["typeInfo"],
    private readonly maxSizeAt: SizeEstimator,
  ) {}

  /** Estimates a node's cost. The result is cached, because a macro can use the same node twice. */
  cost(expr: Expr): CostRange {
    let cost = this.costs.get(expr);
    if (!cost) {
      cost = this.computeCost(expr);
      this.costs.set(expr, cost);
    }
    return cost;
  }

  private computeCost(expr: Expr): CostRange {
    // A qualified name such as `a.b` costs the same as a single variable.
    if (expr.kind === "ident" || this.facts.resolvedNames.has(expr)) {
      const name = this.facts.resolvedNames.get(expr) ?? (expr as { name: string }).name;
      this.paths.set(expr, this.locals.get(name)?.path ?? [name]);
      return ONE;
    }
    switch (expr.kind) {
      case "select":
        return this.selectCost(expr);
      case "call":
        return this.callCost(expr);
      case "list":
        return add(fixed(LIST_COST), this.collectionCost(expr, "list", [], expr.elements));
      case "map": {
        const keys = expr.entries.map((entry) => entry.key);
        const values = expr.entries.map((entry) => entry.value);
        return add(fixed(MAP_COST), this.collectionCost(expr, "map", keys, values));
      }
      case "struct":
        return add(fixed(STRUCT_COST), ...expr.fields.map((field) => this.cost(field.value)));
      case "comprehension":
        return this.isBind(expr) ? this.bindCost(expr) : this.loopCost(expr);
      default:
        return ZERO;
    }
  }

  private selectCost(expr: Expr & { kind: "select" }): CostRange {
    const operandCost = this.cost(expr.operand);
    if (expr.testOnly) return operandCost;
    this.paths.set(expr, [...this.pathOf(expr.operand), expr.sourceName ?? expr.field]);
    return ["map", "struct", "param"].includes(this.facts.typeOf(expr.operand).kind)
      ? add(operandCost, ONE)
      : operandCost;
  }

  private callCost(expr: Expr & { kind: "call" }): CostRange {
    const callee = this.facts.calls.get(expr);
    const argumentCosts = expr.args.map((arg) => this.cost(arg)) as [CostRange, CostRange, CostRange];
    if (expr.name === "dyn") {
      this.copySizes(expr, expr.args[0]);
      return add(ONE, argumentCosts[0]);
    }
    // Short-circuit evaluation can skip the second operand.
    if (expr.name === "_&&_" || expr.name === "_||_")
      return { min: argumentCosts[0].min, max: add(argumentCosts[0], argumentCosts[1]).max };
    if (expr.name === "_?_:_") return this.conditionalCost(expr.args as [Expr, Expr, Expr], expr, argumentCosts);

    const receiver = callee?.isMethod ? expr.target : undefined;
    const receiverCost = receiver ? this.cost(receiver) : ZERO;
    const estimate = this.estimateOverloads(expr, receiver ? [receiver, ...expr.args] : expr.args);
    if (expr.name === "_+_") this.recordUnionOfEntrySizes(expr, expr.args[0], expr.args[1]);
    if (estimate?.size) this.sizes.set(expr, estimate.size);
    return add(receiverCost, estimate?.cost ?? ZERO, ...argumentCosts);
  }

  /** Returns an estimate that covers every overload to which a call may resolve. */
  private estimateOverloads(expr: Expr & { kind: "call" }, operands: readonly Expr[]): CallEstimate | undefined {
    const callee = this.facts.calls.get(expr);
    const name = callee?.name ?? expr.name;
    const isMethod = callee?.isMethod ?? false;
    const args = operands.map((operand) => this.describeArgument(operand)) as unknown as Parameters<CallEstimator>[0];

    let estimate: CallEstimate | undefined;
    for (const overload of callee?.overloads ?? UNKNOWN_OVERLOAD) {
      estimate = unionEstimates(estimate, estimateCall({ name, overload, isMethod, args }));
      if (expr.name === "_[_]") estimate = this.applyIndexing(expr, overload, estimate);
      const size = estimate.size ?? this.sizeOf(expr);
      if (size) estimate = { ...estimate, size };
    }
    return estimate;
  }

  /**
   * Indexing a list or map yields one element. Records the path of the container's elements for the result, and returns
   * the estimate with their size.
   */
  private applyIndexing(
    expr: Expr & { kind: "call" },
    overload: Overload | undefined,
    estimate: CallEstimate,
  ): CallEstimate {
    const container = overload?.args[0]?.kind;
    if (container !== "list" && container !== "map") return estimate;
    this.paths.set(expr, [...this.pathOf(expr.args[0]), container === "list" ? "@items" : "@values"]);
    const { size: _, ...withoutSize } = estimate;
    const size = this.entrySizes(expr.args[0])?.value;
    return size ? { ...withoutSize, size } : withoutSize;
  }

  private conditionalCost(
    [, whenTrue, whenFalse]: readonly [Expr, Expr, Expr],
    expr: Expr,
    [conditionCost, costWhenTrue, costWhenFalse]: readonly [CostRange, CostRange, CostRange],
  ): CostRange {
    this.recordUnionOfEntrySizes(expr, whenTrue, whenFalse);
    this.sizes.set(expr, union(this.sizeOf(whenTrue) ?? UNKNOWN, this.sizeOf(whenFalse) ?? UNKNOWN));
    return add(conditionCost, union(costWhenTrue, costWhenFalse));
  }

  private describeArgument(expr: Expr): Argument {
    const type = this.facts.typeOf(expr);
    const path = isAccumulator(this.pathOf(expr)[0]) ? [] : this.pathOf(expr);
    const size = this.sizeOf(expr);
    return {
      type,
      size: size ?? UNKNOWN,
      isComputed: size !== undefined,
      element: this.sizeAt(path.length > 0 ? [...path, "@items"] : path) ?? UNKNOWN,
      literal: expr.kind === "literal" ? expr.value : undefined,
    };
  }

  /** Returns the cost of the entries of a list or map literal, and records their sizes. */
  private collectionCost(
    expr: Expr,
    container: "list" | "map",
    keys: readonly Expr[],
    values: readonly Expr[],
  ): CostRange {
    const cost = add(...keys.map((key) => this.cost(key)), ...values.map((value) => this.cost(value)));
    // The start value for the unions below. Its minimum is above its maximum, so any real size replaces it.
    const emptyRange: CostRange = { min: values.length === 0 ? 0 : MAX_COST, max: 0 };
    const unionOfSizes = (parts: readonly Expr[]): CostRange =>
      parts.reduce<CostRange>((all, part) => union(all, this.sizeOf(part) ?? UNKNOWN), emptyRange);
    this.entrySizesByNode.set(expr, {
      container,
      key: container === "list" ? ONE : unionOfSizes(keys),
      value: unionOfSizes(values),
    });
    return cost;
  }

  /**
   * Whether a comprehension only binds a variable. `cel.bind` and similar macros expand to a loop over an empty list.
   */
  private isBind(comprehension: Comprehension): boolean {
    return (
      comprehension.range.kind === "list" &&
      comprehension.range.elements.length === 0 &&
      comprehension.condition.kind === "literal" &&
      comprehension.condition.value === false &&
      comprehension.accumulator !== "__result__"
    );
  }

  private bindCost(comprehension: Comprehension): CostRange {
    const cost = add(this.cost(comprehension.range), this.cost(comprehension.init));
    const result = this.withLocals([[comprehension.accumulator, this.describeLocal(comprehension.init)]], () =>
      this.cost(comprehension.result),
    );
    this.withLocals([[comprehension.accumulator, this.describeLocal(comprehension.init)]], () =>
      this.copySizes(comprehension, comprehension.result),
    );
    return add(cost, result);
  }

  private loopCost(comprehension: Comprehension): CostRange {
    const rangeCost = this.cost(comprehension.range);
    const initCost = this.cost(comprehension.init);
    const accumulator: [string, Local] = [comprehension.accumulator, this.describeLocal(comprehension.init)];
    const iterationCost = this.withLocals([accumulator, ...this.loopVariables(comprehension)], () =>
      add(this.cost(comprehension.condition), this.cost(comprehension.step)),
    );
    const result = this.withLocals([accumulator], () => this.cost(comprehension.result));
    const iterationCount = this.sizeOf(comprehension.range) ?? UNKNOWN;
    // Record the size of the loop's result. A loop that builds a list or map is assumed to add one entry per iteration.
    if (comprehension.init.kind === "literal") this.setSize(comprehension, this.sizeOf(comprehension.init));
    else if (comprehension.init.kind === "list" || comprehension.init.kind === "map") {
      this.sizes.set(comprehension, iterationCount);
      const entry = this.entrySizes(comprehension.step);
      if (entry) this.entrySizesByNode.set(comprehension, entry);
    }
    return add(rangeCost, initCost, result, multiply(iterationCount, iterationCost));
  }

  /** Returns the variables of a loop: the paths of their values, and their sizes. */
  private loopVariables(comprehension: Comprehension): [string, Local][] {
    const entry = this.entrySizes(comprehension.range);
    const isList = (entry?.container ?? this.facts.typeOf(comprehension.range).kind) === "list";
    const loopVariable = (segment: string, size: CostRange | undefined): Local => ({
      path: [...this.pathOf(comprehension.range), segment],
      size,
      entry: undefined,
    });
    const value = loopVariable(isList ? "@items" : "@values", entry?.value);
    if (comprehension.iterVar2 === undefined)
      return [[comprehension.iterVar, isList ? value : loopVariable("@keys", entry?.key)]];
    return [
      [comprehension.iterVar, loopVariable(isList ? "@indices" : "@keys", entry?.key)],
      [comprehension.iterVar2, value],
    ];
  }

  private describeLocal(expr: Expr): Local {
    return { path: this.pathOf(expr), size: this.sizeOf(expr), entry: this.entrySizes(expr) };
  }

  private withLocals<T>(locals: readonly [string, Local][], run: () => T): T {
    const outer = this.locals;
    this.locals = new Map([...outer, ...locals]);
    const result = run();
    this.locals = outer;
    return result;
  }

  private pathOf(expr: Expr): readonly string[] {
    return (expr.kind === "ident" ? this.locals.get(expr.name)?.path : undefined) ?? this.paths.get(expr) ?? [];
  }

  private sizeAt(path: readonly string[]): CostRange | undefined {
    const max = path.length === 0 ? undefined : this.maxSizeAt(path);
    return max === undefined ? undefined : { min: 0, max };
  }

  private setSize(expr: Expr, size: CostRange | undefined): void {
    if (size) this.sizes.set(expr, size);
  }

  /** Returns the possible sizes of a node's value, or undefined if unknown. A size found in the schema is cached. */
  private sizeOf(expr: Expr): CostRange | undefined {
    const computed = this.sizes.get(expr);
    if (computed) return computed;
    const literal = literalSize(expr);
    if (literal !== undefined) return fixed(literal);
    const schemaSize = this.sizeAt(this.pathOf(expr));
    this.setSize(expr, schemaSize);
    if (schemaSize) return schemaSize;
    if (isScalar(this.facts.typeOf(expr))) return ONE;
    return expr.kind === "ident" ? this.locals.get(expr.name)?.size : undefined;
  }

  private entrySizes(expr: Expr): EntrySizeEstimate | undefined {
    return this.entrySizesByNode.get(expr) ?? (expr.kind === "ident" ? this.locals.get(expr.name)?.entry : undefined);
  }

  private copySizes(to: Expr, from: Expr): void {
    this.setSize(to, this.sizeOf(from));
    const entry = this.entrySizes(from);
    if (entry) this.entrySizesByNode.set(to, entry);
  }

  /** Gives `expr` entry sizes that cover those of both `a` and `b`. */
  private recordUnionOfEntrySizes(expr: Expr, a: Expr, b: Expr): void {
    const x = this.entrySizes(a);
    const y = this.entrySizes(b);
    if (x && y)
      this.entrySizesByNode.set(expr, {
        container: x.container,
        key: union(x.key, y.key),
        value: union(x.value, y.value),
      });
  }
}

/**
 * Returns the minimum and maximum cost of a type-checked expression. `sizes` provides the maximum sizes of its inputs.
 */
export function estimateCost({ tree, typeInfo }: CheckedExpression, sizes: SizeEstimator): CostRange {
  try {
    return new Estimator(typeInfo, sizes).cost(tree);
  } catch (e) {
    // The expression is nested too deep for the JavaScript stack, so its cost is unknown.
    if (e instanceof RangeError) return UNKNOWN;
    throw e;
  }
}
