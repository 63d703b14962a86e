import { jsonKind } from "../../api/kinds/go-fmt.js";
import { type Kind, storageKey, storagePrefix } from "../../api/kinds/kind.js";
import { expectedMessage } from "../../api/machinery/engine-errors.js";
import { CompactedError, FutureRevisionError, type KeyValue, type ListResult } from "../../storage/store.js";
import { parseJson } from "../codec/json.js";
import { badRequest, expired, tooLargeResourceVersion } from "../errors.js";
import { listComputed } from "./computed.js";
import { decodeEntry, ensureConverted, isServedAsStored, toServedEntry } from "./objects.js";
import { parseResourceVersion } from "./resource-version.js";
import { EVERYTHING, type Selection } from "./selection.js";
import type { Services } from "./types.js";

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

/** A page of a list. */
export interface ListPage {
  readonly kind: Kind;
  readonly entries: readonly KeyValue[];
  /** The list's resourceVersion, or "" for a virtual resource. */
  readonly resourceVersion: string;
  /** The token for the next page, or "" on the last page. */
  readonly continue: string;
  readonly remainingItemCount?: number;
}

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
  const { store } = services;
  // Upstream serves resourceVersion "0" from its watch cache, which ignores the limit. A limit of 0 means none.
  const limit = parameters.limit > 0 && (kind.uncached || parameters.resourceVersion !== "0") ? parameters.limit : 0;
  const onlyKey = parameters.continue === "" ? singleKey(kind, namespace, selection.name) : undefined;
  let readRevision: number | undefined;
  let from: string | undefined;
  if (parameters.continue) {
    const token = decodeContinue(parameters.continue);
    if (parameters.resourceVersion !== "" && parameters.resourceVersion !== "0")
      throw badRequest("specifying resource version is not allowed when using continue");
    from = prefix + token.start;
    readRevision = token.rv > 0 ? token.rv : undefined;
  }
  const version = parseResourceVersion(parameters.resourceVersion, (reason) =>
    badRequest(`invalid resource version: ${reason}`),
  );
  if (from === undefined && version > 0) {
    if (version > store.revision) throw tooLargeResourceVersion(BigInt(parameters.resourceVersion), store.revision);
    const readsExactRevision =
      parameters.resourceVersionMatch === "Exact" ||
      (parameters.resourceVersionMatch === "" && limit > 0 && onlyKey === undefined);
    if (readsExactRevision) readRevision = version;
  }
  try {
    return onlyKey === undefined
      ? listPage(services, kind, prefix, { from, limit, at: readRevision }, selection)
      : listSingle(services, kind, onlyKey, readRevision, selection);
  } catch (error) {
    if (error instanceof FutureRevisionError) throw tooLargeResourceVersion(error.requested, error.current);
    if (!(error instanceof CompactedError)) throw error;
    if (from === undefined) throw expired("The resourceVersion for the provided list is too old.");
    // the new token continues from the same key at the latest revision
    const replacementToken = encodeContinue(from.slice(prefix.length), -1);
    throw expired(
      "The provided continue parameter is too old to display a consistent list result. You can start a new list without the continue parameter, or use the continue token in this response to retrieve the remainder of the results. Continuing with the provided token results in an inconsistent list - objects that were created, modified, or deleted between the time the first chunk was returned and now may show up in the list.",
      replacementToken,
    );
  }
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

interface ListRange {
  readonly from: string | undefined;
  readonly limit: number;
  readonly at: number | undefined;
}

