/**
 * Scores nodes by the images that they list in `status.images`. Source: pkg/scheduler/framework/plugins/imagelocality.
 */

import type { Pod } from "../../client/api.js";
import type { ClusterInfo } from "./cluster-info.js";
import type { NodeInfo } from "./node-info.js";

const MIB = 1024 * 1024;
/** A node scores 0 up to this many bytes. */
const MIN_BYTES = 23 * MIB;
/** A node scores 100 from this many bytes for each image of the pod. */
const MAX_BYTES_PER_IMAGE = 1000 * MIB;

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
