import path from "node:path";
import { fileURLToPath } from "node:url";
import { Command, InvalidArgumentError } from "commander";
import { parseDuration, TimeError } from "../../api/kinds/time.js";
import { writeAssets } from "../../testing/envtest/assets.js";
import { requirePosixShell } from "../../testing/process/posix-shell.js";
import { flagOption } from "../flags/cluster-flags.js";
import { print, warn } from "../output/print.js";

/** The upper limit of --latency. A real API server takes milliseconds, so a larger value suggests a wrong unit. */
const MAX_LATENCY_MS = 1000;

function parseLatency(text: string): number {
  try {
    const ms = parseDuration(text);
    if (ms >= 0 && ms <= MAX_LATENCY_MS) return ms;
  } catch (error) {
    if (!(error instanceof TimeError)) throw error;
  }
  throw new InvalidArgumentError("It must be a duration of at most 1s, such as 5ms.");
}

export function envtestAssetsCommand(): Command {
  return new Command("envtest-assets")
    .description("create a KUBEBUILDER_ASSETS folder that runs envtest suites on mockube")
    .argument("<dir>", "folder to write kube-apiserver, etcd and kubectl to")
    .addOption(flagOption("kubernetesVersion"))
    .option(
      "--latency <duration>",
      "delay each get and list by this, for suites that rely on a slower server",
      parseLatency,
    )
    .addHelpText(
      "after",
      `
Prints the folder's path. As in envtest, no controllers run by default. To run
some, set MOCKUBE_CONTROLLERS to a list such as gc,namespace, or to all.

Examples:
  $ export KUBEBUILDER_ASSETS=$(mockube envtest-assets ./bin)
  $ go test ./...
`,
    )
    .action(createAssets);
}

interface EnvtestAssetsFlags {
  readonly kubernetesVersion?: string;
  /** The simulated latency in milliseconds. */
  readonly latency?: number;
}

async function createAssets(dir: string, { kubernetesVersion, latency }: EnvtestAssetsFlags): Promise<void> {
  requirePosixShell("mockube envtest-assets");
  const folder = path.resolve(dir);
  // This relative path works both from this file and from dist/bundle/.
  const executable = fileURLToPath(new URL("../cli/main.js", import.meta.url));
  await writeAssets(folder, { executable, kubernetesVersion, latencyMs: latency, warn });
  print(folder);
}
