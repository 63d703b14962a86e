/** Checks the types of expressions. Source: cel-go checker/checker.go, checker/env.go. */
import type { Comprehension, Expr } from "./ast.js";
import { type Overload, overloadsOf, PATCH_FUNCTIONS, TYPE_NAMES } from "./declarations.js";
import { type CelSource, MAX_REPORTED } from "./source.js";
import {
  BOOL,
  type CelType,
  DYN,
  ERROR,
  formatType,
  INT,
  isDyn,
  isDynOrError,
  isExact,
  listType,
  mapType,
  mostGeneral,
  optionalType,
  paramType,
  simpleType,
  substitute,
  typeType,
  Unifier,
  unwrapOptional,
} from "./types.js";

/** Looks up the fields of a message type. Returns undefined for an unknown type. */
export type TypeProvider = (name: string) => { readonly field: (name: string) => CelType | undefined } | undefined;

/** The variables and types that expressions may use. */
export interface Declarations {
  readonly variables: ReadonlyMap<string, CelType>;
  readonly types: TypeProvider;
  /** Whether the functions for patches are available. */
  readonly patches: boolean;
}

/** Returns the dotted name of a field selection chain, such as `a.b.c`. */
function qualifiedName(e: Expr): string | undefined {
  if (e.kind === "ident") return e.name;
  if (e.kind !== "select" || e.testOnly) return undefined;
  const operand = qualifiedName(e.operand);
  return operand === undefined ? undefined : `${operand}.${e.field}`;
}

/** The function that a call resolves to, and its overloads that match the arguments. */
export interface Callee {
  readonly name: string;
  readonly overloads: readonly Overload[];
  /** Whether the node's target is the first argument, not a part of the function's name. */
  readonly member: boolean;
}

export class Checker {
  readonly types = new Map<Expr, CelType>();
  /** Identifiers and selections that name a variable or a type, with the full name. */
  readonly names = new Map<Expr, string>();
  readonly calls = new Map<Expr, Callee>();
  /** Nodes that have errors. */
  private readonly failed = new Set<Expr>();
  private readonly unifier = new Unifier();
  private scopes: ReadonlyMap<string, CelType>[];
  private nextVariableId = 0;

  constructor(
    private readonly env: Declarations,
    private readonly source: CelSource,
  ) {
    this.scopes = [env.variables];
  }

  /** Type-checks an expression and returns its type. */
  run(root: Expr): CelType {
    this.check(root);
    return this.typeOf(root);
  }

  /** Returns the type of a node after all type parameters are resolved. */
  typeOf(e: Expr): CelType {
    return substitute(this.unifier.bindings, this.rawType(e), true);
  }

  private rawType(e: Expr): CelType {
    return this.types.get(e) ?? ERROR;
  }

  private newVariable(): CelType {
    return paramType(`_var${this.nextVariableId++}`);
  }

  private isAssignable(a: readonly CelType[], b: readonly CelType[]): boolean {
    return this.unifier.assign(a, b);
  }

  private mismatch(at: number, expected: CelType, actual: CelType): void {
    this.source.report(at, `expected type '${formatType(expected)}' but found '${formatType(actual)}'`);
  }

  private undeclared(at: number, name: string): CelType {
    this.source.report(at, `undeclared reference to '${name}' (in container '')`);
    return ERROR;
  }

  /** Returns the type of the variable that a name resolves to. A leading dot means the outermost scope. */
  private resolveVariable(e: Expr, name: string): CelType | undefined {
    const found = this.findDeclaredType(name);
    if (found) this.names.set(e, name.replace(/^\./, ""));
    return found;
  }

  private findDeclaredType(name: string): CelType | undefined {
    const plain = name.startsWith(".") ? name.slice(1) : name;
    for (const scope of this.scopes) {
      const found = scope.get(plain);
      if (found) return found;
    }
    if (this.env.types(plain)) return typeType(simpleType(plain));
    return Object.hasOwn(TYPE_NAMES, plain) ? TYPE_NAMES[plain] : undefined;
  }

  private overloads(name: string): readonly Overload[] | undefined {
    const plain = name.startsWith(".") ? name.slice(1) : name;
    return PATCH_FUNCTIONS.has(plain) && !this.env.patches ? undefined : overloadsOf(plain);
  }

  private check(e: Expr): void {
    // A macro can use the same node twice. Check the node only once, but count its errors for each use.
    const before = this.source.errorCount;
    if (this.types.has(e) && (!this.failed.has(e) || before > MAX_REPORTED)) return;
    this.types.set(e, this.typeFor(e));
    if (this.source.errorCount > before) this.failed.add(e);
  }

