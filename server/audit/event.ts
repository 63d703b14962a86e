import type { Event } from "../../api/kinds/schema/api/audit.v1.js";
import type { UserInfo as AuditUser } from "../../api/kinds/schema/api/authentication.v1.js";
import { byEntryKey } from "../../api/machinery/compare.js";
import { stringifyLossless } from "../../api/machinery/exact.js";
import { quote } from "../../api/machinery/field.js";
import { escapeGoJson, goJson } from "../../api/machinery/go-json.js";
import { parseExactly } from "../../api/machinery/json.js";
import { memoize } from "../../api/machinery/memoize.js";
import type { UserInfo } from "../auth/user.js";
import type { AuditStage } from "./policy.js";

/**
 * An audit event, with fields in Go's order: `head` has those before the request and response objects, and `tail` those
 * after them. The request and response objects stay serialized, because most sinks only write them to a file.
 */
export interface AuditRecord {
  readonly stage: AuditStage;
  readonly head: Omit<Event, "requestObject" | "responseObject" | keyof AuditRecord["tail"]>;
  readonly requestObject: string | undefined;
  readonly responseObject: string | undefined;
  readonly tail: Pick<Event, "requestReceivedTimestamp" | "stageTimestamp" | "annotations">;
}

/** The two formats of the audit log. Sources: apiserver plugin/pkg/audit/log backend.go, pkg/audit format.go. */
export const FORMATS = {
  // Joins the parts into one JSON object, by dropping the closing brace of `head` and the opening brace of `tail`.
  json({ head, requestObject, responseObject, tail }: AuditRecord): string {
    const opening = goJson(head).slice(0, -1);
    const objects = jsonMember("requestObject", requestObject) + jsonMember("responseObject", responseObject);
    const closing = goJson(tail).slice(1);
    return `${opening}${objects},${closing}\n`;
  },
  legacy({ head, tail }: AuditRecord): string {
    const { user, impersonatedUser, objectRef, responseStatus, sourceIPs } = head;
    const list = (groups: readonly string[]): string => groups.map(quote).join(",");
    const fields = {
      id: head.auditID,
      stage: head.stage,
      ip: sourceIPs?.[0] ?? "<unknown>",
      method: head.verb,
      user: user.username || "<none>",
      groups: user.username && user.groups?.length ? list(user.groups) : "<none>",
      as: impersonatedUser ? (impersonatedUser.username ?? "") : "<self>",
      asgroups: impersonatedUser?.groups ? list(impersonatedUser.groups) : "<lookup>",
      "user-agent": head.userAgent ?? "",
      namespace: objectRef?.namespace || "<none>",
      uri: head.requestURI,
    };
    const pairs = Object.entries(fields).map(([name, value]) => `${name}=${quote(value)}`);
    return `${shortTime(tail.requestReceivedTimestamp ?? "")} AUDIT: ${pairs.join(" ")} response="${responseStatus?.code ?? "<deferred>"}"\n`;
  },
} as const;

export type AuditFormat = keyof typeof FORMATS;

/** Converts an audit record to a plain Event object. */
export const toAuditEvent = (event: AuditRecord): Event => JSON.parse(FORMATS.json(event));

const jsonMember = (name: string, text: string | undefined): string => (text === undefined ? "" : `,"${name}":${text}`);

/** Removes the trailing zeros of a timestamp's fraction. Source: time.RFC3339Nano. */
const shortTime = (time: string): string => time.replace(/\.?0+Z$/, "Z");

let cachedMs = Number.NaN;
let cachedText = "";

/** Formats a metav1.MicroTime. The last result is cached, because consecutive calls usually pass the same time. */
export function microTime(ms: number): string {
  if (ms !== cachedMs) {
    // Extend the milliseconds to microseconds, before the final `Z`.
    cachedText = `${new Date(ms).toISOString().slice(0, -1)}000Z`;
    cachedMs = ms;
  }
  return cachedText;
}

export const toAuditUser = memoize(
  ({ name, uid, groups, extra }: UserInfo): AuditUser => ({
    username: name || undefined,
    uid: uid || undefined,
    groups: groups.length ? [...groups] : undefined,
    extra: extra && Object.keys(extra).length ? sortMapKeys(extra as Record<string, string[]>) : undefined,
  }),
  new WeakMap(),
);

/** Sorts a map's keys, as Go's JSON encoder does. */
export const sortMapKeys = <T>(map: Readonly<Record<string, T>>): Record<string, T> =>
  Object.fromEntries(Object.entries(map).sort(byEntryKey));

/**
 * Removes managedFields from the JSON of an object, list or Table. Source: pkg/audit request.go
 * copyWithoutManagedFields.
 */
export function withoutManagedFields(text: string): string {
  if (!text.includes('"managedFields"')) return text;
  const value = parseExactly(text) as ManagedObject;
  const tableObjects = (value.rows ?? []).map(({ object }) => object);
  for (const item of [value, ...(value.items ?? []), ...tableObjects]) delete item?.metadata?.managedFields;
  return escapeGoJson(stringifyLossless(value));
}

interface ManagedObject {
  readonly metadata?: { managedFields?: unknown };
  readonly items?: readonly ManagedObject[] | null;
  readonly rows?: readonly { readonly object?: ManagedObject | null }[] | null;
}
