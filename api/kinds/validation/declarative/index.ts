/**
 * Declarative validation: walks an object along its schema, and applies the rules (tags) that tags.ts lists for each
 * field. Upstream runs it after the hand-written rules. Source: apiserver pkg/registry/rest/validate.go, apimachinery
 * pkg/api/validate.
 */
import {
  collectErrors,
  duplicate,
  type FieldError,
  forbidden,
  invalid,
  notSupported,
  required,
  tooMany,
  tooManyCharacters,
} from "../../../machinery/field.js";
import { flagDuplicates } from "../../../machinery/lists.js";
import { canonicalQuantity, compareQuantity } from "../../../machinery/quantity.js";
import type { ApiObject } from "../../object.js";
import { fieldInRelease } from "../../releases/changed-fields.js";
import type { Release } from "../../releases/types.js";
import { type FieldFact, OBJECT_META, requireStructFact, type TypeRef } from "../../schema/index.js";
import { memoizePerSchema } from "../../schema/schema.js";
import { FIELD_IS_IMMUTABLE } from "../metadata.js";
import { validateMaxBytes } from "./formats.js";
import { VALIDATION_TAGS, type ValidationTags } from "./tags.js";
import { asList, asStruct, isUnchanged, isUnset, toGoJsonValue } from "./values.js";

interface TaggedField extends FieldFact {
  readonly tags: ValidationTags;
  /** The tagged fields of the field's struct, or of its items. */
  readonly nested: readonly TaggedField[];
}

const API_PREFIX = "io.k8s.api.";
/** The kinds whose metadata has no declarative validation. */
const OPAQUE_METADATA = /(Review|Scale)$/;
const NOT_MODIFIABLE = "field cannot be modified once set";

/**
 * Returns a function that gives the fields of a struct that have validation tags in a release, or that contain nested
 * fields with tags. For a list or map type, it gives those of its item type.
 */
const getTagFinder = memoizePerSchema((release: Release) => {
  const fieldsByStruct = new Map<string, readonly TaggedField[]>();
  return function findTaggedFields(type: TypeRef): readonly TaggedField[] {
    if ("of" in type) return findTaggedFields(type.of);
    if (type.k !== "struct") return [];
    let fields = fieldsByStruct.get(type.name);
    if (!fields) {
      const table = VALIDATION_TAGS[type.name.split(".").slice(-3).join(".")] ?? {};
      fields = requireStructFact(type.name).fields.flatMap((sharedField) => {
        const field = fieldInRelease(release, type.name, sharedField);
        const tags: ValidationTags | undefined = table[field.name];
        const isTagged = tags && (!tags.since || release.features[tags.since]);
        // The metadata of templates is not validated. The caller adds the object's own metadata.
        const nested = tags?.opaque || field.name === "metadata" ? [] : findTaggedFields(field.type);
        return isTagged || nested.length > 0 ? [{ ...field, tags: isTagged ? tags : {}, nested }] : [];
      });
      fieldsByStruct.set(type.name, fields);
    }
    return fields;
  };
});

const formatMembers = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(", ");

/** Checks that exactly one of a struct's union members is set. */
function validateUnion(members: readonly TaggedField[], struct: unknown, path: string): FieldError[] {
  const present = members.filter((field) => !isUnset(field, asStruct(struct)[field.name])).map(({ name }) => name);
  if (members.length === 0 || present.length === 1) return [];
  const memberList = formatMembers(members.map(({ name }) => name));
  return present.length === 0
    ? [invalid(path, "", `must specify one of: ${memberList}`)]
    : [invalid(path, `{${present.join(", ")}}`, `must specify exactly one of: ${memberList}`)];
}

/** Checks a field that is allowed, or required, only for one value of the struct's `type` field. */
function validateMode(field: TaggedField, struct: unknown, path: string): FieldError[] {
  const { mode } = field.tags;
  if (!mode) return [];
  const { type, [field.name]: value } = asStruct(struct);
  if (type !== mode.type) return isUnset(field, value) ? [] : [forbidden(path, "")];
  return mode.required && isUnset(field, value) ? [required(path)] : [];
}

