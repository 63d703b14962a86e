/**
 * The kubelet's endpoints for streams: `/exec`, `/attach`, `/portForward` and `/run`. Sources:
 * pkg/kubelet/server/server.go, pkg/kubelet/kubelet_pods.go.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Pod } from "../../api/kinds/schema/api/core.v1.js";
import { publicMessage } from "../../api/machinery/engine-errors.js";
import type { StreamReply } from "../transport/plain-text.js";
import type { ContainerReference } from "../transport/streaming-runtime.js";
import type { StreamCall } from "./call.js";
import { serveKubeletAttach, serveKubeletExec } from "./command.js";
import { isRunning } from "./containers.js";
import { sendKubeletError } from "./errors.js";
import { collectOutput } from "./output.js";
import { isChannelRequest, serveKubeletPortForward } from "./portforward.js";
import type { StreamOptions } from "./socket-client.js";

interface NodeCall extends StreamCall {
  /** Looks up a pod on this node. */
  pod(namespace: string, name: string): Pod | undefined;
}

/** Adapts a plain Node response to StreamReply. */
export function createStreamReply(raw: ServerResponse): StreamReply {
  const reply: StreamReply = {
    raw,
    hijack: () => reply,
    code(status) {
      raw.statusCode = status;
      return reply;
    },
    header(name, value) {
      raw.setHeader(name, value as string);
      return reply;
    },
    send: (body) => raw.end(body),
  };
  return reply;
}

/** The pod, container and query parameters that a request's URL specifies. */
interface StreamRequest {
  readonly pod: Pod;
  readonly target: ContainerReference;
  readonly query: URLSearchParams;
}

type Serve = (call: NodeCall, request: StreamRequest) => Promise<void>;
/** Validates a request before its pod is looked up. Returns the error message, if any. */
type StreamCheck = (call: NodeCall, query: URLSearchParams) => string | undefined;

/**
 * Reads which streams the client wants. A terminal has no separate stderr. Source: cri-streaming remotecommand
 * NewOptions.
 */
function parseStreamOptions(query: URLSearchParams): StreamOptions {
  const isOn = (name: string): boolean => query.get(name) === "1";
  const tty = isOn("tty");
  return { stdin: isOn("input"), stdout: isOn("output"), stderr: isOn("error") && !tty, tty };
}

/** Returns Go's error if the text is not an unsigned 16-bit integer. */
function uint16ParseError(text: string): string | undefined {
  if (!/^\d+$/.test(text)) return "invalid syntax";
  return Number(text) > 65_535 ? "value out of range" : undefined;
}

/**
 * Validates the `port` query parameters, and returns the error message, if any. Source: cri-streaming portforward
 * NewV4Options.
 */
function validatePorts(ports: readonly string[]): string | undefined {
  if (ports.length === 0) return 'query parameter "port" is required';
  for (const text of ports) {
    if (text === "") return 'query parameter "port" cannot be empty';
    for (const port of text.split(",")) {
      const error = uint16ParseError(port);
      if (error)
        return `unable to parse ${JSON.stringify(text)} as a port: strconv.ParseUint: parsing ${JSON.stringify(port)}: ${error}`;
      if (Number(port) < 1) return `port ${JSON.stringify(text)} must be > 0`;
    }
  }
  return undefined;
}

const FORM_CONTENT_TYPE = /^application\/x-www-form-urlencoded\b/i;
/** Form bodies above this size are ignored. Source: net/http parsePostForm. */
const MAX_FORM_BYTES = 10 * 1024 * 1024;

/** Reads a parameter from the body or the URL. Source: net/http FormValue. */
async function formValue(request: IncomingMessage, query: URLSearchParams, name: string): Promise<string> {
  const chunks: Buffer[] = [];
  let size = 0;
  if (FORM_CONTENT_TYPE.test(request.headers["content-type"] ?? ""))
    for await (const chunk of request as AsyncIterable<Buffer>) {
      size += chunk.length;
      if (size <= MAX_FORM_BYTES) chunks.push(chunk);
    }
  const form = new URLSearchParams(size > MAX_FORM_BYTES ? "" : Buffer.concat(chunks).toString());
  return form.get(name) ?? query.get(name) ?? "";
}

/** The limit on each output stream of `/run`. Source: containerd's cappedWriter, maxExecSyncSize. */
const MAX_OUTPUT_BYTES = 16 * 1024 * 1024;

