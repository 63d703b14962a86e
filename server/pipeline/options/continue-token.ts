/**
 * Encodes and decodes the continue tokens of lists, which are JSON in unpadded base64url. Errors have the wording of
 * Go's base64 and JSON decoders.
 */
import { jsonKind } from "../../../api/kinds/go-fmt.js";
import { messageOrRethrow } from "../../../api/machinery/engine-errors.js";
import { parseJson } from "../../../api/machinery/json.js";
import { badRequest } from "../../errors.js";

/** The `rv` of a token that continues at the latest revision, so that the pages may be inconsistent. */
export const LATEST_REVISION = -1;

/**
 * Encodes the next page's start key, relative to the list's prefix, and its revision. Source: storage.EncodeContinue.
 */
export function encodeContinue(start: string, rv: number): string {
  const token = JSON.stringify({ v: "meta.k8s.io/v1", rv, start });
  return Buffer.from(token).toString("base64url");
}

const badContinue = (reason: string) => badRequest(`invalid continue token: continue key is not valid: ${reason}`);

/** The fields of a token, with their Go types. */
const TOKEN_FIELDS = [
  ["v", "string"],
  ["rv", "int64"],
  ["start", "string"],
] as const;

function decodeBase64Url(token: string): Buffer {
  if (!/^[A-Za-z0-9_-]*$/.test(token))
    throw badContinue(`illegal base64 data at input byte ${token.search(/[^A-Za-z0-9_-]/)}`);
  if (token.length % 4 === 1) throw badContinue(`illegal base64 data at input byte ${token.length - 1}`);
  return Buffer.from(token, "base64url");
}

function parseTokenJson(bytes: Buffer): unknown {
  const [firstByte = 0] = bytes;
  // Go's JSON scanner reports a non-ASCII first byte as a character of its own, even if it starts a UTF-8 sequence.
  if (firstByte >= 0x80) {
    // Bytes below 0xa0 are control characters, so they are escaped in the message.
    const character = firstByte < 0xa0 ? `\\u00${firstByte.toString(16)}` : String.fromCharCode(firstByte);
    throw badContinue(`invalid character '${character}' looking for beginning of value`);
  }
  try {
    return parseJson(bytes.toString("latin1"));
  } catch (error) {
    throw badContinue(messageOrRethrow(error));
  }
}

/** Checks the types of a token's fields. Returns them with lower-case names, because Go ignores their case. */
function readTokenFields(value: unknown): Record<string, unknown> {
  const kindOfValue = jsonKind(value);
  if (value !== null && kindOfValue !== "object")
    throw badContinue(`json: cannot unmarshal ${kindOfValue} into Go value of type storage.continueToken`);

  const fields = Object.fromEntries(Object.entries(value ?? {}).map(([key, part]) => [key.toLowerCase(), part]));
  for (const [name, type] of TOKEN_FIELDS) {
    const part: unknown = fields[name];
    const hasExpectedType = type === "int64" ? Number.isInteger(part) : typeof part === type;
    if (part === undefined || part === null || hasExpectedType) continue;
    const description = typeof part === "number" && type === "int64" ? `number ${part}` : jsonKind(part);
    throw badContinue(
      `json: cannot unmarshal ${description} into Go struct field continueToken.${name} of type ${type}`,
    );
  }
  return fields;
}

/** Whether a relative key has no empty, `.` or `..` segments. The empty key is allowed. */
const isCleanKey = (key: string): boolean =>
  key === "" || key.split("/").every((part) => part !== "" && part !== "." && part !== "..");

export function decodeContinue(token: string): { rv: number; start: string } {
  const value = readTokenFields(parseTokenJson(decodeBase64Url(token)));
  if (value.v !== "meta.k8s.io/v1")
    throw badContinue(`server does not recognize this encoded version ${String(value.v ?? "")}`);
  if (typeof value.rv !== "number" || value.rv === 0)
    throw badContinue("incorrect encoded start resourceVersion (version meta.k8s.io/v1)");
  if (typeof value.start !== "string" || value.start === "")
    throw badContinue("encoded start key empty (version meta.k8s.io/v1)");

  // Reject path traversal: the start key must stay under the prefix.
  const startKey = value.start.startsWith("/") ? value.start.slice(1) : value.start;
  if (!isCleanKey(startKey)) throw badContinue(value.start);
  // The JSON was parsed as Latin-1, so the key's bytes must still be decoded as UTF-8.
  return { rv: value.rv, start: Buffer.from(startKey, "latin1").toString("utf8") };
}
