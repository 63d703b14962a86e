/** Additional served versions of a built-in kind, which convert to and from its storage version. */
import type { Kind, PrepareContext, StoredAs, ViewSubresource } from "./kind.js";
import type { ApiObject } from "./object.js";
import { overwriteObject } from "./object.js";

/** The fields that an additional served version overrides. It inherits the rest from the storage version. */
type VersionOverrides = Pick<Kind, "group" | "version" | "schema"> &
  Partial<Pick<Kind, "defaults" | "deprecated" | "conversionFault" | "hiddenAnnotations">>;

/**
 * Derives the Kind for another served version. Upstream runs strategies, validation and printing on one internal
 * version, so these hooks convert to the storage version first, and errors use its field names.
 */
export function servedVersion(overrides: VersionOverrides, storedAs: StoredAs): Kind {
  const { kind: stored, toStored, fromStored } = storedAs;
  /**
   * Wraps a mutating hook: converts the object to the storage version, edits it, and writes the result back in place.
   */
  const viaStoredVersion =
    (edit: (object: ApiObject, old: ApiObject, ctx: PrepareContext) => void) =>
    (object: ApiObject, old: ApiObject, ctx: PrepareContext): void => {
      const converted = toStored(object);
      edit(converted, toStored(old), ctx);
      overwriteObject(object, fromStored(converted));
    };
  const adaptSubresource = (subresource: ViewSubresource): ViewSubresource => ({
    name: subresource.name,
    verbs: subresource.verbs,
    prepareForUpdate: viaStoredVersion((object, old, ctx) => subresource.prepareForUpdate(object, old, ctx)),
    validateUpdate: (object, old, release) => subresource.validateUpdate(toStored(object), toStored(old), release),
    tableless: subresource.tableless,
    resetFields: subresource.resetFields,
    warningsOnUpdate:
      subresource.warningsOnUpdate &&
      ((object, old) => subresource.warningsOnUpdate?.(toStored(object), toStored(old)) ?? []),
  });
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
    defaults: undefined,
    deprecated: undefined,
    conversionFault: undefined,
    hiddenAnnotations: undefined,
    ...overrides,
    storedAs,
    // A create has no old object, so `object` is also passed as the unused `old`.
    prepareForCreate:
      prepareForCreate &&
      ((object, ctx) => viaStoredVersion((converted) => prepareForCreate(converted, ctx))(object, object, ctx)),
    prepareForUpdate: prepareForUpdate && viaStoredVersion(prepareForUpdate),
    validate: validate && ((object, release) => validate(toStored(object), release)),
    validateUpdate:
      validateUpdate && ((object, old, release) => validateUpdate(toStored(object), toStored(old), release)),
    warnings: warnings && ((object, old, release) => warnings(toStored(object), old && toStored(old), release)),
    generation:
      typeof generation === "function" ? (object, old) => generation(toStored(object), toStored(old)) : generation,
    status: typeof status === "object" ? adaptSubresource(status) : status,
    views: stored.views?.map(adaptSubresource),
    selectable:
      selectable &&
      Object.fromEntries(
        Object.entries(selectable).map(([path, getField]) => [path, (object: ApiObject) => getField(toStored(object))]),
      ),
    printer: printer && { columns: printer.columns, row: (object, ctx) => printer.row(toStored(object), ctx) },
  };
}
