/** Follows which images of a cluster are placeholders or simulated databases, for the advice to make them real. */

import type { Container, PodSpec } from "../../api/kinds/schema/api/core.v1.js";
import { parseReference } from "../../api/machinery/image-reference.js";
import { type ApiObject, PODS, type Pod } from "../../client/api.js";
import { CHANGES_ONLY, type Informers } from "../../client/client.js";
import { isAddon } from "../../client/helpers/addons.js";
import { containersWithFields } from "../../client/helpers/config-references.js";
import { isControllerImage } from "../../client/helpers/ingress-nginx.js";
import type { ImageInventory } from "../../containers/contract/index.js";
import type { CheckContext } from "../../diagnosis/context.js";
import { subjectOf, templateOf, WORKLOADS } from "../../diagnosis/objects/workloads.js";
import { classifyContainer } from "../../kubelet/containers/drivers/classify.js";
import { findMissingPart } from "../../kubelet/images/index.js";
import { isPlaceholderSkip } from "../../kubelet/logs/skipped.js";
import { resolveImage } from "../../kubelet/pod/identity.js";
import type { ResolvedOptions } from "../options/defaults.js";
import type { SimulatedPods } from "../pods/simulated-pods.js";

type ProgramKnowledge = SimulatedPods["programs"];

interface SimulatedImagesOptions extends Pick<CheckContext, "isMapped" | "skippedCommands"> {
  readonly options: Pick<ResolvedOptions, "images" | "realImages">;
  readonly informers: Informers;
  getPrograms(): ProgramKnowledge | undefined;
}

/** The images of a pod or a template. Some may be mapped or real, which can change while the object stays the same. */
export type ObjectImages = Omit<ImageInventory, "real">;
const NO_IMAGES: ObjectImages = { placeholders: [], databases: [] };

function willBePlaceholder(programs: ProgramKnowledge, container: Container, spec: PodSpec): boolean {
  // A mount could hold a command, but hardly the entry point of an image.
  const volumeMounts = container.command || container.args ? container.volumeMounts : [];
  return classifyContainer(programs, { ...container, volumeMounts }, spec) === "none";
}

/** The agents in kube-system need a real node, so it would not help to run their images. */
export const belongsToApp = (object: ApiObject): boolean =>
  object.metadata.namespace !== "kube-system" && !object.metadata.deletionTimestamp && !isAddon(object);

/** Counts the objects that use each image. */
function count(counts: Map<string, number>, images: readonly string[], change: 1 | -1): void {
  for (const image of images) {
    const total = (counts.get(image) ?? 0) + change;
    if (total > 0) counts.set(image, total);
    else counts.delete(image);
  }
}

/**
 * It does nothing until the first advice, and then inspects only the objects that have changed since the last. Templates
 * count as well as pods, because kubectl applies the next workload before the previous one has a pod.
 */
export class SimulatedImages {
  private isFollowing = false;
  /** The objects that have changed, by UID. */
  private readonly changed = new Map<string | undefined, readonly [kind: string, object: ApiObject]>();
  private readonly counted = new Map<string | undefined, ObjectImages>();
  private readonly placeholders = new Map<string, number>();
  private readonly databases = new Map<string, number>();

  constructor(private readonly context: SimulatedImagesOptions) {}

  /** Returns the images of one object that are neither mapped nor real, by its spec alone. */
  predict(kind: string, object: ApiObject): ObjectImages {
    const { placeholders, databases } = this.inspect(kind, object);
    return { placeholders: this.withoutMapped(placeholders), databases: this.withoutMapped(databases) };
  }

  list(): ImageInventory {
    if (!this.isFollowing) this.follow();
    for (const [uid, [kind, object]] of this.changed) {
      this.forget(uid);
      if (!belongsToApp(object)) continue;
      const hasBecomePlaceholder = (container: string): boolean =>
        kind === "Pod" && this.context.skippedCommands(uid ?? "", container).some(isPlaceholderSkip);
      const images = this.inspect(kind, object, hasBecomePlaceholder);
      this.counted.set(uid, images);
      count(this.placeholders, images.placeholders, 1);
      count(this.databases, images.databases, 1);
    }
    return {
      real: this.context.options.realImages ?? [],
      // mockube's own Ingress proxy does the work of that controller.
      placeholders: this.withoutMapped(this.placeholders.keys()).filter((image) => !isControllerImage(image)),
      databases: this.withoutMapped(this.databases.keys()),
    };
  }

  /** Call it when a pod has skipped a command, because a script becomes a placeholder only while it runs. */
  recheck({ metadata: { namespace = "", name = "" } }: Pod): void {
    // The kubelet may still run a pod whose object is gone.
    const stored = this.isFollowing && this.context.informers.informer(PODS).get(namespace, name);
    if (stored) this.changed.set(stored.metadata.uid, ["Pod", stored]);
  }

  private follow(): void {
    this.isFollowing = true;
    for (const [kind, resource] of WORKLOADS) {
      // A Deployment keeps the ReplicaSets of its former images.
      if (kind === "ReplicaSet") continue;
      const informer = this.context.informers.informer(resource);
      const mark = (object: ApiObject): void => void this.changed.set(object.metadata.uid, [kind, object]);
      informer.handle({ add: mark, update: mark, delete: ({ metadata }) => this.forget(metadata.uid) }, CHANGES_ONLY);
      for (const object of informer.list()) mark(object);
    }
  }

  private forget(uid: string | undefined): void {
    const { placeholders, databases } = this.counted.get(uid) ?? NO_IMAGES;
    count(this.placeholders, placeholders, -1);
    count(this.databases, databases, -1);
    this.counted.delete(uid);
    this.changed.delete(uid);
  }

  private withoutMapped(images: Iterable<string>): string[] {
    return [...images].filter((image) => !this.context.isMapped(image));
  }

  private canPull(image: string): boolean {
    const reference = parseReference(image);
    return typeof reference !== "string" && (this.context.options.images === "any" || !findMissingPart(reference));
  }

  private inspect(
    kind: string,
    object: ApiObject,
    hasBecomePlaceholder?: (container: string) => boolean,
  ): ObjectImages {
    const spec = templateOf(subjectOf(kind, object))?.spec;
    const programs = this.context.getPrograms();
    if (!spec || !programs) return NO_IMAGES;
    const placeholders: string[] = [];
    const databases: string[] = [];
    for (const [container] of containersWithFields(spec)) {
      const { name, image = "" } = container;
      // A pod may run an image that cannot be pulled, after `kind load`.
      if (hasBecomePlaceholder?.(name)) placeholders.push(image);
      else if (this.canPull(image)) {
        const { reference } = resolveImage(image);
        if (programs.hasUserProgram(reference)) continue;
        if (willBePlaceholder(programs, container, spec)) placeholders.push(image);
        else if (programs.hasOwnWireProtocol(reference)) databases.push(image);
      }
    }
    return { placeholders, databases };
  }
}
