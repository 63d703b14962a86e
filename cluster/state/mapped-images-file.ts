/**
 * Records which images were mapped to local programs when a cluster was kept, so that nothing else starts in their place.
 * The file has only names. The commands are in a config file beside it, which is read only if the user passes it.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";

export const MAPPED_IMAGES_FILE = "mapped-images";
export const PROGRAMS_CONFIG_FILE = "with-local-programs.yaml";

export function readMappedImages(folder: string): string[] {
  const file = path.join(folder, MAPPED_IMAGES_FILE);
  return existsSync(file) ? (readFileSync(file, "utf8").match(/\S+/g) ?? []) : [];
}

export function recordMappedImages(folder: string, names: readonly string[]): void {
  if (names.length > 0) writeFileSync(path.join(folder, MAPPED_IMAGES_FILE), `${names.join("\n")}\n`);
}
