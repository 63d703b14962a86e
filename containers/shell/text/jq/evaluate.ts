/**
 * A tree-walking interpreter for jq. A filter can have any number of results, so each node is evaluated by a generator,
 * and nested loops combine the results of its operands. For `path(f)` and assignments, each value also carries its path
 * in the input.
 */
import { unsimulatedOrUnknown } from "../../../kernel/unsimulated.js";
import { COMPARISON_OPERATORS } from "../order.js";
import { BUILTINS } from "./builtins.js";
import { format } from "./formats.js";
import {
  childAt,
  childrenOf,
  type JqArgument,
  type JqContext,
  type LocatedValue,
  pathsOf,
} from "./functions/function.js";
import { FUNCTIONS } from "./functions/index.js";
import { compare, type JqJson } from "./json.js";
import { calculate, describeValue, isTrue, JqError } from "./operators.js";
import { FilterError } from "./parse.js";
import { deletePaths, getKey, getPath, type JqPath, setPath, sliceKey } from "./paths.js";
import type { JqDefinition, JqFilter, JqPattern } from "./tree.js";

type JqResults = Generator<LocatedValue>;
type JqNodeOf<Kind extends JqFilter["kind"]> = Extract<JqFilter, { kind: Kind }>;
type JqTwoOperandNode = Extract<JqFilter, { left: JqFilter; right: JqFilter }>;

/** A function or filter argument, together with the scope that it was defined in. */
interface Closure {
  readonly parameters: readonly string[];
  readonly body: JqFilter;
  /** The captured scope. If undefined, the scope that contains this binding is used, which allows recursion. */
  readonly scope: JqScope | undefined;
}
/** A linked list of bindings. Variables are named `$name`, labels `*name`, and functions `name/arity`. */
interface JqScope {
  readonly name: string;
  readonly value: JqJson | Closure | symbol;
  readonly next: JqScope | undefined;
}

/** Thrown by `break $name`, and caught by the `label` that created the symbol. */
class Break extends Error {
  constructor(readonly label: symbol) {
    super("break");
  }
}

/**
 * A filter is aborted after this many steps without a result. Evaluation is synchronous, so an endless filter would
 * block the event loop.
 */
const MAX_STEPS = 5_000_000;

const isClosure = (value: JqScope["value"]): value is Closure =>
  typeof value === "object" && value !== null && "body" in value;

/** Evaluates a filter: each input gives any number of results. */
export class JqEvaluator implements JqContext {
  private steps = 0;

  constructor(
    private readonly filter: JqFilter,
    readonly variables: ReadonlyMap<string, JqJson>,
    readonly host: JqContext["host"],
  ) {}

  *results(value: JqJson): Generator<JqJson, void> {
    this.steps = 0;
    for (const item of this.run(this.filter, undefined, { value })) {
      yield item.value;
      this.steps = 0;
    }
  }

  countStep(cost = 1): void {
    this.steps += cost;
    if (this.steps > MAX_STEPS) throw new JqError("the filter takes too long");
  }

