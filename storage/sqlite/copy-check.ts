import path from "node:path";
import { StorageError } from "../errors.js";
import type { Database } from "./database.js";
import type { WalStatus } from "./inspect-wal.js";
import { readSeal } from "./seal.js";

const COPY_ADVICE = "copy the whole folder while mockube is stopped, or use `mockube export FOLDER`";

/**
 * Detects a database file that was copied or replaced, and returns notices for the user. Throws StorageError (corrupt)
 * if the file is a damaged or empty copy.
 */
export function checkCopiedFile(
  db: Database,
  file: string,
  { exists: walExists, isUnsealed, movedTo }: WalStatus,
): readonly string[] {
  const notices =
    movedTo === undefined
      ? []
      : [`${file} replaced another database file: the old ${path.basename(file)}-wal was moved to ${movedTo}`];

  // The seal is a marker that ties a database file to its write-ahead log, or WAL (see seal.ts).
  const seal = readSeal(db);
  const isWalMissing = !walExists && seal !== undefined && !seal.isWhole;
  // Check integrity only if a WAL that the file needs is missing, or if the WAL has no seal.
  if (!isWalMissing && !isUnsealed) return notices;

  const integrity = db.prepare("PRAGMA integrity_check(1)").pluck().get();
  if (integrity !== "ok")
    throw new StorageError(
      "corrupt",
      `${file} is damaged: ${String(integrity).replaceAll("\n", " ")}. Restore it from a backup (to make one, ${COPY_ADVICE}), or start over with another folder`,
    );
  if (!isWalMissing) return notices;

  const problem = `${file} was copied while mockube was running, without ${path.basename(file)}-wal`;
  if (db.prepare("SELECT count(*) FROM log").pluck().get() === 0)
    throw new StorageError("corrupt", `${problem}, and is empty: ${COPY_ADVICE}`);
  return [
    ...notices,
    `${problem}: writes after ${new Date(seal.made).toISOString()} are missing. For a complete copy, ${COPY_ADVICE}`,
  ];
}
