/** Additional served versions of a built-in kind, which convert to and from its storage version. */
import type { Kind, PrepareContext, StoredAs, ViewSubresource } from "./kind.js";
import { type ApiObject, overwriteObject } from "./object.js";

/** The fields that an additional served version overrides. It inherits the rest from the storage version. */
type VersionOverrides = Pick<Kind, "group" | "version" | "schema"> &
  Partial<Pick<Kind, "defaults" | "deprecated" | "conversionFault" | "hiddenAnnotations">>;

/**
 * Wraps a hook that modifies an object. The wrapper converts the object to the storage version, runs the hook, and
 * writes the result back in place.
 */
const viaStoredVersion =
  ({ toStored, fromStored }: StoredAs, edit: (object: ApiObject, old: ApiObject, ctx: PrepareContext) => void) =>
  (object: ApiObject, old: ApiObject, ctx: PrepareContext): void => {
    const converted = toStored(object);
    edit(converted, toStored(old), ctx);
    overwriteObject(object, fromStored(converted));
  };

function adaptSubresource(subresource: ViewSubresource, storedAs: StoredAs): ViewSubresource {
  const { toStored } = storedAs;
  return {
    name: subresource.name,
    verbs: subresource.verbs,
    prepareForUpdate: viaStoredVersion(storedAs, (object, old, ctx) => subresource.prepareForUpdate(object, old, ctx)),
    validateUpdate: (object, old, release) => subresource.validateUpdate(toStored(object), toStored(old), release),
    tableless: subresource.tableless,
    resetFields: subresource.resetFields,
    warningsOnUpdate:
      subresource.warningsOnUpdate &&
      ((object, old) => subresource.warningsOnUpdate?.(toStored(object), toStored(old)) ?? []),
  };
}

/**
 * Derives the Kind for another served version. Upstream runs strategies, validation and printing on one internal
 * version, so these hooks convert to the storage version first, and errors use its field names.
 */
export function deriveServedKind(overrides: VersionOverrides, storedAs: StoredAs): Kind {
  const { kind: stored, toStored, fromStored } = storedAs;
  const {
    prepareForCreate,
    prepareForUpdate,
    validate,
    validateUpdate,
    warnings,
    generation,
    status,
    selectable,
    printer,
  } = stored;
  return {
    ...stored,
    // These fields are specific to a version, so they are not inherited.
    defaults: undefined,
    deprecated: undefined,
    conversionFault: undefined,
    hiddenAnnotations: undefined,
    ...overrides,
    storedAs,
    prepareForCreate:
      prepareForCreate &&
      ((object, ctx) => {
        const converted = toStored(object);
        prepareForCreate(converted, ctx);
        overwriteObject(object, fromStored(converted));
      }),
    prepareForUpdate: prepareForUpdate && viaStoredVersion(storedAs, prepareForUpdate),
    validate: validate && ((object, release) => validate(toStored(object), release)),
    validateUpdate:
      validateUpdate && ((object, old, release) => validateUpdate(toStored(object), toStored(old), release)),
    warnings: warnings && ((object, old, release) => warnings(toStored(object), old && toStored(old), release)),
    generation:
      typeof generation === "function" ? (object, old) => generation(toStored(object), toStored(old)) : generation,
    status: typeof status === "object" ? adaptSubresource(status, storedAs) : status,
    views: stored.views?.map((view) => adaptSubresource(view, storedAs)),
    selectable:
      selectable &&
      Object.fromEntries(
        Object.entries(selectable).map(([path, getField]) => [path, (object: ApiObject) => getField(toStored(object))]),
      ),
    printer: printer && { columns: printer.columns, row: (object, ctx) => printer.row(toStored(object), ctx) },
  };
}
