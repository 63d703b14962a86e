import { type ImageReference, parseReference } from "../../api/machinery/image-reference.js";
import type { Pod } from "../../client/api.js";
import { findImageProfile, type ImageProfile } from "../images/index.js";
import { imageNeverPullError, pullFromRegistry } from "../images/pull-errors.js";
import { pullsAlways } from "../pod/identity.js";
import type { ContainerEnding, ContainerPrediction, ImagePullResult } from "../pod/prediction.js";
import type { ContainerRecord } from "../pod/records.js";
import { type ContainerRole, type ContainerSpec, isBatchPod, type ProbeType } from "../pod/spec.js";
import { predictContainer } from "./prediction.js";

/** The period during which a probe fails, in seconds since the container started. */
export interface ProbeFailureWindow {
  readonly fromSeconds: number;
  readonly untilSeconds: number;
}

/**
 * Selects which images can be pulled. With `any`, every image exists. With `known`, the tags of well-known images are
 * checked, and other images are assumed to exist.
 */
export type ImageChoice = "known" | "any";

/**
 * Predicts the behaviour of containers for which no simulated program is executed. annotations.ts adds the effects of
 * annotations.
 */
export interface Behaviour {
  /** Predicts the result of an image pull. `isPresent` is true if the node already has the image. */
  predictPull(pod: Pod, container: ContainerSpec, isPresent: boolean): ImagePullResult;
  /** Predicts how the container will run. Called once, when it starts. */
  predict(pod: Pod, container: ContainerSpec, role: ContainerRole): ContainerPrediction;
  /** Returns the exit that overrides the container's program, if any. */
  annotatedExit?(pod: Pod, containerRecord: ContainerRecord): ContainerEnding | undefined;
  /**
   * Returns the seconds until a container without a readiness probe becomes ready, or Infinity for never. If this
   * method is absent, the container is ready immediately.
   */
  readyAfterSeconds?(pod: Pod, container: ContainerSpec): number;
  /** Returns the period during which the probe fails, or undefined if the container decides its result. */
  probeFailureWindow?(pod: Pod, container: ContainerSpec, probe: ProbeType): ProbeFailureWindow | undefined;
  /** Seconds from the pod's start until the node evicts it for lack of memory. */
  evictedAfterSeconds?(pod: Pod): number | undefined;
  /** Returns the reaction to the stop signal that overrides the container's own: an exit code, or "ignored". */
  annotatedStop?(pod: Pod, container: ContainerSpec): number | "ignored" | undefined;
}

interface ImageRecord {
  readonly image: string;
  /** The parsed reference, or the error message for an invalid name. */
  readonly reference: ImageReference | string;
  readonly profile: ImageProfile | undefined;
}

/** Creates an image lookup that caches its last result, because the pods of a workload share their image. */
function createImageLookup(): (image: string) => ImageRecord {
  let last: ImageRecord | undefined;
  return (image) => {
    if (last?.image !== image) {
      const reference = parseReference(image);
      last = { image, reference, profile: typeof reference === "string" ? undefined : findImageProfile(reference) };
    }
    return last;
  };
}

/** Creates a Behaviour that bases its predictions on a pod's images and commands, and ignores annotations. */
export function createImageBehaviour(images: ImageChoice): Behaviour {
  const lookUpImage = createImageLookup();
  return {
    /** Source: image_manager.go EnsureImageExists. */
    predictPull(_, { image = "", imagePullPolicy }, isPresent) {
      const { reference } = lookUpImage(image);
      if (typeof reference === "string") {
        const message = `Failed to apply default image tag "${image}": couldn't parse image name "${image}": ${reference}`;
        return { ok: false, reason: "InvalidImageName", message };
      }
      if (images === "any" || (isPresent && !pullsAlways(image, imagePullPolicy))) return { ok: true };
      if (imagePullPolicy === "Never") return imageNeverPullError(image);
      return pullFromRegistry(reference, isPresent);
    },
    predict(pod, container, role) {
      if (images !== "any")
        return predictContainer(container, role, isBatchPod(pod), lookUpImage(container.image ?? "").profile);
      const prediction = predictContainer(container, role, isBatchPod(pod), undefined);
      // With `any`, every image keeps running, even if its default command is a shell that exits immediately.
      const overridesCommand = container.command?.length || container.args?.length;
      return prediction.run || overridesCommand ? prediction : { ...prediction, outlivesProgram: true };
    },
  };
}
