/**
 * Compiles structured-merge-diff types from the generated schema. They describe list and map merge strategies, and
 * which fields Go omits or zero-fills. Source: kube-openapi schemaconv over the served OpenAPI.
 */

import { fieldInRelease } from "../../../../api/kinds/releases/changed-fields.js";
import { DEFAULT_RELEASE } from "../../../../api/kinds/releases/index.js";
import type { Release } from "../../../../api/kinds/releases/types.js";
import { structFact } from "../../../../api/kinds/schema/index.js";
import { memoizePerSchema } from "../../../../api/kinds/schema/schema.js";
import type { FieldFact, GoScalar, GoSpecial, TypeRef } from "../../../../api/kinds/schema/types.js";
import { timeOrNull } from "../../../../api/kinds/time.js";

export type MergeScalar = "string" | "numeric" | "boolean" | "untyped";

/** A type that allows a scalar, a list or a map. Free-form types allow all three. */
export interface MergeType {
  /** The name of the definition, if there is one, for errors. */
  readonly name?: string;
  readonly scalar?: MergeScalar;
  readonly list?: ListType;
  readonly map?: MapType;
  /** Whether this is a Go struct, whose fields are normalized by `normalize`. */
  readonly go?: true;
}

export interface ListType {
  /**
   * Whether the list is owned and replaced as a whole. Otherwise `keys` identify the items, or their values if there
   * are no keys (a set).
   */
  readonly atomic: boolean;
  readonly keys: readonly string[];
  readonly elementType: MergeType;
}

export interface MapType {
  readonly atomic: boolean;
  /** Declared fields; none in a free map. */
  readonly fields: ReadonlyMap<string, StructField>;
  /** The type of undeclared keys; undefined when they are not allowed. */
  readonly elementType?: MergeType;
  /** Fields that Go's JSON always contains, with their zero values. Only for Go structs. */
  readonly alwaysPresentFields?: readonly StructField[];
}

export interface StructField {
  readonly name: string;
  readonly type: MergeType;
  readonly default?: unknown;
  /**
   * Normalizes a field's value as Go would serialize it. Returns undefined if it is omitted, or the zero value if it is
   * always written. Set only for Go structs.
   */
  readonly normalize?: (value: unknown) => unknown;
}

/** The type of any value that is replaced as a whole. It is mutable only so that it can refer to itself. */
export const UNTYPED_ATOMIC: { -readonly [K in keyof MergeType]: MergeType[K] } = {
  name: "__untyped_atomic_",
  scalar: "untyped",
};
UNTYPED_ATOMIC.list = { atomic: true, keys: [], elementType: UNTYPED_ATOMIC };
UNTYPED_ATOMIC.map = { atomic: true, fields: new Map(), elementType: UNTYPED_ATOMIC };

const DEDUCED_TYPE: { -readonly [K in keyof MergeType]: MergeType[K] } = {
  name: "__untyped_deduced_",
  scalar: "untyped",
};
DEDUCED_TYPE.list = { atomic: true, keys: [], elementType: UNTYPED_ATOMIC };
DEDUCED_TYPE.map = { atomic: false, fields: new Map(), elementType: DEDUCED_TYPE };

/**
 * The type of schemaless values, such as custom resources without a schema. Maps merge key by key, and lists are
 * atomic.
 */
export const DEDUCED: MergeType = DEDUCED_TYPE;

export const STRING: MergeType = { scalar: "string" };
export const NUMERIC: MergeType = { scalar: "numeric" };
export const BOOLEAN: MergeType = { scalar: "boolean" };
export const UNTYPED: MergeType = { scalar: "untyped" };
const FREE_MAP: MergeType = { map: { atomic: false, fields: new Map(), elementType: DEDUCED } };

const SPECIALS: Readonly<Record<GoSpecial, MergeType>> = {
  Time: UNTYPED,
  MicroTime: UNTYPED,
  Duration: STRING,
  Quantity: UNTYPED,
  // The OpenAPI schema gives IntOrString no type. Its value is checked when the object is decoded instead.
  IntOrString: DEDUCED,
  RawExtension: UNTYPED_ATOMIC,
  FieldsV1: FREE_MAP,
  JSON: DEDUCED,
  JSONSchemaPropsOrBool: DEDUCED,
  JSONSchemaPropsOrArray: DEDUCED,
  JSONSchemaPropsOrStringArray: DEDUCED,
};

const getStructCache = memoizePerSchema((_release: Release) => new Map<string, MergeType>());

/**
 * Returns the merge type of a named struct. Compiled types are immutable and shared by a release's clusters. Throws for
 * an unknown name.
 */
export function typeOfStruct(struct: string, release = DEFAULT_RELEASE): MergeType {
  const structs = getStructCache(release);
  const cached = structs.get(struct);
  if (cached) return cached;
  const fact = structFact(struct);
  if (!fact) throw new Error(`no schema facts of ${struct}`);
  const fields = new Map<string, StructField>();
  const alwaysPresentFields: StructField[] = [];
  const map = {
    atomic: fact.mapType === "atomic",
    fields,
    elementType: fact.fields.length === 0 ? DEDUCED : undefined,
    alwaysPresentFields,
  };
  const type: MergeType = { name: struct, map, go: true };
  // Cache the type before compiling its fields, because types may be recursive.
  structs.set(struct, type);
  for (const declaredField of fact.fields) {
    const releaseField = fieldInRelease(release, struct, declaredField);
    const field: StructField = {
      name: releaseField.name,
      type: fieldType(releaseField, release),
      default: releaseField.default,
      normalize: createNormalizer(releaseField),
    };
    fields.set(releaseField.name, field);
    if (field.normalize?.(undefined) !== undefined) alwaysPresentFields.push(field);
  }
  return type;
}

