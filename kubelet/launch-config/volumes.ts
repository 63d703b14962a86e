/** Resolves each volume of a pod to a directory or to a set of generated files. */

import type { Volume } from "../../api/kinds/schema/api/core.v1.js";
import { canonicalImage } from "../../api/machinery/image-reference.js";
import type { Pod } from "../../client/api.js";
import type { VolumeSource } from "../../containers/contract/index.js";
import { groupOf, resolveFolderSource } from "../volume-manager/folder-sources.js";
import { type DependencyReader, liveFiles } from "./live-files.js";
import { buildVolumeFiles, type VolumeFileSources } from "./payload.js";
import { type ContainerStart, listVolumeSources, snapshotLookup } from "./start.js";

/** Resolves a configMap, secret, downwardAPI or projected volume. */
function generatedFilesSource(start: ContainerStart, pod: Pod, volume: Volume, receivesUpdates: boolean): VolumeSource {
  const { podEnv } = start;
  const sourcesAtStart: VolumeFileSources = {
    podEnv,
    configObject: snapshotLookup(start),
    pem: ([id]) => start.pems?.get(id),
    metadata: () => start.metadata ?? podEnv.pod().metadata,
  };
  const currentSources: VolumeFileSources = {
    podEnv,
    configObject: (kind, name) => podEnv.mountedConfigObject(kind, name),
    pem: (entry) => podEnv.certificates?.resolve(pod, entry)?.pem,
    metadata: () => podEnv.pod().metadata,
  };

  // A kubelet leaves the files alone if it cannot get a required object. Source: pkg/volume/configmap SetUpAt.
  const buildCurrent = (read: DependencyReader) => {
    const current = buildVolumeFiles(volume, currentSources, read);
    const last = current ? undefined : read(() => podEnv.lastMounted?.());
    if (!last) return current;
    const isDeleted = [...listVolumeSources(volume)].some(
      ([kind, name = ""]) => !podEnv.mountedConfigObject(kind, name),
    );
    const lastSources: VolumeFileSources = {
      ...currentSources,
      configObject: (kind, name) => last.get(`${kind}/${name}`) ?? sourcesAtStart.configObject(kind, name),
    };
    return isDeleted ? buildVolumeFiles(volume, lastSources, (get) => get()) : undefined;
  };

  // `liveFiles` falls back to the files at the container's start whenever its first callback returns undefined.
  const files = liveFiles(
    (read) => (receivesUpdates ? buildCurrent(read) : undefined),
    () => buildVolumeFiles(volume, sourcesAtStart, (get) => get()),
  );
  // Only ConfigMap volumes are on disk, and the other types use tmpfs. Source: wrappedVolumeSpec in each volume
  // plugin.
  const medium = volume.configMap ? {} : { isInMemory: true };
  return { kind: "files", files, ...medium, ...groupOf(pod) };
}

/**
 * Resolves a volume to a mount source. With `receivesUpdates`, generated files follow later changes to their sources.
 */
export function resolveVolumeSource(
  start: ContainerStart,
  volume: Volume,
  { receivesUpdates }: { receivesUpdates: boolean },
): VolumeSource {
  if (volume.configMap || volume.secret || volume.downwardAPI || volume.projected)
    return generatedFilesSource(start, start.podEnv.pod(), volume, receivesUpdates);
  if (volume.image) return { kind: "image", image: canonicalImage(volume.image.reference ?? "") };
  return resolveFolderSource(start.podEnv, volume);
}
