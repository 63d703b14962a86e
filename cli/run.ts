import { Command, InvalidArgumentError, Option } from "commander";
import { UserError } from "../client/user-error.js";
import type { WorkloadRunOptions } from "../testing/run/environment.js";
import { number } from "./flags.js";
import { warn } from "./print.js";
import { addTargetFlags, kubeconfigOf, type TargetFlags } from "./target.js";

type RunFlags = TargetFlags & WorkloadRunOptions;

/** `9443=19443`, or `6060` for the same number on both sides. */
function ports(text: string, before: ReadonlyMap<number, number> = new Map()): ReadonlyMap<number, number> {
  const [, ofPod, ofMachine = ofPod] = /^([1-9]\d*)(?:=([1-9]\d*))?$/.exec(text) ?? [];
  if (ofPod === undefined)
    throw new InvalidArgumentError("write it as PORT, or as PORT-OF-THE-POD=PORT-OF-THE-PROCESS.");
  return new Map([...before, [number(65535)(ofPod), number(65535)(ofMachine)]]);
}

export function runCommand(): Command {
  const command = new Command("run")
    .description(
      "run a program of this machine as the container of a workload, such as an operator that its chart has installed",
    )
    .argument("<workload>", "TYPE/NAME, as in kubectl: deployment/manager")
    .argument("<command...>", "the command, after --. The container's arguments are added to it")
    .option("-n, --namespace <name>", "namespace of the workload (default: that of the kubeconfig)")
    .option("-c, --container <name>", "the container that the program stands for (default: the first one)")
    .addOption(
      new Option(
        "--network <whose>",
        "host: the program uses the ports of this machine. pod: it has the pod's address, and reaches Services (Linux only)",
      )
        .choices(["host", "pod"])
        .default("host"),
    )
    .addOption(
      new Option(
        "--port <port[=port]>",
        "lead a port of the pod to this port of the machine; can be repeated",
      ).argParser(ports),
    )
    .option("--no-args", "do not add the container's arguments to the command")
    .option(
      "--no-mounts",
      "leave the volumes in the folder $MOCKUBE_ROOT, as on machines without the namespaces of Linux",
    )
    .option("--restart", "let the kubelet start the program again when it ends");
  return addTargetFlags(command)
    .addHelpText(
      "after",
      `
The program gets the token of the ServiceAccount, and the variables and volumes of the container. Probes, Services and webhooks reach it, and
\`kubectl logs\` shows its output. Ctrl-C stops it, and the pod is simulated again.

Examples:
  $ mockube run deployment/shop-controller-manager -n shop-system -- go run ./cmd
  $ mockube run deploy/cert-manager-webhook -n cert-manager --network pod -- ./webhook
`,
    )
    .action(async (workload: string, words: string[], flags: RunFlags, self: Command) => {
      // options of the program would count as ours
      if (!process.argv.includes("--"))
        throw new UserError(`write -- before the command: mockube run ${workload} -- COMMAND`);
      const { runWorkload } = await import("../testing/run/run.js");
      process.exitCode = await runWorkload(kubeconfigOf(self, flags), workload, words, flags, warn);
    });
}
