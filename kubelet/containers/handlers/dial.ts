/**
 * Connects from a node to the target of a probe or hook. The node can reach pod and Service IPs, but does not use the
 * cluster's DNS. Its loopback address is the pod's only with `hostNetwork`.
 */
import { isIP } from "node:net";
import type { Duplex } from "node:stream";
import { DIAL_ERRORS } from "../../../api/http/dial-errors.js";
import { UnsendableError } from "../../../api/http/headers.js";
import { gatewayOf } from "../../network/subnets.js";
import { resolveImage } from "../../pod/identity.js";
import { type ContainerRecord, hasSkippedProgram, isRunning, serversOf } from "../../pod/records.js";
import { isBatchPod } from "../../pod/spec.js";
import { NotHttp2Error, NotTlsError } from "./http.js";
import type { HandlerTarget } from "./target.js";

/** A failed connection. The message is that of Go's net package. */
export class DialError extends Error {
  constructor(
    message: string,
    readonly isRefused = false,
  ) {
    super(message);
  }
}

/** Thrown if mockube cannot know what a real node would reach. */
export class UnknownTargetError extends Error {}

const isLoopback = (host: string): boolean => /^(?:localhost|::1|0\.0\.0\.0|127\.[\d.]+)$/.test(host);

/** Excludes the private ranges of RFC 1918, and the link-local range. */
const isPublicIPv4 = (host: string): boolean =>
  isIP(host) === 4 && !/^(?:10|172\.(?:1[6-9]|2\d|3[01])|192\.168|169\.254)\./.test(host);

/** Whether a running container may have a server that mockube has skipped. */
export const mayHideServer = (container: ContainerRecord): boolean =>
  isRunning(container) && (!container.program || hasSkippedProgram(container.program));

/** Whether a real server of the pod may listen on the port, by what the simulated servers have reported. */
const mayServerListen = ({ podRecord, containers }: HandlerTarget, port: number): boolean =>
  !containers.isStrict && podRecord.containers.some((container) => serversOf(container)?.mayListenOn(port));

/** Whether no skipped program of another container can have the port, because the container's own server needs it. */
function isOwnPort({ pod, container, containers }: HandlerTarget, port: number): boolean {
  if (container.externalProgram?.isMappedImage || container.realRun)
    return !pod.spec.containers.some(
      ({ name, ports }) => name !== container.spec.name && ports?.some(({ containerPort }) => containerPort === port),
    );
  const image = resolveImage(container.spec.image).reference;
  return !mayHideServer(container) && containers.portsOf(image).includes(port);
}

/** Whether the real pod may listen on a port on which its simulated programs do not. */
function mayRealPodListen(target: HandlerTarget, port: number): boolean {
  const { pod, podRecord, container } = target;
  if (container.prediction?.outlivesProgram && !podRecord.listenCount) return true;
  if (mayServerListen(target, port)) return true;
  // In any other pod, a skipped program is replaced by a listener on all free ports, which would have answered.
  const lacksCatchAll = pod.spec.hostNetwork || isBatchPod(pod);
  return lacksCatchAll && podRecord.containers.some(mayHideServer) && !isOwnPort(target, port);
}

function open({ pod, podRecord, containers }: HandlerTarget, host: string, port: number) {
  const { ip = "", node } = podRecord;
  const hostIP = pod.status?.hostIP ?? "";
  if (host === ip) return containers.connect(ip, port, gatewayOf(ip));
  if (isLoopback(host)) return containers.dial("127.0.0.1", port, hostIP);
  if (host === node || isIP(host)) return containers.dial(host === node ? hostIP : host, port, gatewayOf(ip));
  const isOnInternet = containers.isOnInternet(host) || /(?:^|\.)example\.(?:com|org|net)$/.test(host);
  if (isOnInternet && !containers.isStrict) throw new UnknownTargetError();
  throw new DialError(`dial tcp: lookup ${host}: no such host`);
}

/** Throws DialError or UnknownTargetError. */
export async function dialFromNode(target: HandlerTarget, host: string, port: number): Promise<Duplex> {
  const { ip } = target.podRecord;
  const isOwnPod = host === ip || (isLoopback(host) && target.pod.spec.hostNetwork === true);
  let code = "ECONNREFUSED";
  try {
    const connection = await open(target, host, port);
    if (!connection.isPlaceholder) return connection;
    connection.destroy();
    if (!isOwnPod || !isOwnPort(target, port) || mayServerListen(target, port)) throw new UnknownTargetError();
  } catch (error) {
    if (error instanceof DialError || error instanceof UnknownTargetError) throw error;
    if (!isLoopback(host)) code = (error as { code?: string }).code ?? code;
    if (isOwnPod && mayRealPodListen(target, port)) throw new UnknownTargetError();
    if (code === "EHOSTUNREACH" && isPublicIPv4(host) && !target.containers.isStrict) throw new UnknownTargetError();
  }
  const address = host === "localhost" ? "127.0.0.1" : host;
  throw new DialError(
    `dial tcp ${address}:${port}: ${DIAL_ERRORS[code] ?? DIAL_ERRORS.ECONNREFUSED}`,
    code === "ECONNREFUSED",
  );
}

/** Describes why a request got no response, in the words of Go's net packages. */
export function describeNetworkError(error: unknown, hasTimedOut = false): string {
  if (hasTimedOut) return "context deadline exceeded (Client.Timeout exceeded while awaiting headers)";
  const isKnown = [DialError, NotTlsError, NotHttp2Error, UnsendableError].some((type) => error instanceof type);
  return isKnown ? (error as Error).message : "EOF";
}
