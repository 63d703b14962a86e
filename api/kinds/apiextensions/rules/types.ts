/**
 * Derives CEL types from a schema, together with the maximum sizes of their values. The sizes are used to estimate a
 * rule's cost. Source: apiserver pkg/cel/common/schemas.go SchemaDeclType, pkg/cel/types.go, pkg/cel/limits.go.
 */

import type { TypeProvider } from "../../../cel/checker.js";
import type { SizeEstimator } from "../../../cel/cost/estimate.js";
import { type CelType, DYN, INT, listType, mapType, STRING, simpleType, structType } from "../../../cel/types.js";
import { memoizePerSchema } from "../../schema/schema.js";
import type { Structural } from "../structural.js";
import { escapeName, isReserved } from "./escape.js";
import { withObjectMeta } from "./metadata.js";

/** The largest request, in bytes. Source: apiserver pkg/apis/cel/config.go. */
export const MAX_REQUEST_BYTES = 3 * 1024 * 1024;

/** A CEL type with the size bounds that cost estimation needs. */
export interface DeclType {
  /**
   * The CEL type. For objects, maps and lists, this is only a generic type: the exact type depends on the value's path,
   * and comes from `TypeNames`.
   */
  readonly type: CelType;
  /** Only for objects: the properties, by their names in CEL. */
  readonly fields?: ReadonlyMap<string, DeclType>;
  /** The element type of a list, or the value type of a map. */
  readonly element?: DeclType;
  /** The maximum number of items, entries or bytes. */
  readonly maxElements: number;
  /**
   * For `metadata.name` and `generateName`: a tighter size limit, which replaces `maxElements` if `hasNameLengthLimit`
   * is set.
   */
  readonly maxNameBytes?: number;
  /** The minimum size as JSON, in bytes. */
  readonly minSize: number;
}

const OBJECT = structType("object");
const LIST = listType(DYN);
const MAP = mapType(STRING, DYN);
const BOOLEAN: DeclType = { type: simpleType("bool"), maxElements: 0, minSize: 4 };
const NUMBER: DeclType = { type: simpleType("double"), maxElements: 0, minSize: 1 };
const INTEGER: DeclType = { type: INT, maxElements: 0, minSize: 1 };
const MAP_KEY: DeclType = { type: STRING, maxElements: 0, minSize: 2 };

/** String formats that map to CEL time types. Their sizes include the JSON quotes. */
const TIMES: Readonly<Record<string, DeclType>> = {
  duration: { type: simpleType("duration"), maxElements: 32, minSize: 3 },
  date: { type: simpleType("timestamp"), maxElements: 12, minSize: 12 },
  "date-time": { type: simpleType("timestamp"), maxElements: 32, minSize: 21 },
};

/** The size of a string that fills a request, without its two quotes. */
const MAX_STRING_BYTES = MAX_REQUEST_BYTES - 2;
const atLeastZero = (n: number): number => Math.max(0, n);
/** Converts `maxLength` from characters to bytes, assuming four bytes per character. */
const maxBytes = (maxLength: number | undefined): number =>
  maxLength === undefined ? MAX_STRING_BYTES : atLeastZero(maxLength) * 4;

function stringType({ format, maxLength, enum: values }: Structural["props"]): DeclType {
  if (format !== undefined && Object.hasOwn(TIMES, format)) return TIMES[format];
  if (format === "byte")
    return {
      type: simpleType("bytes"),
      maxElements: maxLength === undefined ? MAX_STRING_BYTES : atLeastZero(maxLength),
      minSize: 2,
    };
  if (maxLength === undefined && values?.length) {
    const enumSizes = values.map((value) => (typeof value === "string" ? Buffer.byteLength(value) : 0));
    return { type: STRING, maxElements: Math.max(0, ...enumSizes), minSize: 2 };
  }
  return { type: STRING, maxElements: maxBytes(maxLength), minSize: 2 };
}

function objectType(node: Structural): DeclType {
  const required = new Set(node.props.required);
  const fields = new Map<string, DeclType>();
  // Two bytes for the braces. Each required property adds four: two quotes, a colon and a comma.
  let minSize = 2;
  for (const [name, property] of node.properties) {
    const declared = declaredType(property, isEmbedded(property));
    if (!declared) continue;
    const escaped = escapeName(name);
    if (escaped !== undefined) fields.set(escaped, declared);
    // Count only required properties without a default, because a request can omit all others.
    if (required.has(name) && property.props.default == null) minSize += Buffer.byteLength(name) + declared.minSize + 4;
  }
  return { type: OBJECT, fields, maxElements: 0, minSize };
}

