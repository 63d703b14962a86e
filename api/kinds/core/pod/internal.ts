/**
 * Prints, compares and diffs objects as kube-apiserver's internal Go types, which some error messages show. A `type`
 * here is a struct name or a type code, such as `[]s` for a list of strings. See `InternalField.type` for all codes.
 */
import { PrintedValue } from "../../../machinery/field.js";
import { goJson } from "../../../machinery/go-json.js";
import { canonicalQuantity, compareQuantity } from "../../../machinery/quantity.js";
import { sameJson } from "../../go-fmt.js";
import type { SpecAndStatus } from "../../object.js";
import { DEFAULT_RELEASE } from "../../releases/index.js";
import type { Release } from "../../releases/types.js";
import type { LabelSelector } from "../../schema/api/meta.v1.js";
import { OBJECT_META, fieldsOf as schemaFields } from "../../schema/index.js";
import { timeOrNull } from "../../time.js";
import { unifiedDiff } from "./diff.js";
import { type InternalField, internalFields } from "./internal-types.js";

type InternalValues = Readonly<Record<string, unknown>>;

// Casts a value to a struct, treating nil as empty. Its Go type is known only at run time.
const asStruct = (value: unknown): InternalValues => (value ?? {}) as InternalValues;
const asList = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const isNil = (value: unknown): boolean => value === undefined || value === null;

const isListType = (type: string): boolean => type.startsWith("[]");
const isMapType = (type: string): boolean => type.startsWith("{}");
const isPointerType = (type: string): boolean => type.startsWith("?") || type.startsWith("*");
/** The type of a list's items or a map's values. */
const elementTypeOf = (type: string): string => type.slice(2);
const pointeeTypeOf = (type: string): string => type.slice(1);

/** The Go name that marks a struct's inlined metadata. */
const INLINED_METADATA = "~";

const fieldsCache = new Map<string, readonly InternalField[]>();

/** Returns a type's fields. The cache is shared across clusters, because types are constant. */
function fieldsOf(type: string, release: Release): readonly InternalField[] {
  const key = `${release.version} ${type}`;
  let fields = fieldsCache.get(key);
  if (!fields) {
    fields = internalFields(type, release);
    fieldsCache.set(key, fields);
  }
  return fields;
}

const fieldTypesCache = new Map<string, ReadonlyMap<string, string>>();

/** Returns the types of a struct's fields by their JSON names. Inlined metadata has an entry with an empty type. */
function typesOf(type: string): ReadonlyMap<string, string> {
  let found = fieldTypesCache.get(type);
  if (!found) {
    found = new Map(
      internalFields(type).map((field) =>
        field.goName === INLINED_METADATA ? [INLINED_METADATA, ""] : [field.jsonName, field.type],
      ),
    );
    fieldTypesCache.set(type, found);
  }
  return found;
}

/**
 * Copies host namespaces and `hostUsers` into the security context, where older internal types keep them. Source:
 * pkg/apis/core/v1/conversion.go.
 */
function internalPodSpec(spec: InternalValues): InternalValues {
  const { hostNetwork, hostPID, hostIPC, shareProcessNamespace, hostUsers } = spec;
  const serviceAccount = spec.serviceAccountName || spec.serviceAccount;
  return {
    ...spec,
    serviceAccount,
    serviceAccountName: serviceAccount,
    securityContext: {
      ...asStruct(spec.securityContext),
      hostNetwork,
      hostPID,
      hostIPC,
      shareProcessNamespace,
      hostUsers,
    },
  };
}

const internalStruct = (type: string, value: unknown): InternalValues =>
  type === "PodSpec" ? internalPodSpec(asStruct(value)) : asStruct(value);

const isSelector = (value: unknown): value is LabelSelector =>
  typeof value === "object" && value !== null && ("matchLabels" in value || "matchExpressions" in value);

/** Rebuilds a label selector in Go's field order, without empty fields. Other values are returned unchanged. */
function normalizeIfSelector(selector: unknown): unknown {
  if (!isSelector(selector)) return selector;
  const result: Record<string, unknown> = {};
  if (selector.matchLabels && Object.keys(selector.matchLabels).length > 0)
    result.matchLabels = sortedMap(selector.matchLabels, (value) => value);
  if (selector.matchExpressions?.length)
    result.matchExpressions = selector.matchExpressions.map((requirement) => ({
      key: requirement.key ?? "",
      operator: requirement.operator ?? "",
      ...(requirement.values?.length ? { values: requirement.values } : {}),
    }));
  return result;
}

const sortedMap = (map: Record<string, unknown>, transform: (value: unknown) => unknown): Record<string, unknown> =>
  Object.fromEntries(
    Object.keys(map)
      .sort()
      .map((key) => [key, transform(map[key])]),
  );

/**
 * Converts a value to the JSON form of its Go type. Unset lists (`[]`), maps (`{}`) and pointers (`?`, `*`) become
 * null, and other unset values become their zero value.
 */
function toGoValue(type: string, value: unknown, release = DEFAULT_RELEASE): unknown {
  if (isNil(value) && (isListType(type) || isMapType(type) || isPointerType(type))) return null;
  if (isListType(type)) return asList(value).map((item) => toGoValue(elementTypeOf(type), item, release));
  if (isMapType(type)) return sortedMap(asStruct(value), (item) => toGoValue(elementTypeOf(type), item, release));
  if (isPointerType(type)) return toGoValue(pointeeTypeOf(type), value, release);

  switch (type) {
    case "s": // string
      return value ?? "";
    case "n": // number
    case "i": // int-or-string
      return value ?? 0;
    case "b": // bool
      return value ?? false;
    case "q": // quantity
      return isNil(value) ? "0" : canonicalQuantity(String(value));
    case "t": // time
      return timeOrNull(value as string | undefined);
    case "j": // JSON, such as a label selector
      return normalizeIfSelector(value) ?? null;
    case "r": // raw JSON
      return value ?? null;
    default:
      return toInternalStruct(type, value ?? {}, release);
  }
}

