import { Command } from "commander";
import { connect, requireSuccess } from "../../client/remote/cluster-api.js";
import type { Explanation } from "../../cluster/index.js";
import { UserError } from "../../host/user-error.js";
import { linesOf, print, warn } from "../output/print.js";
import { kubeconfigParameter } from "../selection/suggested-commands.js";
import { addTargetFlags, resolveKubeconfig, type TargetFlags } from "../selection/target.js";

interface UrlFlags extends TargetFlags {
  readonly namespace?: string;
}

export function urlCommand(): Command {
  const command = new Command("url")
    .description("print the URLs at which this machine reaches a Service or an Ingress")
    .argument("<object>", "service/NAME, ingress/NAME, or the name of a Service")
    .argument("[name]", "the name, if the first argument is only a type")
    .option("-n, --namespace <name>", "namespace of the object (default: the kubeconfig's namespace)");
  return addTargetFlags(command)
    .addHelpText(
      "after",
      `
Prints one line for each port of a Service, or each path of an Ingress.

Examples:
  $ curl $(mockube url service/web)
  $ mockube url ingress/shop -n shop
`,
    )
    .action(printUrls);
}

async function printUrls(first: string, name: string | undefined, flags: UrlFlags, command: Command): Promise<void> {
  const reference = name === undefined ? first : `${first}/${name}`;
  const object = reference.includes("/") ? reference : `service/${reference}`;
  const file = resolveKubeconfig(command, flags);
  const api = await connect(file);
  const kubeconfig = await kubeconfigParameter(api, file);
  const query = new URLSearchParams({ object, namespace: flags.namespace || api.namespace, kubeconfig });
  const explanation = (await requireSuccess(api.request("GET", `/mockube/why?${query}`))) as Explanation;
  const { urls, unpublished, causes, findings } = explanation;
  if (!urls) throw new UserError(`${object} has no URL: ${unpublished ?? "only Services and Ingresses have URLs"}`);
  const problem = causes?.[0] ?? findings?.find(({ severity }) => severity === "error");
  if (problem) warn(`${object} may not answer: ${linesOf(problem.message)[0]}`);
  print(...urls);
}
