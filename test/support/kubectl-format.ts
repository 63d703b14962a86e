/** Prints objects like `kubectl get`, in the formats that tests use. */
import type { Json } from "./http.js";
import type { CommandResult } from "./kubectl.js";

const succeeded = (stdout: string): CommandResult => ({ code: 0, stdout, stderr: "" });

function nameOf({ apiVersion, kind, metadata }: Json): string {
  const group = apiVersion.includes("/") ? `.${apiVersion.split("/")[0]}` : "";
  return `${kind.toLowerCase()}${group}/${metadata.name}`;
}

/** The values at a path such as `.items[*].metadata.name`; undefined if a list is too short. */
function valuesAt(object: Json, path: string): readonly Json[] | undefined {
  let values: Json[] = [object];
  for (const [, field, index] of path.matchAll(/\.([\w-]+)|\[(\d+|\*)\]/g)) {
    if (index !== undefined && index !== "*" && values.some((value) => value.length <= Number(index))) return undefined;
    values = values
      .flatMap((value) => (index === "*" ? value : [value?.[field ?? index]]))
      .filter((value) => value !== undefined && value !== null);
  }
  return values;
}

/** Undefined for formats that only kubectl supports. */
export function formatAsKubectl(object: Json, format: string): CommandResult | undefined {
  if (format === "json") return succeeded(JSON.stringify(object));
  if (format === "name") return succeeded((object.items ?? [object]).map(nameOf).join("\n"));
  const template = /^jsonpath=((?:\{(?:\.[\w-]+|\[(?:\d+|\*)\])+\}|[^{}])*)$/.exec(format)?.[1];
  if (template === undefined) return undefined;
  let isTooShort = false;
  const text = template.replace(/\{([^}]+)\}/g, (_, path) => {
    const values = valuesAt(object, path);
    isTooShort ||= !values;
    return (values ?? []).map((value) => (typeof value === "object" ? JSON.stringify(value) : String(value))).join(" ");
  });
  return isTooShort ? { code: 1, stdout: "", stderr: "error: array index out of bounds" } : succeeded(text);
}