/** Converts metadata to Go's field order, omitting empty fields. */
export function internalMetadata(meta: unknown): Record<string, unknown> {
  const result: Record<string, unknown> = {};
  for (const field of schemaFields(OBJECT_META).keys()) {
    const value = asStruct(meta)[field] ?? "";
    const empty =
      value === "" ||
      (value === 0 && field === "generation") ||
      (typeof value === "object" && Object.keys(value).length === 0);
    if (empty) continue;
    if (field === "labels" || field === "annotations") result[field] = sortedMap(asStruct(value), (value) => value);
    else result[field] = field === "deletionTimestamp" ? timeOrNull(String(value)) : value;
  }
  return result;
}

/** Converts an object to its internal Go struct, with Go's field names and order, and zero values for unset fields. */
export function toInternalStruct(type: string, value: unknown, release = DEFAULT_RELEASE): Record<string, unknown> {
  const source = internalStruct(type, value);
  const result: Record<string, unknown> = {};
  for (const field of fieldsOf(type, release)) {
    if (field.goName === INLINED_METADATA) Object.assign(result, internalMetadata(source.metadata));
    else result[field.goName] = toGoValue(field.type, source[field.jsonName], release);
  }
  return result;
}

/**
 * Formats a value as its internal Go type, for "Invalid value" errors. Pass `release` if the type varies by version.
 */
export const showInternal = (type: string, value: unknown, release?: Release): PrintedValue =>
  new PrintedValue(isNil(value) ? "null" : goJson(toGoValue(type, value, release)));

/**
 * Returns the unified diff of two values' internal JSON, as upstream shows it in Forbidden errors. Source: apimachinery
 * util/diff.
 */
export const internalDiff = (type: string, old: unknown, value: unknown, release?: Release): string =>
  unifiedDiff(goJson(toGoValue(type, old, release), " "), goJson(toGoValue(type, value, release), " "));

/**
 * Compares values like apiequality.Semantic.DeepEqual. Missing and empty collections are equal, quantities compare by
 * value, and nil differs from a set pointer. `type` is a Go type, such as `[]Container` or `*Affinity`.
 */
export function internalEqual(type: string, a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (isListType(type)) return listsEqual(elementTypeOf(type), asList(a), asList(b));
  if (isMapType(type)) return mapsEqual(elementTypeOf(type), asStruct(a), asStruct(b));
  if (isPointerType(type)) {
    if (isNil(a) || isNil(b)) return isNil(a) && isNil(b);
    return internalEqual(pointeeTypeOf(type), a, b);
  }
  if (type === "q") return compareQuantity(String(a ?? 0), String(b ?? 0)) === 0;
  if (type === "j" || type === "r") return goJson(toGoValue(type, a)) === goJson(toGoValue(type, b));
  // The remaining one-letter codes are scalars. Longer ones name structs.
  if (type.length === 1) return toGoValue(type, a) === toGoValue(type, b);
  return structsEqual(type, internalStruct(type, a), internalStruct(type, b));
}

function listsEqual(itemType: string, left: readonly unknown[], right: readonly unknown[]): boolean {
  if (left.length !== right.length) return false;
  for (let i = 0; i < left.length; i++) {
    if (!internalEqual(itemType, left[i], right[i])) return false;
  }
  return true;
}

function mapsEqual(valueType: string, left: InternalValues, right: InternalValues): boolean {
  const keys = Object.keys(left);
  if (keys.length !== Object.keys(right).length) return false;
  return keys.every((key) => Object.hasOwn(right, key) && internalEqual(valueType, left[key], right[key]));
}

function structsEqual(type: string, left: InternalValues, right: InternalValues): boolean {
  const types = typesOf(type);
  if (types.has(INLINED_METADATA) && !sameJson(internalMetadata(left.metadata), internalMetadata(right.metadata)))
    return false;

  // For speed, compare only the fields that are set. A Volume, for example, has about 30 source fields but sets only
  // one.
  for (const name in left) {
    if (differs(types.get(name), left[name], right[name])) return false;
  }
  for (const name in right) {
    if (left[name] === undefined && differs(types.get(name), undefined, right[name])) return false;
  }
  return true;
}

/** Whether a field differs. Fields that the Go type lacks are ignored. */
const differs = (type: string | undefined, a: unknown, b: unknown): boolean =>
  a !== b && type !== undefined && type !== "" && !internalEqual(type, a, b);

/** Creates a `generation` hook that reports whether the spec changed semantically. `type` is the spec's Go type. */
export const createSpecChangedHook =
  (type: string) =>
  (object: SpecAndStatus, old: SpecAndStatus): boolean =>
    !internalEqual(type, object.spec, old.spec);

/** The type code of a `map[string]string`. See `InternalField.type`. */
export const STRING_MAP = "{}s";

/** The type code of a label selector. See `InternalField.type`. */
const LABEL_SELECTOR = "j";

/** Formats a label selector in Go's field order, for "Invalid value" errors. */
export const showSelector = (selector: LabelSelector | undefined): PrintedValue =>
  showInternal(LABEL_SELECTOR, selector);

/** Whether two label selectors are semantically equal. */
export const selectorsEqual = (a: LabelSelector | undefined, b: LabelSelector | undefined): boolean =>
  internalEqual(LABEL_SELECTOR, a, b);