export const isEmbedded = (node: Structural): boolean => node.props["x-kubernetes-embedded-resource"] === true;

/**
 * Returns a node's CEL type, or undefined if expressions cannot read it. `isResource` is true at the root of a custom
 * or embedded resource.
 */
export const declaredType = (node: Structural, isResource: boolean): DeclType | undefined =>
  (isResource ? typeOfResource : typeOfValue)(node);
const typeOfResource = memoizePerSchema((node: Structural) => buildDeclType(node, true));
const typeOfValue = memoizePerSchema((node: Structural) => buildDeclType(node, false));

/** Returns the schema's limit for a list or map, or else the number of entries that fit in the largest request. */
function maxEntries(declaredLimit: number | undefined, minEntryBytes: number): number {
  if (declaredLimit !== undefined) return atLeastZero(declaredLimit);
  // Allow two bytes for the brackets or braces.
  return Math.floor((MAX_REQUEST_BYTES - 2) / minEntryBytes);
}

function buildDeclType(schema: Structural, isResource: boolean): DeclType | undefined {
  const { props } = schema;
  if (props["x-kubernetes-int-or-string"]) return { type: DYN, maxElements: maxBytes(props.maxLength), minSize: 1 };
  const node = isResource ? withObjectMeta(schema) : schema;
  switch (props.type) {
    case "array": {
      const element = node.items && declaredType(node.items, isEmbedded(node.items));
      if (!element) return undefined;
      // Each item needs one more byte for its comma.
      const maxElements = maxEntries(props.maxItems, element.minSize + 1);
      return { type: LIST, element, maxElements, minSize: 2 };
    }
    case "object": {
      if (typeof node.additional === "boolean") return objectType(node);
      const element = declaredType(node.additional, isEmbedded(node.additional));
      if (!element) return undefined;
      // Each entry needs six more bytes: two quotes, a colon, a comma and a two-character key.
      const maxElements = maxEntries(props.maxProperties, element.minSize + 6);
      return { type: MAP, element, maxElements, minSize: 2 };
    }
    case "string":
      return node.maxNameLength !== undefined
        ? { ...stringType(props), maxNameBytes: maxBytes(node.maxNameLength) }
        : stringType(props);
    case "boolean":
      return BOOLEAN;
    case "number":
      return NUMBER;
    case "integer":
      return INTEGER;
    default:
      return undefined;
  }
}

/** Follows one step of a path, which is a field's name, `@items`, `@values` or `@keys`. */
function childType(parent: DeclType | undefined, step: string): DeclType | undefined {
  if (step === "@items" || step === "@values") return parent?.element;
  if (step === "@keys") return parent?.type.kind === "map" ? MAP_KEY : undefined;
  return parent?.fields?.get(step);
}

/**
 * Returns a function that looks up the maximum size of the value at a path. A path starts with the variable's name,
 * which is ignored.
 */
export const createSizeLookup =
  (declared: DeclType, hasNameLengthLimit = false): SizeEstimator =>
  ([, ...steps]) => {
    let typeAtPath: DeclType | undefined = declared;
    for (const step of steps) typeAtPath = childType(typeAtPath, step);
    return (hasNameLengthLimit ? typeAtPath?.maxNameBytes : undefined) ?? typeAtPath?.maxElements;
  };

/** Names object types by their path. Types are registered lazily, as rules refer to them. */
export class TypeNames {
  private readonly objectTypes = new Map<string, DeclType>();

  /** Returns the type of the value at a path. */
  typeAtPath(path: string, declared: DeclType): CelType {
    const { element, fields } = declared;
    if (fields) {
      this.objectTypes.set(path, declared);
      return structType(path);
    }
    if (!element) return declared.type;
    return declared.type.kind === "list"
      ? listType(this.typeAtPath(`${path}.@idx`, element))
      : mapType(STRING, this.typeAtPath(`${path}.@elem`, element));
  }

  readonly provider: TypeProvider = (name) => {
    const fields = this.objectTypes.get(name)?.fields;
    if (!fields) return undefined;
    return {
      field: (field) => {
        // `self.namespace` means the same as `self.__namespace__`.
        const key = !fields.has(field) && isReserved(field) ? `__${field}__` : field;
        const declared = fields.get(key);
        return declared && this.typeAtPath(`${name}.${key}`, declared);
      },
    };
  };
}
