/** Infers and checks the type of each node. Source: cel-go checker. */

import type { Comprehension, Expr } from "./ast.js";
import type { Overload } from "./declarations.js";
import { type CelSource, MAX_REPORTED_ERRORS } from "./source.js";
import { availableOverloads, type Declarations, globalType, undeclaredMessage } from "./symbols.js";
import {
  BOOL,
  type CelType,
  DYN,
  ERROR,
  formatType,
  INT,
  isDyn,
  isSameType,
  listType,
  mapType,
  optionalType,
  simpleType,
  unwrapOptional,
} from "./types.js";
import { fitsEverything, replaceUnknowns, UnknownTypes } from "./unknowns.js";

/** The function that a call resolves to, and its overloads that match the arguments. */
export interface Callee {
  readonly name: string;
  readonly overloads: readonly Overload[];
  /**
   * Whether this is a method call, as in `text.size()`. False for a namespaced function, as in `sets.contains(a, b)`.
   */
  readonly isMethod: boolean;
}

/** The types of the local variables in scope. */
type LocalTypes = ReadonlyMap<string, CelType>;

/** A type, or the error message that says why there is none. */
type TypeVerdict = CelType | string;

const withoutLeadingDot = (name: string): string => (name.startsWith(".") ? name.slice(1) : name);

const mismatch = (expected: CelType, found: CelType): string =>
  `expected type '${formatType(expected)}' but found '${formatType(found)}'`;

function fieldVerdict(env: Declarations, message: string, field: string): TypeVerdict {
  const fields = env.types(message);
  if (!fields) return `unexpected failed resolution of '${message}'`;
  return fields.field(field) ?? `undefined field '${field}'`;
}

/** Returns the type of a message literal, given the type of its name. */
function messageVerdict(declared: CelType): TypeVerdict {
  if (declared.kind === "error") return ERROR;
  if (declared.kind !== "type") return `'${declared.name}' is not a type`;
  const [named = declared] = declared.params;
  return named.kind === "struct" ? named : `'${named.name}' is not a message type`;
}

/** Returns the types of a loop's variables, or undefined if the range is not iterable. */
function loopVariableTypes({ kind, params }: CelType, hasTwoVariables: boolean): readonly CelType[] | undefined {
  if (kind === "list" && hasTwoVariables) return [INT, ...params];
  if (kind === "list" || kind === "map") return params;
  return kind === "dyn" || kind === "error" ? [DYN, DYN] : undefined;
}

function noOverloadMessage({ name, isMethod }: Callee, operands: readonly CelType[]): string {
  const names = operands.map(formatType);
  const target = isMethod ? `${names.shift()}.` : "";
  return `found no matching overload for '${name}' applied to '${target}(${names.join(", ")})'`;
}

/** The order of inference is observable: it numbers the unknown types, and earlier solutions constrain later ones. */
export class Checker {
  /** The variable or type that an identifier or a dotted name refers to. */
  readonly resolvedNames = new Map<Expr, string>();
  readonly calls = new Map<Expr, Callee>();
  private readonly types = new Map<Expr, CelType>();
  private readonly faultyNodes = new Set<Expr>();
  private readonly dottedNames = new Map<Expr, string | undefined>();
  private readonly unknowns = new UnknownTypes();

  constructor(
    private readonly env: Declarations,
    private readonly source: CelSource,
  ) {}

  /** Checks a tree, reports its errors to the source, and returns its type. */
  run(root: Expr): CelType {
    this.infer(root, new Map());
    this.dottedNames.clear();
    return this.typeOf(root);
  }

  /** Returns a node's type, with dyn for whatever stayed unknown. */
  typeOf(expr: Expr): CelType {
    return this.unknowns.resolve(this.types.get(expr) ?? ERROR, DYN);
  }

  private infer(expr: Expr, locals: LocalTypes): CelType {
    // A macro can put a node into the tree twice. Upstream then repeats its errors.
    const errorsBefore = this.source.errorCount;
    const known = this.types.get(expr);
    if (known && (!this.faultyNodes.has(expr) || errorsBefore > MAX_REPORTED_ERRORS)) return known;

    const type = this.settle(expr.offset, this.referenceType(expr, locals) ?? this.judge(expr, locals));
    this.types.set(expr, type);
    if (this.source.errorCount > errorsBefore) this.faultyNodes.add(expr);
    return type;
  }

  private settle(offset: number, verdict: TypeVerdict): CelType {
    if (typeof verdict !== "string") return verdict;
    this.source.reportError(offset, verdict);
    return ERROR;
  }

