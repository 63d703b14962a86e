/** Saves a cluster that is in memory as a state folder, with a config file that starts it. */

import { mkdtempSync } from "node:fs";
import path from "node:path";
import { assertDiskRoom } from "../../../host/files/disk-headroom.js";
import { openStore } from "../../../storage/index.js";
import { BEHAVIOUR_KEYS } from "../../options/flags/saved.js";
import { DIRECT_FLAGS, type FlagValues } from "../../options/flags/types.js";
import type { ControlPlane } from "../../plane/types.js";
import { whenCopyable } from "../../pod-files/index.js";
import { savePodDataForCopy } from "../../pod-files/unsaved-data.js";
import { writeFileAtomic } from "../../state/atomic-write.js";
import { clockFile } from "../../state/clock-file.js";
import { saveCredentials } from "../../state/credentials.js";
import { writeClusterDomain } from "../../state/domain-file.js";
import { recordEnvironment } from "../../state/environment-file.js";
import { flushCopyInBackground } from "../../state/flush.js";
import { recordMappedImages } from "../../state/mapped-images-file.js";
import { copyPodData, createPrivatePodData } from "../../state/pod-data.js";
import { recordRealImages } from "../../state/real-images-file.js";
import { commitAll, diffObjects } from "../../state/stored-objects.js";
import { writeVersionFile } from "../../state/version-file.js";
import { isManualClock, isSkipping } from "../../time/skipping/clock.js";
import { saveProgramLogs, saveProgramsConfig } from "./local-programs.js";

function clockNameOf({ time: { clock } }: ControlPlane): FlagValues["clock"] {
  if (isSkipping(clock)) return "skipping";
  return isManualClock(clock) ? "manual" : "real";
}

/** The copy gets free ports, so that it can run beside any other cluster. Real images must stay real. */
function flagsOf(plane: ControlPlane): FlagValues {
  const { options } = plane.config;
  const keys = DIRECT_FLAGS.filter((key) => BEHAVIOUR_KEYS.includes(key) || key === "realImages");
  const { controllers } = options;
  return {
    ...Object.fromEntries(keys.map((key) => [key, options[key]])),
    controllers: typeof controllers === "object" ? controllers : undefined,
    ...(controllers === false && { controllers: ["none"] }),
    serviceClusterIpRange: options.serviceClusterIPRange,
    clock: clockNameOf(plane),
    state: ".",
    port: 0,
    dnsPort: 0,
    pagePort: 0,
  };
}

export interface KeptConfigs {
  /** This one runs no code of the machine. */
  readonly plain: string;
  /** Set if the cluster had mappings from its options. */
  readonly withPrograms: string | undefined;
}

/** `folder` must be empty. Returns the paths of the config files, which are written last. */
export async function saveAsStateFolder(plane: ControlPlane, folder: string): Promise<KeptConfigs> {
  const { config, storage } = plane;
  assertDiskRoom(folder, 1);
  const source = await whenCopyable(
    plane,
    (copyVolumes) => {
      savePodDataForCopy(plane);
      copyPodData(storage.folder, folder, copyVolumes);
      saveProgramLogs(plane, folder);
      return { store: storage.store.fork(), kinds: plane.api.server.services.kinds.stored };
    },
    { createScratch: () => mkdtempSync(path.join(folder, ".scratch-")) },
  );
  try {
    const store = openStore({ file: path.join(folder, "store.db") });
    await commitAll(store, diffObjects({ store, kinds: [] }, source)).finally(() => store.close());
  } finally {
    await source.store.close();
  }

  const flags = flagsOf(plane);
  createPrivatePodData(folder);
  recordEnvironment(folder, config.environment);
  recordRealImages(folder, config.options.realImages);
  const images = plane.components.pods?.mappedImages;
  const mapped = images ? [...images.list(), ...images.listHolds()] : [];
  recordMappedImages(
    folder,
    mapped.map(({ image }) => image),
  );
  writeClusterDomain(folder, config.clusterDomain);
  writeVersionFile(folder, config.release);
  // The tokens and certificates in the cluster's objects stay valid.
  if (config.hasOwnCa) await saveCredentials(folder, config.credentials);
  if (flags.clock !== "real") await clockFile(folder).write(plane.time.clock.now());
  // A server in a fork may have skipped its syncs, and one that was stopped cleanly will not make up for them.
  if (images?.hasServers) await flushCopyInBackground(folder, folder);
  const configFile = path.join(folder, "mockube.yaml");
  await writeFileAtomic(configFile, `${JSON.stringify(flags, undefined, 2)}\n`);
  // The command of `mockube run --image` has come in a request, so it must never become an option.
  const mappings = images ? config.options.run : [];
  return { plain: configFile, withPrograms: await saveProgramsConfig(folder, mappings, flags) };
}
