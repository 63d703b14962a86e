// Combines the API types of several Kubernetes versions into one schema.
import { isDeepStrictEqual } from "node:util";

/** Merges two ordered lists. An item that only `newer` has is inserted after its predecessor there. */
export function mergeOrdered(older, newer, keyOf) {
  const merged = [...older];
  let position = 0;
  for (const item of newer) {
    const index = merged.findIndex((candidate) => keyOf(candidate) === keyOf(item));
    if (index < 0) merged.splice(position++, 0, item);
    else position = index + 1;
  }
  return merged;
}

/**
 * Returns the structs and fields of all versions. Each field keeps its oldest definition, so that the library's public
 * types stay compatible.
 */
export function mergeStructs(versions) {
  const merged = {};
  for (const [name, struct] of versions.flatMap(({ structs }) => Object.entries(structs))) {
    // Go always serializes a struct that is not a pointer, but versions without the field must not return it
    const optional = (field) => (field.type.k === "struct" ? { ...field, pointer: true } : field);
    merged[name] = merged[name]
      ? { ...struct, fields: mergeOrdered(merged[name].fields, struct.fields.map(optional), (field) => field.name) }
      : struct;
  }
  return merged;
}

const mapValues = (object, map) => Object.fromEntries(Object.entries(object).map(([key, value]) => [key, map(value)]));

const DELETE_OPTIONS = "io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions";

/** Builds descriptions.json. api/kinds/schema/descriptions.ts documents its format. */
export function mergeDescriptions(versions, mergedStructs) {
  const texts = [...new Set(versions.flatMap(({ descriptions }) => descriptions.texts))];
  const indexes = new Map(texts.map((text, index) => [text, index]));
  const entries = versions.map(({ version, descriptions, structs, definitions }) => {
    const reindex = (index) => indexes.get(descriptions.texts[index]) ?? -1;
    const isInMergedSchema = (name, field) =>
      mergedStructs[name].fields.some((other) => isDeepStrictEqual(field, other));
    return [
      version,
      {
        definitions: mapValues(descriptions.definitions, ([text, fields]) => [
          reindex(text),
          mapValues(fields, reindex),
        ]),
        groupVersions: definitions[DELETE_OPTIONS]["x-kubernetes-group-version-kind"].map((gvk) => [
          gvk.group,
          gvk.version,
        ]),
        parameters: mapValues(descriptions.parameters, (parameters) => mapValues(parameters, reindex)),
        structs: Object.fromEntries(
          Object.entries(structs).filter(
            ([name, { fields }]) => !fields.every((field) => isInMergedSchema(name, field)),
          ),
        ),
      },
    ];
  });
  return { texts, versions: Object.fromEntries(entries) };
}
