/** Sends a probe to the program of a container. Source: pkg/kubelet/prober/prober.go runProbe, with pkg/probe. */

import { fromHeaderBytes, UnsendableError } from "../../api/http/headers.js";
import type { OnSkipped } from "../../containers/contract/index.js";
import {
  DialError,
  describeNetworkError,
  dialFromNode,
  mayHideServer,
  UnknownTargetError,
} from "../containers/handlers/dial.js";
import { execInContainer } from "../containers/handlers/exec.js";
import { NotHttp2Error, NotTlsError, type ProbeResponse, sendHttpGet, startTls } from "../containers/handlers/http.js";
import type { HandlerTarget } from "../containers/handlers/target.js";
import { normalizePath } from "../folders/links.js";
import { expandReferences } from "../launch-config/expand.js";
import { isForeignVolume } from "../launch-config/foreign-volumes.js";
import { networkErrorMessage, probeHost, probePort, probeTarget } from "../placeholder/ports.js";
import { execID } from "../pod/identity.js";
import { serversOf } from "../pod/records.js";
import { execErrorMessage } from "../pod/runtime-errors.js";
import type { ContainerSpec, Probe } from "../pod/spec.js";
import { failed, type ProbeResult, SUCCESS, UNKNOWN } from "./probe-result.js";

const userAgent = ({ kubernetesVersion }: HandlerTarget): string => `kube-probe/${kubernetesVersion}`;
/** Source: pkg/probe/http RedirectChecker. */
const MAX_REDIRECTS = 10;

/**
 * Expands `$(NAME)` in a probe's command. Only the literal values in `env` are used, so a variable with `valueFrom` is
 * empty. Source: container/helpers.go ExpandContainerCommandOnlyStatic.
 */
const expandCommand = ({ env = [] }: ContainerSpec, command: readonly string[] = []): string[] =>
  command.map((word) =>
    expandReferences(word, (reference) => {
      const variable = env.findLast(({ name }) => name === reference);
      return variable && (variable.value ?? "");
    }),
  );

async function execProbe(target: HandlerTarget, argv: readonly string[], timeoutSeconds: number): Promise<ProbeResult> {
  let hasSkipped = false;
  const onSkipped: OnSkipped = (missing, failure) => {
    hasSkipped = true;
    target.onSkipped(missing, failure);
  };
  try {
    const outcome = await execInContainer(target, argv, onSkipped, timeoutSeconds * 1000);
    if (!outcome)
      return failed(`command timed out: ${JSON.stringify(argv.join(" "))} timed out after ${timeoutSeconds}s`);
    if (outcome.exitCode !== 0) return failed(outcome.output);
    return hasSkipped ? UNKNOWN : SUCCESS;
  } catch (error) {
    // Derive the ID from time 0, so that repeated failures have the same message and their Events are aggregated.
    const id = execID(target.container.spec.name, argv, 0);
    const output = `rpc error: code = Unknown desc = ${execErrorMessage(id, argv[0] ?? "", error)}`;
    return { result: "error", output };
  }
}

const isRedirect = (status: number): boolean => status >= 300 && status < 400;

/** Whether the container has a volume that a skipped program may have written. */
const hasForeignVolume = ({ podRecord, container, skipped }: HandlerTarget): boolean =>
  (container.spec.volumeMounts ?? []).some(({ mountPath }) =>
    isForeignVolume(podRecord, container, normalizePath(mountPath), skipped),
  );

/** Whether an HTTP error may be due to something that mockube has skipped. */
function isErrorUncertain(target: HandlerTarget, status: number): boolean {
  const { podRecord, container, containers, running } = target;
  if (containers.isStrict || container.realRun) return false;
  // A skipped program may have written the page, or may be the backend of a proxy.
  if (running.simulation?.servers.mayRespondDifferently || mayHideServer(container) || hasForeignVolume(target))
    return true;
  return (status >= 500 || container.hasSkipped === true) && podRecord.containers.some(mayHideServer);
}

function httpResult(target: HandlerTarget, { status, body, isUnsimulated }: ProbeResponse): ProbeResult {
  if (isUnsimulated && !target.containers.isStrict) return UNKNOWN;
  if (status >= 200 && status < 300) return SUCCESS;
  if (isRedirect(status))
    return { result: "success", isWarning: true, output: `Probe terminated redirects, Response body: ${body}` };
  return isErrorUncertain(target, status) ? UNKNOWN : failed(`HTTP probe failed with statuscode: ${status}`);
}

