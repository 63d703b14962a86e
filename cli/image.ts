import { Command } from "commander";
import type { Node, Pod } from "../api/kinds/schema/api/core.v1.js";
import { type ClusterApi, connect, requireSuccess } from "../client/remote/cluster-api.js";
import { UserError } from "../client/user-error.js";
import { canonicalImage, imageID, imageSize } from "../kubelet/identity.js";
import { parseReference } from "../kubelet/images/reference.js";
import { print, printJson, printStderr } from "./print.js";
import { addTargetFlags, type ListFlags, resolveKubeconfig, type TargetFlags } from "./target.js";

const NODES = "/api/v1/nodes";

interface LoadFlags extends TargetFlags {
  readonly nodes?: string;
}

const EXAMPLES = `
Pods with imagePullPolicy Never or IfNotPresent then find the image on their
node, as after \`kind load docker-image\`. Only the name is recorded: no image is
read from your machine, and containers run the same simulated programs.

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
    .description("list the images on the nodes, whether loaded or pulled by pods")
    .option("--json", "print the list as JSON")
    .action(listImages);
  for (const subcommand of [load, list]) command.addCommand(addTargetFlags(subcommand).addHelpText("after", EXAMPLES));
  return command.addHelpText("after", EXAMPLES);
}

const fetchItems = async <T>(api: ClusterApi, path: string): Promise<readonly T[]> =>
  ((await requireSuccess(api.ask("GET", path))) as { items: readonly T[] }).items;

async function loadImages(names: string[], flags: LoadFlags, self: Command): Promise<void> {
  for (const name of names) {
    const reference = parseReference(name);
    if (typeof reference === "string") throw new UserError(`${name} is not a valid image name: ${reference}`);
  }
  const api = await connect(resolveKubeconfig(self, flags));
  const simulatedNodes = (await fetchItems<Node>(api, NODES)).filter(
    ({ status }) => (status?.nodeInfo?.osImage ?? "mockube") === "mockube",
  );
  const nodeNames =
    flags.nodes?.split(",").filter(Boolean) ?? simulatedNodes.map(({ metadata }) => metadata.name ?? "");
  const missing = nodeNames.find((name) => !simulatedNodes.some(({ metadata }) => metadata.name === name));
  if (missing !== undefined) throw new UserError(`no simulated node ${missing}`);
  if (nodeNames.length === 0) throw new UserError("the cluster has no simulated nodes");
  for (const node of nodeNames) await addImagesToNode(api, node, names);
  for (const name of names)
    print(
      `image ${canonicalImage(name)} loaded on ${nodeNames.length === 1 ? `node ${nodeNames[0]}` : `${nodeNames.length} nodes`}`,
    );
}

/** The maximum number of attempts when the status update of a node conflicts. */
const MAX_ATTEMPTS = 5;

async function addImagesToNode(api: ClusterApi, name: string, images: readonly string[]): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const { metadata, status } = (await requireSuccess(api.ask("GET", `${NODES}/${encodeURIComponent(name)}`))) as Node;
    const existingImages = status?.images ?? [];
    const added = images.filter((image) => !existingImages.some(({ names }) => names?.includes(canonicalImage(image))));
    if (added.length === 0) return;
    const updatedImages = [
      ...existingImages,
      ...added.map((image) => ({ names: [imageID(image), canonicalImage(image)], sizeBytes: imageSize(image) })),
    ];
    const patch = { metadata: { resourceVersion: metadata.resourceVersion }, status: { images: updatedImages } };
    const response = api.ask(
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

async function listImages(flags: ListFlags, self: Command): Promise<void> {
  const api = await connect(resolveKubeconfig(self, flags));
  const nodesByImage = new Map<string, Set<string>>();
  const add = (image: string, node: string): void =>
    void nodesByImage.set(image, (nodesByImage.get(image) ?? new Set()).add(node));
  // Collect the loaded images. A name with a digest (`@`) is listed only if the image has no other name.
  for (const { metadata, status } of await fetchItems<Node>(api, NODES))
    for (const { names } of status?.images ?? [])
      for (const name of names ?? []) if (names?.length === 1 || !name.includes("@")) add(name, metadata.name ?? "");
  // Also collect the images that pods have pulled. A container's status has an image ID once its image is pulled.
  for (const { spec, status = {} } of await fetchItems<Pod>(api, "/api/v1/pods"))
    for (const statuses of [status.initContainerStatuses, status.containerStatuses, status.ephemeralContainerStatuses])
      for (const { image, imageID: id } of statuses ?? [])
        if (image && id) add(canonicalImage(image), spec.nodeName ?? "");
  const images = [...nodesByImage].sort(([a], [b]) => (a < b ? -1 : 1));
  if (flags.json)
    return printJson(JSON.stringify(images.map(([name, imageNodes]) => ({ name, nodes: [...imageNodes].sort() }))));
  if (nodesByImage.size === 0) printStderr("there are no images on the nodes");
  const width = Math.max(...[...nodesByImage.keys()].map(({ length }) => length));
  for (const [image, imageNodes] of images)
    print(`${image.padEnd(width)}  ${imageNodes.size === 1 ? [...imageNodes][0] : `${imageNodes.size} nodes`}`);
}
