/**
 * Expands CEL macros. A macro looks like a call, but the parser replaces it with another expression, usually a loop
 * over a list or map. The generated nodes get the source position of the call's opening parenthesis. Source: cel-go
 * parser/macro.go, cel/library.go (optMap), ext/comprehensions.go, ext/bindings.go, ext/lists.go (sortBy).
 */
import type { Expr } from "./ast.js";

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

/** Expands a call, or returns undefined if it matches no macro. */
export const expandMacro = (macros: MacroSet, call: MacroCall): MacroExpansion =>
  macros.get(`${call.name}/${call.args.length}/${call.target !== undefined}`)?.(call);

const ACCUMULATOR = "@result";
const SORT_INPUT = "@__sortBy_input__";
const NOT_AN_IDENTIFIER = "argument is not an identifier";

/** Creates nodes at one offset. Each is a new object, because types are recorded by node. */
class MacroNodes {
  constructor(readonly offset: number) {}

  ident(name: string): Expr {
    return { kind: "ident", offset: this.offset, name };
  }
  soFar(): Expr {
    return this.ident(ACCUMULATOR);
  }
  literal(value: boolean | bigint): Expr {
    return { kind: "literal", offset: this.offset, type: typeof value === "boolean" ? "bool" : "int", value };
  }
  list(...elements: Expr[]): Expr {
    return { kind: "list", offset: this.offset, elements, optionalIndices: new Set() };
  }
  emptyMap(): Expr {
    return { kind: "map", offset: this.offset, entries: [] };
  }
  call(name: string, ...args: Expr[]): Expr {
    return { kind: "call", offset: this.offset, name, args };
  }
  method(target: Expr, name: string, ...args: Expr[]): Expr {
    return { kind: "call", offset: this.offset, name, target, args };
  }
  /** A local variable is the accumulator of a loop that never runs. */
  binding(name: string, value: Expr, body: Expr): Expr {
    return {
      kind: "comprehension",
      offset: this.offset,
      range: this.list(),
      iterVar: "#unused",
      accumulator: name,
      init: value,
      condition: this.literal(false),
      step: this.ident(name),
      result: body,
    };
  }
}

/** Says how a loop accumulates, given the macro's last argument and its first variable. */
type MacroFold = (
  make: MacroNodes,
  body: Expr,
  variable: Expr & { kind: "ident" },
) => {
  readonly init: Expr;
  readonly step: Expr;
  readonly filter?: Expr;
  readonly condition?: Expr;
  readonly result?: Expr;
};

const conjunction: MacroFold = (make, body) => ({
  init: make.literal(true),
  step: make.call("_&&_", make.soFar(), body),
  condition: make.call("@not_strictly_false", make.soFar()),
});
const disjunction: MacroFold = (make, body) => ({
  init: make.literal(false),
  step: make.call("_||_", make.soFar(), body),
  condition: make.call("@not_strictly_false", make.call("!_", make.soFar())),
});
const exactlyOne: MacroFold = (make, body) => ({
  init: make.literal(0n),
  filter: body,
  step: make.call("_+_", make.soFar(), make.literal(1n)),
  result: make.call("_==_", make.soFar(), make.literal(1n)),
});
const listOfResults: MacroFold = (make, body) => ({
  init: make.list(),
  step: make.call("_+_", make.soFar(), make.list(body)),
});
const listOfMatches: MacroFold = (make, body, variable) => ({
  ...listOfResults(make, variable, variable),
  filter: body,
});
const mapOfResults: MacroFold = (make, body, key) => ({
  init: make.emptyMap(),
  step: make.call("cel.@mapInsert", make.soFar(), make.ident(key.name), body),
});
const mapOfEntries: MacroFold = (make, body) => ({
  init: make.emptyMap(),
  step: make.call("cel.@mapInsert", make.soFar(), body),
});

/** A macro whose arguments are its variables, perhaps a filter, and a body. */
interface LoopMacro {
  readonly name: string;
  readonly variableCount: 1 | 2;
  readonly fold: MacroFold;
  readonly allowsFilter?: true;
  /** The error for a variable that is no identifier, if it is not the usual one. */
  readonly nameError?: string;
}

