import { compiled } from "../../schema/schema.js";
import type { Structural } from "../structural.js";

const node = (type: string, properties: Readonly<Record<string, Structural>> = {}): Structural => ({
  props: { type },
  properties: new Map(Object.entries(properties)),
  additional: false,
  items: undefined,
});
const TEXT = node("string");
const METADATA = node("object", { name: TEXT, generateName: TEXT });

/**
 * Adds apiVersion, kind, metadata.name and metadata.generateName to a schema. Rules can always read these fields, even
 * if the CRD does not declare them. Source: apiextensions-apiserver pkg/apiserver/schema/cel/model/schemas.go
 * WithTypeAndObjectMeta.
 */
export const withObjectMeta = compiled((schema: Structural): Structural => {
  const typeOf = (of: Structural | undefined, name: string): string | undefined => of?.properties.get(name)?.props.type;
  const metadata = schema.properties.get("metadata");
  const isComplete =
    typeOf(schema, "kind") === "string" &&
    typeOf(schema, "apiVersion") === "string" &&
    metadata?.props.type === "object" &&
    typeOf(metadata, "name") === "string" &&
    typeOf(metadata, "generateName") === "string";
  return isComplete
    ? schema
    : {
        ...schema,
        properties: new Map([...schema.properties, ["kind", TEXT], ["apiVersion", TEXT], ["metadata", METADATA]]),
      };
});
