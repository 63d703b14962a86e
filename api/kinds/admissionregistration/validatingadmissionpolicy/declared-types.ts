/**
 * The CEL types of built-in objects, from their schemas. Sources: apiserver pkg/cel/common/schemas.go SchemaDeclType,
 * over the OpenAPI definitions of kube-openapi.
 */

import { type CelType, DYN, INT, listType, mapType, STRING, simpleType, structType } from "../../../cel/types.js";
import { escapeName } from "../../apiextensions/rules/escape.js";
import { type DeclType, declaredType } from "../../apiextensions/rules/types.js";
import { OBJECT_META, requireStructFact } from "../../schema/index.js";
import type { KindSchema } from "../../schema/schema.js";
import type { GoScalar, GoSpecial, TypeRef } from "../../schema/types.js";

/**
 * Wraps a CEL type as a DeclType whose size bounds are zero. The bounds are used only to estimate costs, and the cost
 * of policy expressions is not estimated.
 */
const withoutSizes = (type: CelType): DeclType => ({ type, maxElements: 0, minSize: 0 });

const OBJECT = structType("object");
const TEXT = withoutSizes(STRING);
const TIME = withoutSizes(simpleType("timestamp"));
/** An object without known fields. */
const EMPTY_OBJECT: DeclType = { ...withoutSizes(OBJECT), fields: new Map() };

const SCALARS: Readonly<Partial<Record<GoScalar, DeclType>>> = {
  string: TEXT,
  bool: withoutSizes(simpleType("bool")),
  float64: withoutSizes(simpleType("double")),
  bytes: withoutSizes(simpleType("bytes")),
};

/**
 * The CEL types of special Go types. Quantities and free-form values are omitted, because expressions cannot read them
 * upstream either.
 */
const SPECIALS: Readonly<Partial<Record<GoSpecial, DeclType>>> = {
  Time: TIME,
  MicroTime: TIME,
  Duration: TEXT,
  IntOrString: withoutSizes(DYN),
  RawExtension: EMPTY_OBJECT,
  FieldsV1: EMPTY_OBJECT,
};

/** The CEL type of a Go struct, with lazily resolved fields. A recursive occurrence of a struct has no fields. */
class Struct implements DeclType {
  readonly type = OBJECT;
  readonly maxElements = 0;
  readonly minSize = 0;
  #fields: ReadonlyMap<string, DeclType> | undefined;

  constructor(
    private readonly name: string,
    /** The names of the enclosing structs. */
    private readonly outer: readonly string[] = [],
  ) {}

  get fields(): ReadonlyMap<string, DeclType> {
    this.#fields ??= new Map(
      requireStructFact(this.name).fields.flatMap(({ name, type }) => {
        const declared = toDeclType(type, [...this.outer, this.name]);
        const escaped = escapeName(name);
        return declared && escaped !== undefined ? [[escaped, declared] as const] : [];
      }),
    );
    return this.#fields;
  }
}

/** Converts a schema type to a CEL type, or returns undefined if expressions cannot read it. */
function toDeclType(ref: TypeRef, outer: readonly string[]): DeclType | undefined {
  switch (ref.k) {
    case "scalar":
      // All scalars that are not in the table are integers.
      return SCALARS[ref.name] ?? withoutSizes(INT);
    case "special":
      return SPECIALS[ref.name];
    case "struct":
      return outer.includes(ref.name) ? EMPTY_OBJECT : new Struct(ref.name, outer);
    default: {
      const element = toDeclType(ref.of, outer);
      if (!element) return undefined;
      const collectionType = ref.k === "list" ? listType(DYN) : mapType(STRING, DYN);
      return { ...withoutSizes(collectionType), element };
    }
  }
}

/** Returns the type of a kind's objects. */
export function declaredObjectType(schema: KindSchema): DeclType {
  if (schema.builtIn) return new Struct(schema.name);
  const customFields = schema.structural && declaredType(schema.structural, false)?.fields;
  const metadata = new Struct(OBJECT_META);
  return {
    ...EMPTY_OBJECT,
    fields: new Map([...(customFields ?? []), ["apiVersion", TEXT], ["kind", TEXT], ["metadata", metadata]]),
  };
}
