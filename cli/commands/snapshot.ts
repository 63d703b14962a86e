import { Command } from "commander";
import { connect, requireSuccess } from "../../client/remote/cluster-api.js";
import type { SnapshotSummary } from "../../cluster/copies/snapshots/types.js";
import { print, printJson, printStderr, warn } from "../output/print.js";
import { addTargetCommands, type ListFlags, resolveKubeconfig, type TargetFlags } from "../selection/target.js";

interface ChangeFlags extends TargetFlags {
  readonly withoutContainers?: boolean;
}

const EXAMPLES = `
Examples:
  $ mockube snapshot save lesson-1
  $ mockube snapshot restore lesson-1
  $ mockube snapshot list
  $ mockube snapshot remove lesson-1
`;

export function snapshotCommand(): Command {
  const command = new Command("snapshot").description("save and restore a cluster's objects and pod files");
  const commands = [
    new Command("save")
      .description("save the current state; the snapshot survives a restart unless the cluster uses --memory")
      .argument("<name>", "snapshot name: lowercase letters, digits and dashes")
      .action((name: string, flags: TargetFlags, self: Command) => changeSnapshot(self, flags, SAVE, name)),
    new Command("restore")
      .description("restore a snapshot; open watches receive the changes")
      .argument("<name>", "a name from `mockube snapshot list`")
      .option(
        "--without-containers",
        "restore only the objects and volumes; containers start as after a restart of mockube",
      )
      .action((name: string, flags: ChangeFlags, self: Command) => changeSnapshot(self, flags, RESTORE, name)),
    new Command("list")
      .description("list snapshots, oldest first")
      .option("--json", "print the list as JSON")
      .action(listSnapshots),
    new Command("remove")
      .description("remove snapshots")
      .argument("<name...>", "names from `mockube snapshot list`")
      .action(async (names: string[], flags: TargetFlags, self: Command) => {
        for (const name of names) await changeSnapshot(self, flags, REMOVE, name);
      }),
  ];
  return addTargetCommands(command, commands, EXAMPLES);
}

/** An action on a snapshot, and the message when it is done. */
interface SnapshotChange {
  readonly method: "POST" | "DELETE";
  readonly route: string;
  readonly done: string;
}
const SAVE: SnapshotChange = { method: "POST", route: "snapshots", done: "saved" };
const RESTORE: SnapshotChange = { method: "POST", route: "snapshots/restore", done: "restored" };
const REMOVE: SnapshotChange = { method: "DELETE", route: "snapshots", done: "removed" };

async function changeSnapshot(
  command: Command,
  flags: ChangeFlags,
  { method, route, done }: SnapshotChange,
  name: string,
): Promise<void> {
  const api = await connect(resolveKubeconfig(command, flags));
  const query = `name=${encodeURIComponent(name)}${flags.withoutContainers ? "&withoutContainers=true" : ""}`;
  const response = await requireSuccess(api.request(method, `/mockube/${route}?${query}`));
  for (const notice of (response as { notices?: readonly string[] }).notices ?? []) warn(notice);
  print(`${name} ${done}`);
}

async function listSnapshots(flags: ListFlags, self: Command): Promise<void> {
  const api = await connect(resolveKubeconfig(self, flags));
  const { snapshots } = (await requireSuccess(api.request("GET", "/mockube/snapshots"))) as {
    snapshots: readonly SnapshotSummary[];
  };
  if (flags.json) return printJson(JSON.stringify(snapshots));
  if (snapshots.length === 0) printStderr("there are no snapshots");
  const width = Math.max(...snapshots.map(({ name }) => name.length));
  for (const { name, created, problem } of snapshots) {
    const wholeSeconds = created.slice(0, "YYYY-MM-DDThh:mm:ss".length);
    print(`${name.padEnd(width)}  ${wholeSeconds}Z`);
    if (problem) warn(problem);
  }
}
