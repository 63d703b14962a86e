/** Source: apiextensions-apiserver pkg/registry/customresourcedefinition/tableconvertor. */
import { CREATED_AT_COLUMN, column, objectPrinter } from "../../printing.js";
import type { CustomResourceDefinition } from "../../schema/api/apiextensions.v1.js";
import { isConditionTrue } from "../definition/conditions.js";

export const definitionPrinter = objectPrinter<CustomResourceDefinition>(
  [
    column("Scope", "string", "Cluster/Namespaced"),
    column("Versions", "string", "Served versions"),
    CREATED_AT_COLUMN,
    // The remaining columns are shown only with `-o wide`.
    column("Group", "string", "API group", true),
    column("Kind", "string", "CustomResource kind", true),
    column("ShortNames", "string", "Short names", true),
    column("Established", "boolean", "Established status", true),
  ],
  (definition) => {
    // The object in a watch bookmark is printed too, and it has no spec.
    const { scope = "", group = "", versions, names } = definition.spec ?? {};
    const served = (versions ?? [])
      .filter((version) => version.served)
      .map(({ name, storage }) => (storage ? `${name}(storage)` : name));
    return [
      scope,
      served.sort().join(","),
      definition.metadata.creationTimestamp ?? "0001-01-01T00:00:00Z",
      group,
      names?.kind ?? "",
      (names?.shortNames ?? []).join(","),
      isConditionTrue(definition, "Established"),
    ];
  },
);