function fieldType(field: FieldFact, release: Release): MergeType {
  const { type } = field;
  if (type.k === "list") {
    return { list: listType(type.of, field, release) };
  }
  if (type.k === "map") {
    return { map: { atomic: field.mapType === "atomic", fields: new Map(), elementType: refType(type.of, release) } };
  }
  if (type.k === "struct" && field.mapType) {
    const structType = typeOfStruct(type.name, release);
    let map: MapType | undefined;
    // Resolve lazily, because a recursive struct is still incomplete at this point.
    return {
      name: type.name,
      get map() {
        map ??= { ...(structType.map as MapType), atomic: field.mapType === "atomic" };
        return map;
      },
    };
  }
  return refType(type, release);
}

/** Derives a list's merge type from its list type or, failing that, its patch strategy. The default is atomic. */
function listType(itemType: TypeRef, field: FieldFact, release: Release): ListType {
  const item = refType(itemType, release);
  if (field.listType === "set") return { atomic: false, keys: [], elementType: item };
  if (field.listType === "map") return { atomic: false, keys: field.listMapKeys ?? [], elementType: item };
  if (field.listType === undefined && field.patchStrategy?.[0] === "merge")
    return { atomic: false, keys: field.patchMergeKey ? [field.patchMergeKey] : [], elementType: item };
  return { atomic: true, keys: [], elementType: item };
}

function refType(ref: TypeRef, release: Release): MergeType {
  switch (ref.k) {
    case "struct":
      return typeOfStruct(ref.name, release);
    case "list":
      return { list: { atomic: true, keys: [], elementType: refType(ref.of, release) } };
    case "map":
      return { map: { atomic: false, fields: new Map(), elementType: refType(ref.of, release) } };
    case "special":
      return SPECIALS[ref.name];
    case "scalar":
      if (ref.name === "string" || ref.name === "bytes") return STRING;
      return ref.name === "bool" ? BOOLEAN : NUMERIC;
  }
}

const EMPTY_STRUCT = Object.freeze({});
const identity = (value: unknown): unknown => value;

function isEmptyContainer(value: unknown): boolean {
  if (Array.isArray(value)) return value.length === 0;
  if (typeof value !== "object" || value === null) return false;
  for (const _ in value) return false;
  return true;
}

type GoFieldNormalizer = (value: unknown) => unknown;

/**
 * Normalizes a slice or map. Go omits an empty one if the field is `omitempty`, and otherwise writes a nil one as null.
 */
function collectionNormalizer(field: FieldFact): GoFieldNormalizer {
  if (!field.omitempty) return (value) => value ?? null;
  return (value) =>
    value === null || value === undefined || value === "" || isEmptyContainer(value) ? undefined : value;
}

function scalarNormalizer(field: FieldFact, zero: "" | false | 0): GoFieldNormalizer {
  if (field.omitempty) return (value) => (value === zero || value === null ? undefined : value);
  return (value) => value ?? zero;
}

function scalarZero(name: GoScalar): "" | false | 0 {
  if (name === "string") return "";
  return name === "bool" ? false : 0;
}

function specialNormalizer(name: GoSpecial): GoFieldNormalizer {
  switch (name) {
    case "Quantity":
      return (value) => value ?? "0";
    case "IntOrString":
      return (value) => value ?? 0;
    case "Duration":
      return (value) => value ?? "0s";
    case "Time":
    case "MicroTime":
      return (value) => timeOrNull(value as string | undefined);
    case "RawExtension":
      return (value) => value ?? null;
    default:
      return identity;
  }
}

/**
 * Returns a function that normalizes a field's value as Go's JSON encoder would. Source: structured-merge-diff
 * value/structreflect.go, which follows encoding/json.
 */
function createNormalizer(field: FieldFact): GoFieldNormalizer {
  const { type } = field;
  if (field.pointer) return field.omitempty ? (value) => value ?? undefined : (value) => value ?? null;
  if (type.k === "list" || type.k === "map" || (type.k === "scalar" && type.name === "bytes"))
    return collectionNormalizer(field);
  if (type.k === "scalar") return scalarNormalizer(field, scalarZero(type.name));
  if (field.omitzero) return (value) => (value === null || isEmptyContainer(value) ? undefined : value);
  if (type.k === "struct") return (value) => value ?? EMPTY_STRUCT;
  return specialNormalizer(type.name);
}

const baseTypes = new WeakMap<MergeType, MergeType>();

/**
 * Returns a copy of a type that does not add or omit zero values as Go does. It is used for applied configurations, in
 * which only the fields that the client wrote count.
 */
export function withoutGoNormalization(type: MergeType): MergeType {
  if (!type.map && !type.list) return type;
  const cached = baseTypes.get(type);
  if (cached) return cached;
  const result: { -readonly [K in keyof MergeType]: MergeType[K] } = { name: type.name, scalar: type.scalar };
  baseTypes.set(type, result);
  if (type.list) result.list = { ...type.list, elementType: withoutGoNormalization(type.list.elementType) };
  if (type.map) {
    const fields = new Map<string, StructField>();
    for (const field of type.map.fields.values())
      fields.set(field.name, { name: field.name, type: withoutGoNormalization(field.type), default: field.default });
    result.map = {
      atomic: type.map.atomic,
      fields,
      elementType: type.map.elementType && withoutGoNormalization(type.map.elementType),
    };
  }
  return result;
}