function validateExcludedFields({ name, tags }: TaggedField, struct: unknown, path: string): FieldError[] {
  if (asStruct(struct)[name] === undefined) return [];
  return (tags.trueWithout ?? [])
    .filter((other) => asStruct(struct)[other] !== undefined)
    .map((other) => forbidden(`${path}.${other}`, `may not be set when ${name} is set`));
}

/** Validates an item of a list, or a value of a map. */
const validateItem = (field: TaggedField, item: unknown, old: unknown, path: string): FieldError[] =>
  field.tags.each
    ? validateScalar({ ...field, tags: field.tags.each }, item, path)
    : validateStruct(field.nested, item, old, path);

function validateScalar({ tags, enum: supported = [] }: TaggedField, value: unknown, path: string): FieldError[] {
  if (tags.minimum !== undefined && compareQuantity(String(value ?? 0), String(tags.minimum)) < 0) {
    const shown = typeof value === "string" ? canonicalQuantity(value) : value;
    return [invalid(path, shown, `must be greater than or equal to ${tags.minimum}`)];
  }
  if (tags.trueWithout && value === false) return [invalid(path, value, "must not be equal to false")];
  if (typeof value !== "string") return [];
  const errors = tags.format?.(value, path) ?? [];
  if (tags.maxLength && [...value].length > tags.maxLength) errors.push(tooManyCharacters(path, tags.maxLength));
  if (tags.maxBytes) errors.push(...validateMaxBytes(value, tags.maxBytes, path));
  if (tags.oneOf && !tags.oneOf.includes(value)) errors.push(notSupported(path, value, tags.oneOf));
  if (tags.enum && !supported.includes(value)) errors.push(notSupported(path, value, supported.toSorted()));
  return errors;
}

/**
 * Reports the items that repeat an earlier item's `keyFields`. If there are no key fields, whole items are compared.
 */
function validateUniqueItems(
  keyFields: readonly string[],
  type: TypeRef,
  items: readonly unknown[],
  path: string,
): FieldError[] {
  const encoded = items.map((item) => toGoJsonValue({ type }, item));
  const keys = encoded.map((item) =>
    JSON.stringify(keyFields.length > 0 ? keyFields.map((key) => asStruct(item)[key]) : item),
  );
  const errors: FieldError[] = [];
  for (const [i, isDuplicate] of flagDuplicates(keys).entries()) {
    if (isDuplicate) errors.push(duplicate(`${path}[${i}]`, encoded[i]));
  }
  return errors;
}

/** Checks a list for duplicate items and mutually exclusive condition types, and then validates each item. */
function validateList(field: TaggedField, type: TypeRef, items: readonly unknown[], path: string): FieldError[] {
  const {
    name,
    tags: { uniqueBy, exclusiveTypes = [] },
  } = field;
  const errors = uniqueBy ? validateUniqueItems(uniqueBy, type, items, path) : [];

  const present = exclusiveTypes.filter((wanted) => items.some((item) => asStruct(item).type === wanted));
  const toMember = (condition: string): string => `${name}[{"type": "${condition}"}]`;
  if (present.length > 1)
    errors.push(
      invalid(
        path,
        `{${present.map(toMember).join(", ")}}`,
        `must specify at most one of: ${formatMembers(exclusiveTypes.map(toMember))}`,
      ),
    );
  return [...errors, ...items.flatMap((item, i) => validateItem(field, item, undefined, `${path}[${i}]`))];
}

function validateField(field: TaggedField, struct: unknown, oldStruct: unknown, path: string): FieldError[] {
  const { name, tags } = field;
  const value = asStruct(struct)[name];
  const old = asStruct(oldStruct)[name];
  // On update, unchanged values are not validated.
  if (oldStruct && isUnchanged(field, value, old)) return [];

  const errors: FieldError[] = [];
  const { length } = field.type.k === "map" ? Object.keys(asStruct(value)) : asList(value);
  if (tags.immutable && oldStruct) errors.push(invalid(path, null, FIELD_IS_IMMUTABLE));
  if (tags.noModify && value && old) errors.push(invalid(path, null, NOT_MODIFIABLE));
  if (tags.maxItems && length > tags.maxItems) errors.push(tooMany(path, length, tags.maxItems));
  if (tags.required && isUnset(field, value)) errors.push(required(path));
  if (errors.length > 0 || isUnset(field, value)) return errors;
  return validateContent(field, value, old, path);
}