function listPage(services: Services, kind: Kind, prefix: string, range: ListRange, selection: Selection): ListPage {
  const { store } = services;
  if (selection.everything) {
    const result = store.list(prefix, { from: range.from, limit: range.limit || undefined, at: range.at });
    ensureConverted(result.entries, kind);
    const hasMore = range.limit > 0 && result.remaining > 0;
    const page = buildPage(kind, prefix, result.entries, result, hasMore);
    return hasMore ? { ...page, remainingItemCount: result.remaining } : page;
  }
  // scan until the page is full; it gets a continue token if any keys remain, even if none of them match
  const matching: KeyValue[] = [];
  const result = store.list(prefix, { from: range.from, at: range.at });
  ensureConverted(result.entries, kind);
  for (const [i, entry] of result.entries.entries()) {
    if (!selection.matches(decodeEntry(entry, kind))) continue;
    matching.push(entry);
    if (matching.length === range.limit)
      return buildPage(kind, prefix, matching, result, i + 1 < result.entries.length);
  }
  return buildPage(kind, prefix, matching, result, false);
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

/**
 * Encodes a continue token. An `rv` of -1 continues at the latest revision, so the pages may be inconsistent. Source:
 * storage.EncodeContinue.
 */
function encodeContinue(start: string, rv: number): string {
  const token = JSON.stringify({ v: "meta.k8s.io/v1", rv, start });
  return Buffer.from(token).toString("base64url");
}

const badContinue = (reason: string) => badRequest(`invalid continue token: continue key is not valid: ${reason}`);

const TOKEN_FIELDS = [
  ["v", "string"],
  ["rv", "int64"],
  ["start", "string"],
] as const;

/**
 * Decodes a continue token, which is JSON in unpadded base64url. Errors have the wording of Go's base64 and JSON
 * decoders.
 */
function decodeContinue(token: string): { rv: number; start: string } {
  let value: { v?: unknown; rv?: unknown; start?: unknown };
  if (!/^[A-Za-z0-9_-]*$/.test(token))
    throw badContinue(`illegal base64 data at input byte ${token.search(/[^A-Za-z0-9_-]/)}`);
  if (token.length % 4 === 1) throw badContinue(`illegal base64 data at input byte ${token.length - 1}`);
  const bytes = Buffer.from(token, "base64url");
  const [firstByte = 0] = bytes;
  // Go's JSON scanner reports a non-ASCII first byte as a character of its own, even if it starts a UTF-8 sequence.
  // Bytes below 0xa0 are control characters, so they are escaped in the message.
  if (firstByte >= 0x80)
    throw badContinue(
      `invalid character '${firstByte < 0xa0 ? `\\u00${firstByte.toString(16)}` : String.fromCharCode(firstByte)}' looking for beginning of value`,
    );
  try {
    value = parseJson(bytes.toString("latin1")) as typeof value;
  } catch (error) {
    throw badContinue(expectedMessage(error));
  }
  const kindOfValue = jsonKind(value);
  if (value !== null && kindOfValue !== "object")
    throw badContinue(`json: cannot unmarshal ${kindOfValue} into Go value of type storage.continueToken`);
  // field names are case-insensitive
  value = Object.fromEntries(
    Object.entries(value ?? {}).map(([key, part]) => [key.toLowerCase(), part]),
  ) as typeof value;
  for (const [name, type] of TOKEN_FIELDS) {
    const part: unknown = value[name];
    const hasExpectedType = type === "int64" ? Number.isInteger(part) : typeof part === type;
    if (part === undefined || part === null || hasExpectedType) continue;
    const description = typeof part === "number" && type === "int64" ? `number ${part}` : jsonKind(part);
    throw badContinue(
      `json: cannot unmarshal ${description} into Go struct field continueToken.${name} of type ${type}`,
    );
  }
  if (value.v !== "meta.k8s.io/v1")
    throw badContinue(`server does not recognize this encoded version ${String(value.v ?? "")}`);
  if (typeof value.rv !== "number" || value.rv === 0)
    throw badContinue("incorrect encoded start resourceVersion (version meta.k8s.io/v1)");
  if (typeof value.start !== "string" || value.start === "")
    throw badContinue("encoded start key empty (version meta.k8s.io/v1)");
  // Reject path traversal: the start key must stay under the prefix.
  const path = value.start.startsWith("/") ? value.start : `/${value.start}`;
  if (
    path
      .split("/")
      .slice(1)
      .some((part) => part === "." || part === ".." || (part === "" && path !== "/"))
  )
    throw badContinue(value.start);
  return { rv: value.rv, start: Buffer.from(path.slice(1), "latin1").toString("utf8") };
}
