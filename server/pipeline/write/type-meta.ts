import { apiVersionOf, type Kind } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { type FieldError, invalid as invalidField } from "../../../api/machinery/field.js";
import { invalid } from "../../errors.js";

/**
 * Validates a custom object's apiVersion and kind. Built-in objects were already checked during decoding. Source:
 * pkg/registry/customresource/validator.go ValidateTypeMeta.
 */
export function checkTypeMeta(kind: Kind, object: ApiObject): void {
  if (kind.schema.builtIn) return;
  const requireEqual = (field: "kind" | "apiVersion", expected: string): FieldError[] =>
    object[field] === expected ? [] : [invalidField(field, object[field] ?? "", `must be ${expected}`)];
  const errors = [...requireEqual("kind", kind.kind), ...requireEqual("apiVersion", apiVersionOf(kind))];
  const [group = ""] = (object.apiVersion ?? "").split("/");
  if (errors.length > 0) throw invalid({ group, kind: object.kind ?? "" }, object.metadata?.name ?? "", errors);
}
