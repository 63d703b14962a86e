/** The host file of an ownership journal. A write that fails leaves the file as it was. */
import { appendFileSync, readFileSync, renameSync, truncateSync, writeFileSync } from "node:fs";
import { removeHostFile } from "./host.js";
import { callHost, lstatIfExists } from "./host-calls.js";
import type { LineJournal } from "./owners.js";

/** `assertRoom` throws ENOSPC if the journal may not grow. */
export function journalFile(path: string, assertRoom: () => void, flush?: (path: string) => void): LineJournal {
  /** Ends a partial last line, which a crash or an earlier release can have left. It would swallow the next one. */
  let separator = "";
  return {
    read() {
      const text = lstatIfExists(path)?.isFile() ? callHost(() => readFileSync(path, "utf8")) : "";
      separator = text === "" || text.endsWith("\n") ? "" : "\n";
      return text;
    },
    append(text, action) {
      assertRoom();
      const size = lstatIfExists(path)?.size;
      try {
        callHost(() => appendFileSync(path, separator + text, { mode: 0o600 }));
        action?.();
      } catch (error) {
        callHost(() => (size === undefined ? removeHostFile(path) : truncateSync(path, size)));
        throw error;
      }
      separator = "";
    },
    replace(text) {
      const temporary = `${path}.new`;
      callHost(() => {
        try {
          writeFileSync(temporary, text, { mode: 0o600 });
          flush?.(temporary);
          renameSync(temporary, path);
        } catch (error) {
          removeHostFile(temporary);
          throw error;
        }
      });
      separator = "";
    },
  };
}