const MAP: LoopMacro = {
  name: "map",
  variableCount: 1,
  fold: listOfResults,
  allowsFilter: true,
  nameError: NOT_AN_IDENTIFIER,
};
const LOOPS: readonly LoopMacro[] = [
  { name: "all", variableCount: 1, fold: conjunction },
  { name: "all", variableCount: 2, fold: conjunction },
  { name: "exists", variableCount: 1, fold: disjunction },
  { name: "exists", variableCount: 2, fold: disjunction },
  { name: "exists_one", variableCount: 1, fold: exactlyOne },
  { name: "exists_one", variableCount: 2, fold: exactlyOne },
  { name: "existsOne", variableCount: 2, fold: exactlyOne },
  MAP,
  { name: "filter", variableCount: 1, fold: listOfMatches, nameError: NOT_AN_IDENTIFIER },
  { name: "transformList", variableCount: 2, fold: listOfResults, allowsFilter: true },
  { name: "transformMap", variableCount: 2, fold: mapOfResults, allowsFilter: true },
  { name: "transformMapEntry", variableCount: 2, fold: mapOfEntries, allowsFilter: true },
];

const errorAt = ({ offset }: Expr, error: string): MacroError => ({ offset, error });

function expandLoop(macro: LoopMacro, { offset, target, args }: MacroCall): Expr | MacroError {
  const declared = args.slice(0, macro.variableCount);
  const unnamed = declared.find((arg) => arg.kind !== "ident");
  if (unnamed) return errorAt(unnamed, macro.nameError ?? "argument must be a simple name");
  const variables = declared.filter((arg) => arg.kind === "ident");
  const [first, second] = variables;
  if (first.name === second?.name) return errorAt(second, `duplicate variable name: ${first.name}`);
  const reserved = variables.find(({ name }) => name === ACCUMULATOR || name === "__result__");
  if (reserved) return errorAt(reserved, "iteration variable overwrites accumulator variable");

  const make = new MacroNodes(offset);
  const [body, filterArgument] = args.slice(macro.variableCount).reverse();
  const fold = macro.fold(make, body, first);
  const filter = fold.filter ?? filterArgument;
  return {
    kind: "comprehension",
    offset,
    range: target as Expr,
    iterVar: first.name,
    ...(second && { iterVar2: second.name }),
    accumulator: ACCUMULATOR,
    init: fold.init,
    condition: fold.condition ?? make.literal(true),
    step: filter ? make.call("_?_:_", filter, fold.step, make.soFar()) : fold.step,
    result: fold.result ?? make.soFar(),
  };
}

function loopSignatures(macro: LoopMacro): [string, (call: MacroCall) => MacroExpansion][] {
  const expressionCounts = macro.allowsFilter ? [1, 2] : [1];
  return expressionCounts.map((count) => [
    `${macro.name}/${macro.variableCount + count}/true`,
    (call) => expandLoop(macro, call),
  ]);
}

const expandHas = ({ offset, args: [field] }: MacroCall): MacroExpansion =>
  field.kind === "select" ? { ...field, offset, testOnly: true } : errorAt(field, "invalid argument to has() macro");

function expandOptional({ offset, name, target, args: [variable, body] }: MacroCall): MacroExpansion {
  if (variable.kind !== "ident") return errorAt(variable, `${name}() variable name must be a simple identifier`);
  const make = new MacroNodes(offset);
  const mapped = make.binding(variable.name, make.method(target as Expr, "value"), body);
  const whenPresent = name === "optMap" ? make.call("optional.of", mapped) : mapped;
  return make.call("_?_:_", make.method(target as Expr, "hasValue"), whenPresent, make.call("optional.none"));
}

function expandSortBy(call: MacroCall): MacroExpansion {
  const list = call.target as Expr;
  if (["literal", "map", "struct", "error"].includes(list.kind))
    return errorAt(list, "sortBy can only be applied to a list, identifier, comprehension, call or select expression");
  const make = new MacroNodes(call.offset);
  const keys = expandLoop(MAP, { ...call, target: make.ident(SORT_INPUT) });
  if ("error" in keys) return keys;
  return make.binding(SORT_INPUT, list, make.method(make.ident(SORT_INPUT), "@sortByAssociatedKeys", keys));
}

function expandBind({ offset, target, args: [variable, value, body] }: MacroCall): MacroExpansion {
  if (target?.kind !== "ident" || target.name !== "cel") return undefined;
  if (variable.kind !== "ident") return errorAt(variable, "cel.bind() variable names must be simple identifiers");
  return new MacroNodes(offset).binding(variable.name, value, body);
}

/** The macros of Kubernetes' environment, from the language and its libraries. */
export const MACROS: MacroSet = new Map([
  ["has/1/false", expandHas],
  ...LOOPS.flatMap(loopSignatures),
  ["optMap/2/true", expandOptional],
  ["optFlatMap/2/true", expandOptional],
  ["sortBy/2/true", expandSortBy],
]);
/** `cel.bind`, which only some environments have. */
export const BIND_MACRO: MacroSet = new Map([["bind/3/true", expandBind]]);
