/**
 * Derives CEL types from a schema, together with the maximum sizes of their values. The sizes are used to estimate a
 * rule's cost. Source: apiserver pkg/cel/common/schemas.go SchemaDeclType, pkg/cel/types.go, pkg/cel/limits.go.
 */

import type { SizeEstimator } from "../../../cel/cost/estimate.js";
import type { TypeProvider } from "../../../cel/symbols.js";
import { type CelType, DYN, INT, listType, mapType, STRING, simpleType, structType } from "../../../cel/types.js";
import { byteLength } from "../../../machinery/names.js";
import { memoizePerSchema, type Structural } from "../../schema/schema.js";
import { isPresent } from "../../validation/each.js";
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

/** The room in a request for the content of one value, between its quotes or brackets. */
const MAX_CONTENT_BYTES = MAX_REQUEST_BYTES - 2;
const MAX_CHARACTER_BYTES = 4;

export const isEmbedded = (node: Structural): boolean => node.props["x-kubernetes-embedded-resource"] === true;

/** Scales a limit of the schema, if there is one. A negative limit counts as 0. */
const limitOf = (limit: number | undefined, unit = 1): number | undefined =>
  limit === undefined ? undefined : Math.max(Number(limit), 0) * unit;

function longestChoice(choices: readonly unknown[] | undefined): number | undefined {
  if (!choices?.length) return undefined;
  return choices.reduce<number>(
    (max, choice) => (typeof choice === "string" ? Math.max(max, byteLength(choice)) : max),
    0,
  );
}

function textType({ props, maxNameLength }: Structural): DeclType {
  const { format = "", maxLength } = props;
  if (Object.hasOwn(TIMES, format)) return TIMES[format];
  if (format === "byte")
    return { type: simpleType("bytes"), maxElements: limitOf(maxLength) ?? MAX_CONTENT_BYTES, minSize: 2 };
  const maxElements = limitOf(maxLength, MAX_CHARACTER_BYTES) ?? longestChoice(props.enum) ?? MAX_CONTENT_BYTES;
  const declared = { type: STRING, maxElements, minSize: 2 };
  return maxNameLength === undefined
    ? declared
    : { ...declared, maxNameBytes: limitOf(maxNameLength, MAX_CHARACTER_BYTES) };
}

/** `overhead` is the number of bytes that an element needs besides its value. */
const COLLECTIONS = {
  list: { type: LIST, limit: "maxItems", overhead: 1 },
  map: { type: MAP, limit: "maxProperties", overhead: 6 },
} as const;

function collectionType(
  sort: keyof typeof COLLECTIONS,
  { props }: Structural,
  child: Structural | undefined,
): DeclType | undefined {
  const element = child && declaredType(child, isEmbedded(child));
  if (!element) return undefined;
  const { type, limit, overhead } = COLLECTIONS[sort];
  const maxElements = limitOf(props[limit]) ?? Math.floor(MAX_CONTENT_BYTES / (element.minSize + overhead));
  return { type, element, maxElements, minSize: 2 };
}

/** The JSON size of an object with only the properties that a request cannot leave out. */
function smallestObjectSize({ props, properties }: Structural): number {
  let size = "{}".length;
  for (const name of new Set(props.required)) {
    const child = properties.get(name);
    const declared = child && !isPresent(child.props.default) && declaredType(child, isEmbedded(child));
    if (declared) size += byteLength(`"${name}":,`) + declared.minSize;
  }
  return size;
}

function recordType(node: Structural): DeclType {
  const fields = new Map<string, DeclType>();
  for (const [name, child] of node.properties) {
    const spelling = escapeName(name);
    const declared = declaredType(child, isEmbedded(child));
    if (spelling !== undefined && declared) fields.set(spelling, declared);
  }
  return { type: OBJECT, fields, maxElements: 0, minSize: smallestObjectSize(node) };
}

const DERIVATIONS = new Map<string | undefined, (node: Structural) => DeclType | undefined>([
  ["boolean", () => BOOLEAN],
  ["integer", () => INTEGER],
  ["number", () => NUMBER],
  ["string", textType],
  ["array", (node) => collectionType("list", node, node.items)],
  [
    "object",
    (node) => (typeof node.additional === "object" ? collectionType("map", node, node.additional) : recordType(node)),
  ],
]);

const deriveType = memoizePerSchema((node: Structural): DeclType | undefined => {
  const { props } = node;
  if (!props["x-kubernetes-int-or-string"]) return DERIVATIONS.get(props.type)?.(node);
  return { type: DYN, maxElements: limitOf(props.maxLength, MAX_CHARACTER_BYTES) ?? MAX_CONTENT_BYTES, minSize: 1 };
});

/** Returns the type of a node's values, or undefined if CEL cannot access them. */
export const declaredType = (node: Structural, isResource: boolean): DeclType | undefined =>
  deriveType(isResource ? withObjectMeta(node) : node);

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
