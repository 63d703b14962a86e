import { Command, InvalidArgumentError, Option } from "commander";
import { UserError } from "../../host/user-error.js";
import { CWD_ACCESS_MODES } from "../../runtimes/local/mapping.js";
import { findNamedKubeconfig } from "../../testing/guard/named-in-command.js";
import { findOwnClusters } from "../../testing/guard/own-clusters.js";
import { quoteForHostShell } from "../../testing/process/shell-quote.js";
import type { RunCommandOptions } from "../../testing/run/run.js";
import { integerParser } from "../flags/common.js";
import { print, warn } from "../output/print.js";
import { addTargetFlags, resolveKubeconfig, type TargetFlags } from "../selection/target.js";

type PortMappings = RunCommandOptions["ports"];

interface RunFlags extends TargetFlags, Omit<RunCommandOptions, "command" | "ports" | "print" | "warn"> {
  readonly image?: string;
  readonly port?: PortMappings;
}

/** Parses a port mapping such as `9443=19443`. A single number maps a port to itself. */
function parsePortMapping(text: string, before: PortMappings): PortMappings {
  const [, podPort, hostPort = podPort] = /^([1-9]\d*)(?:=([1-9]\d*))?$/.exec(text) ?? [];
  if (podPort === undefined) throw new InvalidArgumentError("expected PORT or POD_PORT=PROCESS_PORT.");
  const parsePort = integerParser(65535);
  return { ...before, [parsePort(podPort)]: parsePort(hostPort) };
}

/** Repeats the user's arguments without the program's words, so that advice keeps the cluster and the namespace. */
function formatOwnArguments(programWords: readonly string[]): string {
  const words = process.argv.slice(2).filter((word) => word !== "--");
  for (const word of programWords) words.splice(words.lastIndexOf(word), 1);
  return words.map((word) => quoteForHostShell(word)).join(" ");
}

/** The program is meant for the user's cluster, so only its identity is at stake. */
function warnAboutOwnKubeconfig(command: readonly string[]): void {
  const { files, home } = findOwnClusters(process.env);
  const file = findNamedKubeconfig(command, files, { env: process.env, home });
  if (file === undefined) return;
  warn(
    `the command names your own kubeconfig, ${file}, so it may use that file's cluster and credentials instead of the pod's ServiceAccount. mockube sets KUBECONFIG for the command: leave the path out, or read the variable in a script`,
  );
}

export function runCommand(): Command {
  const command = new Command("run")
    .description("run a local program, such as your operator, in place of a container or an image")
    .usage("[options] <workload | --image name> -- <command...>")
    .argument("[workload]", "TYPE/NAME, as in kubectl: deployment/manager")
    .argument("[command...]", "command to run; put it after --. It gets the container's args")
    .addOption(
      new Option(
        "--image <name>",
        "serve the containers with this image that start from now on, in any namespace",
      ).conflicts(["namespace", "container"]),
    )
    .option("-n, --namespace <name>", "namespace of the workload (default: the kubeconfig's namespace)")
    .option("-c, --container <name>", "container to replace (default: the first)")
    .addOption(
      new Option(
        "--network <whose>",
        "host: the program uses this machine's network. pod: it has the pod's IP address and can reach Services (Linux only) (default: host for a workload or with --no-mounts, otherwise pod)",
      ).choices(["host", "pod"]),
    )
    .addOption(
      new Option("--port <port[=port]>", "forward a pod port to a local port; can be repeated").argParser(
        parsePortMapping,
      ),
    )
    .addOption(
      new Option(
        "--cwd-access <mode>",
        "how the scripts of manifests see this folder. read and write show it live. Without mounts, they run only with write (default: private)",
      ).choices(CWD_ACCESS_MODES),
    )
    .option("--no-args", "ignore the container's command and args")
    .option(
      "--no-mounts",
      "put volumes under $MOCKUBE_ROOT instead of mounting them, as on systems without Linux namespaces",
    )
    .option("--restart", "for a workload: let the kubelet restart the program when it exits");
  return addTargetFlags(command)
    .addHelpText(
      "after",
      `
The program gets the ServiceAccount token and the container's environment
variables and volumes. Probes, Services and webhooks reach it, and
\`kubectl logs\` shows its output. After Ctrl-C, the pod is simulated again.

With --image, a container that has a script or another program as its command
runs that instead. Whoever can create such a pod can run code as you.

Examples:
  $ mockube run deployment/shop-manager -n shop-system -- go run ./cmd
  $ mockube run deploy/shop-webhook -n shop-system --network pod -- ./webhook
  $ mockube run --image example.com/shop -- node server.js
`,
    )
    .action(async (_workload: unknown, _command: unknown, flags: RunFlags, self: Command) => {
      const { image, port: ports } = flags;
      const [target, ...argv] = image === undefined ? self.args : [image, ...self.args];
      if (target === undefined)
        throw new UserError("name a workload, such as deployment/manager, or pass --image NAME");
      // Require `--`, because Commander would otherwise parse the program's options as options of `mockube run`.
      const separator = process.argv.indexOf("--");
      if (separator < 0 || argv.length === 0)
        throw new UserError(
          `put the command after --: mockube ${formatOwnArguments(argv)} ${quoteForHostShell("--")} COMMAND`,
        );
      if (image !== undefined && argv.length > process.argv.length - separator - 1)
        throw new UserError(`--image cannot be used with a workload (${argv[0]})`);

      warnAboutOwnKubeconfig(argv);
      const { runImage, runWorkload } = await import("../../testing/run/run.js");
      const run = image === undefined ? runWorkload : runImage;
      process.exitCode = await run(resolveKubeconfig(self, flags), target, {
        ...flags,
        command: argv,
        ports,
        print,
        warn,
      });
    });
}
