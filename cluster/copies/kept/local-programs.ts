/** Saves what a kept cluster needs to show the failure of a local program. */
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { PODS, type Pod } from "../../../client/api.js";
import { statusesOf } from "../../../kubelet/pod/spec.js";
import { type ImageMapping, withoutEnvValues } from "../../../runtimes/local/mapping.js";
import type { FlagValues } from "../../options/flags/types.js";
import type { ControlPlane } from "../../plane/types.js";
import { writeFileAtomic } from "../../state/atomic-write.js";
import { PROGRAMS_CONFIG_FILE } from "../../state/mapped-images-file.js";

export const TEST_LOGS_FOLDER = "test-logs";

/** Writes a config file with `flags` and the mappings, and returns its path. Returns undefined if there are no mappings. */
export async function saveProgramsConfig(
  folder: string,
  mappings: readonly ImageMapping[] = [],
  flags: FlagValues = {},
): Promise<string | undefined> {
  if (mappings.length === 0) return undefined;
  const run = mappings.map((mapping) => ({ ...withoutEnvValues(mapping), cwd: path.resolve(mapping.cwd ?? "") }));
  const file = path.join(folder, PROGRAMS_CONFIG_FILE);
  await writeFileAtomic(file, `${JSON.stringify({ ...flags, run }, undefined, 2)}\n`);
  return file;
}

/** The kubelet keeps only the logs of two runs, so a program that crashes again in the copy would erase the test's. */
export function saveProgramLogs({ api, components: { pods } }: ControlPlane, folder: string): void {
  if (!pods?.mappedImages.hasLaunchers) return;
  const logsFolder = path.join(folder, TEST_LOGS_FOLDER);
  for (const pod of api.informers.informer<Pod>(PODS).list()) {
    const { uid = "", namespace, name } = pod.metadata;
    const specs = [...(pod.spec.initContainers ?? []), ...pod.spec.containers];
    for (const { name: container, restartCount: latest = 0 } of statusesOf(pod)) {
      if (!pods.mappedImages.isMapped(specs.find((spec) => spec.name === container)?.image ?? "")) continue;
      for (const restartCount of latest > 0 ? [latest - 1, latest] : [0]) {
        const log = pods.logTail({ uid, container, restartCount }, Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
        if (!log) continue;
        mkdirSync(logsFolder, { recursive: true });
        // A client of the etcd API can store any string as a name.
        const file = encodeURIComponent(`${namespace}_${name}_${container}`).slice(-200);
        writeFileSync(path.join(logsFolder, `${file}.${restartCount}.log`), log);
      }
    }
  }
}
