import { CsvError, parse } from "csv-parse/sync";
import { textOfFile } from "../../api/kinds/text.js";
import type { UserInfo } from "./user.js";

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

function parseCsvRecords(text: string, file: string): readonly string[][] {
  try {
    return parse(text, { relax_column_count: true, skip_empty_lines: true, record_delimiter: ["\r\n", "\n", "\r"] });
  } catch (error) {
    // The parser's message quotes the field, which may be a token.
    throw error instanceof CsvError
      ? new Error(`token file '${file}' has a stray quote in line ${error.lines}`)
      : error;
  }
}
