/** Compares two versions of an object, and selects the changes for which the API server has refused the second. Pure. */
import { isObject, sameJson } from "../../api/kinds/go-fmt.js";
import type { Kind } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { Release } from "../../api/kinds/releases/types.js";
import { collectErrors } from "../../api/machinery/field.js";
import type { UpdateRefusal } from "../../server/pipeline/contracts/types.js";

export interface FieldChange {
  /** List items are identified by name if they have one. */
  readonly field: string;
  readonly from: unknown;
  readonly to: unknown;
  /** Returns the old object with only this change. */
  applyAlone(): unknown;
}

interface FieldPosition {
  readonly field: string;
  readonly depth: number;
  /** Returns the old object with another value at this position. */
  put(value: unknown): unknown;
}

const MAX_DEPTH = 20;
const MAX_VALIDATED_CHANGES = 200;
/** These change as a side effect. kubectl's annotation is a copy of the whole object. */
const BOOKKEEPING =
  /^metadata\.(resourceVersion|generation|managedFields|uid|creationTimestamp|annotations\.kubectl\.kubernetes\.io\/last-applied-configuration)$/;

/** Returns the index of each item by its name, unless an item lacks a name of its own. */
function indexByName(items: readonly unknown[]): Map<unknown, number> | undefined {
  const names = items.map((item) => Object(item).name ?? Object(item).metadata?.name);
  const indexes = new Map(names.map((name, i) => [name, i]));
  return indexes.size === items.length && names.every((name) => typeof name === "string") ? indexes : undefined;
}

function compareLists(from: unknown[], to: unknown[], { field, depth, put }: FieldPosition): FieldChange[] {
  const compareItem = (key: unknown, i = from.length, j = to.length): FieldChange[] =>
    compare(from[i], to[j], {
      field: `${field}[${key}]`,
      depth: depth + 1,
      put: (item) => put(item === undefined ? from.toSpliced(i, 1) : from.toSpliced(i, 1, item)),
    });
  const applyAlone = () => put(to);
  const [old, next] = [indexByName(from), indexByName(to)];
  if (!old || !next)
    return from.length === to.length ? from.flatMap((_, i) => compareItem(i, i, i)) : [{ field, from, to, applyAlone }];
  const changes = [...new Set([...old.keys(), ...next.keys()])].flatMap((name) =>
    compareItem(name, old.get(name), next.get(name)),
  );
  const order = { from: [...old.keys()], to: [...next.keys()] };
  return changes.length > 0 || sameJson(order.from, order.to) ? changes : [{ field, ...order, applyAlone }];
}

function compare(from: unknown, to: unknown, position: FieldPosition): FieldChange[] {
  const { field, depth, put } = position;
  if (BOOKKEEPING.test(field) || sameJson(from, to)) return [];
  const whole = [{ field, from, to, applyAlone: () => put(to) }];
  const isItemAddedOrRemoved = field.endsWith("]") && (from === undefined || to === undefined);
  if (depth > MAX_DEPTH || isItemAddedOrRemoved) return whole;
  const [oldList, newList] = [from ?? [], to ?? []];
  if (Array.isArray(oldList) && Array.isArray(newList)) return compareLists(oldList, newList, position);
  // Only metadata is compared key by key with an absent map. A part of another struct may not be a valid value.
  const absent = /\.(labels|annotations)$|^data$/.test(field) ? {} : undefined;
  const [oldMap, newMap] = [from ?? absent, to ?? absent];
  if (!isObject(oldMap) || !isObject(newMap)) return whole;
  return Object.keys({ ...oldMap, ...newMap }).flatMap((key) =>
    compare(oldMap[key], newMap[key], {
      field: field ? `${field}.${key}` : key,
      depth: depth + 1,
      put(value) {
        const { [key]: _, ...others } = oldMap;
        return put(value === undefined ? others : { ...oldMap, [key]: value });
      },
    }),
  );
}

export const listChanges = (from: ApiObject, to: ApiObject): FieldChange[] =>
  compare(from, to, { field: "", depth: 0, put: (object) => object });

/** Errors identify list items by index, and changes by name, so this ignores both. */
function overlap(...fields: [string, string]): boolean {
  const [a, b] = fields.map((field) => `${field.replace(/\[[^\]]*\]/g, "")}.`);
  return a.startsWith(b) || b.startsWith(a);
}

/**
 * An upgrade changes many fields that may change, and an error may name only `spec`. So the kind's own validation
 * judges each change alone. Without a result, the errors' fields decide. Returns nothing if they do not either.
 */
export function selectRefused(
  kind: Kind,
  release: Release,
  changes: readonly FieldChange[],
  { before, fields }: UpdateRefusal,
): FieldChange[] {
  const named = changes.filter((change) => fields.some((field) => overlap(field, change.field)));
  if (!kind.schema.builtIn || named.length < 2 || named.length > MAX_VALIDATED_CHANGES) return named;
  const proven = named.filter(({ applyAlone }) => {
    try {
      const errors = collectErrors(() => kind.validateUpdate?.(applyAlone() as ApiObject, before, release) ?? []);
      return errors.some(({ field }) => fields.includes(field));
    } catch (error) {
      // Validation relies on defaults, which a mixture of two versions may lack.
      if (error instanceof TypeError) return false;
      throw error;
    }
  });
  return proven.length > 0 ? proven : named;
}
