/**
 * Simulates image pulls on nodes, including their failures and back-off. Source: pkg/kubelet/images/image_manager.go.
 */

import type { Features } from "../../api/kinds/releases/types.js";
import type { Volume } from "../../api/kinds/schema/api/core.v1.js";
import { parseReference } from "../../api/machinery/image-reference.js";
import type { Pod } from "../../client/api.js";
import { PerNode } from "../node/per-node.js";
import {
  missingSecretEvents,
  type NeededImage,
  type PodEvent,
  pulledEvents,
  pullFailedEvents,
  pullingEvent,
  unusableImageEvents,
} from "../pod/events.js";
import { resolveImage } from "../pod/identity.js";
import type { ImagePullResult } from "../pod/prediction.js";
import type { RealRuntime } from "../pod/real-runtime.js";
import type { ContainerRecord, RealPull } from "../pod/records.js";
import type { ContainerSpec } from "../pod/spec.js";
import type { ConfigLookup } from "../pod/start-inputs.js";
import { isPulling, pullRealImages } from "./real-pulls.js";

interface ImageManagerOptions {
  readonly features: Features;
  /** Whether the Events of a successful pull treat every image as already present on the node. */
  readonly areAllPresent: boolean;
  /**
   * Whether the node has an image without pulling it, because it was preloaded or is a user-supplied program. `image`
   * is the fully qualified name.
   */
  isLoaded(node: string, image: string): boolean;
  realImagesFor?(pod: Pod, container: ContainerSpec): RealRuntime | undefined;
  recordEvents?(pod: Pod, events: readonly PodEvent[]): void;
  /** Called when the pull of a real image has ended. */
  onPulled?(pod: Pod): void;
  /** Returns a lookup for the ConfigMaps and Secrets in a namespace. */
  configLookup(namespace: string): ConfigLookup;
}

export interface ImageRequest {
  readonly pod: Pod;
  readonly container: ContainerRecord;
  readonly needed: NeededImage;
  readonly behaviour: { predictPull(pod: Pod, container: ContainerSpec, isPresent: boolean): ImagePullResult };
  /** The cluster's time, in milliseconds. */
  readonly now: number;
}

/** A failed pull: the reason to report, and the retry state. */
interface ImagePullFailure {
  /** The reason in the container's waiting state. */
  readonly reason: string;
  readonly pullBackoff: NonNullable<ContainerRecord["pullBackoff"]>;
}

export interface ImageManager {
  /** Begins to fetch a container's real image, unless that is done. Returns whether its start must wait. */
  awaitsRealImage(pod: Pod, container: ContainerRecord, needed?: readonly NeededImage[]): boolean;
  /** Pulls an image if the pull policy requires it. Source: EnsureImageExists. */
  ensureImageExists(request: ImageRequest): { readonly events: PodEvent[]; readonly fault?: ImagePullFailure };
  /**
   * Marks an image as present on a node. Used for containers that were already running before the cluster restarted.
   */
  markPresent(node: string, image: string): void;
  /** Image pull secrets of the pod that do not exist. */
  missingSecrets(pod: Pod): readonly string[];
  /** Returns the Events about pull secrets that the kubelet repeats at every sync of the pod. */
  syncWarnings(pod: Pod): PodEvent[];
  forgetNode(node: string): void;
}

/**
 * The retry interval for an image that the kubelet does not try to pull, such as one with an invalid name. It is
 * backOffPeriod in pod_workers.go.
 */
const UNUSABLE_IMAGE_RETRY_MS = 10_000;
const MAX_BACKOFF_MS = 300_000;

/** Returns the image pull backoff, which starts at 10 s and doubles with each failure. */
const backOffMs = (failures: number): number => Math.min(10_000 * 2 ** (failures - 1), MAX_BACKOFF_MS);

/**
 * Lists the images that a container needs: first those of its image volumes, and then its own. Source:
 * kuberuntime_manager.go getImageVolumes.
 */
