/** Looks up and pulls real images. That takes real time, during which the sync of the pod waits. */

import { type ImagePullResult, imageNeverPullError } from "./behaviour.js";
import { alreadyPresentEvent, type PodEvent, pullingEvent, pullSucceededEvent } from "./events.js";
import { canonicalImage } from "./identity.js";
import type { ImageStore, StoredImage } from "./real-runtime.js";
import type { ContainerRuntime } from "./runtime-manager/runtime.js";

export interface RealPull {
  /** The image's name in the spec. */
  readonly name: string;
  /** Undefined while the pull is in progress. */
  outcome?: ImagePullResult & { readonly image?: StoredImage };
  isDownloading?: boolean;
}

/** A stored image is used whatever the pull policy, so that a cluster works offline. */
export async function pullRealImage(
  store: ImageStore,
  container: ContainerRuntime,
  pull: RealPull,
  recordEvent: (event: PodEvent) => void,
): Promise<NonNullable<RealPull["outcome"]>> {
  const needed = { image: pull.name };
  try {
    const stored = await store.find(pull.name);
    if (stored) {
      recordEvent(alreadyPresentEvent(container, needed));
      return { ok: true, image: stored };
    }
    if (container.spec.imagePullPolicy === "Never") return imageNeverPullError(pull.name);
    recordEvent(pullingEvent(container, needed));
    pull.isDownloading = true;
    const startedAt = performance.now();
    const image = await store.pull(pull.name);
    recordEvent(pullSucceededEvent(container, needed, Math.round(performance.now() - startedAt), image.sizeBytes));
    return { ok: true, image };
  } catch (error) {
    return {
      ok: false,
      message: `failed to pull and unpack image "${canonicalImage(pull.name)}": ${(error as Error).message}`,
    };
  }
}

/** Whether the container waits for its image. It does not wait for one that its spec no longer names. */
export const isPulling = ({ pull, spec }: ContainerRuntime): boolean =>
  pull !== undefined && !pull.outcome && pull.name === spec.image;
