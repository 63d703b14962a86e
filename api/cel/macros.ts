/**
 * Expands CEL macros. A macro looks like a call, but the parser replaces it with another expression, usually a loop
 * over a list or map. The generated nodes get the source position of the call's opening parenthesis. Source: cel-go
 * parser/macro.go, cel/library.go (optMap), ext/comprehensions.go, ext/bindings.go, ext/lists.go (sortBy).
 */
import type { Expr, LiteralType } from "./ast.js";

/** A parsed call, before macro expansion. */
interface MacroCall {
  readonly offset: number;
  readonly name: string;
  readonly target: Expr | undefined;
  readonly args: readonly Expr[];
}

interface MacroError {
  readonly offset: number;
  readonly error: string;
}

/** The result of a macro; undefined when the call does not match it. */
type MacroExpansion = Expr | MacroError | undefined;

/** Macros keyed by `name/argumentCount/isMethod`. */
export type MacroSet = ReadonlyMap<string, (call: MacroCall) => MacroExpansion>;

/** The name of a loop's accumulator variable. */
const ACCUMULATOR = "@result";
const RESERVED_ACCUMULATORS = new Set([ACCUMULATOR, "__result__"]);

/**
 * A loop over the list or map `range`. The accumulator variable starts as `init`, and is set to `step` in each
 * iteration.
 */
interface MacroLoop {
  readonly range: Expr;
  readonly vars: readonly string[];
  readonly init: Expr;
  /** The loop ends early when this is false. */
  readonly condition: Expr;
  readonly step: Expr;
  /** The value of the whole loop, which is evaluated at its end. */
  readonly result: Expr;
  /** The name of the accumulator variable. Defaults to ACCUMULATOR. */
  readonly accu?: string;
}

/**
 * Builds syntax nodes that all have the same source position. The nodes of the macro's arguments are reused, whereas
 * upstream copies them.
 */
class Builder {
  constructor(readonly offset: number) {}
  ident = (name: string): Expr => ({ kind: "ident", offset: this.offset, name });
  accu = (): Expr => this.ident(ACCUMULATOR);
  literal = (type: LiteralType, value: boolean | bigint): Expr => ({
    kind: "literal",
    offset: this.offset,
    type,
    value,
  });
  list = (...elements: Expr[]): Expr => ({ kind: "list", offset: this.offset, elements, optionalIndices: new Set() });
  /** Calls a function or an operator. In an operator's name, such as `_?_:_`, each `_` stands for an operand. */
  call = (name: string, ...args: Expr[]): Expr => ({ kind: "call", offset: this.offset, name, args });
  method = (name: string, target: Expr, ...args: Expr[]): Expr => ({
    kind: "call",
    offset: this.offset,
    name,
    target,
    args,
  });
  loop({ range, vars, init, condition, step, result, accu = ACCUMULATOR }: MacroLoop): Expr {
    const [iter = "", iter2] = vars;
    return {
      kind: "comprehension",
      offset: this.offset,
      range,
      iterVar: iter,
      ...(iter2 === undefined ? {} : { iterVar2: iter2 }),
      accumulator: accu,
      init,
      condition,
      step,
      result,
    };
  }
  /** Binds a value to a name, by building a loop over an empty list with that name as its accumulator. */
  bind(name: string, value: Expr, result: Expr): Expr {
    return this.loop({
      range: this.list(),
      vars: ["#unused"],
      init: value,
      condition: this.literal("bool", false),
      step: this.ident(name),
      result,
      accu: name,
    });
  }
}

type QuantifierMacro = "all" | "exists" | "exists_one";

/**
 * Builds the loop of a quantifier. `exists_one` counts the matches. `all` and `exists` combine them with `&&` or `||`,
 * and stop once the result is decided. `@not_strictly_false` is true for an error, so errors do not stop the loop.
 */
function buildQuantifierLoop(
  builder: Builder,
  kind: QuantifierMacro,
  range: Expr,
  vars: readonly string[],
  predicate: Expr,
): Expr {
  if (kind === "exists_one") {
    const literalOne = (): Expr => builder.literal("int", 1n);
    const step = builder.call("_?_:_", predicate, builder.call("_+_", builder.accu(), literalOne()), builder.accu());
    return builder.loop({
      range,
      vars,
      init: builder.literal("int", 0n),
      condition: builder.literal("bool", true),
      step,
      result: builder.call("_==_", builder.accu(), literalOne()),
    });
  }
  const isAll = kind === "all";
  const condition = builder.call("@not_strictly_false", isAll ? builder.accu() : builder.call("!_", builder.accu()));
  const step = builder.call(isAll ? "_&&_" : "_||_", builder.accu(), predicate);
  return builder.loop({ range, vars, init: builder.literal("bool", isAll), condition, step, result: builder.accu() });
}