export function neededImages(
  { spec }: Pod,
  { image = "", imagePullPolicy, volumeMounts = [] }: ContainerSpec,
): NeededImage[] {
  const mounted = (spec.volumes ?? []).flatMap(({ name, image: source }: Volume): NeededImage[] =>
    source && volumeMounts.some((mount) => mount.name === name)
      ? [{ image: source.reference ?? "", imagePullPolicy: source.pullPolicy, isMounted: true }]
      : [],
  );
  return [...mounted, { image, imagePullPolicy }];
}

export function createImageManager({
  features,
  areAllPresent,
  isLoaded,
  configLookup,
  realImagesFor,
  recordEvents,
  onPulled,
}: ImageManagerOptions): ImageManager {
  /** The images that pods have used on each node, by their full names. */
  const imagesByNode = new PerNode(() => new Set<string>());
  const missingSecrets = (pod: Pod): readonly string[] =>
    missingPullSecrets(pod, configLookup(pod.metadata.namespace ?? ""));
  return {
    awaitsRealImage(pod, container, needed) {
      const { image: name = "" } = container.spec;
      const store = realImagesFor?.(pod, container.spec)?.store;
      if (!store || typeof parseReference(name) === "string") {
        if (container.pull) container.pull = undefined;
      } else if (container.pull?.name !== name) {
        const pull: RealPull = { name };
        container.pull = pull;
        const images = needed ?? neededImages(pod, container.spec);
        void pullRealImages(store, container, images, pull, (event) => recordEvents?.(pod, [event])).then((outcome) => {
          pull.outcome = outcome;
          onPulled?.(pod);
        });
      }
      return isPulling(container);
    },
    ensureImageExists({ pod, container, needed, behaviour, now }) {
      const { image } = needed;
      const { nodeName = "" } = pod.spec;
      const { canonicalName } = resolveImage(image);
      const images = imagesByNode.getOrCreate(nodeName);
      const isPresent = images.has(canonicalName) || isLoaded(nodeName, canonicalName);
      const spec = needed.isMounted ? { name: container.spec.name, ...needed } : container.spec;
      // A real pull has recorded its own progress.
      const realOutcome = container.pull?.outcome;
      if (realOutcome && (realOutcome.ok || container.pull?.current !== image)) return { events: [] };
      const outcome = realOutcome ?? behaviour.predictPull(pod, spec, isPresent);
      if (outcome.ok) {
        images.add(canonicalName);
        return { events: pulledEvents(container, needed, isPresent || areAllPresent) };
      }

      const { message, reason } = outcome;
      const failure = { message, needed, ...(realOutcome && { isReal: true }) };
      // A `reason` such as InvalidImageName means that no pull was attempted, so there is no backoff.
      if (reason)
        return {
          events: unusableImageEvents(container, needed, reason, message),
          fault: { reason, pullBackoff: { failures: 1, retryAt: now + UNUSABLE_IMAGE_RETRY_MS, ...failure } },
        };

      const failures = (container.pullBackoff?.failures ?? 0) + 1;
      const warnings = features.PullSecretWarningOnlyOnFailure ? missingSecretEvents(missingSecrets(pod)) : [];
      return {
        events: [
          ...(realOutcome ? [] : [pullingEvent(container, needed)]),
          ...pullFailedEvents(container, needed, message),
          ...warnings,
        ],
        fault: {
          reason: "ErrImagePull",
          pullBackoff: { failures, retryAt: now + backOffMs(failures), ...failure },
        },
      };
    },
    markPresent: (node, image) => void imagesByNode.getOrCreate(node).add(resolveImage(image).canonicalName),
    missingSecrets,
    syncWarnings: (pod) => (features.PullSecretWarningOnlyOnFailure ? [] : missingSecretEvents(missingSecrets(pod))),
    forgetNode: (node) => imagesByNode.forget(node),
  };
}

/** Image pull secrets that do not exist; empty names are skipped. Source: kubelet_pods.go getPullSecretsForPod. */
function missingPullSecrets(pod: Pod, lookup: ConfigLookup): string[] {
  return (pod.spec.imagePullSecrets ?? []).flatMap(({ name }) => (name && !lookup("Secret", name) ? [name] : []));
}
