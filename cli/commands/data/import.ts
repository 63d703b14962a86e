import { Command } from "commander";
import { connect } from "../../../client/remote/cluster-api.js";
import { UserError } from "../../../host/user-error.js";
import { suggestCommand } from "../../advice/suggest-command.js";
import { print, warn } from "../../output/print.js";
import { assertMockube } from "../../selection/mockube-only.js";
import { kubeconfigToName } from "../../selection/suggested-commands.js";
import { addTargetFlags, resolveKubeconfig, type TargetFlags } from "../../selection/target.js";
import { formatCount } from "./summary.js";

interface ImportFlags extends TargetFlags {
  readonly namespace?: string;
}

export function importCommand(): Command {
  const command = new Command("import")
    .description("load manifests into a running cluster, in dependency order")
    .argument("<paths...>", "YAML or JSON files, or folders of them; - means stdin")
    .option("-n, --namespace <name>", "namespace for objects that specify none (default: the kubeconfig's namespace)");
  return addTargetFlags(command)
    .addHelpText(
      "after",
      `
Examples:
  $ mockube import cluster/
  $ helm template web ./chart | mockube import - -n shop
`,
    )
    .action(importCluster);
}

async function importCluster(paths: readonly string[], flags: ImportFlags, command: Command): Promise<void> {
  const files = resolveKubeconfig(command, flags);
  const api = await connect(files);
  await assertMockube(api, suggestCommand(await kubeconfigToName(files), "kubectl", "apply", "-R", "-f", paths[0]));
  const { importInto, parseManifests, readManifestsAtPath, createJsonApiClient } = await import(
    "../../../cluster/copies/import-export/index.js"
  );
  const manifests = [];
  const emptySources: string[] = [];
  for (const path of paths) {
    const source = path === "-" ? "standard input" : path;
    const found = path === "-" ? await parseManifests(await readStdin(), source) : await readManifestsAtPath(path);
    if (found.length === 0) emptySources.push(source);
    manifests.push(found);
  }
  // In a pipe, this is the only sign that the command before it has failed.
  if (emptySources.length === paths.length)
    throw new UserError(`no objects passed to import: there are none in ${emptySources.join(" or ")}`);
  for (const source of emptySources) warn(`${source} contains no objects, so nothing was imported from it`);
  const client = createJsonApiClient(api.access);
  try {
    const { created, changed, unchanged, createdNamespaces, errors } = await importInto(client, manifests.flat(), {
      namespace: flags.namespace || api.namespace,
    });
    for (const name of createdNamespaces) print(`created namespace ${name}, which no file defines`);
    print(`${formatCount(created, "object")} created, ${changed} changed, ${unchanged} unchanged`);
    if (errors.length > 0) throw new UserError([`${formatCount(errors.length, "object")} refused:`, ...errors]);
  } finally {
    client.close();
  }
}

async function readStdin(): Promise<Buffer> {
  return Buffer.concat(await Array.fromAsync<Buffer>(process.stdin));
}
