import { Command } from "commander";
import type { Node } from "../../../api/kinds/schema/api/core.v1.js";
import { objectPath } from "../../../client/paths.js";
import { type ClusterApi, connect, requireSuccess } from "../../../client/remote/cluster-api.js";
import { UserError } from "../../../host/user-error.js";
import { isStopped, POWERED_OFF_ANNOTATION, STOPPED_ANNOTATION } from "../../../kubelet/node/status.js";
import { print, printStderr } from "../../output/print.js";
import { addTargetCommands, resolveKubeconfig, type TargetFlags } from "../../selection/target.js";
import { nodeAddCommand } from "./add.js";

const NODES = "/api/v1/nodes";

export function nodeCommand(): Command {
  const command = new Command("node").description("add, remove, stop and start simulated nodes");
  const stop = new Command("stop")
    .description(
      "stop the kubelet on nodes; they become NotReady within a minute, and their pods are evicted five minutes later",
    )
    .argument("<name...>", "node names")
    .action((names: string[], flags: TargetFlags, self: Command) =>
      setStopped(self, flags, names, { shouldStop: true }),
    );
  const start = new Command("start")
    .description(
      "start stopped or powered-off nodes; their kubelets terminate the pods that were deleted in the meantime",
    )
    .argument("<name...>", "names of stopped nodes")
    .action((names: string[], flags: TargetFlags, self: Command) =>
      setStopped(self, flags, names, { shouldStop: false }),
    );
  const remove = new Command("remove")
    .alias("rm")
    .description(
      "power off and remove nodes, as a cloud provider would; controllers replace their pods within a minute",
    )
    .argument("<name...>", "node names")
    .action(removeNodes);
  return addTargetCommands(command, [nodeAddCommand(), remove, stop, start], EXAMPLES);
}

const EXAMPLES = `
A stopped node stays stopped when mockube restarts, because its Node object has
the annotation ${STOPPED_ANNOTATION}. Its containers keep running.
To kill them too, use mockube fault add powerOff=node-1.

Examples:
  $ mockube node add --count 2 --capacity cpu=4,memory=16Gi
  $ mockube node add --pool gpu
  $ mockube node remove node-2
  $ mockube node stop node-1
  $ mockube node start node-1
  $ mockube node stop node-0 node-1 --kubeconfig ./kubeconfig
`;

function annotate(api: ClusterApi, name: string | undefined, annotations: Record<string, string | null>) {
  const url = `${objectPath(NODES, name)}?fieldManager=mockube`;
  return api.request("PATCH", url, { metadata: { annotations } }, "application/merge-patch+json");
}

async function setStopped(
  command: Command,
  flags: TargetFlags,
  names: readonly string[],
  { shouldStop }: { readonly shouldStop: boolean },
): Promise<void> {
  const api = await connect(resolveKubeconfig(command, flags));
  // Look up all nodes before changing any.
  const nodes: Node[] = [];
  for (const name of names) nodes.push(await getNode(api, name));

  for (const { metadata } of nodes) {
    if (isStopped({ metadata }) === shouldStop) {
      print(`node/${metadata.name} ${shouldStop ? "is already stopped" : "is not stopped"}`);
      continue;
    }
    const started = { [STOPPED_ANNOTATION]: null, [POWERED_OFF_ANNOTATION]: null };
    await requireSuccess(annotate(api, metadata.name, shouldStop ? { [STOPPED_ANNOTATION]: "true" } : started));
    print(`node/${metadata.name} ${shouldStop ? "stopped" : "started"}`);
  }
}

async function removeNodes(names: readonly string[], flags: TargetFlags, command: Command): Promise<void> {
  const api = await connect(resolveKubeconfig(command, flags));
  // Look up all nodes before deleting any.
  for (const name of names) await getNode(api, name);
  for (const name of new Set(names)) {
    // A webhook or a role may allow only the deletion, which must go ahead.
    const { code } = await annotate(api, name, { [POWERED_OFF_ANNOTATION]: "true" });
    if (code >= 400) printStderr(`node/${name} was not powered off, because its update failed with status ${code}`);
    await requireSuccess(api.request("DELETE", objectPath(NODES, name)));
    print(`node/${name} removed`);
  }
}

async function getNode(api: ClusterApi, name: string): Promise<Node> {
  const response = await api.request("GET", objectPath(NODES, name));
  if (response.code === 404) {
    const { items } = (await requireSuccess(api.request("GET", NODES))) as { items: Node[] };
    const names = items.map((node) => node.metadata.name ?? "");
    throw new UserError(`no node ${name}; ${describeExistingNodes(names)}`);
  }
  const node = (await requireSuccess(Promise.resolve(response))) as Node;
  const image = node.status?.nodeInfo?.osImage;
  if (image !== undefined && image !== "mockube")
    throw new UserError(`node ${name} is not simulated by mockube (it runs ${image}), so mockube cannot control it`);
  return node;
}

const MAX_LISTED_NAMES = 5;

function describeExistingNodes(names: readonly string[]): string {
  if (names.length === 0) return "there are none";
  if (names.length === 1) return `there is ${names[0]}`;
  const listed = names.slice(0, MAX_LISTED_NAMES).join(", ");
  const omittedCount = names.length - MAX_LISTED_NAMES;
  return omittedCount > 0 ? `there are ${listed} and ${omittedCount} more` : `there are ${listed}`;
}