/** Runs an HTTP probe, following redirects to the same host. `signal` aborts the probe. */
async function httpProbe(
  target: HandlerTarget,
  { httpGet }: Probe,
  host: string,
  port: number,
  signal: AbortSignal,
): Promise<ProbeResult> {
  const { scheme = "HTTP", httpHeaders: headers = [] } = httpGet ?? {};
  const h2c = httpGet?.protocol === "HTTP2" ? await target.activity.awaitHost(import("./h2c.js")) : undefined;
  let path = probeTarget(httpGet?.path);
  const origin = `${scheme}://${host.includes(":") ? `[${host}]` : host}:${port}`;
  if (!URL.canParse(origin)) throw new UnsendableError(`invalid host ${JSON.stringify(host)}`);
  let url = new URL(origin + path);
  for (let redirects = 0; ; redirects++) {
    const isSecure = url.protocol === "https:";
    const request = {
      isSecure,
      address: host,
      port: Number(url.port || (isSecure ? 443 : 80)),
      path,
      headers,
      agent: userAgent(target),
    };
    const send = h2c && !isSecure ? h2c.sendH2cGet : sendHttpGet;
    const reply = await send(await dialFromNode(target, host, request.port), request, signal);
    if (!isRedirect(reply.status) || !reply.location) return httpResult(target, reply);

    const next = new URL(fromHeaderBytes(reply.location), url);
    if (next.hostname !== url.hostname) return httpResult(target, reply);
    if (redirects === MAX_REDIRECTS) return failed(`Get "${next.href}": stopped after ${MAX_REDIRECTS} redirects`);
    url = next;
    path = url.pathname + url.search;
  }
}

/** Whether a real server of the pod may accept the HTTP/2 request that a simulated one has not. */
const maySpeakH2c = ({ podRecord, containers }: HandlerTarget): boolean =>
  !containers.isStrict && podRecord.containers.some((container) => serversOf(container)?.maySpeakH2c);

/** Source: pkg/probe/grpc, and grpc's internal/transport/http2_client.go. */
const grpcHandshakeFailure = (host: string, port: number): ProbeResult =>
  failed(
    `error: failed to connect service at "${host}:${port}": connection error: desc = "transport: authentication handshake failed: ${new NotTlsError(false).message}"`,
  );

async function grpcProbe(
  target: HandlerTarget,
  { port = 0, service = "", mode }: NonNullable<Probe["grpc"]>,
  host: string,
  signal: AbortSignal,
): Promise<ProbeResult> {
  // Import lazily, because HTTP/2 is slow to load and few probes need it.
  const { checkHealth } = await target.activity.awaitHost(import("./grpc.js"));
  const connection = await dialFromNode(target, host, port);
  if (target.running.simulation?.servers.mayRespondDifferently && !target.containers.isStrict) {
    connection.destroy();
    return UNKNOWN;
  }
  if (mode !== "TLS") return checkHealth(connection, service, userAgent(target), signal);
  signal.addEventListener("abort", () => connection.destroy(), { once: true });
  return checkHealth(await startTls(connection, "h2"), service, userAgent(target), signal);
}

/** Runs an HTTP, gRPC or TCP probe. */
async function networkProbe(target: HandlerTarget, probe: Probe, timeoutSeconds: number): Promise<ProbeResult> {
  const host = probeHost(probe) ?? target.podRecord.ip ?? "";
  const port = probePort(target.container.spec, probe) ?? 0;
  const timeout = new AbortController();
  const timer = target.clock.setTimeout(() => timeout.abort(), timeoutSeconds * 1000, "periodic");
  try {
    if (probe.httpGet) return await httpProbe(target, probe, host, port, timeout.signal);
    if (probe.grpc) return await grpcProbe(target, probe.grpc, host, timeout.signal);
    // A TCP probe only needs the connection to open.
    (await dialFromNode(target, host, port)).destroy();
    return SUCCESS;
  } catch (error) {
    if (error instanceof UnknownTargetError) return UNKNOWN;
    if (error instanceof NotHttp2Error && maySpeakH2c(target)) return UNKNOWN;
    if (error instanceof NotTlsError && probe.grpc) return grpcHandshakeFailure(host, port);
    const message = networkErrorMessage(probe, host, port, describeNetworkError(error, timeout.signal.aborted));
    return { ...failed(message), isRefused: error instanceof DialError && error.isRefused };
  } finally {
    target.clock.clearTimeout(timer);
  }
}

export async function runProbe(target: HandlerTarget, probe: Probe): Promise<ProbeResult> {
  const timeoutSeconds = probe.timeoutSeconds || 1;
  if (probe.exec) return execProbe(target, expandCommand(target.container.spec, probe.exec.command), timeoutSeconds);
  const result = await networkProbe(target, probe, timeoutSeconds);
  // Passing no name reports the whole probe as skipped.
  if (result.result === "unknown") target.onSkipped(undefined);
  return result;
}