/** Runs a command to its end, and returns its output. Sources: getRun, RunInContainer, cri-client ExecSync. */
const run: Serve = async (call, { pod, target, query }) => {
  const { request, reply, streamingRuntime } = call;
  const command = (await formValue(request.raw, query, "cmd")).split(" ");
  if (!isRunning(pod, target.container))
    return sendKubeletError(call, 500, `container not found ("${target.container}")`);

  const stdout = collectOutput(MAX_OUTPUT_BYTES);
  const stderr = collectOutput(MAX_OUTPUT_BYTES);
  const session = await streamingRuntime.exec(
    target,
    command,
    { stdout: stdout.stream, stderr: stderr.stream },
    undefined,
  );
  reply.raw.once("close", () => session.disconnect());
  const code = await session.exited;
  if (session.refusal) return sendKubeletError(call, 500, `rpc error: code = Unknown desc = ${session.refusal}`);
  if (code !== 0)
    return sendKubeletError(call, 500, `command '${command.join(" ")}' exited with ${code}: ${stderr.bytes()}`);

  const output = Buffer.concat([stdout.bytes(), stderr.bytes()]);
  if (output.length > 0) reply.header("content-type", "application/json");
  reply.send(output);
};

const NO_STREAMS = "you must specify at least 1 of stdin, stdout, stderr";
const validateStreamOptions: StreamCheck = (_, query) => {
  const { stdin, stdout, stderr } = parseStreamOptions(query);
  return stdin || stdout || stderr ? undefined : NO_STREAMS;
};

const exec: Serve = (call, { pod, target, query }) =>
  serveKubeletExec(call, pod, target, parseStreamOptions(query), query.getAll("command"));
const attach: Serve = (call, { pod, target, query }) =>
  serveKubeletAttach(call, pod, target, parseStreamOptions(query));

const validatePortOptions: StreamCheck = (call, query) =>
  isChannelRequest(call) ? validatePorts(query.getAll("port")) : undefined;
const portForward: Serve = (call, { pod, query }) =>
  serveKubeletPortForward(
    call,
    pod,
    query.getAll("port").flatMap((ports) => ports.split(",").map(Number)),
  );

interface StreamRoute {
  readonly serve: Serve;
  readonly check?: StreamCheck;
  readonly methods: readonly string[];
  /** Whether the path ends with a container's name. */
  readonly hasContainer: boolean;
}

const ROUTES: Readonly<Record<string, StreamRoute>> = {
  attach: { serve: attach, check: validateStreamOptions, methods: ["GET", "POST"], hasContainer: true },
  exec: { serve: exec, check: validateStreamOptions, methods: ["GET", "POST"], hasContainer: true },
  portForward: { serve: portForward, check: validatePortOptions, methods: ["GET", "POST"], hasContainer: false },
  run: { serve: run, methods: ["POST"], hasContainer: true },
};

/** Whether `root`, the first segment of a URL path, names one of the kubelet's streaming endpoints. */
export const isStreamEndpoint = (root: string): boolean => Object.hasOwn(ROUTES, root);

interface KubeletStreamPath {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string | undefined;
  /** Empty if the endpoint takes no container. */
  readonly container: string;
}

/** Parses `<endpoint>/<namespace>/<pod>[/<uid>][/<container>]`. Returns undefined if the path has another form. */
function parseStreamPath(path: readonly string[], hasContainer: boolean): KubeletStreamPath | undefined {
  const [namespace = "", name = "", ...optionalSegments] = path.slice(1);
  const container = hasContainer ? (optionalSegments.pop() ?? "") : "";
  if (hasContainer && !container) return undefined;
  const [uid, ...extraSegments] = optionalSegments;
  if (!namespace || !name || extraSegments.length > 0) return undefined;
  return { namespace, name, uid, container };
}

/** Serves a kubelet streaming request. `path` has the segments of the URL's path. */
export async function serveStreamEndpoint(
  call: NodeCall,
  path: readonly string[],
  query: URLSearchParams,
): Promise<void> {
  const { serve, check, methods, hasContainer } = ROUTES[path[0] ?? ""];
  const parsedPath = parseStreamPath(path, hasContainer);
  if (!parsedPath) return sendKubeletError(call, 404, "404: Page Not Found");
  if (!methods.includes(call.request.raw.method ?? "")) return sendKubeletError(call, 405, "405: Method Not Allowed");
  const error = check?.(call, query);
  if (error) return sendKubeletError(call, 400, error);

  const { namespace, name, uid, container } = parsedPath;
  const pod = call.pod(namespace, name);
  if (!pod) return sendKubeletError(call, 404, "pod does not exist");
  const podUid = pod.metadata?.uid ?? "";
  if (uid && uid !== podUid) {
    if (hasContainer) return sendKubeletError(call, 500, `container not found ("${container}")`);
    return sendKubeletError(call, 404, "pod not found");
  }

  const target = { namespace, pod: name, uid: podUid, container };
  await serve(call, { pod, target, query }).catch((error) => {
    if (call.reply.raw.headersSent) throw error;
    sendKubeletError(call, 500, publicMessage(error));
  });
}
