import { SIGKILL_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import { repositoryOf } from "../../api/machinery/image-reference.js";
import type { Pod } from "../../client/api.js";
import { describeMissingRepository, describeMissingTag, imageNeverPullError } from "../images/pull-errors.js";
import { resolveImage } from "../pod/identity.js";
import type { ContainerEnding, ImagePullResult } from "../pod/prediction.js";
import type { ContainerSpec } from "../pod/spec.js";
import { type Behaviour, createImageBehaviour, type ImageChoice } from "./behaviour.js";
import { SLEEP_UNIT_SECONDS } from "./command.js";

export const CONTAINER_MODES = ["simulated", "opaque"] as const;
/** `simulated`: containers run mockube's built-in programs. `opaque`: they run none. */
export type ContainerMode = (typeof CONTAINER_MODES)[number];

/**
 * The prefix of the annotations that control simulated pods. An annotation applies to all of a pod's containers, unless
 * its key ends in `.<container>`. examples/failures/README.md has an example of each annotation.
 */
export const ANNOTATION_PREFIX = "simulate.mockube.dev/";

/** Matches image names and tags that simulate a missing image. */
const MISSING_IMAGE = /does-?not-?exist|non-?existent|no-such|not-?found/;
const MAX_EXIT_CODE = 255;

/** Reads a simulation annotation, preferring the container-specific key to the pod-wide key. */
export const readContainerAnnotation = (
  { metadata: { annotations } }: Pick<Pod, "metadata">,
  { name }: ContainerSpec,
  key: string,
): string | undefined =>
  // Avoid building the keys if the pod has no annotations. Most pods have none, and this runs at every step of every
  // pod.
  annotations && (annotations[`${ANNOTATION_PREFIX}${key}.${name}`] ?? annotations[`${ANNOTATION_PREFIX}${key}`]);

export function readContainerMode(pod: Pod, container: ContainerSpec): ContainerMode | undefined {
  const text = readContainerAnnotation(pod, container, "containers")?.trim();
  return CONTAINER_MODES.find((mode) => mode === text);
}

/** Reads only the container-specific form of a simulation annotation. */
export const readSpecificAnnotation = (
  { metadata: { annotations } }: Pod,
  { name }: ContainerSpec,
  key: string,
): string | undefined => annotations?.[`${ANNOTATION_PREFIX}${key}.${name}`];

/** Parses a duration into seconds, treating `never` as Infinity. */
export const parseSecondsOrNever = (text: string | undefined): number | undefined =>
  text?.trim() === "never" ? Number.POSITIVE_INFINITY : parseSeconds(text);

/** Parses `90`, `90s`, `5m` or `1h` into seconds. Returns undefined for invalid input. */
export function parseSeconds(text = ""): number | undefined {
  const [, number, unit = ""] = /^(\d+(?:\.\d+)?)([smh]?)$/.exec(text.trim()) ?? [];
  return number === undefined ? undefined : Number(number) * SLEEP_UNIT_SECONDS[unit];
}

/** Parses `1` or `1 after 30s`: the exit code, and how long the container runs before it exits. */
export function parseExit(text = ""): ContainerEnding | undefined {
  const [, code, after = "0"] = /^\s*(\d{1,3})(?:\s+after\s+(\S+))?\s*$/.exec(text) ?? [];
  const seconds = parseSeconds(after);
  if (code === undefined || seconds === undefined) return undefined;
  const exitCode = Number(code);
  return exitCode > MAX_EXIT_CODE ? undefined : { exitCode, seconds };
}

/**
 * Builds the pull error for a missing image. Docker Hub has a different message, because it does not distinguish
 * missing repositories from private ones.
 */
function missingImageError(image: string): string {
  const { canonicalName, reference } = resolveImage(image);
  return reference.domain === "docker.io" && MISSING_IMAGE.test(repositoryOf(reference))
    ? describeMissingRepository(canonicalName)
    : describeMissingTag(canonicalName);
}

/**
 * Creates a behaviour in which simulation annotations and special image names override what the images and commands
 * predict. Invalid annotations are ignored.
 */
export function createAnnotatedBehaviour(images: ImageChoice): Behaviour {
  const base = createImageBehaviour(images);
  return {
    ...base,
    predictPull(pod, container, isPresent): ImagePullResult {
      const message = readContainerAnnotation(pod, container, "pull-error");
      const { image = "", imagePullPolicy } = container;
      if (!message && !MISSING_IMAGE.test(image)) return base.predictPull(pod, container, isPresent);
      return imagePullPolicy === "Never"
        ? imageNeverPullError(image)
        : { ok: false, message: message ?? missingImageError(image) };
    },
    annotatedExit(pod, container): ContainerEnding | undefined {
      // Pod-wide `oom` and `exit` annotations apply only to main containers. Other containers must be named in the key.
      const readAnnotation = container.role === "main" ? readContainerAnnotation : readSpecificAnnotation;
      const oomAfterSeconds = parseSeconds(readAnnotation(pod, container.spec, "oom"));
      if (oomAfterSeconds !== undefined)
        return { exitCode: SIGKILL_EXIT_CODE, seconds: oomAfterSeconds, reason: "OOMKilled" };
      return parseExit(readAnnotation(pod, container.spec, "exit"));
    },
    readyAfterSeconds: (pod, container) => parseSecondsOrNever(readContainerAnnotation(pod, container, "ready")) ?? 0,
    probeFailureWindow(pod, container, probe) {
      // A liveness probe fails from the annotated time on. The other probes fail until the annotated time.
      if (probe === "liveness") {
        const fromSeconds = parseSeconds(readContainerAnnotation(pod, container, "live"));
        return fromSeconds === undefined ? undefined : { fromSeconds, untilSeconds: Number.POSITIVE_INFINITY };
      }
      const key = probe === "startup" ? "startup" : "ready";
      const untilSeconds = parseSecondsOrNever(readContainerAnnotation(pod, container, key));
      // Return a failure window even if its length is zero. Without one, the container's program would decide the
      // probe's result instead of the annotation.
      return untilSeconds === undefined ? undefined : { fromSeconds: 0, untilSeconds };
    },
    evictedAfterSeconds: ({ metadata: { annotations } }) =>
      annotations && parseSeconds(annotations[`${ANNOTATION_PREFIX}evict`]),
    annotatedStop(pod, container) {
      const text = readContainerAnnotation(pod, container, "stop");
      return text?.trim() === "ignored" ? "ignored" : parseExit(text)?.exitCode;
    },
  };
}
