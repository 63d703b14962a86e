/** Sends a probe to the program of a container. Source: pkg/kubelet/prober/prober.go runProbe, with pkg/probe. */

import type { Clock } from "../../client/component/types.js";
import type { Containers, OnSkipped, RunningContainer } from "../../containers/container.js";
import { execID } from "../identity.js";
import { connectionRefusedMessage, resolveProbePort } from "../ports.js";
import { execErrorMessage } from "../prediction.js";
import type { Probe, ContainerSpec as Spec } from "../runtime-manager/runtime.js";
import { execInContainer } from "./exec.js";
import { gatewayOf, NotTlsError, type ProbeResponse, sendHttpGet } from "./http.js";

export interface ProbeResult {
  /** The outcome. `errored` means that the probe could not be run, and counts as neither success nor failure. */
  readonly result: "passed" | "warned" | "failed" | "errored";
  readonly output: string;
}

/** The container that is probed. */
interface ProbeTarget {
  readonly kubernetesVersion: string;
  readonly container: RunningContainer;
  readonly containers: Pick<Containers, "connect">;
  /** Reports a program that the probe needed but that is not simulated. */
  readonly onSkipped: OnSkipped;
  readonly spec: Spec;
  readonly ip: string;
  readonly clock: Clock;
}

const userAgent = ({ kubernetesVersion }: ProbeTarget): string => `kube-probe/${kubernetesVersion}`;
/** Source: pkg/probe/http RedirectChecker. */
const MAX_REDIRECTS = 10;

const PASSED: ProbeResult = { result: "passed", output: "" };
const failed = (output: string): ProbeResult => ({ result: "failed", output });

async function execProbe(
  { container, spec, clock, onSkipped }: ProbeTarget,
  argv: readonly string[],
  timeoutSeconds: number,
): Promise<ProbeResult> {
  try {
    const outcome = await execInContainer(container, argv, clock, onSkipped, timeoutSeconds * 1000);
    if (!outcome)
      return failed(`command timed out: ${JSON.stringify(argv.join(" "))} timed out after ${timeoutSeconds}s`);
    return { result: outcome.exitCode === 0 ? "passed" : "failed", output: outcome.output };
  } catch (error) {
    // Derive the ID from time 0, so that repeated failures have the same message and their Events are aggregated.
    const id = execID(spec.name, argv, 0);
    const output = `rpc error: code = Unknown desc = ${execErrorMessage(id, argv[0] ?? "", (error as { code?: string }).code)}`;
    return { result: "errored", output };
  }
}

const isRedirect = (status: number): boolean => status >= 300 && status < 400;

function httpResult({ status, body }: ProbeResponse): ProbeResult {
  if (status >= 200 && status < 300) return { result: "passed", output: body };
  if (isRedirect(status)) return { result: "warned", output: `Probe terminated redirects, Response body: ${body}` };
  return failed(`HTTP probe failed with statuscode: ${status}`);
}

/** Runs an HTTP probe, following redirects to the same host. `signal` aborts the probe. */
async function httpProbe(
  probed: ProbeTarget,
  { httpGet }: Probe,
  port: number,
  signal: AbortSignal,
): Promise<ProbeResult> {
  const { path = "/", scheme = "HTTP", httpHeaders: headers = [] } = httpGet ?? {};
  let url = new URL(path, `${scheme}://${probed.ip}:${port}`);
  for (let redirects = 0; ; redirects++) {
    const isSecure = url.protocol === "https:";
    const target = {
      isSecure,
      address: probed.ip,
      port: Number(url.port || (isSecure ? 443 : 80)),
      path: `${url.pathname}${url.search}`,
      headers,
      agent: userAgent(probed),
    };
    const reply = await sendHttpGet(probed.containers, target, signal);
    if (!isRedirect(reply.status) || !reply.location) return httpResult(reply);

    const next = new URL(reply.location, url);
    if (next.hostname !== url.hostname) return httpResult(reply);
    if (redirects === MAX_REDIRECTS) return failed(`Get "${next.href}": stopped after ${MAX_REDIRECTS} redirects`);
    url = next;
  }
}

/** Describes why a network probe failed, in the words of Go's net package. */
function networkErrorMessage(probed: ProbeTarget, probe: Probe, error: unknown, hasTimedOut: boolean): string {
  const refusedMessage = connectionRefusedMessage(probed.spec, probe, probed.ip);
  if (probe.grpc || (error as { code?: string }).code === "ECONNREFUSED") return refusedMessage;

  let cause = "EOF";
  if (hasTimedOut) cause = "context deadline exceeded (Client.Timeout exceeded while awaiting headers)";
  else if (error instanceof NotTlsError) cause = error.message;
  // Keep the `Get "<url>": ` prefix, and replace the dial error with the actual cause.
  return refusedMessage.replace(/dial tcp .*$/, cause);
}

/** Runs an HTTP, gRPC or TCP probe. */
async function networkProbe(probed: ProbeTarget, probe: Probe, timeoutSeconds: number): Promise<ProbeResult> {
  const port = probe.grpc?.port ?? resolveProbePort(probed.spec, probe);
  if (port === undefined) return PASSED;
  const timeout = new AbortController();
  const timer = probed.clock.setTimeout(() => timeout.abort(), timeoutSeconds * 1000, "periodic");
  try {
    if (probe.httpGet) return await httpProbe(probed, probe, port, timeout.signal);
    // Import lazily, because HTTP/2 is slow to load and few probes need it.
    const grpc = probe.grpc && (await import("./grpc.js"));
    const connection = await probed.containers.connect(probed.ip, port, gatewayOf(probed.ip));
    if (grpc) return await grpc.checkHealth(connection, probe.grpc?.service ?? "", userAgent(probed), timeout.signal);
    // A TCP probe only needs the connection to open.
    connection.destroy();
    return PASSED;
  } catch (error) {
    return failed(networkErrorMessage(probed, probe, error, timeout.signal.aborted));
  } finally {
    probed.clock.clearTimeout(timer);
  }
}

export function runProbe(probed: ProbeTarget, probe: Probe): Promise<ProbeResult> {
  const timeoutSeconds = probe.timeoutSeconds || 1;
  return probe.exec
    ? execProbe(probed, probe.exec.command ?? [], timeoutSeconds)
    : networkProbe(probed, probe, timeoutSeconds);
}
