/** Merges the documents of aggregated APIs into the server's own. Source: kube-openapi pkg/aggregator. */
import { isDeepStrictEqual } from "node:util";
import type { OpenApiDocument } from "./model.js";

type OpenApiSection = Record<string, OpenApiDocument>;

const KINDS = "x-kubernetes-group-version-kind";
const DEFINITIONS = "#/definitions/";
const PARAMETERS = "#/parameters/";

/** A copy of the value in which `visit` replaces each reference. */
function withRefs<T>(value: T, visit: (ref: string) => string): T {
  if (Array.isArray(value)) return value.map((item) => withRefs(item, visit)) as T;
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [
      name,
      name === "$ref" && typeof item === "string" ? visit(item) : withRefs(item, visit),
    ]),
  ) as T;
}

/** The paths with a prefix, and the definitions that they refer to. */
function filterByPrefix(
  spec: OpenApiDocument,
  prefix: string,
): { readonly paths: OpenApiSection; readonly definitions: OpenApiSection; readonly parameters: OpenApiSection } {
  const {
    paths = {},
    definitions = {},
    parameters = {},
  } = spec as { paths?: OpenApiSection; definitions?: OpenApiSection; parameters?: OpenApiSection };
  const kept = Object.fromEntries(Object.entries(paths).filter(([path]) => path.startsWith(prefix)));
  const used = { [DEFINITIONS]: {} as OpenApiSection, [PARAMETERS]: {} as OpenApiSection };
  const pending: unknown[] = [kept];
  const visit = (ref: string): string => {
    for (const [start, from] of [
      [DEFINITIONS, definitions],
      [PARAMETERS, parameters],
    ] as const) {
      const name = ref.slice(start.length);
      if (!ref.startsWith(start) || !from[name] || used[start][name]) continue;
      used[start][name] = from[name];
      pending.push(from[name]);
    }
    return ref;
  };
  while (pending.length > 0) withRefs(pending.pop(), visit);
  return { paths: kept, definitions: used[DEFINITIONS], parameters: used[PARAMETERS] };
}

const isSame = ({ [KINDS]: _, ...a }: OpenApiDocument, { [KINDS]: __, ...b }: OpenApiDocument): boolean =>
  isDeepStrictEqual(a, b);

/** Renames conflicting definitions to `NAME_v2` and so on. */
function chooseNames(known: OpenApiSection, added: OpenApiSection): ReadonlyMap<string, string> {
  const names = new Map<string, string>();
  for (const [name, definition] of Object.entries(added)) {
    const isTaken = (as: string): boolean => known[as] !== undefined && !isSame(known[as], definition);
    let next = name;
    for (let i = 2; isTaken(next) || (next !== name && added[next]); i++) next = `${name}_v${i}`;
    if (next !== name) names.set(name, next);
  }
  return names;
}

/** Adds definitions under their new names. Identical definitions are merged, and list the kinds of both. */
function add(known: OpenApiSection, added: OpenApiSection, names: ReadonlyMap<string, string>): OpenApiSection {
  const all = { ...known };
  for (const [name, definition] of Object.entries(added)) {
    const as = names.get(name) ?? name;
    const existing = all[as];
    const kinds = [...((existing?.[KINDS] as object[] | undefined) ?? [])];
    for (const kind of (definition[KINDS] as object[] | undefined) ?? [])
      if (!kinds.some((known) => isDeepStrictEqual(known, kind))) kinds.push(kind);
    all[as] = { ...(existing ?? definition), ...(kinds.length > 0 ? { [KINDS]: kinds } : {}) };
  }
  return all;
}

/** Merges in the other document's paths that start with `prefix`. Existing paths take precedence. */
export function mergeDocuments(own: OpenApiDocument, other: OpenApiDocument, prefix: string): OpenApiDocument {
  const found = filterByPrefix(other, prefix);
  const {
    paths,
    definitions,
    parameters = {},
  } = own as { paths: OpenApiSection; definitions: OpenApiSection; parameters?: OpenApiSection };
  const names = {
    [DEFINITIONS]: chooseNames(definitions, found.definitions),
    [PARAMETERS]: chooseNames(parameters, found.parameters),
  };
  const visit = (ref: string): string => {
    const start = ref.startsWith(PARAMETERS) ? PARAMETERS : DEFINITIONS;
    const name = names[start].get(ref.slice(start.length));
    return name === undefined ? ref : start + name;
  };
  return {
    ...own,
    paths: { ...withRefs(found.paths, visit), ...paths },
    definitions: add(definitions, withRefs(found.definitions, visit), names[DEFINITIONS]),
    ...(Object.keys(parameters).length + Object.keys(found.parameters).length > 0
      ? { parameters: add(parameters, withRefs(found.parameters, visit), names[PARAMETERS]) }
      : {}),
  };
}
