import { Command, Option } from "commander";
import { connect, requireSuccess } from "../../client/remote/cluster-api.js";
import { parseTargetArguments } from "../../cluster/arguments/target-arguments.js";
import type { Explanation } from "../../cluster/index.js";
import { languageOption } from "../flags/language.js";
import { linesOf, print, printJson } from "../output/print.js";
import { kubeconfigParameter } from "../selection/suggested-commands.js";
import { addTargetFlags, resolveKubeconfig, type TargetFlags } from "../selection/target.js";

interface WhyFlags extends TargetFlags {
  readonly namespace?: string;
  readonly output: "text" | "json";
  readonly language: string;
}

export function whyCommand(): Command {
  const command = new Command("why")
    .description("explain what is wrong with an object, what it waits for, or how it is used")
    .argument("<object...>", "TYPE/NAME or TYPE NAME as in kubectl, or a name that only one object has")
    .option("-n, --namespace <name>", "namespace of the object (default: the kubeconfig's namespace)")
    .addOption(new Option("-o, --output <format>", "output format").choices(["text", "json"]).default("text"))
    .addOption(languageOption());
  return addTargetFlags(command)
    .addHelpText(
      "after",
      `
Supports pods (including those not created yet), StatefulSets, Deployments,
ReplicaSets, DaemonSets, Jobs, CronJobs, PersistentVolumeClaims,
PersistentVolumes, nodes, Services, Ingresses, HorizontalPodAutoscalers,
PodDisruptionBudgets, CertificateSigningRequests and namespaces. For other
objects, it shows failing conditions, Warning Events and what is blocking their
deletion. It also shows what \`mockube check\` finds for the object.

Examples:
  $ mockube why web-1
  $ mockube why sts web -n shop
  $ mockube why pvc/data-web-0 -o json
`,
    )
    .action((args: string[], flags: WhyFlags, self: Command) => why(args, flags, self));
}

async function why(args: readonly string[], flags: WhyFlags, command: Command): Promise<void> {
  const objects = parseTargetArguments(args);
  const file = resolveKubeconfig(command, flags);
  const api = await connect(file);
  const namespace = flags.namespace || api.namespace;
  // JSON output defaults to English, so that scripts get the same messages on every machine.
  const language =
    flags.output === "json" && command.getOptionValueSource("language") === "default" ? "en" : flags.language;

  const kubeconfig = await kubeconfigParameter(api, file);

  const explanations: Explanation[] = [];
  for (const object of objects) {
    const query = new URLSearchParams({ object, namespace, language, kubeconfig });
    // POST also quotes logs. GET works with an older server, and for a user who may only read.
    const path = `/mockube/why?${query}`;
    const explanation = (await requireSuccess(api.request("POST", path)).catch(() =>
      requireSuccess(api.request("GET", path)),
    )) as Explanation;
    explanations.push(explanation);
  }

  if (flags.output === "text") {
    print(...explanations.flatMap((explanation) => linesOf(explanation.text)));
    return;
  }
  const result = explanations.length === 1 ? explanations[0] : { apiVersion: "v1", kind: "List", items: explanations };
  printJson(JSON.stringify(result, null, 2));
}