  /** Reads a node as a name such as `a.b.c`, if it has that form. */
  private dottedName(expr: Expr): string | undefined {
    if (expr.kind === "ident") return withoutLeadingDot(expr.name);
    if (expr.kind !== "select" || expr.testOnly) return undefined;
    if (!this.dottedNames.has(expr)) {
      const qualifier = this.dottedName(expr.operand);
      this.dottedNames.set(expr, qualifier && `${qualifier}.${expr.field}`);
    }
    return this.dottedNames.get(expr);
  }

  private referenceType(expr: Expr, locals: LocalTypes): CelType | undefined {
    const name = this.dottedName(expr);
    if (name === undefined) return undefined;
    const type = locals.get(name) ?? globalType(this.env, name);
    if (type) this.resolvedNames.set(expr, name);
    return type;
  }

  /** Types a node that is not a declared name. */
  private judge(expr: Expr, locals: LocalTypes): TypeVerdict {
    switch (expr.kind) {
      case "error":
        return ERROR;
      case "literal":
        return simpleType(expr.type);
      case "ident":
        return undeclaredMessage(this.env, expr.name);
      case "select": {
        const type = this.selectedType(expr, this.infer(expr.operand, locals), expr.field);
        return expr.testOnly ? BOOL : type;
      }
      case "call":
        return this.judgeCall(expr, locals);
      case "list":
      case "map":
        return this.collectionType(expr, locals);
      case "struct":
        return this.judgeMessage(expr, locals);
      case "comprehension":
        return this.loopType(expr, locals);
    }
  }

  /** A value of unknown type becomes dynamic once an expression looks inside it. */
  private lookInside(type: CelType): CelType {
    if (type.kind !== "param") return type;
    this.unknowns.fit(DYN, type);
    return DYN;
  }

  /** `selection` is `a.f`, or the call that `a.?f` is parsed to. */
  private selectedType(selection: Expr, operand: CelType, field: string): CelType {
    const [owner, wasOptional] = unwrapOptional(this.unknowns.resolve(operand));
    const type = this.unknowns.resolve(this.memberType(selection.offset, this.lookInside(owner), field));
    return wasOptional || selection.kind === "call" ? optionalType(type) : type;
  }

  private memberType(offset: number, owner: CelType, field: string): CelType {
    if (owner.kind === "map") return owner.params[1];
    if (owner.kind === "struct") return this.settle(offset, fieldVerdict(this.env, owner.name, field));
    if (!fitsEverything(owner))
      this.source.reportError(offset, `type '${formatType(owner)}' does not support field selection`);
    return DYN;
  }

  /** Returns the function that a call names, with all its overloads. It has none if it is undeclared. */
  private functionOf(call: Expr & { kind: "call" }): Callee {
    const namespace = call.target && this.dottedName(call.target);
    const isNamespaced = namespace && availableOverloads(this.env, `${namespace}.${call.name}`);
    const name = isNamespaced ? `${namespace}.${call.name}` : withoutLeadingDot(call.name);
    return {
      name,
      overloads: availableOverloads(this.env, name) ?? [],
      isMethod: call.target !== undefined && !isNamespaced,
    };
  }

  private judgeCall(call: Expr & { kind: "call" }, locals: LocalTypes): TypeVerdict {
    const { name, args } = call;
    if (name === "_?._" && args[1].kind === "literal")
      return this.selectedType(call, this.infer(args[0], locals), String(args[1].value));

    const operands: CelType[] = [];
    for (let i = 0; i < args.length; i++) operands.push(this.infer(args[i], locals));
    if (name === "_&&_" || name === "_||_") return this.logicalType(args, operands);

    const declared = this.functionOf(call);
    if (declared.isMethod) operands.unshift(this.infer(call.target as Expr, locals));
    return declared.overloads.length > 0 ? this.apply(call, declared, operands) : undeclaredMessage(this.env, name);
  }

  private logicalType(args: readonly Expr[], types: readonly CelType[]): CelType {
    const results = types.map((type, i) =>
      this.settle(args[i].offset, this.unknowns.fit(type, BOOL) ? BOOL : mismatch(BOOL, type)),
    );
    return results.includes(ERROR) ? ERROR : BOOL;
  }

