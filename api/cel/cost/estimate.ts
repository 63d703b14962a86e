/** Estimates the cost of an expression before it runs. Source: cel-go checker/cost.go. */
import type { Comprehension, Expr } from "../ast.js";
import type { Overload } from "../declarations.js";
import type { CheckedExpression } from "../index.js";
import type { CelType } from "../types.js";
import type { Argument, CallEstimate, Estimate } from "./arguments.js";
import { estimateCall, unionEstimates } from "./calls.js";
import { add, type CostRange, fixed, MAX_COST, multiply, ONE, UNKNOWN, union, ZERO } from "./range.js";
import { LIST_COST, MAP_COST, STRUCT_COST } from "./runtime.js";

/**
 * Returns the maximum size of the value at a path, or undefined if unknown. The first segment is a variable name, which
 * upstream ignores. Later segments are field names, `@items`, `@values` or `@keys`.
 */
export type Sizes = (path: readonly string[]) => number | undefined;

/** Sizes of the keys and values in a list or a map. */
interface EntrySizeEstimate {
  readonly container: "list" | "map";
  readonly key: CostRange;
  readonly value: CostRange;
}

interface Local {
  readonly path: readonly string[];
  readonly size: CostRange | undefined;
  readonly entry: EntrySizeEstimate | undefined;
}

const SCALARS = new Set(["bool", "double", "duration", "int", "timestamp", "uint"]);
const isScalar = (type: CelType): boolean =>
  SCALARS.has(type.kind) || (type.name === "optional_type" && type.params[0] !== undefined && isScalar(type.params[0]));
const isAccumulator = (name: string | undefined): boolean => name === "@result" || name === "__result__";

/** Returns the size of a literal. */
function literalSize(e: Expr): number | undefined {
  if (e.kind === "list") return e.elements.length;
  if (e.kind === "map") return e.entries.length;
  if (e.kind !== "literal") return undefined;
  return typeof e.value === "string" ? [...e.value].length : 1;
}

const ANY: readonly (Overload | undefined)[] = [undefined];

class Estimator {
  private readonly paths = new Map<Expr, readonly string[]>();
  private readonly sizes = new Map<Expr, CostRange>();
  private readonly entries = new Map<Expr, EntrySizeEstimate>();
  private readonly costs = new Map<Expr, CostRange>();
  private locals: ReadonlyMap<string, Local> = new Map();

  constructor(
    private readonly facts: CheckedExpression["facts"],
    private readonly maxSizeAt: Sizes,
  ) {}

  /** Estimates a node's cost. The result is cached, because a macro can use the same node twice. */
  cost(e: Expr): CostRange {
    let cost = this.costs.get(e);
    if (!cost) {
      cost = this.computeCost(e);
      this.costs.set(e, cost);
    }
    return cost;
  }

  private computeCost(e: Expr): CostRange {
    // A qualified name such as `a.b` costs the same as a single variable.
    if (e.kind === "ident" || this.facts.names.has(e)) {
      const name = this.facts.names.get(e) ?? (e as { name: string }).name;
      this.paths.set(e, this.locals.get(name)?.path ?? [name]);
      return ONE;
    }
    switch (e.kind) {
      case "select":
        return this.select(e);
      case "call":
        return this.call(e);
      case "list":
        return add(fixed(LIST_COST), this.construct(e, "list", [], e.elements));
      case "map":
        return add(fixed(MAP_COST), this.construct(e, "map", e.entries.map((entry) => entry.key), e.entries.map((entry) => entry.value))); // biome-ignore format: one line
      case "struct":
        return add(fixed(STRUCT_COST), ...e.fields.map((field) => this.cost(field.value)));
      case "comprehension":
        return this.isBind(e) ? this.bind(e) : this.loop(e);
      default:
        return ZERO;
    }
  }

  private select(e: Expr & { kind: "select" }): CostRange {
    const operand = this.cost(e.operand);
    if (e.testOnly) return operand;
    this.paths.set(e, [...this.pathOf(e.operand), e.written ?? e.field]);
    return ["map", "struct", "param"].includes(this.facts.typeOf(e.operand).kind) ? add(operand, ONE) : operand;
  }

