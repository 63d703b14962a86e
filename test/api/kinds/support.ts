/** Helpers for table tests of kinds: they default, prepare and validate an object as the pipeline does. */

import type { Kind } from "../../../api/kinds/kind.js";
import { DEFAULT_RELEASE } from "../../../api/kinds/releases/index.js";
import { dropDisabledFields } from "../../../api/kinds/releases/rules.js";
import type { FieldError } from "../../../api/machinery/field.js";
import type { Fixture } from "../../support/fixture.js";

const ctx = { release: DEFAULT_RELEASE, now: Date.parse("2026-01-02T03:04:05Z"), user: "test" };
type Fields = Readonly<Record<string, unknown>>;

export const errorTexts = (errors: readonly FieldError[]): string[] => errors.map((e) => `${e.field}: ${e.message}`);

/** An object of a kind with defaults, as a client may have sent it. */
export function defaultedObject(kind: Kind, fields: Fields, metadata: Fields = {}): Fixture {
  const { ...rest } = structuredClone(fields);
  const object: Fixture = {
    metadata: { name: "x", ...(kind.namespaced ? { namespace: "n" } : {}), resourceVersion: "1", ...metadata },
    ...rest,
  };
  kind.defaults?.(object, DEFAULT_RELEASE);
  return object;
}

/** The validation errors of a create, excluding metadata. */
export const createErrors = (kind: Kind, fields: Fields, metadata?: Fields): string[] =>
  errorTexts(kind.validate?.(defaultedObject(kind, fields, metadata), DEFAULT_RELEASE) ?? []);

/** The kind's own validation errors for an update. */
export const updateErrors = (kind: Kind, old: Fields, fields: Fields): string[] =>
  errorTexts(kind.validateUpdate?.(defaultedObject(kind, fields), defaultedObject(kind, old), DEFAULT_RELEASE) ?? []);

/** The object after PUT's preparation. */
export function preparedForUpdate(kind: Kind, old: Fields, fields: Fields, metadata?: Fields): Fixture {
  const object = defaultedObject(kind, fields, metadata);
  const stored = defaultedObject(kind, old, metadata);
  const hasDroppedFields = dropDisabledFields(DEFAULT_RELEASE, kind, object, stored);
  kind.prepareForUpdate?.(object, stored, { ...ctx, hasDroppedFields });
  return object;
}

/** The cells of a row. */
export const tableCells = (kind: Kind, fields: Fields, metadata?: Fields): readonly unknown[] =>
  kind.printer?.row(defaultedObject(kind, fields, { creationTimestamp: "2026-01-02T03:00:05Z", ...metadata }), ctx)
    .cells ?? [];
