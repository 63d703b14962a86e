import { createReadStream, readFileSync } from "node:fs";
import path from "node:path";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { unpackTar } from "modern-tar/fs";
import type { Cluster } from "../../../cluster/index.js";
import { createStateFolder } from "../faults/machines.js";
import { type Credentials, libraryTarget, must } from "../parity/target.js";

/** What the release's API returned before the cluster was stopped. */
export interface SampleRecord {
  readonly stoppedAt: string;
  /** The CA certificate in the kubeconfig. */
  readonly ca: string;
  readonly users: Readonly<Record<string, Credentials>>;
  /** The objects by API path. For those that the control plane maintains, only the UID is recorded. */
  readonly objects: Readonly<Record<string, object>>;
}

/** Unpacks an archive of this folder, by default into a temporary folder, and returns that folder. */
export async function unpackSample(file: string, folder = createStateFolder()): Promise<string> {
  // MySQL's volume has a link to its socket, which the library would refuse as leading out of the folder.
  const unpack = unpackTar(folder, { filter: ({ linkname = "" }) => !path.posix.isAbsolute(linkname) });
  await pipeline(createReadStream(new URL(file, import.meta.url)), createGunzip(), unpack);
  return folder;
}

/** Unpacks the state folder that a release wrote. */
export async function unpackState(release: string): Promise<{ folder: string; state: string; record: SampleRecord }> {
  const folder = await unpackSample(`state-${release}.tar.gz`);
  const record: SampleRecord = JSON.parse(readFileSync(path.join(folder, "record.json"), "utf8"));
  return { folder, state: path.join(folder, "state"), record };
}

/** Unpacks an archive of this folder into a cluster's state folder, and restores the snapshot `released` from it. */
export async function restoreSample(cluster: Cluster, state: string, file: string): Promise<void> {
  await unpackSample(file, path.join(state, "snapshots"));
  await must(libraryTarget(cluster), "POST", "/mockube/snapshots/restore?name=released");
}
