/** Describes an update to an observer: who made it, and which fields it changed. Only a refusal includes values. */

import { isObject } from "../../../api/kinds/go-fmt.js";
import type { Kind } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { ApiError } from "../../errors.js";
import type { RequestContext, StoredUpdate, UpdateRefusal } from "../contracts/types.js";
import { getFieldManager } from "./managed-fields.js";

const MAX_FIELDS = 16;
const MAX_DEPTH = 20;
const MAX_PATH_LENGTH = 300;
const MANAGED_FIELDS = "metadata.managedFields";
/** These change as a side effect of other changes. */
const BOOKKEEPING = new Set(["metadata.resourceVersion", "metadata.generation", MANAGED_FIELDS]);

function itemKey(item: unknown, index: number): string | number {
  const key = isObject(item) ? (item.name ?? item.type) : undefined;
  return typeof key === "string" ? key : index;
}

/**
 * Lists the paths of changed fields, such as `status.conditions[Ready].lastTransitionTime`. A list whose items were
 * added, removed or reordered counts as one field. A map with a new key is listed in addition to that key.
 */
export function changedFields(before: ApiObject, after: ApiObject): string[] {
  const fields = new Set<string>();
  const add = (path: string): void => void fields.add(path.slice(0, MAX_PATH_LENGTH));

  const compareLists = (a: unknown[], b: unknown[], path: string, depth: number): void => {
    if (a.length !== b.length || a.some((item, i) => itemKey(item, i) !== itemKey(b[i], i))) add(path);
    else for (const [i, item] of a.entries()) compare(item, b[i], `${path}[${itemKey(item, i)}]`, depth);
  };
  const compareMaps = (a: Record<string, unknown>, b: Record<string, unknown>, path: string, depth: number): void => {
    for (const key of Object.keys({ ...a, ...b })) {
      if (a[key] === b[key]) continue;
      compare(a[key], b[key], path ? `${path}.${key}` : key, depth);
      if (path && a[key] === undefined) add(path);
    }
  };
  const compare = (a: unknown, b: unknown, path: string, depth: number): void => {
    if (a === b || fields.size >= MAX_FIELDS || depth > MAX_DEPTH || BOOKKEEPING.has(path)) return;
    const [mapA, mapB] = [a ?? {}, b ?? {}];
    if (Array.isArray(a) && Array.isArray(b)) compareLists(a, b, path, depth + 1);
    else if (isObject(mapA) && isObject(mapB)) compareMaps(mapA, mapB, path, depth + 1);
    else add(path);
  };

  compare(before, after, "", 0);
  return fields.size > 0 ? [...fields] : [MANAGED_FIELDS];
}

export const describeUpdate = (
  ctx: RequestContext,
  { group, version, kind }: Kind,
  { metadata }: ApiObject,
): StoredUpdate => ({
  group,
  version,
  kind,
  namespace: metadata.namespace,
  name: metadata.name ?? "",
  uid: metadata.uid ?? "",
  labels: metadata.labels,
  ownerReferences: metadata.ownerReferences,
  user: ctx.user.name,
  manager: getFieldManager(ctx),
  isInProcess: ctx.trusted === true,
  prunedFields: ctx.prunedFields,
});

/** The stored object and the client's version of it, once an update has got that far. */
export interface UpdateVersions {
  before?: ApiObject;
  after?: ApiObject;
}

/** The codes of validation and admission. A conflict or an outage says nothing about the update's content. */
const REFUSAL_CODES = [400, 403, 422];

export function describeRefusal({ before, after }: UpdateVersions, error: unknown): UpdateRefusal | undefined {
  if (!before || !after || !(error instanceof ApiError) || !REFUSAL_CODES.includes(error.code)) return undefined;
  const fields = (error.status.details?.causes ?? []).flatMap(({ field }) => (field && field !== "<nil>" ? field : []));
  return { before, after, message: error.message, fields };
}
