/**
 * Serves the pod subresources exec and attach. Sources: pkg/registry/core/pod/rest ExecREST and AttachREST,
 * pkg/kubelet/server getExec and getAttach.
 */
import type { Pod } from "../../api/kinds/schema/api/core.v1.js";
import { NOT_STARTED_ANNOTATION } from "../audit/diagnosis.js";
import { badRequest, bareInternalError } from "../errors.js";
import type { CommandStreams, ContainerReference, ContainerSession } from "../transport/streaming-runtime.js";
import { getUpgradeConnection, getWebSocketConnection } from "../transport/upgrade.js";
import type { PodCall, StreamCall } from "./call.js";
import { isRunning } from "./containers.js";
import { sendKubeletError } from "./errors.js";
import { findLentTerminal, type LentTerminal } from "./lent-terminals.js";
import { checkNode, getPod, resolveContainer } from "./location.js";
import { parseAttachOptions, parseExecOptions } from "./options.js";
import { runSession } from "./run.js";
import { acceptWebSocketClient, type StreamOptions } from "./socket-client.js";
import { acceptSpdyClient } from "./spdy-client.js";
import { TerminalSizes } from "./terminal-sizes.js";

/** Checks that the pod has a node that can be reached. */
export function checkPodHost({ services, name, streamingRuntime }: PodCall, pod: Pod): void {
  const node = pod.spec?.nodeName;
  if (!node) throw badRequest(`pod ${name} does not have a host assigned`);
  checkNode(services, node);
  const dialError = streamingRuntime.findKubeletError?.(node);
  if (dialError) throw bareInternalError(`error dialing backend: ${dialError.message}`);
}

export function exec(call: PodCall): Promise<void> {
  const { command, ...options } = parseExecOptions(call.query);
  const { pod, target } = resolveTarget(call, options.container);
  checkUpgrade(call);
  return serveKubeletExec(call, pod, target, options, command);
}

export function attach(call: PodCall): Promise<void> {
  const options = parseAttachOptions(call.query);
  const { pod, target } = resolveTarget(call, options.container);
  checkUpgrade(call);
  return serveKubeletAttach(call, pod, target, options);
}

const lentTerminalOf = ({ request }: StreamCall, { stdin }: StreamOptions): LentTerminal | undefined =>
  stdin ? findLentTerminal(request.raw.socket) : undefined;

/** The kubelet's implementation of `/exec`. */
export function serveKubeletExec(
  call: StreamCall,
  pod: Pod,
  target: ContainerReference,
  streamOptions: StreamOptions,
  command: readonly string[],
): Promise<void> {
  const notRunningError = isRunning(pod, target.container) ? undefined : `container not found ("${target.container}")`;
  return serveSession(call, streamOptions, notRunningError, {
    command,
    lentTerminal: lentTerminalOf(call, streamOptions),
    errorPrefix: "error executing command in container",
    start: async (streams, terminal) => {
      const initialSize = await terminal?.firstSize;
      const session = await call.streamingRuntime.exec(target, command, streams, initialSize);
      if (session.refusal) throw new Error(session.refusal);
      return session;
    },
  });
}

function containerHasTty({ spec }: Pod, container: string): boolean {
  const allContainers = [
    ...(spec?.initContainers ?? []),
    ...(spec?.containers ?? []),
    ...(spec?.ephemeralContainers ?? []),
  ];
  return allContainers.find(({ name }) => name === container)?.tty === true;
}

/** The kubelet's implementation of `/attach`. */
export function serveKubeletAttach(
  call: StreamCall,
  pod: Pod,
  target: ContainerReference,
  streamOptions: StreamOptions,
): Promise<void> {
  const { container } = target;
  const notRunningError = isRunning(pod, container)
    ? undefined
    : `container ${container} not found in pod ${target.pod}_${target.namespace}`;

  // Whether an attached session has a terminal depends on the container's spec, not on the request's `tty` option.
  const tty = containerHasTty(pod, container);
  const lentTerminal = tty ? lentTerminalOf(call, streamOptions) : undefined;
  const ttyError =
    tty && !lentTerminal && streamOptions.stderr && !streamOptions.tty
      ? "rpc error: code = InvalidArgument desc = tty and stderr cannot both be true"
      : undefined;

  const start = async (streams: CommandStreams): Promise<ContainerSession> => {
    const session = await call.streamingRuntime.attach(target, streams);
    // An attached session always ends with code 0. The container's own exit code is reported in its status.
    return {
      resize: (size) => session.resize(size),
      disconnect: () => session.disconnect(),
      exited: session.exited.then(() => 0),
    };
  };
  return serveSession(call, lentTerminal ? streamOptions : { ...streamOptions, tty }, notRunningError ?? ttyError, {
    lentTerminal,
    command: [],
    errorPrefix: "error attaching to container",
    start,
  });
}

function resolveTarget(call: PodCall, containerName: string): { pod: Pod; target: ContainerReference } {
  const pod = getPod(call.services, call.namespace, call.name);
  const container = resolveContainer(pod, containerName);
  checkPodHost(call, pod);
  return { pod, target: { namespace: call.namespace, pod: call.name, uid: pod.metadata?.uid ?? "", container } };
}

function checkUpgrade({ request }: PodCall): void {
  if (!getUpgradeConnection(request.raw)) throw badRequest("Upgrade request required");
}

/** The exec or attach session that a client has requested. */
interface SessionStart {
  /** Empty for attach. */
  readonly command: readonly string[];
  /** A terminal of which the client knows nothing, so it opens its streams as without one. */
  readonly lentTerminal: LentTerminal | undefined;
  /** The prefix of error messages. */
  readonly errorPrefix: string;
  start(streams: CommandStreams, terminal: TerminalSizes | undefined): Promise<ContainerSession>;
}

/** Upgrades the connection and runs the session. If `errorText` is set, responds with that error instead. */
async function serveSession(
  call: StreamCall,
  options: StreamOptions,
  errorText: string | undefined,
  { command, lentTerminal, errorPrefix, start }: SessionStart,
): Promise<void> {
  const request = call.request.raw;
  // A terminal merges stderr into stdout, so there is no separate stderr stream.
  const streamOptions = options.tty ? { ...options, stderr: false } : options;
  if (!streamOptions.stdin && !streamOptions.stdout && !streamOptions.stderr)
    return sendKubeletError(call, 400, "you must specify at least 1 of stdin, stdout, stderr");
  if (errorText) return sendKubeletError(call, 500, errorText);

  const connection = getUpgradeConnection(request);
  if (!connection) return sendKubeletError(call, 500, "Upgrade request required\n");
  const client = getWebSocketConnection(request)
    ? await acceptWebSocketClient(call, connection, streamOptions, command)
    : await acceptSpdyClient(call, connection, streamOptions, command);
  if (!client) return;
  const terminal = options.tty || lentTerminal ? new TerminalSizes(call.clock) : undefined;
  if (terminal) lentTerminal?.acquire(terminal.onResize);
  const outcome = await runSession(client, (streams) => start(streams, terminal), errorPrefix, call.clock, terminal);
  lentTerminal?.release();
  // These are a shell's exit codes for "cannot execute" and "not found".
  if ("error" in outcome || [126, 127].includes(outcome.code))
    call.request.audit?.annotate(NOT_STARTED_ANNOTATION, "true");
}
