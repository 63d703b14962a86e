/**
 * Runs a kind's strategy: its steps for preparing and validating an object before it is stored, with defaults for the
 * steps that it omits. Source: the strategies under pkg/registry and rest.Before{Create,Update}.
 */
import { sameJson } from "../../../api/kinds/go-fmt.js";
import type { FieldRules, Kind, PrepareContext, ViewSubresource } from "../../../api/kinds/kind.js";
import type { ApiObject, SpecAndStatus, Unstructured } from "../../../api/kinds/object.js";
import type { Release } from "../../../api/kinds/releases/types.js";
import { SPEC_AND_METADATA, VIEW_VERBS } from "../../../api/kinds/status.js";
import {
  validateCommonFields,
  validateKubeObjectMeta,
  validateNamesAgain,
  validateObjectMeta,
} from "../../../api/kinds/validation/metadata.js";
import { collectErrors, type FieldError } from "../../../api/machinery/field.js";
import { type NameRule, nameIsDNSSubdomain, nameIsPathSegment } from "../../../api/machinery/names.js";
import { canonicalize, equalIgnoringEmpty } from "../../objects/normalize.js";
import type { RequestTarget } from "../contracts/types.js";

/**
 * Returns a subresource's update strategy, if any. `status: true` selects the default, which may change only status and
 * metadata.
 */
export function getSubresourceView(kind: Kind, subresource: string): ViewSubresource | undefined {
  if (subresource === "status" && kind.status) return kind.status === true ? defaultStatusStrategy : kind.status;
  return kind.views?.find((view) => view.name === subresource);
}

/** Whether the kind has this subresource; "" is the object itself. */
export function hasSubresource(kind: Kind, name: string): boolean {
  if (name === "") return true;
  if (name === "scale") return kind.scale !== undefined;
  return getSubresourceView(kind, name) !== undefined || (kind.connect ?? []).some((item) => item.name === name);
}

const NON_SPEC_FIELDS = new Set(["apiVersion", "kind", "metadata", "status"]);

/** Returns the top-level fields of either object, other than the type, metadata and status. */
function specFieldNames(object: Unstructured, old: Unstructured): string[] {
  const names = new Set([...Object.keys(object), ...Object.keys(old)]);
  return [...names].filter((name) => !NON_SPEC_FIELDS.has(name));
}

const defaultStatusStrategy: ViewSubresource<Unstructured> = {
  name: "status",
  verbs: VIEW_VERBS,
  prepareForUpdate(object, old) {
    for (const name of specFieldNames(object, old)) object[name] = old[name];
  },
  validateUpdate: () => [],
};

const STATUS = [["status"]];
const SPEC = [["spec"]];

/**
 * Returns the fields that a write to this subresource cannot change. The writer's field manager gets no ownership of
 * them.
 */
export function getFieldRules(kind: Kind, subresource: string): FieldRules {
  if (subresource === "") return { resetFields: kind.resetFields ?? (kind.status ? STATUS : undefined) };
  const view = getSubresourceView(kind, subresource);
  // For a custom object, a write to /status cannot change the metadata either.
  const resetByStatus = kind.schema.builtIn ? SPEC : SPEC_AND_METADATA;
  const reset = subresource === "status" ? resetByStatus : undefined;
  return { resetFields: view?.resetFields ?? reset };
}

export function prepareForCreate(kind: Kind, object: SpecAndStatus, ctx: PrepareContext): void {
  if (kind.generation !== undefined && kind.generation !== "none") object.metadata.generation = 1;
  if (kind.prepareForCreate) kind.prepareForCreate(object, ctx);
  else if (kind.status) object.status = undefined;
}

