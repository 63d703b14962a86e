/** Names of a kind, as asked for and as accepted. Source: apiextensions-apiserver pkg/apis/apiextensions/validation. */
import { type FieldError, invalid } from "../../../machinery/field.js";
import { isDNS1035Label } from "../../../machinery/names.js";
import type { CustomResourceDefinitionNames } from "../../schema/api/apiextensions.v1.js";

export function validateNames(names: Partial<CustomResourceDefinitionNames>, path: string): FieldError[] {
  const { plural = "", singular = "", kind = "", listKind = "", shortNames, categories } = names;
  const out: FieldError[] = [];
  const label = (field: string, value: string, judged = value, before = ""): void => {
    const texts = isDNS1035Label(judged);
    if (texts.length > 0) out.push(invalid(`${path}.${field}`, value, before + texts.join(",")));
  };
  const mixed = "may have mixed case, but should otherwise match: ";
  if (plural) label("plural", plural);
  if (singular) label("singular", singular);
  if (kind) label("kind", kind, kind.toLowerCase(), mixed);
  if (listKind) label("listKind", listKind, listKind.toLowerCase(), mixed);
  for (const [i, name] of (shortNames ?? []).entries()) label(`shortNames[${i}]`, name);
  if (kind && kind === listKind)
    out.push(invalid(`${path}.listKind`, listKind, "kind and listKind may not be the same"));
  for (const [i, name] of (categories ?? []).entries()) label(`categories[${i}]`, name);
  return out;
}
