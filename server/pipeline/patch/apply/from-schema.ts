import type { Release } from "../../../../api/kinds/releases/types.js";
import {
  type CustomSchema,
  type KindSchema,
  memoizePerSchema,
  type Structural,
} from "../../../../api/kinds/schema/schema.js";
import {
  BOOLEAN,
  DEDUCED,
  type ListType,
  type MapType,
  type MergeType,
  NUMERIC,
  STRING,
  type StructField,
  typeOfStruct,
  UNTYPED,
  UNTYPED_ATOMIC,
  withoutGoNormalization,
} from "./types.js";

/** Returns the merge type of a kind's objects. It is compiled on first use and cached. */
export const getMergeType = (schema: KindSchema, release?: Release): MergeType =>
  schema.builtIn ? typeOfStruct(schema.name, release) : typeOfCustom(schema);

/**
 * Compiles a custom resource's merge type. Without a schema, types are deduced from the values. Source: managedfields
 * TypeConverter over the definition's OpenAPI v3, kube-openapi schemaconv.
 */
const typeOfCustom = memoizePerSchema(({ structural }: CustomSchema): MergeType => {
  if (!structural) return DEDUCED;
  const type = typeOfNode(structural, false);
  return type.map ? { ...type, map: withTypeMeta(type.map) } : type;
});

const withTypeMeta = (map: MapType): MapType => ({
  ...map,
  fields: new Map<string, StructField>([
    ...map.fields,
    ["apiVersion", { name: "apiVersion", type: STRING }],
    ["kind", { name: "kind", type: STRING }],
    [
      "metadata",
      {
        name: "metadata",
        type: withoutGoNormalization(typeOfStruct("io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta")),
      },
    ],
  ]),
});

/** Converts a schema node to a merge type. `x-kubernetes-preserve-unknown-fields` is inherited by descendants. */
function typeOfNode(node: Structural, parentPreservesUnknown: boolean): MergeType {
  const { props } = node;
  const preservesUnknown = parentPreservesUnknown || props["x-kubernetes-preserve-unknown-fields"] === true;
  switch (props.type) {
    case "object": {
      const map = toMapType(node, preservesUnknown);
      return { map: props["x-kubernetes-embedded-resource"] ? withTypeMeta(map) : map };
    }
    case "array":
      return { list: toListType(node, preservesUnknown) };
    case "integer":
    case "number":
      return NUMERIC;
    case "boolean":
      return BOOLEAN;
    case "string":
      return props.format && props.format !== "byte" ? UNTYPED : STRING;
    default:
      return { scalar: "untyped", list: toListType(node, preservesUnknown), map: toMapType(node, preservesUnknown) };
  }
}

function toMapType({ props, properties, additional }: Structural, preservesUnknown: boolean): MapType {
  const fields = new Map<string, StructField>();
  for (const [name, member] of properties)
    fields.set(name, { name, type: typeOfNode(member, preservesUnknown), default: member.props.default });
  let itemType: MergeType | undefined;
  if (typeof additional === "object") itemType = typeOfNode(additional, preservesUnknown);
  else {
    // Without `additionalProperties`, any key is allowed if unknown fields are preserved or no field is declared.
    const isImplicitlyOpen = props.additionalProperties === undefined && (preservesUnknown || fields.size === 0);
    if (additional || isImplicitlyOpen) itemType = DEDUCED;
  }
  return { atomic: props["x-kubernetes-map-type"] === "atomic", fields, elementType: itemType };
}

function toListType({ props, items }: Structural, preservesUnknown: boolean): ListType {
  const kind = props["x-kubernetes-list-type"];
  return {
    atomic: kind !== "set" && kind !== "map",
    keys: kind === "map" ? (props["x-kubernetes-list-map-keys"] ?? []) : [],
    elementType: items ? typeOfNode(items, preservesUnknown) : UNTYPED_ATOMIC,
  };
}
