import { memoizePerSchema } from "../../schema/schema.js";
import type { Structural } from "../structural.js";

const createNode = (type: string, properties: Readonly<Record<string, Structural>> = {}): Structural => ({
  props: { type },
  properties: new Map(Object.entries(properties)),
  additional: false,
  items: undefined,
});
const STRING_NODE = createNode("string");
const MAX_NAME_LENGTH = 253;

function createMetadata(declared: Structural | undefined): Structural {
  const nameNode = (field: string, limit: number): Structural => ({
    ...STRING_NODE,
    maxNameLength: Math.min(limit, declared?.properties.get(field)?.props.maxLength ?? limit),
  });
  // `generateName` must leave room for a generated suffix of at least one character.
  return createNode("object", {
    name: nameNode("name", MAX_NAME_LENGTH),
    generateName: nameNode("generateName", MAX_NAME_LENGTH - 1),
  });
}

/**
 * Adds apiVersion, kind, metadata.name and metadata.generateName to a schema. Rules can always read these fields, even
 * if the CRD does not declare them. Source: apiextensions-apiserver pkg/apiserver/schema/cel/model/schemas.go
 * WithTypeAndObjectMeta.
 */
export const withObjectMeta = memoizePerSchema((schema: Structural): Structural => {
  const typeOf = (parent: Structural | undefined, name: string): string | undefined =>
    parent?.properties.get(name)?.props.type;
  const metadata = schema.properties.get("metadata");
  const declaresAllFields =
    typeOf(schema, "kind") === "string" &&
    typeOf(schema, "apiVersion") === "string" &&
    metadata?.props.type === "object" &&
    typeOf(metadata, "name") === "string" &&
    typeOf(metadata, "generateName") === "string";
  if (declaresAllFields) return schema;
  return {
    ...schema,
    properties: new Map([
      ...schema.properties,
      ["kind", STRING_NODE],
      ["apiVersion", STRING_NODE],
      ["metadata", createMetadata(metadata)],
    ]),
  };
});
