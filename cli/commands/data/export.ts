import { Command } from "commander";
import { connect } from "../../../client/remote/cluster-api.js";
import { quoteForHostShell } from "../../../testing/process/shell-quote.js";
import { advisedCommand } from "../../advice/advised-command.js";
import { print } from "../../output/print.js";
import { assertMockube } from "../../selection/mockube-only.js";
import { addTargetFlags, resolveKubeconfig, type TargetFlags } from "../../selection/target.js";
import { describeExport } from "./summary.js";

interface ExportFlags extends TargetFlags {
  readonly all?: boolean;
}

export function exportCommand(): Command {
  const command = new Command("export")
    .description("write a cluster's objects to a folder, one YAML file each")
    .argument("<dir>", "output folder; unrelated files in it are kept")
    .option(
      "-a, --all",
      "include built-in objects and those created by controllers, such as pods, ReplicaSets and Events",
    );
  return addTargetFlags(command)
    .addHelpText(
      "after",
      `
Examples:
  $ mockube export cluster/
  $ mockube up --name copy --from cluster/
`,
    )
    .action(exportCluster);
}

async function exportCluster(folder: string, flags: ExportFlags, command: Command): Promise<void> {
  const api = await connect(resolveKubeconfig(command, flags));
  await assertMockube(api, advisedCommand(`record ${quoteForHostShell(folder)}`, { kubeconfig: flags.kubeconfig }));
  const { exportTo, createJsonApiClient } = await import("../../../cluster/copies/import-export/index.js");
  const client = createJsonApiClient(api.access);
  try {
    print(...describeExport(await exportTo(folder, client, { all: flags.all })));
  } finally {
    client.close();
  }
}
