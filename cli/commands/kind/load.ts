/** Implements `kind load`. The nodes record the images' names, and only real images are copied anywhere. */

import { createReadStream, createWriteStream } from "node:fs";
import { stat } from "node:fs/promises";
import { pipeline } from "node:stream/promises";
import type { ClusterApi } from "../../../client/remote/cluster-api.js";
import { readUpOptions } from "../../../cluster/state/up-options.js";
import { namedClusterFolder } from "../../../host/named-clusters.js";
import { warn } from "../../output/print.js";
import { assertImageNames, fetchReplacements, loadImagesOntoNodes } from "../image.js";
import { readArchive } from "./archive.js";
import { connectToKindCluster } from "./clusters.js";
import { RealImageLoader } from "./real-images.js";
import { withTemporaryArchive } from "./temporary-archive.js";

export interface ImageDestination {
  readonly cluster: string;
  /** Default: all. */
  readonly nodes?: readonly string[];
}

async function createRealImageLoader(cluster: string, api: ClusterApi): Promise<RealImageLoader> {
  const options = readUpOptions(namedClusterFolder(cluster))?.lastStart ?? {};
  const { realImages = [] } = options;
  const { mappings, inventory } = await fetchReplacements(api);
  const mappedImages = [...Object.keys(options.program ?? {}), ...mappings.map(({ image }) => image)];
  return new RealImageLoader({ realImages, inventory, mappedImages, warn });
}

/** Returns the lines to print. */
export async function loadDockerImages(
  { cluster, nodes }: ImageDestination,
  images: readonly string[],
): Promise<string[]> {
  assertImageNames(images);
  const api = await connectToKindCluster(cluster);
  const loader = await createRealImageLoader(cluster, api);
  return [...(await loader.loadImages(images)), ...(await loadImagesOntoNodes(api, images, nodes))];
}

/** Returns the lines to print. */
export async function loadImageArchive({ cluster, nodes }: ImageDestination, source: string): Promise<string[]> {
  const api = await connectToKindCluster(cluster);
  const loader = await createRealImageLoader(cluster, api);
  const load = async (file: string): Promise<string[]> => {
    const contents = await readArchive(file, source);
    const images = contents.names;
    assertImageNames(images);
    if (images.length === 0) warn(`the images in ${source} have no names, so none was loaded`);
    await loader.loadArchive(file, contents);
    return loadImagesOntoNodes(api, images, nodes);
  };
  const isStdin = source === "/dev/stdin";
  if (!isStdin && !(await stat(source)).isFIFO()) return load(source);
  // A pipe can be read only once.
  return withTemporaryArchive(async (file) => {
    await pipeline(isStdin ? process.stdin : createReadStream(source), createWriteStream(file));
    return load(file);
  });
}
