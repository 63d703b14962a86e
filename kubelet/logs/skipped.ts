/**
 * Remembers which commands of a container were not really run. The record is next to the container's log, so it lasts
 * as long as the log does: across restarts, and in forks and snapshots.
 */

import { existsSync, mkdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { INCOMPLETE_DATA_PREFIX } from "../../containers/contract/index.js";
import { removeFileSync } from "../../host/files/remove-tree.js";
import { replaceFileSync } from "../../host/files/replace-file.js";
import { SKIP_SOURCES, type SkippedCommand } from "../pod/skips.js";

/** Whether a placeholder has replaced the container's command, because mockube cannot simulate that. */
export const isPlaceholderSkip = ({ source, missing }: SkippedCommand): boolean =>
  (source === "image" || source === "command") && missing === undefined;

/**
 * A skip can also report that a database's init scripts left tables incomplete. Returns the description of those
 * tables, or undefined for any other skip.
 */
export const incompleteDataOf = ({ missing }: SkippedCommand): string | undefined =>
  missing?.startsWith(INCOMPLETE_DATA_PREFIX) ? missing.slice(INCOMPLETE_DATA_PREFIX.length) : undefined;

/** Follows the container's name in the name of its record. */
export const SKIPPED_SUFFIX = ".skipped";

/** Limits for the record of one container. */
const MAX_SKIPS_PER_SOURCE = 5;
const MAX_FIELD_LENGTH = 300;

export interface SkippedCommands {
  add(uid: string, container: string, skip: SkippedCommand): void;
  list(uid: string, container: string): SkippedCommand[];
  clear(uid: string, container: string): void;
}

/** Shortens a text, and removes the record's separators from it. */
export function toRecordField(text: string): string {
  const line = text.slice(0, MAX_FIELD_LENGTH).replace(/\s/g, " ");
  if (text.length <= MAX_FIELD_LENGTH) return line;
  // A list ends after its last whole item.
  const end = line.lastIndexOf(", ", MAX_FIELD_LENGTH - ", …".length);
  return end > MAX_FIELD_LENGTH / 2 ? `${line.slice(0, end)}, …` : line;
}

const formatSkip = ({ source, missing = "", failure }: SkippedCommand): string =>
  [source, missing, ...(failure ? [failure] : [])].map(toRecordField).join("\t");

/** Parses one line of the record. Lines written by earlier releases contain only the name of the missing program. */
function parseSkip(line: string): SkippedCommand {
  const source = SKIP_SOURCES.find((name) => line.startsWith(`${name}\t`));
  const [missing, failure] = source ? line.split("\t").slice(1) : [line];
  return { source: source ?? "command", ...(missing ? { missing } : {}), ...(failure ? { failure } : {}) };
}

/**
 * Creates the record of skipped commands in the log directory `folder`. Nothing is written while `isFolderLost` returns
 * true.
 */
export function createSkippedCommands(folder: string, isFolderLost?: () => boolean): SkippedCommands {
  const fileOf = (uid: string, container: string): string => path.join(folder, uid, `${container}${SKIPPED_SUFFIX}`);
  const list = (uid: string, container: string): SkippedCommand[] => {
    const file = fileOf(uid, container);
    return existsSync(file) ? readFileSync(file, "utf8").split("\n").slice(0, -1).map(parseSkip) : [];
  };
  return {
    list,
    add(uid, container, skip) {
      const recorded = list(uid, container).filter(({ source }) => source === skip.source);
      const line = formatSkip(skip);
      if (recorded.map(formatSkip).includes(line)) return;
      if (skip.failure && recorded.some(({ failure }) => failure)) return;
      // The limit does not apply to an entirely skipped source, or to a report of incomplete data.
      if (skip.missing && !incompleteDataOf(skip) && recorded.length >= MAX_SKIPS_PER_SOURCE) return;
      if (isFolderLost?.()) return;
      try {
        mkdirSync(path.join(folder, uid), { recursive: true });
        // Replace the short file instead of appending, because a partial line would merge with the next one.
        const file = fileOf(uid, container);
        const lines = [...list(uid, container).map(formatSkip), line];
        replaceFileSync(file, `${lines.join("\n")}\n`, { mode: 0o600 });
      } catch {
        // a full disk must not keep the container from starting
      }
    },
    clear: (uid, container) => {
      if (!isFolderLost?.()) removeFileSync(fileOf(uid, container));
    },
  };
}
