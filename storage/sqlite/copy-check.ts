import path from "node:path";
import { StorageError } from "../errors.js";
import type { Database } from "./driver.js";
import type { WalStatus } from "./inspect-wal.js";
import { readSeal } from "./seal.js";

const COPY_ADVICE = "copy the whole folder while mockube is stopped, or use `mockube export`";

/**
 * Notices for the user if the file was copied, or replaced by another one. Throws StorageError: corrupt, if the copy is
 * incomplete. The pages are only checked if they may not belong together.
 */
export function checkCopiedFile(
  db: Database,
  file: string,
  { isThere, isUnsealed, aside }: WalStatus,
): readonly string[] {
  const notices =
    aside === undefined
      ? []
      : [
          `${file} was put in the place of another file: what ${path.basename(file)}-wal had for that one is in ${aside} now`,
        ];
  const seal = readSeal(db);
  const isAlone = !isThere && seal !== undefined && !seal.isWhole;
  if (!isAlone && !isUnsealed) return notices;
  const fault = db.prepare("PRAGMA integrity_check(1)").pluck().get();
  if (fault !== "ok")
    throw new StorageError(
      "corrupt",
      `${file} is damaged: ${String(fault).replaceAll("\n", " ")}. Put a copy of it back: ${COPY_ADVICE}. Or begin anew with another folder`,
    );
  if (!isAlone) return notices;
  const without = `${file} was copied while mockube ran, without ${path.basename(file)}-wal`;
  if (db.prepare("SELECT count(*) FROM log").pluck().get() === 0)
    throw new StorageError("corrupt", `${without}, and nothing is in it: ${COPY_ADVICE}`);
  return [
    ...notices,
    `${without}: what was written after ${new Date(seal.made).toISOString()} is missing. To have all of it, ${COPY_ADVICE}`,
  ];
}