  /** Starts to evaluate a node. This method is not a generator itself, so that it adds no stack frame per level. */
  private run(node: JqFilter, scope: JqScope | undefined, input: LocatedValue): JqResults {
    this.countStep();
    switch (node.kind) {
      case "identity":
        return single(input);
      case "literal":
        return single({ value: node.value });
      case "string":
        return this.interpolate(node, scope, input);
      case "format":
        return single({ value: format(node.name, input.value) });
      case "index":
        return this.index(node, scope, input);
      case "slice":
        return this.slice(node, scope, input);
      case "each":
        return this.iterate(node, scope, input);
      case "array":
        return single({ value: node.operand ? this.collect(node.operand, scope, input) : [] });
      case "object":
        return this.buildObject(node, scope, input);
      case "pipe":
        return this.pipe(node, scope, input);
      case "comma":
        return this.concatenate(node, scope, input);
      case "and":
      case "or":
        return this.applyLogical(node, scope, input);
      case "otherwise":
        return this.alternative(node.left, node.right, scope, input);
      case "binary":
        return this.applyBinary(node, scope, input);
      case "minus":
        return this.negate(node, scope, input);
      case "update":
        return this.update(node, scope, input);
      case "if":
        return this.branch(node, scope, input);
      case "try":
        return this.tryCatch(node, scope, input);
      case "bind":
        return this.runWithBindings(node, scope, input);
      case "reduce":
        return this.reduce(node, scope, input);
      case "foreach":
        return this.foreach(node, scope, input);
      case "define":
        return this.run(node.body, withFunction(scope, node.definition), input);
      case "variable":
        return single({ value: this.lookUpVariable(node.name, scope) });
      case "call":
        return this.call(node.name, node.args, scope, input);
      case "label":
        return this.runWithLabel(node, scope, input);
      case "break": {
        const found = lookUp(scope, `*${node.name}`);
        if (!found) throw new FilterError(`$*label-${node.name} is not defined`);
        throw new Break(found.value as symbol);
      }
    }
  }

  private *index(node: JqNodeOf<"index">, scope: JqScope | undefined, input: LocatedValue): JqResults {
    for (const container of this.run(node.operand, scope, input)) {
      for (const { value: key } of this.run(node.index, scope, withoutPath(input))) yield childAt(container, key);
    }
  }

  private *slice(node: JqNodeOf<"slice">, scope: JqScope | undefined, input: LocatedValue): JqResults {
    for (const container of this.run(node.operand, scope, input)) {
      for (const to of node.to ? this.run(node.to, scope, withoutPath(input)) : [NULL]) {
        for (const from of node.from ? this.run(node.from, scope, withoutPath(input)) : [NULL])
          yield childAt(container, sliceKey(from.value, to.value));
      }
    }
  }

  /** Evaluates `.[]`. */
  private *iterate(node: JqNodeOf<"each">, scope: JqScope | undefined, input: LocatedValue): JqResults {
    for (const container of this.run(node.operand, scope, input)) yield* childrenOf(container);
  }

  private *pipe(node: JqTwoOperandNode, scope: JqScope | undefined, input: LocatedValue): JqResults {
    for (const item of this.run(node.left, scope, input)) yield* this.run(node.right, scope, item);
  }

  private *concatenate(node: JqTwoOperandNode, scope: JqScope | undefined, input: LocatedValue): JqResults {
    yield* this.run(node.left, scope, input);
    yield* this.run(node.right, scope, input);
  }

  private *applyLogical(node: JqTwoOperandNode, scope: JqScope | undefined, input: LocatedValue): JqResults {
    for (const { value: left } of this.run(node.left, scope, withoutPath(input))) {
      // Short-circuit: the right side is not evaluated if the left side determines the result.
      if (node.kind === "or" && isTrue(left)) yield { value: true };
      else if (node.kind === "and" && !isTrue(left)) yield { value: false };
      else {
        for (const { value: right } of this.run(node.right, scope, withoutPath(input))) yield { value: isTrue(right) };
      }
    }
  }

  private *applyBinary(node: JqNodeOf<"binary">, scope: JqScope | undefined, input: LocatedValue): JqResults {
    for (const { value: right } of this.run(node.right, scope, withoutPath(input))) {
      for (const { value: left } of this.run(node.left, scope, withoutPath(input)))
        yield {
          value: COMPARISON_OPERATORS[node.operator]?.(compare(left, right)) ?? calculate(node.operator, left, right),
        };
    }
  }

  private *negate(node: JqNodeOf<"minus">, scope: JqScope | undefined, input: LocatedValue): JqResults {
    for (const { value } of this.run(node.operand, scope, withoutPath(input))) {
      if (typeof value !== "number") throw new JqError(`${describeValue(value)} cannot be negated`);
      yield { value: -value };
    }
  }

