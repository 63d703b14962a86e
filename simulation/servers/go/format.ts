/** Values as Go's standard library prints them. */
import { parseDuration } from "../../../api/kinds/time.js";
import { withSortedKeys } from "../../../api/machinery/sorted-keys.js";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import type { Stat } from "../../files/node.js";
import { formatMode } from "../../lib/text/modes.js";

/** Formats permissions like Go's `fs.FileMode.Perm().String()`. */
export const formatGoPerm = ({ mode }: Stat): string => formatMode({ kind: "file", mode: mode & 0o777 });

/** Formats a mode like Go's `fs.FileMode.String()`. */
export function formatGoMode(stat: Stat): string {
  const { kind, mode } = stat;
  const prefix = [
    kind === "directory" ? "d" : "",
    kind === "link" ? "L" : "",
    mode & 0o4000 ? "u" : "", // setuid
    mode & 0o2000 ? "g" : "", // setgid
    mode & 0o1000 ? "t" : "", // sticky
  ].join("");
  return (prefix || "-") + formatGoPerm(stat).slice(1);
}

/** Parses a duration into milliseconds like Go's time.ParseDuration. Returns undefined if it is invalid. */
export const readDuration = (text: string): number | undefined => unlessThrows(() => parseDuration(text));

const toUnicodeEscape = (char: string): string => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`;

/** Serializes like Go's json.Marshal, which sorts map keys and escapes HTML characters. */
export const marshalJson = (value: unknown): string =>
  JSON.stringify(withSortedKeys(value)).replace(/[<>&\u2028\u2029]/g, toUnicodeEscape);
