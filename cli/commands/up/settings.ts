/** Collects the settings that `up --if-not-running` compares. */
import { createHash } from "node:crypto";
import { readFile, realpath, stat } from "node:fs/promises";
import path from "node:path";
import { fileURLToPath } from "node:url";
import type { FlagKey, FlagValues } from "../../../cluster/options/flags/types.js";
import { filterFlags, resolveFlagPaths } from "../../../cluster/options/flags/values.js";
import type { StartSettings } from "../../../cluster/state/up-options.js";
import type { UpPlan } from "../../flags/up-plan.js";
import { COMPARED_KEYS, CREATION_KEYS } from "./differences.js";

/** Flags whose files a cluster reads only when it starts. */
const INPUT_KEYS = [
  "from",
  "nodePools",
  "program",
  "tokenAuthFile",
  "serviceAccountKeyFile",
  "serviceAccountSigningKeyFile",
  "admissionControlConfigFile",
  "auditPolicyFile",
] as const;

async function listInputFiles(options: FlagValues, key: (typeof INPUT_KEYS)[number]): Promise<string[]> {
  if (key === "program") return Object.values(options.program ?? {}).map((url) => fileURLToPath(url));
  const paths = [options[key]].flat().filter((value) => typeof value === "string");
  if (key !== "from") return paths;
  const { listManifestFiles } = await import("../../../cluster/manifests/read.js");
  return listManifestFiles(paths[0]);
}

/** Returns undefined if a file is a pipe or a descriptor, which can be read only once. */
async function digestFiles(files: readonly string[]): Promise<string | undefined> {
  const hash = createHash("sha256");
  for (const file of files) {
    if (!(await stat(file)).isFile() || (await realpath(file)).startsWith("/dev/fd/")) return undefined;
    hash.update(await readFile(file)).update("\0");
  }
  return hash.digest("hex");
}

export async function readRequestedSettings({ resumedFlags, specifiedFlags }: UpPlan): Promise<StartSettings> {
  const compared = filterFlags({ ...resumedFlags, ...specifiedFlags }, (key) => COMPARED_KEYS.includes(key));
  const options = resolveFlagPaths(compared, path.resolve);
  const digests: Partial<Record<FlagKey, string>> = {};
  for (const key of INPUT_KEYS) {
    const isInline = key === "nodePools" && typeof options[key] !== "string";
    if (options[key] === undefined || isInline) continue;
    // The start itself reports a file that cannot be read.
    digests[key] = await listInputFiles(options, key)
      .then(digestFiles)
      .catch(() => undefined);
  }
  return { options, digests };
}

/**
 * Replaces the settings that an existing cluster ignores with those that it was created with. A killed start may not have
 * recorded them. The requested ones then stand in, if the cluster's objects match them.
 */
export function withCreationSettings(
  requested: StartSettings,
  previous: StartSettings | undefined,
  matchesObjects: boolean,
): StartSettings {
  const unrecorded = previous ? (previous.unknown ?? []) : CREATION_KEYS;
  const isRecorded = (key: FlagKey): boolean => CREATION_KEYS.includes(key) && !unrecorded.includes(key);
  return {
    options: {
      ...filterFlags(requested.options, (key) => !isRecorded(key)),
      ...filterFlags(previous?.options ?? {}, isRecorded),
    },
    digests: { ...requested.digests, ...(isRecorded("nodePools") && { nodePools: previous?.digests?.nodePools }) },
    unknown: unrecorded.filter((key) => !(matchesObjects && key in requested.options)),
  };
}