  private *branch(node: JqNodeOf<"if">, scope: JqScope | undefined, input: LocatedValue): JqResults {
    for (const { value } of this.run(node.condition, scope, withoutPath(input))) {
      const chosen = isTrue(value) ? node.whenTrue : node.whenFalse;
      if (chosen) yield* this.run(chosen, scope, input);
      else yield input;
    }
  }

  private *tryCatch(node: JqNodeOf<"try">, scope: JqScope | undefined, input: LocatedValue): JqResults {
    try {
      yield* this.run(node.body, scope, input);
    } catch (error) {
      if (!(error instanceof JqError)) throw error;
      if (node.catchBody) yield* this.run(node.catchBody, scope, { value: error.value });
    }
  }

  /** Evaluates `source as $pattern | body`. */
  private *runWithBindings(node: JqNodeOf<"bind">, scope: JqScope | undefined, input: LocatedValue): JqResults {
    for (const { value } of this.run(node.source, scope, withoutPath(input))) {
      for (const inner of this.bind(node.pattern, value, scope)) yield* this.run(node.body, inner, input);
    }
  }

  private *runWithLabel(node: JqNodeOf<"label">, scope: JqScope | undefined, input: LocatedValue): JqResults {
    const label = Symbol(node.name);
    try {
      yield* this.run(node.body, { name: `*${node.name}`, value: label, next: scope }, input);
    } catch (error) {
      if (!(error instanceof Break) || error.label !== label) throw error;
    }
  }

  private collect(node: JqFilter, scope: JqScope | undefined, input: LocatedValue): JqJson[] {
    const values: JqJson[] = [];
    for (const { value } of this.run(node, scope, withoutPath(input))) values.push(value);
    return values;
  }

  private *interpolate(
    { parts, format: name }: JqNodeOf<"string">,
    scope: JqScope | undefined,
    input: LocatedValue,
  ): JqResults {
    const filters = parts.filter((part) => typeof part !== "string");
    for (const values of this.cartesianProduct(filters, scope, input)) {
      const remainingValues = [...values];
      yield {
        value: parts
          .map((part) => (typeof part === "string" ? part : format(name, remainingValues.shift() as JqJson)))
          .join(""),
      };
    }
  }

  private *buildObject({ entries }: JqNodeOf<"object">, scope: JqScope | undefined, input: LocatedValue): JqResults {
    const filters = entries.flatMap(({ key, value }) => [key, value]);
    for (const values of this.cartesianProduct(filters, scope, input)) {
      const object = new Map<string, JqJson>();
      for (let i = 0; i < values.length; i += 2) {
        const key = values[i];
        if (typeof key !== "string") throw new JqError("Object keys must be strings");
        object.set(key, values[i + 1]);
      }
      yield { value: object };
    }
  }

  /** The Cartesian product of the filters' outputs. The first filter varies slowest. */
  private *cartesianProduct(
    filters: readonly JqFilter[],
    scope: JqScope | undefined,
    input: LocatedValue,
    found: readonly JqJson[] = [],
  ): Generator<readonly JqJson[]> {
    if (found.length === filters.length) yield found;
    else
      for (const { value } of this.run(filters[found.length], scope, withoutPath(input)))
        yield* this.cartesianProduct(filters, scope, input, [...found, value]);
  }

  /**
   * Evaluates `a // b`. Yields the results of `a` that are neither null nor false, or the results of `b` if there are
   * none.
   */
  private *alternative(left: JqFilter, right: JqFilter, scope: JqScope | undefined, input: LocatedValue): JqResults {
    let isFound = false;
    try {
      for (const item of this.run(left, scope, input)) {
        if (!isTrue(item.value)) continue;
        isFound = true;
        yield item;
      }
    } catch (error) {
      if (!(error instanceof JqError)) throw error;
    }
    if (!isFound) yield* this.run(right, scope, input);
  }

  private toArgument(node: JqFilter, scope: JqScope | undefined): JqArgument {
    return (input) => this.run(node, scope, input);
  }

