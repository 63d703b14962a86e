import path from "node:path";
import { fileURLToPath } from "node:url";
import { Command } from "commander";
import { writeAssets } from "../testing/envtest/assets.js";
import { kubernetesVersionOption } from "./flags.js";
import { print, warn } from "./print.js";

export function envtestAssetsCommand(): Command {
  return new Command("envtest-assets")
    .description("make a folder for KUBEBUILDER_ASSETS, so that operators' test suites run on mockube")
    .argument("<dir>", "the folder; it gets kube-apiserver, etcd and kubectl")
    .addOption(kubernetesVersionOption())
    .addHelpText(
      "after",
      `
Prints the folder's path. Controllers are off, as in envtest; MOCKUBE_CONTROLLERS=gc,namespace (or all) starts some.

Examples:
  $ export KUBEBUILDER_ASSETS=$(mockube envtest-assets ./bin)
  $ go test ./...
`,
    )
    .action(assets);
}

async function assets(dir: string, { kubernetesVersion }: { readonly kubernetesVersion?: string }): Promise<void> {
  const folder = path.resolve(dir);
  // the same path from this file and from dist/bundle/
  const main = fileURLToPath(new URL("../cli/main.js", import.meta.url));
  await writeAssets(folder, { main, kubernetesVersion, warn });
  print(folder);
}
