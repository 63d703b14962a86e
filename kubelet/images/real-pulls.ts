/** Looks up and pulls real images. That takes real time, during which the sync of the pod waits. */

import { canonicalImage } from "../../api/machinery/image-reference.js";
import {
  alreadyPresentEvent,
  type NeededImage,
  type PodEvent,
  pullErrorEvent,
  pullingEvent,
  pullSucceededEvent,
} from "../pod/events.js";
import type { ImageStore } from "../pod/real-runtime.js";
import type { ContainerRecord, RealPull } from "../pod/records.js";
import { imageNeverPullError } from "./pull-errors.js";

/** A stored image is used whatever the pull policy, so that a cluster works offline. */
async function pullRealImage(
  store: ImageStore,
  container: ContainerRecord,
  needed: NeededImage,
  pull: RealPull,
  recordEvent: (event: PodEvent) => void,
): Promise<NonNullable<RealPull["outcome"]>> {
  pull.current = needed.image;
  pull.isDownloading = false;
  pull.retriedError = undefined;
  try {
    const stored = await store.find(needed.image);
    if (stored) {
      recordEvent(alreadyPresentEvent(container, needed));
      return { ok: true, image: stored };
    }
    if (needed.imagePullPolicy === "Never") return imageNeverPullError(needed.image);
    recordEvent(pullingEvent(container, needed));
    pull.isDownloading = true;
    const startedAt = performance.now();
    const image = await store.pull(needed.image, (error) => {
      pull.retriedError = error;
      recordEvent(pullErrorEvent(container, needed, `${error}. Podman is trying again`));
    });
    recordEvent(pullSucceededEvent(container, needed, Math.round(performance.now() - startedAt), image.sizeBytes));
    return { ok: true, image };
  } catch (error) {
    return {
      ok: false,
      message: `failed to pull and unpack image "${canonicalImage(needed.image)}": ${(error as Error).message}`,
    };
  }
}

/** Returns the outcome for the first image that fails, or else for the last, which is the container's own. */
export async function pullRealImages(
  store: ImageStore,
  container: ContainerRecord,
  [needed, ...others]: readonly NeededImage[],
  pull: RealPull,
  recordEvent: (event: PodEvent) => void,
): Promise<NonNullable<RealPull["outcome"]>> {
  const outcome = await pullRealImage(store, container, needed, pull, recordEvent);
  return outcome.ok && others.length > 0 ? pullRealImages(store, container, others, pull, recordEvent) : outcome;
}

/** Whether the container waits for its image. It does not wait for one that its spec no longer names. */
export const isPulling = ({ pull, spec }: ContainerRecord): boolean =>
  pull !== undefined && !pull.outcome && pull.name === spec.image;