/** Builds a loop that collects elements. Elements that `filter` rejects leave the accumulator unchanged. */
function buildCollectingLoop(
  builder: Builder,
  loop: Pick<MacroLoop, "range" | "vars" | "init">,
  addElement: Expr,
  filter: Expr | undefined,
): Expr {
  const step = filter ? builder.call("_?_:_", filter, addElement, builder.accu()) : addElement;
  return builder.loop({ ...loop, condition: builder.literal("bool", true), step, result: builder.accu() });
}

/** Builds a loop that collects the values of `element` in a list. */
function buildListLoop(
  builder: Builder,
  range: Expr,
  vars: readonly string[],
  element: Expr,
  filter: Expr | undefined,
): Expr {
  const append = builder.call("_+_", builder.accu(), builder.list(element));
  return buildCollectingLoop(builder, { range, vars, init: builder.list() }, append, filter);
}

const reservedNameError = (name: string, offset: number): MacroError | undefined =>
  RESERVED_ACCUMULATORS.has(name) ? { offset, error: "iteration variable overwrites accumulator variable" } : undefined;

/**
 * Returns the name of a loop variable. Returns an error if the name is reserved, or one with `message` if `expr` is not
 * an identifier.
 */
function loopVariableName(expr: Expr, message: string): string | MacroError {
  if (expr.kind !== "ident") return { offset: expr.offset, error: message };
  return reservedNameError(expr.name, expr.offset) ?? expr.name;
}

function loopVariableNames(first: Expr, second: Expr): string[] | MacroError {
  if (first.kind !== "ident") return { offset: first.offset, error: "argument must be a simple name" };
  if (second.kind !== "ident") return { offset: second.offset, error: "argument must be a simple name" };
  if (first.name === second.name) return { offset: second.offset, error: `duplicate variable name: ${first.name}` };
  const error = reservedNameError(first.name, first.offset) ?? reservedNameError(second.name, second.offset);
  return error ?? [first.name, second.name];
}

const isError = (result: string | string[] | MacroError): result is MacroError =>
  typeof result !== "string" && !Array.isArray(result);

/** Creates a macro such as `list.all(item, predicate)`. */
function oneVariableQuantifier(kind: QuantifierMacro): (call: MacroCall) => MacroExpansion {
  return ({ offset, target, args }) => {
    const name = loopVariableName(args[0], "argument must be a simple name");
    return isError(name) ? name : buildQuantifierLoop(new Builder(offset), kind, target as Expr, [name], args[1]);
  };
}

/** Creates a macro such as `map.all(key, value, predicate)`. */
function twoVariableQuantifier(kind: QuantifierMacro): (call: MacroCall) => MacroExpansion {
  return ({ offset, target, args }) => {
    const names = loopVariableNames(args[0], args[1]);
    return isError(names) ? names : buildQuantifierLoop(new Builder(offset), kind, target as Expr, names, args[2]);
  };
}

/** Expands `list.map(item, value)` and `list.map(item, filter, value)`. */
function expandMap({ offset, target, args }: MacroCall): MacroExpansion {
  const name = loopVariableName(args[0], "argument is not an identifier");
  if (isError(name)) return name;
  const filter = args.length === 3 ? args[1] : undefined;
  const value = args[args.length - 1];
  return buildListLoop(new Builder(offset), target as Expr, [name], value, filter);
}

/** Expands `list.filter(item, predicate)`. */
function expandFilter({ offset, target, args: [item, predicate] }: MacroCall): MacroExpansion {
  const name = loopVariableName(item, "argument is not an identifier");
  if (isError(name)) return name;
  return buildListLoop(new Builder(offset), target as Expr, [name], item, predicate);
}

/**
 * Creates the `transformList`, `transformMap` or `transformMapEntry` macro. Its arguments are two loop variables, an
 * optional filter, and the value.
 */
