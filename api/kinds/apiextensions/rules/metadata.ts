/** The fields that CEL rules can read on every resource, whether or not its schema declares them. */

import { memoizePerSchema, type Structural } from "../../schema/schema.js";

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

const IMPLICIT_FIELDS: readonly (readonly [path: readonly string[], type: string])[] = [
  [["kind"], "string"],
  [["apiVersion"], "string"],
  [["metadata"], "object"],
  [["metadata", "name"], "string"],
  [["metadata", "generateName"], "string"],
];

const typeAt = (schema: Structural, path: readonly string[]): string | undefined =>
  path.reduce<Structural | undefined>((node, name) => node?.properties.get(name), schema)?.props.type;

/** Source: apiextensions-apiserver pkg/apiserver/schema/cel/model/schemas.go WithTypeAndObjectMeta. */
export const withObjectMeta = memoizePerSchema((schema: Structural): Structural => {
  if (IMPLICIT_FIELDS.every(([path, type]) => typeAt(schema, path) === type)) return schema;
  const implicit = {
    kind: STRING_NODE,
    apiVersion: STRING_NODE,
    metadata: createMetadata(schema.properties.get("metadata")),
  };
  return { ...schema, properties: new Map([...schema.properties, ...Object.entries(implicit)]) };
});
