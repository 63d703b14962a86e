import { Command } from "commander";
import { kubectlFiles } from "../../../client/kubeconfig/locations.js";
import { parseNameList } from "../../../cluster/options/flags/value-types.js";
import { prefixError } from "../../../host/user-error.js";
import { print } from "../../output/print.js";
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
    .description(
      "copy any Kubernetes cluster to a folder for `mockube up --from` or `mockube check --against`, without changing it",
    )
    .argument("<dir>", "output folder; unrelated files in it are kept")
    .option("--context <name>", "kubeconfig context to read from (default: the current context)")
    .option("--kubeconfig <file>", "kubeconfig to use (default: $KUBECONFIG, or ~/.kube/config)")
    .option(
      "-n, --namespace <names>",
      "copy only these comma-separated namespaces, plus CustomResourceDefinitions",
      parseNameList,
    )
    .option("--secrets", "include Secrets, which anyone with access to the folder can then read")
    .option(
      "-a, --all",
      "include built-in objects and those created by controllers, such as pods, ReplicaSets and Events",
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
  const files = flags.kubeconfig === undefined ? kubectlFiles() : [flags.kubeconfig];
  const { readKubeconfig } = await import("../../../client/kubeconfig/server-access.js");
  const access = await readKubeconfig(files, flags.context).catch((error: Error) => {
    throw prefixError(`${files.join(", ")} cannot be read as a kubeconfig`, error);
  });
  const { exportTo, createJsonApiClient } = await import("../../../cluster/copies/import-export/index.js");
  const client = createJsonApiClient(access);
  try {
    const result = await exportTo(folder, client, {
      all: flags.all,
      secrets: flags.secrets === true,
      namespaces: flags.namespace,
      isRecording: true,
    });
    print(...describeExport(result), ...(flags.secrets ? [] : ["Secrets were skipped: use --secrets to include them"]));
  } finally {
    client.close();
  }
}
