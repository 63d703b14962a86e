/** Volumes of the type `image`: read-only mounts of images in Podman's store. */
import { existsSync } from "node:fs";
import path from "node:path";
import { UserError } from "../../host/user-error.js";
import type { RealContainerRequest } from "../../kubelet/pod/real-runtime.js";
import type { PlannedMount } from "../common/description.js";
import { resolveInImage } from "./describe.js";
import type { MountedImage, PodmanStore } from "./store.js";

export async function mountVolumeImages(
  store: PodmanStore,
  { pod, spec, config }: RealContainerRequest,
): Promise<(PlannedMount & { readonly image: MountedImage })[]> {
  const mounts = [];
  for (const { name, mountPath } of spec.volumeMounts ?? []) {
    const reference = pod.spec.volumes?.find((volume) => volume.name === name)?.image?.reference;
    if (!reference) continue;
    const stored = await store.find(reference);
    if (!stored) throw new UserError(`${reference} is no longer in Podman's store`);
    const image = await store.mount(stored);
    const target = path.resolve("/", mountPath);
    // The kubelet has expanded a subPathExpr.
    const { subPath = "" } = config.mounts.find((mount) => mount.path === target) ?? {};
    const source = resolveInImage(image.folder, subPath);
    if (!existsSync(source)) throw new UserError(`the subPath ${subPath} of volume ${name} is not in ${reference}`);
    mounts.push({ path: target, source, access: "read" as const, image });
  }
  return mounts;
}
