import os from "node:os";
import path from "node:path";
import { Command } from "commander";
import { prefixError } from "../../client/user-error.js";
import { names } from "../flags.js";
import { print } from "../print.js";
import { kubeconfigFiles } from "../target.js";
import { describeExport } from "./summary.js";

interface RecordFlags {
  readonly context?: string;
  readonly kubeconfig?: string;
  readonly namespace?: readonly string[];
  readonly secrets?: boolean;
  readonly all?: boolean;
}

export function recordCommand(): Command {
  return new Command("record")
    .description("read any cluster into a folder that `mockube up --from` starts with; nothing is changed there")
    .argument("<dir>", "the folder; files that others have put there stay")
    .option("--context <name>", "which cluster of the kubeconfig (default: the current one)")
    .option("--kubeconfig <file>", "the kubeconfig (default: $KUBECONFIG, or ~/.kube/config)")
    .option("-n, --namespace <names>", "only these namespaces, and definitions; with commas between them", names)
    .option("--secrets", "also Secrets: they are then in the folder for all to read")
    .option(
      "-a, --all",
      "also what every cluster has, and what controllers make of other objects: pods, ReplicaSets, Events",
    )
    .addHelpText(
      "after",
      `
Examples:
  $ mockube record --context staging cluster/
  $ mockube up --memory --from cluster/ --kubeconfig ./kubeconfig
`,
    )
    .action(record);
}

async function record(folder: string, flags: RecordFlags): Promise<void> {
  const given = flags.kubeconfig === undefined ? kubeconfigFiles(process.env.KUBECONFIG) : [flags.kubeconfig];
  const files = given.length > 0 ? given : [path.join(os.homedir(), ".kube/config")];
  const { readKubeconfig } = await import("../../client/kubeconfig/server-access.js");
  const access = await readKubeconfig(files, flags.context).catch((error: Error) => {
    throw prefixError(`${files.join(", ")} cannot be read as a kubeconfig`, error);
  });
  const { exportTo, createJsonApiClient: wireTo } = await import("../../cluster/copies/import-export/index.js");
  const wire = wireTo(access);
  try {
    const done = await exportTo(folder, wire, {
      all: flags.all,
      secrets: flags.secrets === true,
      namespaces: flags.namespace,
    });
    print(...describeExport(done), ...(flags.secrets ? [] : ["without Secrets: --secrets takes them, too"]));
  } finally {
    wire.close();
  }
}
