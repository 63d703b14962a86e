/**
 * Defines CEL types, their formatting and their assignability rules. Source: cel-go common/types/types.go,
 * checker/types.go, checker/format.go.
 */

export type TypeKind =
  | "any" | "bool" | "bytes" | "double" | "duration" | "dyn" | "error" | "int" | "list" | "map" | "null" | "opaque" | "string" | "struct" | "timestamp"
  | "type" | "param" | "uint"; // biome-ignore format: a list

export interface CelType {
  readonly kind: TypeKind;
  /** The name at run time: `google.protobuf.Duration`, or the name of a message or a parameter. */
  readonly name: string;
  /** The type arguments, such as the key and value types of a map. */
  readonly params: readonly CelType[];
}

const unparameterizedType = (kind: TypeKind, name: string = kind): CelType => ({ kind, name, params: [] });

export const DYN = unparameterizedType("dyn");
export const ERROR = unparameterizedType("error", "!error!");
export const BOOL = unparameterizedType("bool");
export const INT = unparameterizedType("int");
export const STRING = unparameterizedType("string");
const ANY = unparameterizedType("any", "google.protobuf.Any");
const PRIMITIVE_TYPES: Readonly<Record<string, CelType>> = {
  any: ANY,
  bool: BOOL,
  bytes: unparameterizedType("bytes"),
  double: unparameterizedType("double"),
  duration: unparameterizedType("duration", "google.protobuf.Duration"),
  dyn: DYN,
  int: INT,
  null: unparameterizedType("null", "null_type"),
  string: STRING,
  timestamp: unparameterizedType("timestamp", "google.protobuf.Timestamp"),
  uint: unparameterizedType("uint"),
};

export const listType = (element: CelType): CelType => ({ kind: "list", name: "list", params: [element] });
export const mapType = (key: CelType, value: CelType): CelType => ({ kind: "map", name: "map", params: [key, value] });
export const typeType = (inner: CelType): CelType => ({ kind: "type", name: "type", params: [inner] });
export const optionalType = (inner: CelType): CelType => ({ kind: "opaque", name: "optional_type", params: [inner] });
export const structType = (name: string): CelType => unparameterizedType("struct", name);
export const paramType = (name: string): CelType => unparameterizedType("param", name);
/** Returns the primitive type with this name, or else a message type. */
export const simpleType = (word: string): CelType => PRIMITIVE_TYPES[word] ?? structType(word);

/** Formats a type for the type checker's errors. Source: checker/format.go FormatCELType. */
export function formatType(type: CelType): string {
  switch (type.kind) {
    case "any":
    case "duration":
    case "null":
    case "timestamp":
      return type.kind;
    default:
      return type.params.length === 0 ? type.name : `${type.name}(${type.params.map(formatType).join(", ")})`;
  }
}

/** Formats an expression's result type. Source: types.Type String. */
export function typeText(type: CelType): string {
  if (type.kind === "param") return `<${type.name}>`;
  return type.params.length === 0 ? type.name : `${type.name}(${type.params.map(typeText).join(", ")})`;
}

export const isDyn = (type: CelType): boolean => type.kind === "dyn" || type.kind === "any";
export const isDynOrError = (type: CelType): boolean => isDyn(type) || type.kind === "error";

/** Whether two types are the same, including the names of parameters. */
export const isSameType = (a: CelType, b: CelType): boolean =>
  a === b ||
  (a.kind === b.kind &&
    a.name === b.name &&
    a.params.length === b.params.length &&
    a.params.every((type, i) => isSameType(type, b.params[i])));

/** Returns the type inside an optional, and whether the type was optional. */
export const unwrapOptional = (type: CelType): [inner: CelType, wasOptional: boolean] =>
  type.kind === "opaque" && type.name === "optional_type" ? [type.params[0] ?? DYN, true] : [type, false];

/** The types that type parameters are bound to so far. */
type Bindings = ReadonlyMap<string, CelType>;

/** Binds type parameters, and rolls the bindings back if an overload does not match. */
export class Unifier {
  readonly bindings = new Map<string, CelType>();
  private readonly undoLog: [name: string, previous: CelType | undefined][] = [];

  bind(name: string, type: CelType): void {
    this.undoLog.push([name, this.bindings.get(name)]);
    this.bindings.set(name, type);
  }

