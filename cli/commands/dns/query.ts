import { Command } from "commander";
import { connect, requireSuccess } from "../../../client/remote/cluster-api.js";
import type { DnsQueryResult } from "../../../cluster/control/dns-query.js";
import { dim, print, printJson } from "../../output/print.js";
import { kubeconfigToName } from "../../selection/suggested-commands.js";
import { addTargetFlags, resolveKubeconfig, type TargetFlags } from "../../selection/target.js";

interface QueryFlags extends TargetFlags {
  readonly from?: string;
  readonly output?: string;
}

/** Defines `mockube dns query`, which resolves a name as a pod would and explains the response. */
export function queryCommand(): Command {
  const command = new Command("query")
    .description("resolve a name as a pod would, and explain the response")
    .argument("<name>", "name to resolve; the pod's search list applies unless it ends with a dot")
    .argument("[type]", "record type, such as A, AAAA, SRV, PTR or TXT", "A")
    .option("--from <namespace[/pod]>", "query from this namespace or pod (default: the kubeconfig's namespace)")
    .option("-o, --output <format>", "output format: json for machine-readable output");
  return addTargetFlags(command)
    .addHelpText(
      "after",
      `
The lookup meets the faults and NetworkPolicies that the pod would meet, but
does not use up a fault. Exits with 0 if a record was found, and with 1
otherwise.

Examples:
  $ mockube dns query web-0.nginx
  $ mockube dns query _web._tcp.nginx.default.svc.cluster.local. SRV
  $ mockube dns query kubernetes.default --from kube-system/web-0
`,
    )
    .action((name: string, type: string, flags: QueryFlags, self: Command) => doQuery(name, type, flags, self));
}

async function doQuery(name: string, type: string, flags: QueryFlags, command: Command): Promise<void> {
  const files = resolveKubeconfig(command, flags);
  const api = await connect(files);
  const kubeconfig = await kubeconfigToName(files);
  const query = new URLSearchParams({ name, type, from: flags.from ?? api.namespace, kubeconfig });
  const result = (await requireSuccess(api.request("GET", `/mockube/dns/query?${query}`))) as DnsQueryResult;
  if (flags.output === "json") printJson(JSON.stringify(result, undefined, 2));
  else print(...formatDnsQuery(result));
  if (result.answers.length === 0) process.exitCode = 1;
}

const LABEL_WIDTH = 9;

/** Puts a label before the first line, and indents the other lines to match. */
const labeledLines = (label: string, lines: readonly string[]): string[] =>
  lines.map((line, i) => {
    const margin = i === 0 ? label : "";
    return `${dim(margin.padEnd(LABEL_WIDTH))}${line}`;
  });

/** Formats a query result for the terminal. */
export function formatDnsQuery({
  from,
  tried,
  answers,
  additionals,
  plugin,
  rule,
  cause = [],
  objects,
  corefileError,
  warnings,
}: DnsQueryResult): readonly string[] {
  const outcome = ({ rcode, records }: DnsQueryResult["tried"][number]): string => {
    if (records > 0) return `${records} record${records === 1 ? "" : "s"}`;
    return rcode === "NOERROR" ? "nothing of this type" : rcode;
  };
  const source = from.pod ? `pod ${from.namespace}/${from.pod}` : `namespace ${from.namespace}`;
  return [
    ...labeledLines("from", [`${source}, ndots:${from.ndots}`]),
    ...labeledLines("search", [from.search.join(" ") || "none"]),
    ...labeledLines(
      "tried",
      tried.map((attempt) => `${attempt.name}. ${outcome(attempt)}`),
    ),
    ...labeledLines("answer", answers),
    ...labeledLines("with", additionals),
    ...labeledLines("why", [`${rule}${plugin ? ` (${plugin})` : ""}`]),
    ...labeledLines("cause", cause),
    ...labeledLines("objects", objects),
    ...labeledLines(
      "warning",
      corefileError
        ? ["the Corefile in ConfigMap kube-system/coredns was rejected, and is not in use:", corefileError]
        : [],
    ),
    ...labeledLines("warning", warnings),
  ];
}
