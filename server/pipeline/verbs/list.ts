import { type Kind, storageKey, storagePrefix } from "../../../api/kinds/kind.js";
import { CompactedError, FutureRevisionError, type KeyValue, type ListResult } from "../../../storage/store.js";
import { badRequest, expired, tooLargeResourceVersion } from "../../errors.js";
import { decodeEntry, ensureConverted, isServedAsStored, toServedEntry } from "../../objects/entries.js";
import type { ListPage } from "../contracts/responses.js";
import type { Services } from "../contracts/types.js";
import { decodeContinue, encodeContinue, LATEST_REVISION } from "../options/continue-token.js";
import { parseResourceVersion } from "../options/resource-version.js";
import { EVERYTHING, type Selection } from "../options/selection.js";
import { listComputed } from "../read/computed.js";

/** The query parameters of a list request. */
export interface ListParameters {
  readonly limit: number;
  readonly continue: string;
  readonly resourceVersion: string;
  readonly resourceVersionMatch: string;
}
export const DEFAULT_LIST_PARAMETERS: ListParameters = {
  limit: 0,
  continue: "",
  resourceVersion: "",
  resourceVersionMatch: "",
};

/**
 * LIST. The revision that is read depends on resourceVersion:
 * - unset or "0": the latest
 * - with NotOlderThan, or with neither match nor limit: the latest, which must not be older
 * - with Exact, or with a limit: exactly that revision
 *
 * A continue token reads the revision of its first page. Source: etcd3 store.GetList, storage.ListOptions.
 */
export function list(
  services: Services,
  kind: Kind,
  namespace: string,
  parameters: ListParameters = DEFAULT_LIST_PARAMETERS,
  selection: Selection = EVERYTHING,
): ListPage {
  if (kind.computed) return listComputed(services, kind, namespace, selection);
  const prefix = storagePrefix(kind) + (kind.namespaced && namespace ? `${namespace}/` : "");
  const onlyKey = parameters.continue === "" ? singleKey(kind, namespace, selection.name) : undefined;
  const range = resolveRange(services, kind, prefix, parameters, onlyKey);
  try {
    const page =
      onlyKey === undefined
        ? listPage(services, kind, prefix, range, selection)
        : listSingle(services, kind, onlyKey, range.at, selection);
    return { ...page, shardSelector: selection.shardSelector };
  } catch (error) {
    if (error instanceof FutureRevisionError) throw tooLargeResourceVersion(error.requested, error.current);
    if (error instanceof CompactedError) throw expiredListError(prefix, range);
    throw error;
  }
}

interface ListRange {
  /** The key at which a continued list starts. */
  readonly from: string | undefined;
  /** The maximum number of entries, or 0 for no limit. */
  readonly limit: number;
  /** The revision to read. Undefined for the latest. */
  readonly at: number | undefined;
}

/** Decides which part of the store to read, and at which revision. `onlyKey` is set if only one key is read. */
function resolveRange(
  { store }: Services,
  kind: Kind,
  prefix: string,
  parameters: ListParameters,
  onlyKey: string | undefined,
): ListRange {
  // Upstream serves resourceVersion "0" from its watch cache, which ignores the limit.
  const limit = parameters.limit > 0 && (kind.uncached || parameters.resourceVersion !== "0") ? parameters.limit : 0;
  if (parameters.continue) {
    const token = decodeContinue(parameters.continue);
    if (parameters.resourceVersion !== "" && parameters.resourceVersion !== "0")
      throw badRequest("specifying resource version is not allowed when using continue");
    return { from: prefix + token.start, limit, at: token.rv > 0 ? token.rv : undefined };
  }

  const version = parseResourceVersion(parameters.resourceVersion, (reason) =>
    badRequest(`invalid resource version: ${reason}`),
  );
  if (version > store.revision) throw tooLargeResourceVersion(BigInt(parameters.resourceVersion), store.revision);
  const readsExactRevision =
    parameters.resourceVersionMatch === "Exact" ||
    (parameters.resourceVersionMatch === "" && limit > 0 && onlyKey === undefined);
  return { from: undefined, limit, at: version > 0 && readsExactRevision ? version : undefined };
}

function expiredListError(prefix: string, { from }: ListRange): Error {
  if (from === undefined) return expired("The resourceVersion for the provided list is too old.");
  // The new token continues from the same key.
  const replacementToken = encodeContinue(from.slice(prefix.length), LATEST_REVISION);
  return expired(
    "The provided continue parameter is too old to display a consistent list result. You can start a new list without the continue parameter, or use the continue token in this response to retrieve the remainder of the results. Continuing with the provided token results in an inconsistent list - objects that were created, modified, or deleted between the time the first chunk was returned and now may show up in the list.",
    replacementToken,
  );
}

/** Returns the only key to read if the field selector requires one name. Source: registry.Store.ListPredicate. */
function singleKey(kind: Kind, namespace: string, name: string | undefined): string | undefined {
  const isInvalid =
    name === undefined ||
    name === "" ||
    name === "." ||
    name === ".." ||
    /[/%]/.test(name) ||
    (kind.namespaced && namespace === "");
  return isInvalid ? undefined : storageKey(kind, namespace, name);
}

function listSingle(
  { store }: Services,
  kind: Kind,
  key: string,
  readRevision: number | undefined,
  selection: Selection,
): ListPage {
  const result = store.list(key, { at: readRevision, limit: 1 });
  const entries = result.entries.filter((entry) => entry.key === key && selection.matches(decodeEntry(entry, kind)));
  return {
    kind,
    entries: entries.map((entry) => toServedEntry(entry, kind)),
    resourceVersion: String(result.revision),
    continue: "",
  };
}

function listPage(services: Services, kind: Kind, prefix: string, range: ListRange, selection: Selection): ListPage {
  const { store } = services;
  if (selection.matchesEverything) {
    const result = store.list(prefix, { from: range.from, limit: range.limit || undefined, at: range.at });
    ensureConverted(result.entries, kind);
    const hasMore = range.limit > 0 && result.remaining > 0;
    const page = buildPage(kind, prefix, result.entries, result, hasMore);
    return hasMore ? { ...page, remainingItemCount: result.remaining } : page;
  }

  // Scan until the page is full. A full page gets a continue token if any keys remain, even if none of them match.
  const matching: KeyValue[] = [];
  const result = store.list(prefix, { from: range.from, at: range.at });
  ensureConverted(result.entries, kind);
  for (const [i, entry] of result.entries.entries()) {
    if (!selection.matches(decodeEntry(entry, kind))) continue;
    matching.push(entry);
    if (matching.length === range.limit)
      return buildPage(kind, prefix, matching, result, i + 1 < result.entries.length);
  }
  return buildPage(kind, prefix, matching, result, /* hasMore */ false);
}

function buildPage(
  kind: Kind,
  prefix: string,
  entries: readonly KeyValue[],
  result: ListResult,
  hasMore: boolean,
): ListPage {
  const last = entries.at(-1);
  return {
    kind,
    entries: isServedAsStored(kind) ? entries : entries.map((entry) => toServedEntry(entry, kind)),
    resourceVersion: String(result.revision),
    continue: hasMore && last ? encodeContinue(nextStart(kind, prefix, last), result.revision) : "",
  };
}

/**
 * Returns the start key of the next page: the last key plus NUL, which is the smallest greater key. Tokens from
 * upstream's watch cache have a leading slash; those from etcd do not.
 */
const nextStart = (kind: Kind, prefix: string, { key }: KeyValue): string =>
  `${kind.uncached ? "" : "/"}${key.slice(prefix.length)}\0`;
