import { Command, Option } from "commander";
import { connect } from "../../client/remote/cluster-api.js";
import type { AuditEvent } from "../../cluster/index.js";
import { dim, green, print, printJson, printStderr, red } from "../output/print.js";
import { addTargetFlags, resolveKubeconfig, type TargetFlags } from "../selection/target.js";

interface RequestFlags extends TargetFlags {
  readonly all?: boolean;
  readonly failed?: boolean;
  readonly writes?: boolean;
  readonly user?: string;
  readonly namespace?: string;
  readonly resource?: string;
  readonly objects?: boolean;
  readonly output: "text" | "json";
}

export function requestsCommand(): Command {
  const command = new Command("requests")
    .description("stream API requests until Ctrl-C")
    .option("-a, --all", "include requests from built-in controllers, and non-resource requests")
    .option("--failed", "show only failed requests")
    .option("--writes", "show only writes")
    .option("--user <name>", "show only requests from this user; a suffix of the name is enough")
    .option("-n, --namespace <name>", "show only requests in this namespace")
    .option("--resource <name>", "show only requests for this resource, named as in kubectl: pods, deploy, pods/status")
    .option("--objects", "also show request bodies")
    .addOption(
      new Option("-o, --output <format>", "output format; json prints one audit event per line")
        .choices(["text", "json"])
        .default("text"),
    );
  return addTargetFlags(command)
    .addHelpText(
      "after",
      `
Examples:
  $ mockube requests --failed
  $ mockube requests --all --writes --resource deployments
  $ mockube requests --user my-operator --objects
`,
    )
    .action(requests);
}

async function requests(flags: RequestFlags, command: Command): Promise<void> {
  const api = await connect(resolveKubeconfig(command, flags));
  // Print a heading, because otherwise nothing appears until the first request.
  if (process.stdout.isTTY) printStderr(dim(`Requests to ${api.access.url}, until Ctrl-C:`));
  const query = new URLSearchParams({
    objects: String(flags.objects === true),
    ...(flags.resource && { resource: flags.resource }),
  });
  for await (const line of api.streamLines(`/mockube/requests?${query}`)) {
    const event: AuditEvent = JSON.parse(line);
    if (!matchesFilters(event, flags)) continue;
    if (flags.output === "json") printJson(line);
    else print(...formatRequest(event));
  }
}

const READS = ["get", "list", "watch"];

const hasFailed = ({ responseStatus }: AuditEvent): boolean => (responseStatus?.code ?? 0) >= 400;
const isWrite = ({ verb, objectRef }: AuditEvent): boolean => objectRef !== undefined && !READS.includes(verb);

/** Whether a request matches the client-side filters. The server filters only by resource. */
export function matchesFilters(event: AuditEvent, flags: Omit<RequestFlags, "output" | "resource">): boolean {
  const { objectRef, sourceIPs, stage } = event;
  // Requests from in-process controllers have no source IP.
  const isClientResourceRequest = sourceIPs !== undefined && objectRef !== undefined;
  const isInScope = flags.all ? !event.requestURI.startsWith("/mockube/") : isClientResourceRequest;
  if (!isInScope) return false;

  if (flags.failed && !hasFailed(event)) return false;
  if (flags.writes && !isWrite(event)) return false;
  if (flags.user && !userOf(event).endsWith(flags.user)) return false;
  if (flags.namespace && objectRef?.namespace !== flags.namespace) return false;
  // A long-running request, such as a watch, is shown only when it begins.
  return stage === "ResponseStarted" || !isLongRunning(event);
}

const isLongRunning = ({ verb, objectRef }: AuditEvent): boolean =>
  verb === "watch" || ["attach", "exec", "log", "portforward", "proxy"].includes(objectRef?.subresource ?? "");

/**
 * Formats a request's user and client program, as in `admin (kubectl)`. The program is shown because several programs
 * may share a kubeconfig. It is omitted for `system:` users, such as the built-in controllers.
 */
function describeCaller(event: AuditEvent): string {
  const user = userOf(event);
  const [program] = event.userAgent?.split(/[/ ]/) ?? [];
  return program && !user.startsWith("system:") ? `${user} (${program})` : user;
}

const userOf = ({ user, impersonatedUser }: AuditEvent): string => (impersonatedUser ?? user).username ?? "unknown";

function describeTarget({ objectRef, requestURI }: AuditEvent): string {
  if (!objectRef) return requestURI;
  const { resource, name, subresource, namespace } = objectRef;
  const path = [resource, name, subresource].filter(Boolean).join("/");
  return namespace ? `${path} -n ${namespace}` : path;
}

/**
 * Formats a request as `12:00:01.234  201     3 ms  admin  create deployments/web -n shop`, followed by the reason if
 * it was rejected.
 */
export function formatRequest(event: AuditEvent): readonly string[] {
  const { verb, responseStatus, requestObject, requestReceivedTimestamp = "", stageTimestamp = "" } = event;
  const code = String(responseStatus?.code ?? 0);
  const durationMs = Date.parse(stageTimestamp) - Date.parse(requestReceivedTimestamp);
  const timeOfDay = requestReceivedTimestamp.slice("YYYY-MM-DDT".length, "YYYY-MM-DDThh:mm:ss.sss".length);
  const columns = [
    timeOfDay,
    hasFailed(event) ? red(code) : green(code),
    `${durationMs} ms`.padStart(7),
    describeCaller(event),
    `${verb} ${describeTarget(event)}`,
  ];

  const details: string[] = [];
  if (hasFailed(event) && responseStatus?.message) details.push(responseStatus.message);
  if (requestObject !== undefined) details.push(JSON.stringify(requestObject));
  return [columns.join("  "), ...details.map((text) => `              ${text}`)];
}
