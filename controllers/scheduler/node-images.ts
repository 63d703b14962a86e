import { createHash } from "node:crypto";
import type { ContainerImage } from "../../api/kinds/schema/api/core.v1.js";
import type { NodeInfo } from "./node-info.js";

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