  /**
   * Evaluates an assignment to all paths of `left`. `|=` runs `right` on each old value, and deletes the path if there
   * is no result. The other operators run `right` on the whole input.
   */
  private *update(
    { operator, left, right }: JqNodeOf<"update">,
    scope: JqScope | undefined,
    { value: input }: LocatedValue,
  ): JqResults {
    const paths = [...pathsOf(this.toArgument(left, scope), input)];
    if (operator === "|=") {
      let result = input;
      const deletedPaths: JqPath[] = [];
      for (const path of paths) {
        const first = this.run(right, scope, { value: getPath(result, path) }).next();
        if (first.done) deletedPaths.push(path);
        else result = setPath(result, path, first.value.value);
      }
      yield { value: deletePaths(result, deletedPaths) };
      return;
    }
    for (const { value } of this.run(right, scope, { value: input })) {
      let result = input;
      for (const path of paths) {
        const before = getPath(result, path);
        result = setPath(result, path, assignedValue(operator, before, value));
      }
      yield { value: result };
    }
  }

  /** Destructures a value, and yields the scopes that contain the pattern's variables. */
  private *bind(pattern: JqPattern, value: JqJson, scope: JqScope | undefined): Generator<JqScope | undefined> {
    if (pattern.kind === "variable") {
      yield { name: `$${pattern.name}`, value, next: scope };
      return;
    }
    const parts =
      pattern.kind === "array"
        ? pattern.items.map((item, i) => ({
            key: { kind: "literal", value: i } as JqFilter,
            name: undefined,
            value: item,
          }))
        : pattern.entries;
    yield* this.bindParts(parts, value, scope, 0);
  }

  /** Destructures the entries of an array or object pattern, starting at `index`, and yields the resulting scopes. */
  private *bindParts(
    parts: Extract<JqPattern, { kind: "object" }>["entries"],
    value: JqJson,
    scope: JqScope | undefined,
    index: number,
  ): Generator<JqScope | undefined> {
    if (index === parts.length) {
      yield scope;
      return;
    }
    const { key, name, value: subpattern } = parts[index];
    for (const { value: chosen } of this.run(key, scope, { value })) {
      const found = getKey(value, chosen);
      const namedScope: JqScope | undefined =
        name === undefined ? scope : { name: `$${name}`, value: found, next: scope };
      for (const bound of subpattern ? this.bind(subpattern, found, namedScope) : [namedScope])
        yield* this.bindParts(parts, value, bound, index + 1);
    }
  }

  /**
   * Yields the scope of each step of `reduce` or `foreach`, in which the pattern is bound to a result of the source.
   */
  private *stepScopes(
    node: JqNodeOf<"reduce" | "foreach">,
    scope: JqScope | undefined,
    input: LocatedValue,
  ): Generator<JqScope | undefined> {
    for (const { value } of this.run(node.source, scope, withoutPath(input)))
      yield* this.bind(node.pattern, value, scope);
  }

  /**
   * Evaluates `reduce`, which yields the final state. A step's last result is the new state, or null if it has none.
   */
  private *reduce(node: JqNodeOf<"reduce">, scope: JqScope | undefined, input: LocatedValue): JqResults {
    for (const { value: first } of this.run(node.init, scope, withoutPath(input))) {
      let state: JqJson = first;
      for (const inner of this.stepScopes(node, scope, input)) {
        let lastResult: JqJson = null;
        for (const { value } of this.run(node.step, inner, { value: state })) lastResult = value;
        state = lastResult;
      }
      yield { value: state };
    }
  }

  /** Evaluates `foreach`, which yields after every step. */
  private *foreach(node: JqNodeOf<"foreach">, scope: JqScope | undefined, input: LocatedValue): JqResults {
    for (const { value: first } of this.run(node.init, scope, withoutPath(input))) {
      let state: JqJson = first;
      for (const inner of this.stepScopes(node, scope, input)) {
        for (const next of this.run(node.step, inner, { value: state })) {
          state = next.value;
          if (node.extract) yield* this.run(node.extract, inner, { value: state });
          else yield { value: state };
        }
      }
    }
  }