/** Resets the fields that this update may not change, and increments the generation if the kind's rule requires it. */
export function prepareForUpdate(
  kind: Kind,
  subresource: string,
  object: SpecAndStatus,
  old: SpecAndStatus,
  ctx: PrepareContext,
): void {
  object.metadata.generation = old.metadata.generation;
  const view = subresource ? getSubresourceView(kind, subresource) : undefined;
  if (view) view.prepareForUpdate(object, old, ctx);
  else if (kind.prepareForUpdate) kind.prepareForUpdate(object, old, ctx);
  else if (kind.status) object.status = old.status;
  shareUnchanged(object, old);

  if (view?.name === "status" || kind.generation === undefined || kind.generation === "none") return;
  const specChanged =
    kind.generation === "spec" ? !sameOutsideMetadataAndStatus(kind, object, old) : kind.generation(object, old);
  if (specChanged) object.metadata.generation = (old.metadata.generation ?? 0) + 1;
}

/**
 * Replaces each unchanged top-level field of `object` with the stored object's value, so that later steps can compare
 * by identity. The shared values must not be modified afterwards.
 */
function shareUnchanged(object: Unstructured, old: Unstructured): void {
  for (const name in old) {
    if (name === "metadata" || object[name] === old[name]) continue;
    if (sameJson(object[name], old[name])) object[name] = old[name];
  }
}

function sameOutsideMetadataAndStatus(kind: Kind, object: Unstructured, old: Unstructured): boolean {
  const names = specFieldNames(object, old);
  if (names.every((name) => sameJson(object[name], old[name]))) return true;
  if (!names.every((name) => equalIgnoringEmpty(object[name], old[name]))) return false;

  // The objects differ only in empty values. Storage drops empty lists and maps but keeps empty structs, so compare the
  // object in the form in which it would be stored.
  const stored: Unstructured = canonicalize(kind, object);
  return names.every((name) => sameJson(stored[name], old[name]));
}

/**
 * Validates a new object; the hook's errors come first. Generic metadata errors are added only if the strategy found
 * none (rest.BeforeCreate).
 */
export const validateCreate = (
  kind: Kind,
  object: ApiObject,
  release: Release,
  hookErrors: readonly FieldError[] = [],
): FieldError[] => collectErrors(() => collectCreateErrors(kind, object, release, hookErrors));

function collectCreateErrors(
  kind: Kind,
  object: ApiObject,
  release: Release,
  hookErrors: readonly FieldError[],
): FieldError[] {
  // "apart" means that the kind's own validation runs first, and the generic metadata rules only if it passes.
  if (kind.metadataRules === "apart") {
    const errors = [...hookErrors, ...(kind.validate?.(object, release) ?? [])];
    return errors.length ? errors : validateObjectMeta(object.metadata, kind.namespaced, nameIsPathSegment, "metadata");
  }

  const { validateName } = kind;
  const nameRule: NameRule = validateName ? (text, prefix) => validateName(text, prefix, object) : nameIsDNSSubdomain;
  const validateMetadata = kind.metadataRules === "plain" ? validateObjectMeta : validateKubeObjectMeta;
  const earlierErrors = [...hookErrors, ...validateMetadata(object.metadata, kind.namespaced, nameRule, "metadata")];
  const errors = [...earlierErrors, ...(kind.validate?.(object, release, earlierErrors) ?? [])];
  return errors.length ? errors : validateNamesAgain(object.metadata);
}

/**
 * Validates an updated object. Source: rest.validateCommonFields, then the strategy's ValidateUpdate, which for many
 * kinds validates metadata again.
 */
export const validateUpdate = (
  target: Pick<RequestTarget, "kind" | "subresource">,
  object: ApiObject,
  old: ApiObject,
  release: Release,
  hookErrors: readonly FieldError[] = [],
): FieldError[] => collectErrors(() => collectUpdateErrors(target, object, old, release, hookErrors));

function collectUpdateErrors(
  { kind, subresource }: Pick<RequestTarget, "kind" | "subresource">,
  object: ApiObject,
  old: ApiObject,
  release: Release,
  hookErrors: readonly FieldError[],
): FieldError[] {
  const errors = [...validateCommonFields(object.metadata, old.metadata, kind.namespaced), ...hookErrors];
  const view = subresource ? getSubresourceView(kind, subresource) : undefined;
  if (view) return [...errors, ...view.validateUpdate(object, old, release)];
  if (kind.validateUpdate) return [...errors, ...kind.validateUpdate(object, old, release)];
  return [...errors, ...(kind.validate?.(object, release) ?? [])];
}
