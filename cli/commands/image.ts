import { Command } from "commander";
import type { Node, Pod } from "../../api/kinds/schema/api/core.v1.js";
import { canonicalImage, parseReference, toReference } from "../../api/machinery/image-reference.js";
import { isAddon } from "../../client/helpers/addons.js";
import { type ClusterApi, connect, requireSuccess } from "../../client/remote/cluster-api.js";
import type { ImageInventory, MappingSummary } from "../../containers/contract/index.js";
import { UserError } from "../../host/user-error.js";
import { imageID, imageSize } from "../../kubelet/pod/identity.js";
import { matchesImage } from "../../runtimes/common/image-names.js";
import { describeMapping, findMapping } from "../../runtimes/local/mapping.js";
import { print, printJson, printStderr, warn } from "../output/print.js";
import { addTargetCommands, type ListFlags, resolveKubeconfig, type TargetFlags } from "../selection/target.js";

const NODES = "/api/v1/nodes";

interface LoadFlags extends TargetFlags {
  readonly nodes?: string;
}

const EXAMPLES = `
Pods with imagePullPolicy Never or IfNotPresent then find the image on their
node, as after \`kind load docker-image\`. Only the name is recorded: no image is
read from your machine, and what containers run does not change.

Examples:
  $ mockube image load my-app:1.0
  $ mockube image load my-app:1.0 my-worker:1.0 --nodes node-0,node-1
  $ mockube image list
`;

export function imageCommand(): Command {
  const command = new Command("image").description("load images onto nodes, for pods that do not pull them");
  const load = new Command("load")
    .description("mark images as present on the nodes")
    .argument("<name...>", "image names, as written in pod specs")
    .option("--nodes <names>", "comma-separated nodes to load onto (default: all)")
    .action(loadImages);
  const list = new Command("list")
    .alias("ls")
    .description("list the images on the nodes, whether loaded or pulled by pods, and what runs in their place")
    .option("--json", "print the list as JSON")
    .action(listImages);
  return addTargetCommands(command, [load, list], EXAMPLES);
}

const fetchItems = async <T>(api: ClusterApi, path: string): Promise<readonly T[]> =>
  ((await requireSuccess(api.request("GET", path))) as { items: readonly T[] }).items;

const isSimulated = ({ status }: Node): boolean => (status?.nodeInfo?.osImage ?? "mockube") === "mockube";

export function assertImageNames(names: readonly string[]): void {
  for (const name of names) {
    const reference = parseReference(name);
    if (typeof reference === "string") throw new UserError(`${name} is not a valid image name: ${reference}`);
  }
}

async function loadImages(names: string[], flags: LoadFlags, self: Command): Promise<void> {
  assertImageNames(names);
  const api = await connect(resolveKubeconfig(self, flags));
  print(...(await loadImagesOntoNodes(api, names, flags.nodes?.split(",").filter(Boolean))));
  const { realImages } = await fetchReplacements(api);
  for (const name of names.filter((image) => matchesImage(realImages, image)))
    warn(
      `only the name of ${name} was recorded. A real image must be in Podman's store: use podman load, build or pull`,
    );
}

/** Marks images as present on these nodes, or on all. Returns a line to print for each image. */
export async function loadImagesOntoNodes(
  api: ClusterApi,
  names: readonly string[],
  selectedNodes?: readonly string[],
): Promise<string[]> {
  const simulatedNodes = (await fetchItems<Node>(api, NODES)).filter(isSimulated);
  const nodeNames = selectedNodes ?? simulatedNodes.map(({ metadata }) => metadata.name ?? "");
  const missing = nodeNames.find((name) => !simulatedNodes.some(({ metadata }) => metadata.name === name));
  if (missing !== undefined) throw new UserError(`no simulated node ${missing}`);
  if (nodeNames.length === 0) throw new UserError("the cluster has no simulated nodes");

  for (const node of nodeNames) await addImagesToNode(api, node, names);
  const destination = nodeNames.length === 1 ? `node ${nodeNames[0]}` : `${nodeNames.length} nodes`;
  return names.map((name) => `image ${canonicalImage(name)} loaded on ${destination}`);
}

/** The maximum number of attempts when the status update of a node conflicts. */
const MAX_ATTEMPTS = 5;

