import { Command } from "commander";
import { connect, requireSuccess } from "../../client/remote/cluster-api.js";
import type { ListedFault } from "../../diagnosis/records/faults.js";
import { FAULT_TYPES, OTHER_FAULT_TYPES, REQUEST_FAULT_TYPES } from "../../server/faults/options.js";
import { print, printJson, printStderr } from "../output/print.js";
import { addTargetCommands, type ListFlags, resolveKubeconfig, type TargetFlags } from "../selection/target.js";

const usageOf = (types: typeof REQUEST_FAULT_TYPES): string =>
  types.map((name) => `    ${FAULT_TYPES[name].usage}`).join("\n");

const EXAMPLES = `
Select requests with verb, resource, subresource, namespace, name and user.
Resources are named as in kubectl (pods, po, pods/status), and a value may end
with *. Limit how often the fault applies with times, skip and chance.

Request faults:
${usageOf(REQUEST_FAULT_TYPES)}

Add committed=true to error, reset or delay to store the write first.

Other faults:
${usageOf(OTHER_FAULT_TYPES)}

Examples:
  $ mockube fault add verb=update resource=deployments error=409 times=3
  $ mockube fault add resource=pods error=504 committed=true chance=0.2
  $ mockube fault add watch=silent resource=pods
  $ mockube fault add hold=true user=operator skip=1 times=1
  $ mockube fault add powerOff=node-1
  $ mockube fault add partition=node/node-1 from=apiserver
  $ mockube fault wait fault-1
  $ mockube fault list
  $ mockube fault remove fault-1
`;

export function faultCommand(): Command {
  const command = new Command("fault").description(
    "inject failures into API requests, DNS, volumes, nodes, containers and the network",
  );
  const add = new Command("add")
    .description("add a fault; a restart of mockube ends it, unless it stops or powers off a node")
    .argument("<option=value...>", "what to match, and how it fails")
    .action(addFault);
  const list = new Command("list")
    .description("list faults and how often each was triggered")
    .option("--json", "print the list as JSON")
    .action(listFaults);
  const wait = new Command("wait")
    .description("wait until a fault has been triggered")
    .argument("<id>", "a fault ID from `mockube fault list`")
    .option("--hits <number>", "how many hits to wait for", "1")
    .option("--timeout <duration>", "how long to wait before exiting with code 1", "30s")
    .action(waitForFault);
  const remove = new Command("remove")
    .description("remove faults")
    .argument("<id...>", "fault IDs from `mockube fault list`")
    .action(removeFaults);
  return addTargetCommands(command, [add, list, wait, remove], EXAMPLES);
}

async function addFault(options: string[], flags: TargetFlags, self: Command): Promise<void> {
  const query = new URLSearchParams(options.map((option) => splitNameAndValue(option)));
  const api = await connect(resolveKubeconfig(self, flags));
  const { id } = (await requireSuccess(api.request("POST", `/mockube/faults?${query}`))) as { id: string };
  print(id);
}

function splitNameAndValue(option: string): [string, string] {
  const index = option.indexOf("=");
  return index < 0 ? [option, ""] : [option.slice(0, index), option.slice(index + 1)];
}

const formatHits = (id: string, hits: number): string => `${id}  ${hits} hit${hits === 1 ? "" : "s"}`;

async function listFaults(flags: ListFlags, self: Command): Promise<void> {
  const api = await connect(resolveKubeconfig(self, flags));
  const { faults } = (await requireSuccess(api.request("GET", "/mockube/faults"))) as { faults: ListedFault[] };
  if (flags.json) return printJson(JSON.stringify(faults));
  if (faults.length === 0) printStderr("there are no faults");
  for (const { id, hits, options } of faults) {
    // An option with a list of values is printed once for each value.
    const pairs = Object.entries(options).flatMap(([name, value]) => [value].flat().map((item) => `${name}=${item}`));
    print(`${formatHits(id, hits)}  ${pairs.join(" ")}`);
  }
}

async function waitForFault(
  id: string,
  flags: TargetFlags & { hits: string; timeout: string },
  self: Command,
): Promise<void> {
  const api = await connect(resolveKubeconfig(self, flags));
  const query = new URLSearchParams({ id, hits: flags.hits, within: flags.timeout });
  const { hits } = (await requireSuccess(api.request("POST", `/mockube/faults/wait?${query}`))) as { hits: number };
  print(formatHits(id, hits));
}

async function removeFaults(ids: string[], flags: TargetFlags, self: Command): Promise<void> {
  const api = await connect(resolveKubeconfig(self, flags));
  for (const id of ids) {
    await requireSuccess(api.request("DELETE", `/mockube/faults?id=${encodeURIComponent(id)}`));
    print(`${id} removed`);
  }
}
