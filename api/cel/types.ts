/** Defines CEL types and their formatting. Source: cel-go common/types/types.go, checker/format.go. */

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
