/** Reads the model objects of @kubernetes/client-node, without importing it. */
import { apiVersionOf } from "../../api/kinds/kind.js";
import { schemaFacts } from "../../api/kinds/schema/index.js";
import type { ObjectLike } from "./object-types.js";

interface ModelClass {
  readonly name: string;
  readonly attributeTypeMap?: readonly { readonly name: string; readonly baseName: string }[];
}

const classOf = (value: object): ModelClass | undefined => Object.getPrototypeOf(value)?.constructor;

/** Returns the API's name for a property, such as `from` for a model's `_from`. */
export const apiFieldName = (value: object, property: string): string =>
  classOf(value)?.attributeTypeMap?.find(({ name }) => name === property)?.baseName ?? property;

/** A class is named `V1Pod`, or `EventsV1Event` if several groups have its kind. */
const CLASS_NAME = /^([A-Za-z]*)(V\d+(?:(?:alpha|beta)\d+)?)(\w+)$/;

/** Returns the `apiVersion` and `kind` of a model that has none, as the items of a list do. */
function missingTypeMeta(value: ObjectLike): Pick<ObjectLike, "apiVersion" | "kind"> | undefined {
  const model = classOf(value);
  if (!model?.attributeTypeMap || (value.kind && value.apiVersion)) return undefined;
  const [, prefix = "", version = "", kind] = CLASS_NAME.exec(model.name) ?? [];
  const found = Object.values(schemaFacts().structs)
    .flatMap(({ gvk = [] }) => gvk)
    .filter((candidate) => candidate.kind === kind && candidate.version === version.toLowerCase())
    .find(({ group }) => (group || "core").startsWith(prefix.toLowerCase()));
  return found && { apiVersion: apiVersionOf(found), kind };
}

/** Adds the missing `apiVersion` and `kind` to a copy of a model. Returns other values unchanged. */
export function withModelKind<T>(value: T): T {
  const typeMeta = typeof value === "object" && value !== null && missingTypeMeta(value);
  return typeMeta ? Object.assign(Object.create(Object.getPrototypeOf(value)), value, typeMeta) : value;
}