  /** Narrows a function to the overloads that accept the operands, and returns what their results agree on. */
  private apply(call: Expr, declared: Callee, operands: readonly CelType[]): TypeVerdict {
    const candidates = declared.overloads.filter(({ isMethod }) => isMethod === declared.isMethod);
    const results = candidates.map((overload) => this.resultIfAccepted(overload, operands));
    const [first, ...others] = results.filter((result) => result !== undefined);
    if (!first)
      return noOverloadMessage(
        declared,
        operands.map((type) => this.unknowns.resolve(type, DYN)),
      );
    this.calls.set(call, { ...declared, overloads: candidates.filter((_, i) => results[i]) });
    return isDyn(first) || others.every((other) => isSameType(first, other)) ? first : DYN;
  }

  private resultIfAccepted({ args, result, typeParams }: Overload, operands: readonly CelType[]): CelType | undefined {
    if (typeParams.length === 0) return this.unknowns.fitAll(operands, args) ? result : undefined;
    const fresh = typeParams.map(() => this.unknowns.create());
    const instantiate = (type: CelType): CelType =>
      replaceUnknowns(type, ({ name }) => fresh[typeParams.indexOf(name)]);
    return this.unknowns.fitAll(operands, args.map(instantiate))
      ? this.unknowns.resolve(instantiate(result))
      : undefined;
  }

  /** Returns the type that a value contributes to a list, map or message. */
  private storedType(value: Expr, isMarkedOptional: boolean, locals: LocalTypes): CelType {
    const type = this.infer(value, locals);
    if (!isMarkedOptional || isDyn(type)) return type;
    const [content, wasOptional] = unwrapOptional(type);
    if (!wasOptional) this.source.reportError(value.offset, mismatch(optionalType(type), type));
    return content;
  }

  private collectionType(expr: Expr & { kind: "list" | "map" }, locals: LocalTypes): CelType {
    const { unknowns } = this;
    const parts =
      expr.kind === "map"
        ? expr.entries
        : expr.elements.map((value, i) => ({ key: undefined, value, optional: expr.optionalIndices.has(i) }));
    let keys: CelType | undefined;
    let values: CelType | undefined;
    for (const { key, value, optional } of parts) {
      if (key) keys = unknowns.combine(keys, this.infer(key, locals));
      values = unknowns.combine(values, this.storedType(value, optional, locals));
    }
    if (expr.kind === "list") return listType(values ?? unknowns.create());
    return mapType(keys ?? unknowns.create(), values ?? unknowns.create());
  }

  private judgeMessage(message: Expr & { kind: "struct" }, locals: LocalTypes): TypeVerdict {
    const typeName = withoutLeadingDot(message.name);
    const declared = locals.get(typeName) ?? globalType(this.env, typeName);
    if (!declared) return undeclaredMessage(this.env, message.name);

    const type = this.settle(message.offset, messageVerdict(declared));
    const owner = type.kind === "struct" ? type.name : message.name;
    for (const { name, offset, value, optional } of message.fields) {
      const given = this.storedType(value, optional, locals);
      const expected = this.settle(offset, fieldVerdict(this.env, owner, name));
      if (this.unknowns.fit(expected, given)) continue;
      this.source.reportError(
        offset,
        `expected type of field '${name}' is '${formatType(expected)}' but provided type is '${formatType(given)}'`,
      );
    }
    return type;
  }

  private loopType(loop: Comprehension, outer: LocalTypes): CelType {
    const range = this.infer(loop.range, outer);
    const accumulator = this.infer(loop.init, outer);
    const withAccumulator = new Map(outer).set(loop.accumulator, accumulator);
    const inBody = this.withLoopVariables(loop, this.unknowns.resolve(range), withAccumulator);
    this.expect(BOOL, loop.condition, inBody);
    this.expect(accumulator, loop.step, inBody);
    return this.unknowns.resolve(this.infer(loop.result, withAccumulator));
  }

  private withLoopVariables(loop: Comprehension, range: CelType, locals: LocalTypes): LocalTypes {
    const types = loopVariableTypes(this.lookInside(range), loop.iterVar2 !== undefined);
    if (!types)
      this.source.reportError(
        loop.range.offset,
        `expression of type '${formatType(range)}' cannot be range of a comprehension (must be list, map, or dynamic)`,
      );
    const [first, second] = types ?? [ERROR, ERROR];
    const extended = new Map(locals).set(loop.iterVar, first);
    return loop.iterVar2 === undefined ? extended : extended.set(loop.iterVar2, second);
  }

  private expect(expected: CelType, expr: Expr, locals: LocalTypes): void {
    const found = this.infer(expr, locals);
    if (!this.unknowns.fit(expected, found)) this.source.reportError(expr.offset, mismatch(expected, found));
  }
}
