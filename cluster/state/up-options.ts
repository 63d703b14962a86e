/** Records the options of `mockube up` in the state folder. */

import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { replaceFileSync } from "../../host/files/replace-file.js";
import { isObject } from "../arguments/rules.js";
import type { FlagKey, FlagValues } from "../options/flags/types.js";

export const UP_OPTIONS_FILE = "up-options.json";

/** What a cluster was started with, for `up --if-not-running` to compare with a later request. */
export interface StartSettings {
  readonly options: FlagValues;
  /** The hashes of the files that options name. */
  readonly digests: Readonly<Partial<Record<FlagKey, string>>>;
  /** The options whose values were not recorded. */
  readonly unknown?: readonly FlagKey[];
}

/** The saved options of `mockube up`. Defaults are omitted, and paths are absolute. */
export interface UpOptionsRecord {
  /** The options of the most recent start. */
  readonly lastStart: FlagValues;
  /** The options that the cluster resumes with. Earlier releases saved them only for a named cluster. */
  readonly saved?: FlagValues;
  /** The settings of the most recent start, including those that the cluster was created with. */
  readonly settings?: StartSettings;
  /** The images that the last config file mapped, and its path unless it was piped. Only the user's --config reads that file. */
  readonly mappings?: { readonly images: readonly string[]; readonly file?: string | undefined } | undefined;
}

export const hasCluster = (folder: string | undefined): boolean =>
  folder !== undefined && existsSync(path.join(folder, "store.db"));

/** mockube 1.x stored the option `program` as `image`. */
function migrate({ lastStart, saved, settings, mappings }: UpOptionsRecord): UpOptionsRecord {
  const rename = (key: string): FlagKey => (key === "image" ? "program" : key) as FlagKey;
  const renameKeys = <T extends object>(values: T): T =>
    Object.fromEntries(Object.entries(values).map(([key, value]) => [rename(key), value])) as T;
  return {
    lastStart: renameKeys(lastStart),
    saved: saved && renameKeys(saved),
    settings: settings && {
      options: renameKeys(settings.options),
      digests: renameKeys(settings.digests),
      unknown: settings.unknown?.map(rename),
    },
    // 2.1 recorded the mappings only with their start.
    mappings: mappings ?? (lastStart.run && { images: lastStart.run.map(({ image }) => image) }),
  };
}

/** Returns undefined if the folder has no cluster, or if the record is missing or damaged. */
export function readUpOptions(folder: string): UpOptionsRecord | undefined {
  if (!hasCluster(folder)) return undefined;
  try {
    const record: UpOptionsRecord = JSON.parse(readFileSync(path.join(folder, UP_OPTIONS_FILE), "utf8"));
    return isObject(record.lastStart) && isObject(record.saved ?? {}) ? migrate(record) : undefined;
  } catch {
    return undefined;
  }
}

/** Saves the options in the state folder. The caller must hold the lock on the store. */
export function writeUpOptions(folder: string, record: UpOptionsRecord): void {
  const file = path.join(folder, UP_OPTIONS_FILE);
  replaceFileSync(file, `${JSON.stringify(record, undefined, 2)}\n`, { flush: true, mode: 0o600 });
}