  /** Unifies the types in `a` and `b` pairwise, binding type parameters. Returns whether all pairs are assignable. */
  unify(a: readonly CelType[], b: readonly CelType[]): boolean {
    this.undoLog.length = 0;
    if (a.length === b.length && a.every((type, i) => isAssignable(this, type, b[i]))) return true;
    for (const [name, type] of this.undoLog.reverse()) {
      if (type) this.bindings.set(name, type);
      else this.bindings.delete(name);
    }
    return false;
  }
}

/**
 * Replaces each type parameter in `type` with the type that it is bound to. If `toDyn` is true, unbound parameters are
 * replaced with `dyn`.
 */
export function substitute(bindings: Bindings, type: CelType, toDyn: boolean): CelType {
  if (type.kind === "param") {
    const bound = bindings.get(type.name);
    if (bound) return substitute(bindings, bound, toDyn);
    return toDyn ? DYN : type;
  }
  if (type.params.length === 0) return type;
  return { ...type, params: type.params.map((param) => substitute(bindings, param, toDyn)) };
}

/** Whether `a` is equal to `b` or less specific. */
function isEqualOrLessSpecific(a: CelType, b: CelType): boolean {
  if (isDyn(a) || a.kind === "param") return true;
  if (isDyn(b) || b.kind === "param") return false;
  if (a.kind !== b.kind) return false;
  if (a.kind === "type") return true;
  if (a.kind === "opaque" || a.kind === "list" || a.kind === "map")
    return (
      a.name === b.name &&
      a.params.length === b.params.length &&
      a.params.every((type, i) => isEqualOrLessSpecific(type, b.params[i]))
    );
  return isSameType(a, b);
}

/** Returns the more general of two compatible types. */
export const mostGeneral = (a: CelType, b: CelType): CelType => (isEqualOrLessSpecific(a, b) ? a : b);

/**
 * Whether the type parameter `type` appears nowhere in `enclosingType`. This "occurs check" prevents a binding that
 * would make a type contain itself.
 */
function isAbsent(bindings: Bindings, type: CelType, enclosingType: CelType): boolean {
  if (isSameType(type, enclosingType)) return false;
  if (enclosingType.kind === "param") {
    const bound = bindings.get(enclosingType.name);
    return !bound || isAbsent(bindings, type, bound);
  }
  return enclosingType.params.every((p) => isAbsent(bindings, type, p));
}

/**
 * Binds the type parameter `param` to `type`, or widens its existing binding. In the result, `fits` says whether the
 * types are compatible, and `wasBound` whether `param` already had a binding.
 */
function bindTo(unifier: Unifier, type: CelType, param: CelType): { fits: boolean; wasBound: boolean } {
  if (isSameType(type, param)) return { fits: true, wasBound: true };
  const { bindings } = unifier;
  const bound = bindings.get(param.name);
  if (bound) {
    if (isSameType(type, bound)) return { fits: true, wasBound: true };
    if (!isAssignable(unifier, type, bound)) return { fits: false, wasBound: true };
    const general = mostGeneral(type, bound);
    if (isAbsent(bindings, param, general)) unifier.bind(param.name, general);
    return { fits: true, wasBound: true };
  }
  if (!isAbsent(bindings, param, type)) return { fits: false, wasBound: false };
  unifier.bind(param.name, type);
  return { fits: true, wasBound: false };
}

const isNullable = (type: CelType): boolean =>
  ["opaque", "struct", "any", "duration", "timestamp", "null"].includes(type.kind);

/** Whether two types are compatible. As a side effect, binds their type parameters in `unifier`. */
function isAssignable(unifier: Unifier, a: CelType, b: CelType): boolean {
  if (b.kind === "param") {
    const { fits, wasBound } = bindTo(unifier, a, b);
    if (fits || wasBound) return fits;
  }
  if (a.kind === "param") return bindTo(unifier, b, a).fits;
  if (isDynOrError(a) || isDynOrError(b)) return true;
  if (a.kind === "null") return isNullable(b);
  if (b.kind === "null") return isNullable(a);
  if (a.kind !== b.kind) return false;
  if (a.kind === "type") return true;
  if (a.name !== b.name || a.params.length !== b.params.length) return false;
  return a.params.every((type, i) => isAssignable(unifier, type, b.params[i]));
}