  private call(e: Expr & { kind: "call" }): CostRange {
    const callee = this.facts.calls.get(e);
    const args = e.args.map((arg) => this.cost(arg)) as [CostRange, CostRange, CostRange];
    if (e.name === "dyn") {
      this.copySizes(e, e.args[0]);
      return add(ONE, args[0]);
    }
    if (e.name === "_&&_" || e.name === "_||_") return { min: args[0].min, max: add(args[0], args[1]).max };
    if (e.name === "_?_:_") return this.conditional(e.args as [Expr, Expr, Expr], e, args);
    const member = callee?.member ?? false;
    const target = member && e.target ? this.cost(e.target) : ZERO;
    const nodes = (member && e.target ? [e.target, ...e.args] : e.args).map((arg) =>
      this.argument(arg),
    ) as unknown as Parameters<Estimate>[0];
    let estimate: CallEstimate | undefined;
    for (const overload of callee?.overloads ?? ANY) {
      estimate = unionEstimates(
        estimate,
        estimateCall({ name: callee?.name ?? e.name, overload, member, args: nodes }),
      );
      const container = e.name === "_[_]" ? overload?.args[0]?.kind : undefined;
      if (container === "list" || container === "map") {
        const { size: _, ...rest } = estimate;
        const size = this.entryOf(e.args[0])?.value;
        estimate = size ? { ...rest, size } : rest;
        this.paths.set(e, [...this.pathOf(e.args[0]), container === "list" ? "@items" : "@values"]);
      }
      const size = estimate.size ?? this.sizeOf(e);
      if (size) estimate = { ...estimate, size };
    }
    if (e.name === "_+_") this.joinEntries(e, e.args[0], e.args[1]);
    if (estimate?.size) this.sizes.set(e, estimate.size);
    return add(target, estimate?.cost ?? ZERO, ...args);
  }

  private conditional(
    [, yes, no]: readonly [Expr, Expr, Expr],
    e: Expr,
    costs: readonly [CostRange, CostRange, CostRange],
  ): CostRange {
    this.joinEntries(e, yes, no);
    this.sizes.set(e, union(this.sizeOf(yes) ?? UNKNOWN, this.sizeOf(no) ?? UNKNOWN));
    return add(costs[0], union(costs[1], costs[2]));
  }

  private argument(e: Expr): Argument {
    const type = this.facts.typeOf(e);
    const path = isAccumulator(this.pathOf(e)[0]) ? [] : this.pathOf(e);
    const size = this.sizeOf(e);
    return {
      type,
      size: size ?? UNKNOWN,
      isComputed: size !== undefined,
      element: this.sizeAt(path.length > 0 ? [...path, "@items"] : path) ?? UNKNOWN,
      literal: e.kind === "literal" ? e.value : undefined,
    };
  }

  private construct(e: Expr, container: "list" | "map", keys: readonly Expr[], values: readonly Expr[]): CostRange {
    const cost = add(...keys.map((key) => this.cost(key)), ...values.map((value) => this.cost(value)));
    const none: CostRange = { min: values.length === 0 ? 0 : MAX_COST, max: 0 };
    const range = (parts: readonly Expr[]): CostRange =>
      parts.reduce<CostRange>((all, part) => union(all, this.sizeOf(part) ?? UNKNOWN), none);
    this.entries.set(e, { container, key: container === "list" ? ONE : range(keys), value: range(values) });
    return cost;
  }

  /** Whether a loop is `cel.bind` or a similar macro: a loop over an empty list. */
  private isBind(e: Comprehension): boolean {
    return (
      e.range.kind === "list" &&
      e.range.elements.length === 0 &&
      e.condition.kind === "literal" &&
      e.condition.value === false &&
      e.accu !== "__result__"
    );
  }

  private bind(e: Comprehension): CostRange {
    const cost = add(this.cost(e.range), this.cost(e.init));
    const result = this.withLocals([[e.accu, this.local(e.init)]], () => this.cost(e.result));
    this.withLocals([[e.accu, this.local(e.init)]], () => this.copySizes(e, e.result));
    return add(cost, result);
  }