/** Validates the value of a field that is set, according to the field's type. */
function validateContent(field: TaggedField, value: unknown, old: unknown, path: string): FieldError[] {
  const { type, tags } = field;
  if (type.k === "list") return validateList(field, type.of, asList(value), path);
  if (type.k === "map")
    return Object.entries(asStruct(value)).flatMap(([key, item]) => [
      ...(tags.keyFormat?.(key, path) ?? []),
      ...validateItem(field, item, asStruct(old)[key], `${path}[${key}]`),
    ]);
  if (type.k !== "struct") return validateScalar(field, value, path);
  // `nameFormat` is a tag of `metadata`. The name is checked only when the object is created.
  const { name: objectName } = asStruct(value);
  if (tags.nameFormat && objectName && !old) return tags.nameFormat(String(objectName), `${path}.name`);
  return validateStruct(field.nested, value, old, path);
}

function validateStruct(fields: readonly TaggedField[], struct: unknown, old: unknown, path: string): FieldError[] {
  if (fields.length === 0) return [];
  const pathOf = ({ name }: TaggedField): string => (path ? `${path}.${name}` : name);
  return [
    ...validateUnion(
      fields.filter(({ tags }) => tags.unionMember),
      struct,
      path,
    ),
    ...fields.flatMap((field) => validateMode(field, struct, pathOf(field))),
    ...fields.flatMap((field) => validateExcludedFields(field, struct, path)),
    ...fields.flatMap((field) => validateField(field, struct, old, pathOf(field))),
  ];
}

/**
 * Message patterns that identify which rule produced an `Invalid value` error. Upstream calls this the error's origin.
 */
const ORIGINS = [new RegExp(`(${FIELD_IS_IMMUTABLE}|${NOT_MODIFIABLE})$`), /greater than or equal to (\d+|zero)$/];

/**
 * Builds a key from an error's type, origin and field. A declarative error replaces the hand-written errors that have
 * the same key.
 */
const matchKey = ({ type, field, message }: FieldError): string =>
  `${type} ${ORIGINS.findIndex((origin) => origin.test(message))} ${field}`;

/** Appends the declarative errors of an object, and removes the hand-written errors that they cover. */
export function withDeclarativeErrors(
  release: Release,
  handwritten: FieldError[],
  struct: string,
  object: ApiObject,
  old?: ApiObject,
): FieldError[] {
  const fieldsOf = (name: string): readonly TaggedField[] => getTagFinder(release)({ k: "struct", name });
  // CRDs, APIServices and custom resources are outside `io.k8s.api`. Only their metadata has tags.
  const hasTags = struct.startsWith(API_PREFIX);
  const metadataFields = hasTags && OPAQUE_METADATA.test(struct) ? [] : fieldsOf(OBJECT_META);
  const errors = collectErrors(() => [
    ...validateStruct(metadataFields, object.metadata, old?.metadata, "metadata"),
    ...validateStruct(hasTags ? fieldsOf(struct) : [], object, old, ""),
  ]);
  if (errors.length === 0 && (handwritten.length === 0 || !hasTags)) return handwritten;
  // Updates of those kinds validate the metadata once more, and nothing replaces these errors.
  if (old && !hasTags) return [...handwritten, ...errors];

  // Upstream's ErrorList.Filter also removes repeated errors.
  const isRepeated = flagDuplicates(handwritten.map(({ field, message }) => `${field}: ${message}`));
  const covered = new Set(errors.map(matchKey));
  return [...handwritten.filter((error, i) => !isRepeated[i] && !covered.has(matchKey(error))), ...errors];
}
