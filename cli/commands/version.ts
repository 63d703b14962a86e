import { Command } from "commander";
import { DEFAULT_RELEASE, KUBERNETES_VERSIONS } from "../../api/kinds/releases/index.js";
import { print, printJson } from "../output/print.js";

/** Defined by scripts/build.mjs if it runs in a Git clone. */
declare const MOCKUBE_COMMIT: string | undefined;

export const versionCommand = (): Command =>
  new Command("version")
    .description("print mockube's version and commit, and the versions of Kubernetes and Node")
    .option("--json", "print the versions as JSON")
    .action(({ json }: { readonly json?: boolean }, self: Command) => {
      const version = self.parent?.version();
      const commit = typeof MOCKUBE_COMMIT === "string" ? MOCKUBE_COMMIT : undefined;
      const { node } = process.versions;
      const platform = `${process.platform}-${process.arch}`;
      const kubernetes = { kubernetesVersion: DEFAULT_RELEASE.version, kubernetesVersions: KUBERNETES_VERSIONS };
      const build = commit ? `${platform}, commit ${commit}` : platform;
      if (json) printJson(JSON.stringify({ version, commit, ...kubernetes, node, platform }));
      else print(`mockube ${version} (Kubernetes ${DEFAULT_RELEASE.version}, Node ${node}, ${build})`);
    });