async function addImagesToNode(api: ClusterApi, name: string, images: readonly string[]): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const { metadata, status } = (await requireSuccess(
      api.request("GET", `${NODES}/${encodeURIComponent(name)}`),
    )) as Node;
    const existingImages = status?.images ?? [];
    const added = images.filter((image) => !existingImages.some(({ names }) => names?.includes(canonicalImage(image))));
    if (added.length === 0) return;

    const updatedImages = [
      ...existingImages,
      ...added.map((image) => ({ names: [imageID(image), canonicalImage(image)], sizeBytes: imageSize(image) })),
    ];
    const patch = { metadata: { resourceVersion: metadata.resourceVersion }, status: { images: updatedImages } };
    const response = api.request(
      "PATCH",
      `${NODES}/${encodeURIComponent(name)}/status?fieldManager=mockube`,
      patch,
      "application/merge-patch+json",
    );
    if ((await response).code === 409 && attempt < MAX_ATTEMPTS) continue;
    await requireSuccess(response);
    return;
  }
}

/** Lists the images in a node's status. A name with a digest (`@`) is listed only if the image has no other name. */
function loadedImages({ status }: Node): string[] {
  return (status?.images ?? []).flatMap((image) => {
    const names = image.names ?? [];
    return names.length === 1 ? names : names.filter((name) => !name.includes("@"));
  });
}

/** Lists the images that a pod has pulled. A container's status has an image ID once its image is pulled. */
function pulledImages({ status = {} }: Pod): string[] {
  return [status.initContainerStatuses, status.containerStatuses, status.ephemeralContainerStatuses]
    .flatMap((statuses) => statuses ?? [])
    .flatMap(({ image, imageID: id }) => (image && id ? [canonicalImage(image)] : []));
}

async function fetchNodesByImage(api: ClusterApi, pods: readonly Pod[]): Promise<Map<string, Set<string>>> {
  const nodesByImage = new Map<string, Set<string>>();
  const addImages = (nodeName: string, images: readonly string[]): void => {
    for (const image of images) {
      const nodeNames = nodesByImage.get(image) ?? new Set<string>();
      nodeNames.add(nodeName);
      nodesByImage.set(image, nodeNames);
    }
  };
  for (const node of await fetchItems<Node>(api, NODES)) addImages(node.metadata.name ?? "", loadedImages(node));
  for (const pod of pods) addImages(pod.spec.nodeName ?? "", pulledImages(pod));
  return nodesByImage;
}

/** What runs in place of simulated programs. Mappings and modules take precedence over real images. */
interface ImageReplacements {
  readonly mappings: readonly MappingSummary[];
  readonly modules: readonly string[];
  readonly realImages: readonly string[];
  /** Absent for a user who is no administrator. */
  readonly inventory?: ImageInventory;
}

export async function fetchReplacements(api: ClusterApi): Promise<ImageReplacements> {
  // A user who is no administrator may not call this route.
  const { code, body } = await api.request("GET", "/mockube/run/image");
  return { mappings: [], modules: [], realImages: [], ...(code === 200 && (body as Partial<ImageReplacements>)) };
}

/** mockube's system pods are simulated, even if their images match. */
function listSystemImages(pods: readonly Pod[]): Set<string> {
  const images = new Set(pods.filter(isAddon).flatMap(pulledImages));
  for (const image of pods.filter((pod) => !isAddon(pod)).flatMap(pulledImages)) images.delete(image);
  return images;
}

async function listImages(flags: ListFlags, self: Command): Promise<void> {
  const api = await connect(resolveKubeconfig(self, flags));
  const pods = await fetchItems<Pod>(api, "/api/v1/pods");
  const nodesByImage = await fetchNodesByImage(api, pods);
  const { mappings, modules, realImages } = await fetchReplacements(api);
  const systemImages = listSystemImages(pods);
  const mappingOf = (name: string): MappingSummary | undefined =>
    findMapping(toReference(name), (candidate) => mappings.find(({ image }) => image === candidate));
  const isReal = (name: string): boolean =>
    matchesImage(realImages, name) && !mappingOf(name) && !matchesImage(modules, name) && !systemImages.has(name);
  const onNodes = [...nodesByImage].map(([name, nodes]) => ({
    name,
    nodes: [...nodes].sort(),
    mapping: mappingOf(name),
    ...(isReal(name) && { isReal: true }),
  }));
  const unused = mappings.filter((mapping) => !onNodes.some((image) => image.mapping === mapping));
  const images = [...onNodes, ...unused.map((mapping) => ({ name: mapping.image, nodes: [], mapping }))].sort((a, b) =>
    a.name < b.name ? -1 : 1,
  );
  if (flags.json) return printJson(JSON.stringify(images));

  if (images.length === 0) printStderr("there are no images on the nodes");
  const width = Math.max(...images.map(({ name }) => name.length));
  for (const { name, nodes, mapping } of images) {
    const location = nodes.length === 1 ? nodes[0] : `${nodes.length} nodes`;
    const program = mapping ? describeMapping(mapping) : isReal(name) && "real image";
    print(`${name.padEnd(width)}  ${location}${program ? `  ${program}` : ""}`);
  }
}
