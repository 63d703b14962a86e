/**
 * A kind's schema. Decoders and other compiled forms are built on first use and cached per schema; those of built-in
 * kinds are shared by all clusters.
 */
import { memoize } from "../../machinery/memoize.js";
import type { JSONSchemaProps } from "./api/apiextensions.v1.js";

/** The schema of a built-in kind: a struct in `facts.json`. All clusters of the process share it. */
export interface BuiltInSchema {
  readonly builtIn: true;
  /** The definition name in OpenAPI: `io.k8s.api.core.v1.Pod`. */
  readonly name: string;
}

/** The schema of one CRD version. A CRD update creates a new schema, which frees the data cached for the old one. */
export interface CustomSchema {
  readonly builtIn: false;
  /** The definition name in OpenAPI: `com.example.stable.v1.CronTab`. */
  readonly name: string;
  /** The parsed schema. It is absent if the CRD preserves all unknown fields. */
  readonly structural?: Structural;
  /** A hash of all that the CRD says about this version, including its names and subresources. */
  readonly digest?: string;
}

/**
 * The schema of a kind's objects. Code that compiles a schema keeps the result with the schema: see `memoizePerSchema`.
 */
export type KindSchema = BuiltInSchema | CustomSchema;

const builtInSchemas = new Map<string, BuiltInSchema>();

/**
 * Returns the shared schema of a built-in struct. Its data is loaded lazily, so unused kinds cost nothing at startup.
 */
export function builtInSchema(name: string): BuiltInSchema {
  let schema = builtInSchemas.get(name);
  if (!schema) {
    schema = { builtIn: true, name };
    builtInSchemas.set(name, schema);
  }
  return schema;
}

/** Memoizes a function per schema or schema node, without keeping the schema alive. */
export const memoizePerSchema = <S extends object, T>(compile: (schema: S) => T): ((schema: S) => T) =>
  memoize(compile, new WeakMap());

/**
 * A node of a custom resource's schema tree. Pruning, defaulting, validation, apply and CEL all walk this tree, and
 * cache compiled data per node. Source: apiextensions-apiserver pkg/apiserver/schema/structural.go.
 */
export interface Structural {
  /**
   * The length limit of `metadata.name` or `metadata.generateName`. Set only on the nodes that `withObjectMeta` adds
   * for those fields.
   */
  readonly maxNameLength?: number;
  /** The node's schema as written in the CRD. */
  readonly props: JSONSchemaProps;
  readonly properties: ReadonlyMap<string, Structural>;
  /** For a map, the schema of its values, or a boolean that says whether undeclared fields are allowed. */
  readonly additional: Structural | boolean;
  /** The item schema, if the node is a list. */
  readonly items: Structural | undefined;
}