  private typeFor(e: Expr): CelType {
    switch (e.kind) {
      case "literal":
        return simpleType(e.type);
      case "ident":
        return this.resolveVariable(e, e.name) ?? this.undeclared(e.at, e.name);
      case "select": {
        const name = qualifiedName(e);
        const known = name === undefined ? undefined : this.resolveVariable(e, name);
        if (known) return known;
        const field = this.select(e, e.operand, e.field, false);
        return e.testOnly ? BOOL : substitute(this.unifier.bindings, field, false);
      }
      case "call":
        return this.call(e);
      case "list":
        return this.list(e);
      case "map":
        return this.map(e);
      case "struct":
        return this.struct(e);
      case "comprehension":
        return this.loop(e);
      default:
        return ERROR;
    }
  }

  private fieldType(at: number, struct: string, field: string): CelType {
    const type = this.env.types(struct);
    const found = type?.field(field);
    if (!type) this.source.report(at, `unexpected failed resolution of '${struct}'`);
    else if (!found) this.source.report(at, `undefined field '${field}'`);
    return found ?? ERROR;
  }

  private select(e: Expr, operand: Expr, field: string, optional: boolean): CelType {
    this.check(operand);
    const [target, wasOptional] = unwrapOptional(substitute(this.unifier.bindings, this.rawType(operand), false));
    let result = DYN;
    if (target.kind === "map") result = target.params[1];
    else if (target.kind === "struct") result = this.fieldType(e.at, target.name, field);
    else if (target.kind === "param") this.isAssignable([DYN], [target]);
    else if (!isDynOrError(target))
      this.source.report(e.at, `type '${formatType(target)}' does not support field selection`);
    return wasOptional || optional ? optionalType(result) : result;
  }

  private call(e: Expr & { kind: "call" }): CelType {
    if (e.name === "_?._") {
      const [operand, field] = e.args as [Expr, Expr & { kind: "literal" }];
      return substitute(this.unifier.bindings, this.select(e, operand, String(field.value), true), false);
    }
    for (const arg of e.args) this.check(arg);
    if (!e.target) {
      const overloads = this.overloads(e.name);
      return overloads ? this.resolveOverload(e, e.name, overloads, undefined) : this.undeclared(e.at, e.name);
    }
    // `a.b.c()` calls the function named `a.b.c` if it exists. Otherwise it calls the method `c` on the value `a.b`.
    const prefix = qualifiedName(e.target);
    const qualified = prefix === undefined ? undefined : this.overloads(`${prefix}.${e.name}`);
    if (qualified) return this.resolveOverload(e, `${prefix}.${e.name}`.replace(/^\./, ""), qualified, undefined);
    this.check(e.target);
    const overloads = this.overloads(e.name);
    return overloads ? this.resolveOverload(e, e.name, overloads, e.target) : this.undeclared(e.at, e.name);
  }

  private resolveOverload(
    e: Expr & { kind: "call" },
    name: string,
    overloads: readonly Overload[],
    target: Expr | undefined,
  ): CelType {
    const { at, args } = e;
    const nodes = target ? [target, ...args] : args;
    const types = nodes.map((node) => this.rawType(node));
    // Logical operators are checked directly, without overload resolution.
    if (name === "_&&_" || name === "_||_") {
      const bad = args.filter((arg, i) => {
        const wrong = !this.isAssignable([types[i]], [BOOL]);
        if (wrong) this.mismatch(arg.at, BOOL, types[i]);
        return wrong;
      });
      return bad.length > 0 ? ERROR : BOOL;
    }
    let result: CelType | undefined;
    const matching: Overload[] = [];
    this.calls.set(e, { name: name.replace(/^\./, ""), overloads: matching, member: target !== undefined });
    for (const overload of overloads) {
      if (overload.member !== (target !== undefined)) continue;
      const typeVariables = new Map(overload.params.map((p) => [p, this.newVariable()]));
      const expected = overload.args.map((arg) => substitute(typeVariables, arg, false));
      if (!this.isAssignable(types, expected)) continue;
      matching.push(overload);
      const type = substitute(this.unifier.bindings, substitute(typeVariables, overload.result, false), false);
      if (!result) result = type;
      else if (!isDyn(result) && !isExact(type, result)) result = DYN;
    }
    if (result) return result;
    const [first, ...rest] = types.map((t) => formatType(substitute(this.unifier.bindings, t, true)));
    const applied = target
      ? `${first}.(${rest.join(", ")})`
      : `(${[first, ...rest].filter((t) => t !== undefined).join(", ")})`;
    this.source.report(at, `found no matching overload for '${name.replace(/^\./, "")}' applied to '${applied}'`);
    return ERROR;
  }

