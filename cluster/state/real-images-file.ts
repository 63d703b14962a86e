/**
 * Records which images a cluster runs for real. Its volumes then have real owners and real servers' data, so it cannot
 * do without them again. A folder without the file has simulated owners.
 */
import { existsSync, readFileSync, unlinkSync } from "node:fs";
import path from "node:path";
import { replaceFileSync } from "../../host/files/replace-file.js";
import { UserError } from "../../host/user-error.js";

export const REAL_IMAGES_FILE = "real-images";

export const hasRealOwners = (folder: string): boolean => existsSync(path.join(folder, REAL_IMAGES_FILE));

const readNames = (folder: string): string[] =>
  hasRealOwners(folder) ? (readFileSync(path.join(folder, REAL_IMAGES_FILE), "utf8").match(/\S+/g) ?? ["*"]) : [];

/** `mockube up` throws it again, with a command that has the user's options. */
export class SimulatedOwnersError extends UserError {
  constructor(
    readonly subject: string,
    command: string,
  ) {
    super(
      `${subject} has volumes with simulated owners, so it cannot run real images. Create a new cluster: ${command}`,
    );
  }
}

/** Throws unless the files of the existing cluster or snapshot in `folder` suit the requested images. */
export function assertRealImagesFit(
  subject: "cluster" | "snapshot",
  folder: string,
  requested: readonly string[] = [],
): void {
  const recorded = readNames(folder);
  if (recorded.length === 0 && requested.length > 0)
    throw new SimulatedOwnersError(
      `the ${subject} in ${folder}`,
      `mockube up --name NAME --real-images '${requested}'`,
    );
  if (requested.includes("*") || recorded.every((name) => requested.includes(name))) return;
  throw new UserError(
    `the ${subject} in ${folder} has the data of real images, which must not be simulated. Start mockube with --real-images '${[...new Set([...recorded, ...requested])]}' (realImages)`,
  );
}

/** Writes nothing if the names are unchanged, because a restart must work on a full disk. */
export function recordRealImages(folder: string, names: readonly string[] = []): void {
  if (readNames(folder).join() === names.join()) return;
  const file = path.join(folder, REAL_IMAGES_FILE);
  if (names.length === 0) unlinkSync(file);
  else replaceFileSync(file, `${names.join("\n")}\n`, { flush: true });
}