function transformMacro(resultKind: "list" | "map" | "entry"): (call: MacroCall) => MacroExpansion {
  return ({ offset, target, args }) => {
    const names = loopVariableNames(args[0], args[1]);
    if (isError(names)) return names;
    const builder = new Builder(offset);
    const value = args[args.length - 1];
    const filter = args.length === 4 ? args[2] : undefined;
    if (resultKind === "list") return buildListLoop(builder, target as Expr, names, value, filter);

    const addElement =
      resultKind === "map"
        ? builder.call("cel.@mapInsert", builder.accu(), builder.ident(names[0]), value)
        : builder.call("cel.@mapInsert", builder.accu(), value);
    return buildCollectingLoop(
      builder,
      { range: target as Expr, vars: names, init: { kind: "map", offset, entries: [] } },
      addElement,
      filter,
    );
  };
}

function expandHas({ offset, args }: MacroCall): MacroExpansion {
  const [arg] = args as [Expr];
  return arg.kind === "select"
    ? { ...arg, offset, testOnly: true }
    : { offset: arg.offset, error: "invalid argument to has() macro" };
}

/** Creates the `optMap` or `optFlatMap` macro, which evaluates its expression only if the target has a value. */
function optionalMapMacro(macroName: "optMap" | "optFlatMap"): (call: MacroCall) => MacroExpansion {
  return ({ offset, target, args }) => {
    const [name, result] = args as [Expr, Expr];
    if (name.kind !== "ident")
      return {
        offset: name.offset,
        error: `${macroName}() variable name must be a simple identifier`,
      };
    const builder = new Builder(offset);
    const present = builder.method("hasValue", target as Expr);
    const bound = builder.bind(name.name, builder.method("value", target as Expr), result);
    return builder.call(
      "_?_:_",
      present,
      macroName === "optFlatMap" ? bound : builder.call("optional.of", bound),
      builder.call("optional.none"),
    );
  };
}

/** Expands `list.sortBy(item, key)`: binds the list to a name, maps it to its keys, and sorts it by those keys. */
function expandSortBy({ offset, target, args }: MacroCall): MacroExpansion {
  const expr = target as Expr;
  if (!["list", "select", "ident", "comprehension", "call"].includes(expr.kind))
    return {
      offset: expr.offset,
      error: "sortBy can only be applied to a list, identifier, comprehension, call or select expression",
    };
  const builder = new Builder(offset);
  const input = "@__sortBy_input__";
  const keys = expandMap({ offset, name: "map", target: builder.ident(input), args });
  return keys === undefined || "error" in keys
    ? keys
    : builder.bind(input, expr, builder.method("@sortByAssociatedKeys", builder.ident(input), keys));
}

function expandBind({ offset, target, args }: MacroCall): MacroExpansion {
  if (target?.kind !== "ident" || target.name !== "cel") return undefined;
  const [name, value, result] = args as [Expr, Expr, Expr];
  if (name.kind !== "ident")
    return { offset: name.offset, error: "cel.bind() variable names must be simple identifiers" };
  return new Builder(offset).bind(name.name, value, result);
}

/** The macros of Kubernetes' environment, from the language and its libraries. */
export const MACROS: MacroSet = new Map<string, (call: MacroCall) => MacroExpansion>([
  ["has/1/false", expandHas],
  ["all/2/true", oneVariableQuantifier("all")],
  ["exists/2/true", oneVariableQuantifier("exists")],
  ["exists_one/2/true", oneVariableQuantifier("exists_one")],
  ["map/2/true", expandMap],
  ["map/3/true", expandMap],
  ["filter/2/true", expandFilter],
  ["optMap/2/true", optionalMapMacro("optMap")],
  ["optFlatMap/2/true", optionalMapMacro("optFlatMap")],
  ["all/3/true", twoVariableQuantifier("all")],
  ["exists/3/true", twoVariableQuantifier("exists")],
  ["existsOne/3/true", twoVariableQuantifier("exists_one")],
  ["exists_one/3/true", twoVariableQuantifier("exists_one")],
  ["transformList/3/true", transformMacro("list")],
  ["transformList/4/true", transformMacro("list")],
  ["transformMap/3/true", transformMacro("map")],
  ["transformMap/4/true", transformMacro("map")],
  ["transformMapEntry/3/true", transformMacro("entry")],
  ["transformMapEntry/4/true", transformMacro("entry")],
  ["sortBy/2/true", expandSortBy],
]);

/** `cel.bind`, which only some environments have. */
export const BIND_MACRO: MacroSet = new Map([["bind/3/true", expandBind]]);

/** Expands a call, or returns undefined if it matches no macro. */
export const expandMacro = (macros: MacroSet, call: MacroCall): MacroExpansion =>
  macros.get(`${call.name}/${call.args.length}/${call.target !== undefined}`)?.(call);