  /** Returns the common type of two values in a list or map. Another check reports mixed types in literals. */
  private commonType(previous: CelType | undefined, current: CelType): CelType {
    if (!previous) return current;
    return this.isAssignable([previous], [current]) ? mostGeneral(previous, current) : DYN;
  }

  /** Returns the type that an optional element (`?x`) adds. */
  private optionalValue(e: Expr, type: CelType): CelType {
    const [value, wasOptional] = unwrapOptional(type);
    if (!wasOptional && !isDyn(value)) this.mismatch(e.at, optionalType(value), value);
    return value;
  }

  private list(e: Expr & { kind: "list" }): CelType {
    let type: CelType | undefined;
    e.elements.forEach((element, i) => {
      this.check(element);
      const elementType = this.rawType(element);
      type = this.commonType(type, e.optional.has(i) ? this.optionalValue(element, elementType) : elementType);
    });
    return listType(type ?? this.newVariable());
  }

  private map(e: Expr & { kind: "map" }): CelType {
    let keys: CelType | undefined;
    let values: CelType | undefined;
    for (const { key, value, optional } of e.entries) {
      this.check(key);
      keys = this.commonType(keys, this.rawType(key));
      this.check(value);
      values = this.commonType(values, optional ? this.optionalValue(value, this.rawType(value)) : this.rawType(value));
    }
    return mapType(keys ?? this.newVariable(), values ?? this.newVariable());
  }

  private struct(e: Expr & { kind: "struct" }): CelType {
    const named = this.findDeclaredType(e.name);
    if (!named) return this.undeclared(e.at, e.name);
    let type = ERROR;
    if (named.kind !== "type") {
      if (named.kind !== "error") this.source.report(e.at, `'${named.name}' is not a type`);
    } else if (named.params[0]?.kind === "struct") type = named.params[0];
    else this.source.report(e.at, `'${named.params[0]?.name ?? "type"}' is not a message type`);
    for (const field of e.fields) {
      this.check(field.value);
      const expected = this.fieldType(field.at, type.kind === "struct" ? type.name : e.name, field.name);
      const valueType = this.rawType(field.value);
      const actual = field.optional ? this.optionalValue(field.value, valueType) : valueType;
      if (!this.isAssignable([expected], [actual]))
        this.source.report(
          field.at,
          `expected type of field '${field.name}' is '${formatType(expected)}' but provided type is '${formatType(actual)}'`,
        );
    }
    return type;
  }

  /** Returns the types of the variables in a loop over `range`. */
  private loopTypes(range: Expr, hasTwoVariables: boolean): CelType[] {
    const type = substitute(this.unifier.bindings, this.rawType(range), false);
    const [first = DYN, second = DYN] = type.params;
    switch (type.kind) {
      case "list":
        return hasTwoVariables ? [INT, first] : [first];
      case "map":
        return hasTwoVariables ? [first, second] : [first];
      case "dyn":
      case "error":
      case "param":
        this.isAssignable([DYN], [type]);
        return hasTwoVariables ? [DYN, DYN] : [DYN];
      default:
        this.source.report(
          range.at,
          `expression of type '${formatType(type)}' cannot be range of a comprehension (must be list, map, or dynamic)`,
        );
        return hasTwoVariables ? [ERROR, ERROR] : [ERROR];
    }
  }

  private assertType(e: Expr, type: CelType): void {
    if (!this.isAssignable([type], [this.rawType(e)])) this.mismatch(e.at, type, this.rawType(e));
  }

  private loop(e: Comprehension): CelType {
    this.check(e.range);
    this.check(e.init);
    const accu = this.rawType(e.init);
    const [first, second] = this.loopTypes(e.range, e.iter2 !== undefined) as [CelType, CelType | undefined];
    const outer = this.scopes;
    const withAccu = [new Map([[e.accu, accu]]), ...outer];
    const inner = new Map([[e.iter, first]]);
    if (e.iter2 !== undefined && second) inner.set(e.iter2, second);
    this.scopes = [inner, ...withAccu];
    this.check(e.condition);
    this.assertType(e.condition, BOOL);
    this.check(e.step);
    this.assertType(e.step, accu);
    this.scopes = withAccu;
    this.check(e.result);
    this.scopes = outer;
    return substitute(this.unifier.bindings, this.rawType(e.result), false);
  }
}
