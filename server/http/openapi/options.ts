import { fieldsOf } from "../../../api/kinds/schema/index.js";
import type { Param } from "./model.js";

/** Looks up the description of parameter `name` of an options type, such as `ListOptions`. */
export type ParamDescriptionLookup = (options: string, name: string) => string | undefined;

/**
 * Query parameters of the verbs, by options type: the fields of metav1's options, except for structs and TypeMeta.
 * Source: apimachinery pkg/apis/meta/v1/types.go.
 */
const META_OPTIONS = {
  ListOptions: {
    string: ["continue", "fieldSelector", "labelSelector", "resourceVersion", "resourceVersionMatch", "shardSelector"],
    integer: ["limit", "timeoutSeconds"],
    boolean: ["allowWatchBookmarks", "sendInitialEvents", "watch"],
  },
  CreateOptions: { string: ["dryRun", "fieldManager", "fieldValidation"], integer: [], boolean: [] },
  UpdateOptions: { string: ["dryRun", "fieldManager", "fieldValidation"], integer: [], boolean: [] },
  PatchOptions: { string: ["dryRun", "fieldManager", "fieldValidation"], integer: [], boolean: ["force"] },
  DeleteOptions: {
    string: ["dryRun", "propagationPolicy"],
    integer: ["gracePeriodSeconds"],
    boolean: ["ignoreStoreReadErrorWithClusterBreakingPotential", "orphanDependents"],
  },
} as const;

/** Returns the query parameters of a metav1 options type, omitting those named in `except`. */
export function metaParams(
  options: keyof typeof META_OPTIONS,
  text: ParamDescriptionLookup,
  except: readonly string[] = [],
): Param[] {
  const params: Param[] = [];
  for (const type of ["string", "integer", "boolean"] as const) {
    for (const name of META_OPTIONS[options][type]) {
      if (!except.includes(name)) params.push({ name, in: "query", type, description: text(options, name) });
    }
  }
  return params;
}

function paramTypeOf(goType: string): Param["type"] {
  if (goType === "string") return "string";
  return goType === "bool" ? "boolean" : "integer";
}

/**
 * Builds the query parameters of a connect or log request from its options type, such as
 * `io.k8s.api.core.v1.PodExecOptions`. A list field becomes a repeated parameter. Struct and time fields are omitted,
 * as in upstream's installer.AddObjectParams.
 */
export function objectParams(schema: string, text: ParamDescriptionLookup): Param[] {
  const optionsName = schema.slice(schema.lastIndexOf(".") + 1);
  const params: Param[] = [];
  for (const [name, field] of fieldsOf(schema)) {
    if (field.inlineOf) continue;
    const type = field.type.k === "list" ? field.type.of : field.type;
    if (type.k !== "scalar") continue;
    params.push({ name, in: "query", type: paramTypeOf(type.name), description: text(optionsName, name) });
  }
  return params;
}

/** The parameter `pretty` of every route that returns an object. */
export const prettyParam = (text: ParamDescriptionLookup): Param => ({
  name: "pretty",
  in: "query",
  type: "string",
  description: text("request", "pretty"),
});

export const pathParam = (name: string, description: string | undefined): Param => ({
  name,
  in: "path",
  type: "string",
  description,
});
