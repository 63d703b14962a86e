import { Command } from "commander";
import { DEFAULT_RELEASE, KUBERNETES_VERSIONS } from "../api/kinds/releases/index.js";
import { print, printJson } from "./print.js";

export const versionCommand = (): Command =>
  new Command("version")
    .description("print the versions of mockube, Kubernetes and Node")
    .option("--json", "print the versions as JSON")
    .action(({ json }: { readonly json?: boolean }, self: Command) => {
      const version = self.parent?.version();
      const { node } = process.versions;
      const platform = `${process.platform}-${process.arch}`;
      const kubernetes = { kubernetesVersion: DEFAULT_RELEASE.version, kubernetesVersions: KUBERNETES_VERSIONS };
      if (json) printJson(JSON.stringify({ version, ...kubernetes, node, platform }));
      else print(`mockube ${version} (Kubernetes ${DEFAULT_RELEASE.version}, Node ${node}, ${platform})`);
    });
