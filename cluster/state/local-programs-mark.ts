/**
 * Records that local programs have used a cluster's volumes. Their files outlast them, so the record is a file that is
 * copied with the volumes, and survives a restart.
 */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";

const markFile = (folder: string): string => path.join(folder, "volumes", ".disks", "local-programs");

export const hasLocalProgramsMark = (folder: string): boolean => existsSync(markFile(folder));

export function markLocalPrograms(folder: string): void {
  if (hasLocalProgramsMark(folder)) return;
  try {
    mkdirSync(path.dirname(markFile(folder)), { recursive: true });
    writeFileSync(markFile(folder), "");
  } catch {
    // A program must start on a full disk too. The running cluster knows of it, and the next start tries again.
  }
}