  private loop(e: Comprehension): CostRange {
    const [range, init] = [this.cost(e.range), this.cost(e.init)];
    const accu: [string, Local] = [e.accu, this.local(e.init)];
    const iteration = this.withLocals([accu, ...this.variables(e)], () =>
      add(this.cost(e.condition), this.cost(e.step)),
    );
    const result = this.withLocals([accu], () => this.cost(e.result));
    const count = this.sizeOf(e.range) ?? UNKNOWN;
    if (e.init.kind === "literal") this.setSize(e, this.sizeOf(e.init));
    else if (e.init.kind === "list" || e.init.kind === "map") {
      this.sizes.set(e, count);
      const entry = this.entryOf(e.step);
      if (entry) this.entries.set(e, entry);
    }
    return add(range, init, result, multiply(count, iteration));
  }

  /** Returns the variables of a loop: the paths of their values, and their sizes. */
  private variables(e: Comprehension): [string, Local][] {
    const entry = this.entryOf(e.range);
    const isList = (entry?.container ?? this.facts.typeOf(e.range).kind) === "list";
    const at = (segment: string, size: CostRange | undefined): Local => ({
      path: [...this.pathOf(e.range), segment],
      size,
      entry: undefined,
    });
    const value = at(isList ? "@items" : "@values", entry?.value);
    if (e.iter2 === undefined) return [[e.iter, isList ? value : at("@keys", entry?.key)]];
    return [
      [e.iter, at(isList ? "@indices" : "@keys", entry?.key)],
      [e.iter2, value],
    ];
  }

  private local(e: Expr): Local {
    return { path: this.pathOf(e), size: this.sizeOf(e), entry: this.entryOf(e) };
  }

  private withLocals<T>(locals: readonly [string, Local][], run: () => T): T {
    const outer = this.locals;
    this.locals = new Map([...outer, ...locals]);
    const result = run();
    this.locals = outer;
    return result;
  }

  private pathOf(e: Expr): readonly string[] {
    return (e.kind === "ident" ? this.locals.get(e.name)?.path : undefined) ?? this.paths.get(e) ?? [];
  }

  private sizeAt(path: readonly string[]): CostRange | undefined {
    const max = path.length === 0 ? undefined : this.maxSizeAt(path);
    return max === undefined ? undefined : { min: 0, max };
  }

  private setSize(e: Expr, size: CostRange | undefined): void {
    if (size) this.sizes.set(e, size);
  }

  private sizeOf(e: Expr): CostRange | undefined {
    const computed = this.sizes.get(e);
    if (computed) return computed;
    const written = literalSize(e);
    if (written !== undefined) return fixed(written);
    const declared = this.sizeAt(this.pathOf(e));
    this.setSize(e, declared);
    return (
      declared ??
      (isScalar(this.facts.typeOf(e)) ? ONE : e.kind === "ident" ? this.locals.get(e.name)?.size : undefined)
    );
  }

  private entryOf(e: Expr): EntrySizeEstimate | undefined {
    return this.entries.get(e) ?? (e.kind === "ident" ? this.locals.get(e.name)?.entry : undefined);
  }

  private copySizes(to: Expr, from: Expr): void {
    this.setSize(to, this.sizeOf(from));
    const entry = this.entryOf(from);
    if (entry) this.entries.set(to, entry);
  }

  private joinEntries(e: Expr, a: Expr, b: Expr): void {
    const [x, y] = [this.entryOf(a), this.entryOf(b)];
    if (x && y)
      this.entries.set(e, { container: x.container, key: union(x.key, y.key), value: union(x.value, y.value) });
  }
}

/** Returns the minimum and maximum cost of a checked expression, by the possible sizes of its values. */
export function estimateCost({ tree, facts }: CheckedExpression, sizes: Sizes): CostRange {
  try {
    return new Estimator(facts, sizes).cost(tree);
  } catch (e) {
    // The expression is nested too deep for the JavaScript stack, so its cost is unknown.
    if (e instanceof RangeError) return UNKNOWN;
    throw e;
  }
}
