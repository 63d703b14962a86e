/** CRD builders and validation helpers. */

import { customResourceDefinition as kind } from "../../../../api/kinds/apiextensions/customresourcedefinition/index.js";
import { DEFAULT_RELEASE } from "../../../../api/kinds/releases/index.js";
import type {
  CustomResourceDefinitionSpec,
  JSONSchemaProps,
} from "../../../../api/kinds/schema/api/apiextensions.v1.js";
import type { Fixture } from "../../../support/fixture.js";

const CONTEXT = { release: DEFAULT_RELEASE, now: Date.parse("2026-01-01T00:00:00Z"), user: "tester" };
export const { now } = CONTEXT;

export const version = (
  name = "v1",
  schema: JSONSchemaProps = { type: "object" },
  rest: object = {},
): NonNullable<CustomResourceDefinitionSpec["versions"]>[number] => ({
  name,
  served: true,
  storage: name === "v1",
  schema: { openAPIV3Schema: schema },
  ...rest,
});

export function definition(
  spec: Partial<CustomResourceDefinitionSpec> = {},
  metadata: Fixture["metadata"] = {},
): Fixture {
  const group = spec.group ?? "toys.example.com";
  const names = { plural: "balls", kind: "Ball", ...spec.names };
  return {
    metadata: { name: `${names.plural}.${group}`, ...metadata },
    spec: { group, scope: "Namespaced", versions: [version()], ...spec, names },
  };
}

/** A definition whose objects have one field. */
export const withField = (field: JSONSchemaProps): Fixture =>
  definition({ versions: [version("v1", { type: "object", properties: { f: field } })] });

const texts = (errors: readonly { readonly field: string; readonly message: string }[]): string[] =>
  errors.map(({ field, message }) => `${field}: ${message}`);

/** The definition as it is stored. */
export function created(given: Fixture): Fixture {
  const object = structuredClone(given);
  kind.defaults?.(object, DEFAULT_RELEASE);
  kind.prepareForCreate?.(object, CONTEXT);
  return object;
}

export const errorsOnCreate = (given: Fixture): string[] => {
  const object = created(given);
  const name = (kind.validateName?.(object.metadata.name ?? "", false, object) ?? []).map((message) => ({
    field: "metadata.name",
    message,
  }));
  return texts([...name, ...(kind.validate?.(object, DEFAULT_RELEASE) ?? [])]);
};

export function errorsOnUpdate(given: Fixture, old: Fixture): string[] {
  const object = structuredClone(given);
  kind.defaults?.(object, DEFAULT_RELEASE);
  kind.prepareForUpdate?.(object, old, CONTEXT);
  return texts(kind.validateUpdate?.(object, old, DEFAULT_RELEASE) ?? []);
}
