import { textOfFile } from "../../api/kinds/text.js";
import type { UserInfo } from "../pipeline/types.js";

/** Matches one CSV field. The groups are its quoted content, its unquoted content, and the separator after it. */
const FIELD = /(?:"((?:[^"]|"")*)"|([^",\r\n]*))(,|\r\n?|\n|$)/y;

/**
 * Parses the users in a file for `--token-auth-file`: `token,user,uid,"group1,group2"`. Throws errors with upstream's
 * message. Source: apiserver pkg/authentication/token/tokenfile NewCSV.
 */
export function readTokenFile(content: string | Uint8Array, file: string): Map<string, UserInfo> {
  const text = typeof content === "string" ? content : textOfFile(content, file);
  const tokens = new Map<string, UserInfo>();
  for (const record of parseCsvRecords(text, file)) {
    if (record.length < 3)
      throw new Error(
        `token file '${file}' must have at least 3 columns (token, user name, user uid), found ${record.length}`,
      );
    const [token, name, uid, groups] = record;
    if (token) tokens.set(token, { name, uid, groups: groups === undefined ? [] : groups.split(",") });
  }
  return tokens;
}

/** Parses CSV records, skipping empty lines. */
function* parseCsvRecords(text: string, file: string): Generator<readonly string[]> {
  let record: string[] = [];
  FIELD.lastIndex = 0;
  // If the text ends in a comma, the unfinished record still needs its last, empty field.
  while (FIELD.lastIndex < text.length || record.length > 0) {
    const match = FIELD.exec(text);
    if (!match) throw new Error(`token file '${file}' is no CSV: a quote where none can be`);
    const [, quoted, unquoted = "", separator] = match;
    record.push(quoted?.replaceAll('""', '"') ?? unquoted);
    if (separator === ",") continue;
    const isEmptyLine = record.length === 1 && record[0] === "" && quoted === undefined;
    if (!isEmptyLine) yield record;
    record = [];
  }
}