  private lookUpVariable(name: string, scope: JqScope | undefined): JqJson {
    const found = lookUp(scope, `$${name}`);
    const value = found ? found.value : this.variables.get(name);
    if (value === undefined) throw new FilterError(`$${name} is not defined at <top-level>`);
    return value as JqJson;
  }

  /** Calls a function. The filter's own definitions hide the built-in ones. */
  private *call(name: string, args: readonly JqFilter[], scope: JqScope | undefined, input: LocatedValue): JqResults {
    const key = `${name}/${args.length}`;
    const found = lookUp(scope, key);
    if (found && isClosure(found.value)) return yield* this.apply(found.value, found, args, scope, input);
    if (key in FUNCTIONS) {
      for (const result of FUNCTIONS[key].call(this, input, ...args.map((arg) => this.toArgument(arg, scope)))) {
        this.countStep();
        yield result;
      }
      return;
    }

    const builtin = BUILTINS[key];
    if (!builtin) throw new FilterError(unsimulatedOrUnknown(key));
    // The arguments are reversed so that the last one is the outermost loop of the Cartesian product.
    for (const values of this.cartesianProduct(args.toReversed(), scope, input))
      yield { value: builtin.call(this, input.value, ...values.toReversed()) };
  }

  /**
   * Calls a closure. Each argument is bound unevaluated, as a function of arity 0. A `$name` parameter is also bound as
   * a variable, and the body runs once for each combination of their values.
   */
  private *apply(
    { parameters, body, scope: closureScope }: Closure,
    definitionScope: JqScope,
    args: readonly JqFilter[],
    scope: JqScope | undefined,
    input: LocatedValue,
  ): JqResults {
    // Scoping is lexical. A function runs in the scope of its definition, which includes the function itself. A filter
    // argument runs in the scope that it captured from the caller.
    let inner: JqScope | undefined = parameters.length === 0 && closureScope ? closureScope : definitionScope;
    for (const [i, parameter] of parameters.entries())
      inner = {
        name: `${parameter.replace("$", "")}/0`,
        value: { parameters: [], body: args[i], scope: scope ?? EMPTY_SCOPE },
        next: inner,
      };

    const valueParameters = parameters.flatMap((parameter, i) =>
      parameter.startsWith("$") ? [{ name: parameter, filter: args[i] }] : [],
    );
    const filters = valueParameters.map(({ filter }) => filter);
    for (const values of this.cartesianProduct(filters, scope, input)) {
      const bound = values.reduce<JqScope | undefined>(
        (next, value, i) => ({ name: valueParameters[i].name, value, next }),
        inner,
      );
      yield* this.run(body, bound, input);
    }
  }
}

const NULL: LocatedValue = { value: null };
/**
 * The scope captured by an argument of a top-level call. Undefined cannot be used, because in `Closure.scope` it means
 * that no scope was captured.
 */
const EMPTY_SCOPE: JqScope = { name: "", value: null, next: undefined };

function* single(result: LocatedValue): JqResults {
  yield result;
}

function withFunction(scope: JqScope | undefined, { name, parameters, body }: JqDefinition): JqScope {
  return { name: `${name}/${parameters.length}`, value: { parameters, body, scope: undefined }, next: scope };
}

/** Drops a value's path, for subexpressions that do not need path tracking. */
const withoutPath = (item: LocatedValue): LocatedValue => (item.path ? { value: item.value } : item);

/** Computes the value that an assignment such as `=` or `+=` stores in place of `current`. */
function assignedValue(operator: string, current: JqJson, operand: JqJson): JqJson {
  if (operator === "=") return operand;
  if (operator === "//=") return isTrue(current) ? current : operand;
  const arithmeticOperator = operator.slice(0, -1);
  return calculate(arithmeticOperator, current, operand);
}

function lookUp(scope: JqScope | undefined, name: string): JqScope | undefined {
  for (let current = scope; current; current = current.next) if (current.name === name) return current;
  return undefined;
}
