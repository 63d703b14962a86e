/** Merges the documents of aggregated APIs into the server's own. Source: kube-openapi pkg/aggregator. */
import { isDeepStrictEqual } from "node:util";
import type { OpenApiDocument } from "./model.js";

type OpenApiSection = Record<string, OpenApiDocument>;

const GVK_EXTENSION = "x-kubernetes-group-version-kind";
const DEFINITIONS = "#/definitions/";
const PARAMETERS = "#/parameters/";

/** Returns a deep copy of the value, with each `$ref` replaced by the result of `visit`. */
function mapRefs<T>(value: T, visit: (ref: string) => string): T {
  if (Array.isArray(value)) return value.map((item) => mapRefs(item, visit)) as T;
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [
      name,
      name === "$ref" && typeof item === "string" ? visit(item) : mapRefs(item, visit),
    ]),
  ) as T;
}

/**
 * Returns the paths that start with `prefix`, and all definitions and parameters that they refer to, directly or
 * indirectly.
 */
function filterByPrefix(
  spec: OpenApiDocument,
  prefix: string,
): { readonly paths: OpenApiSection; readonly definitions: OpenApiSection; readonly parameters: OpenApiSection } {
  const {
    paths = {},
    definitions = {},
    parameters = {},
  } = spec as { paths?: OpenApiSection; definitions?: OpenApiSection; parameters?: OpenApiSection };
  const matchingPaths = Object.fromEntries(Object.entries(paths).filter(([path]) => path.startsWith(prefix)));

  const usedDefinitions: OpenApiSection = {};
  const usedParameters: OpenApiSection = {};
  const unscanned: unknown[] = [matchingPaths];
  const markUsed = (name: string, available: OpenApiSection, used: OpenApiSection): void => {
    if (!available[name] || used[name]) return;
    used[name] = available[name];
    unscanned.push(available[name]);
  };
  const visitRef = (ref: string): string => {
    if (ref.startsWith(DEFINITIONS)) markUsed(ref.slice(DEFINITIONS.length), definitions, usedDefinitions);
    else if (ref.startsWith(PARAMETERS)) markUsed(ref.slice(PARAMETERS.length), parameters, usedParameters);
    return ref;
  };

  // `mapRefs` is used here only to visit the references. Its result is discarded.
  while (unscanned.length > 0) mapRefs(unscanned.pop(), visitRef);
  return { paths: matchingPaths, definitions: usedDefinitions, parameters: usedParameters };
}

const equalIgnoringKinds = (
  { [GVK_EXTENSION]: _, ...a }: OpenApiDocument,
  { [GVK_EXTENSION]: __, ...b }: OpenApiDocument,
): boolean => isDeepStrictEqual(a, b);

/**
 * Picks a new name (`NAME_v2`, `NAME_v3`, …) for each added definition that conflicts with a current one. Returns the
 * new names by old name.
 */
function chooseNames(current: OpenApiSection, added: OpenApiSection): ReadonlyMap<string, string> {
  const names = new Map<string, string>();
  for (const [name, definition] of Object.entries(added)) {
    const isTaken = (newName: string): boolean =>
      current[newName] !== undefined && !equalIgnoringKinds(current[newName], definition);
    if (!isTaken(name)) continue;

    let version = 2;
    while (isTaken(`${name}_v${version}`) || added[`${name}_v${version}`]) version++;
    names.set(name, `${name}_v${version}`);
  }
  return names;
}

/** Adds definitions under their new names. Identical definitions are merged, and list the kinds of both. */
function mergeSection(
  current: OpenApiSection,
  added: OpenApiSection,
  names: ReadonlyMap<string, string>,
): OpenApiSection {
  const merged = { ...current };
  for (const [name, definition] of Object.entries(added)) {
    const newName = names.get(name) ?? name;
    const existing = merged[newName];
    const kinds = [...((existing?.[GVK_EXTENSION] as object[] | undefined) ?? [])];
    for (const kind of (definition[GVK_EXTENSION] as object[] | undefined) ?? [])
      if (!kinds.some((known) => isDeepStrictEqual(known, kind))) kinds.push(kind);
    merged[newName] = { ...(existing ?? definition), ...(kinds.length > 0 ? { [GVK_EXTENSION]: kinds } : {}) };
  }
  return merged;
}

/** Merges in the other document's paths that start with `prefix`. Existing paths take precedence. */
export function mergeDocuments(local: OpenApiDocument, other: OpenApiDocument, prefix: string): OpenApiDocument {
  const incoming = filterByPrefix(other, prefix);
  const {
    paths,
    definitions,
    parameters = {},
  } = local as { paths: OpenApiSection; definitions: OpenApiSection; parameters?: OpenApiSection };
  const names = {
    [DEFINITIONS]: chooseNames(definitions, incoming.definitions),
    [PARAMETERS]: chooseNames(parameters, incoming.parameters),
  };
  const renameRef = (ref: string): string => {
    const refPrefix = ref.startsWith(PARAMETERS) ? PARAMETERS : DEFINITIONS;
    const name = names[refPrefix].get(ref.slice(refPrefix.length));
    return name === undefined ? ref : refPrefix + name;
  };
  const hasParameters = Object.keys(parameters).length > 0 || Object.keys(incoming.parameters).length > 0;
  return {
    ...local,
    paths: { ...mapRefs(incoming.paths, renameRef), ...paths },
    definitions: mergeSection(definitions, mapRefs(incoming.definitions, renameRef), names[DEFINITIONS]),
    ...(hasParameters
      ? { parameters: mergeSection(parameters, mapRefs(incoming.parameters, renameRef), names[PARAMETERS]) }
      : {}),
  };
}
