/**
 * Scores nodes by the images that they list in `status.images`. Source: pkg/scheduler/framework/plugins/imagelocality.
 */
import { createHash } from "node:crypto";
import type { ContainerImage } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../volume/api.js";
import type { ClusterInfo, NodeInfo } from "./node-info.js";

const MIB = 1024 * 1024;
/** A node scores 0 up to this many bytes. */
const MIN_BYTES = 23 * MIB;
/** A node scores 100 from this many bytes for each image of the pod. */
const MAX_BYTES_PER_IMAGE = 1000 * MIB;

/**
 * Whether `mockube image load` wrote the entry. Its size is invented, so it must not move pods. The digest of such an
 * image is the hash of its name, unless the name already is a digest.
 */
function isSimulated({ names }: ContainerImage): boolean {
  const [id, name] = names ?? [];
  return !!name && (id === name || id.endsWith(`@sha256:${createHash("sha256").update(name).digest("hex")}`));
}

/** Tracks which nodes have each image. */
export class NodeImages {
  /** For each image name, its size on each node that has it. */
  private readonly sizesByImage = new Map<string, Map<NodeInfo, number>>();

  get isEmpty(): boolean {
    return this.sizesByImage.size === 0;
  }

  replace(node: NodeInfo, old: readonly ContainerImage[] = [], current: readonly ContainerImage[] = []): void {
    for (const name of old.flatMap(({ names }) => names ?? [])) {
      const sizes = this.sizesByImage.get(name);
      sizes?.delete(node);
      if (sizes?.size === 0) this.sizesByImage.delete(name);
    }
    for (const { names, sizeBytes = 0 } of current.filter((image) => !isSimulated(image))) {
      for (const name of names ?? []) {
        const sizes = this.sizesByImage.get(name) ?? new Map<NodeInfo, number>();
        this.sizesByImage.set(name, sizes.set(node, Number(sizeBytes)));
      }
    }
  }

  /** As upstream, adds a missing tag but no registry: `nginx` does not match `docker.io/library/nginx:latest`. */
  sizesOf(image: string): ReadonlyMap<NodeInfo, number> | undefined {
    const hasTag = image.lastIndexOf(":") > image.lastIndexOf("/");
    return this.sizesByImage.get(hasTag ? image : `${image}:latest`);
  }
}

const imagesOf = ({ spec: { initContainers = [], containers, volumes = [] } }: Pod): string[] => [
  ...[...initContainers, ...containers].map(({ image = "" }) => image),
  ...volumes.flatMap(({ image }) => (image ? [image.reference ?? ""] : [])),
];

/** Scores each feasible node from 0 to 100. Returns undefined if no node lists an image. */
export function scoreImages(pod: Pod, nodes: readonly NodeInfo[], cluster: ClusterInfo): number[] | undefined {
  if (cluster.images.isEmpty) return undefined;
  const images = imagesOf(pod).map((image) => cluster.images.sizesOf(image));
  const maxBytes = MAX_BYTES_PER_IMAGE * images.length;
  return nodes.map((node) => {
    let bytes = 0;
    // An image counts by the share of nodes that have it, so that pods do not all go to the few nodes with a rare one.
    for (const sizes of images) {
      if (sizes) bytes += Math.trunc((sizes.get(node) ?? 0) * (sizes.size / cluster.nodes.length));
    }
    return Math.floor((100 * (Math.min(Math.max(bytes, MIN_BYTES), maxBytes) - MIN_BYTES)) / (maxBytes - MIN_BYTES));
  });
}
