/**
 * An HTTP and UDP server for network tests. Its routes echo request details, contact other servers, run shell commands
 * and stop the server. Source: test/images/agnhost/netexec.
 */

import { formatGoValue } from "../../../api/kinds/go-fmt.js";
import { formatDuration } from "../../../api/kinds/time.js";
import { quote } from "../../../api/machinery/field.js";
import { ProcessEnded, SystemError } from "../../errors.js";
import type { Process } from "../../kernel/program.js";
import { pipe } from "../../kernel/streams/pipe.js";
import { readAll } from "../../lib/io/streams.js";
import { HostUnreachableError, NameResolutionError } from "../../lib/net/connection.js";
import type { WebHandler, WebRequest, WebResponse } from "../../lib/net/http-server.js";
import { parseGoFlags } from "../go/flags.js";
import { marshalJson, readDuration } from "../go/format.js";
import { writeKlog } from "../go/log.js";
import { createTextResponse, httpError, httpRedirect, notFound } from "../go/web.js";
import { fetchText } from "../web/client.js";
import { loadTlsIdentity, TLS_FLAGS } from "./identity.js";
import { serve } from "./serving.js";
import { dialUdp, serveUdp, UdpError } from "./udp.js";

/** The port number that turns a protocol off. */
const DISABLED_PORT = -1;

const FLAGS = {
  "http-port": 8080,
  ...TLS_FLAGS,
  "udp-port": 8081,
  "sctp-port": DISABLED_PORT,
  "http-override": "",
  "udp-listen-addresses": "",
  "delay-shutdown": 0,
};

/** The first value of a form field in the body or the query. */
const formValue = ({ query, body, headers }: WebRequest, name: string): string => {
  const isForm = headers["content-type"]?.startsWith("application/x-www-form-urlencoded");
  return (isForm ? new URLSearchParams(body.toString()).get(name) : null) ?? query.get(name) ?? "";
};

const readInt = (text: string): number | undefined => (/^[-+]?\d+$/.test(text) ? Number(text) : undefined);

/** Formats the time as Go does: `2026-01-02 03:04:05.678 +0000 UTC m=+1.234`. */
function formatNow(process: Process, startedAt: number): string {
  const timestamp = new Date(process.now()).toISOString();
  // The milliseconds, such as `.678`, without trailing zeros.
  const fraction = timestamp.slice(19, 23).replace(/\.?0+$/, "");
  const date = timestamp.slice(0, 10);
  const time = timestamp.slice(11, 19);
  const uptimeSeconds = (process.now() - startedAt) / 1000;
  return `${date} ${time}${fraction} +0000 UTC m=+${uptimeSeconds.toFixed(9)}`;
}

/** Runs a shell command. Returns its combined output, and Go's error message if it fails. */
async function runShellCommand(process: Process, command: string): Promise<{ output?: string; error?: string }> {
  const { reader, writer } = pipe();
  reader.retain();
  const read = (): Promise<Uint8Array | undefined> =>
    process.until(new Promise((resolve) => reader.source?.read(resolve)));
  const child = process.run({
    supervisor: null,
    args: ["/bin/sh", "-c", command],
    descriptors: new Map([...process.descriptors, [1, writer], [2, writer]]),
  });
  const output = (await readAll(process, { read, unread() {} })).toString();
  reader.release();
  const code = await process.until(child.exited);
  return { ...(output ? { output } : {}), ...(code ? { error: `exit status ${code}` } : {}) };
}

function describeDialError(error: unknown, hostAndPort: string, path: string): string {
  if (error instanceof UdpError) return error.message;
  const text =
    error instanceof SystemError || error instanceof HostUnreachableError
      ? `dial tcp ${hostAndPort}: connect: ${error.message.toLowerCase()}`
      : String(error);
  return `Get "http://${hostAndPort}/${path}": ${text}`;
}

const MAX_DIAL_PROBES = 1000;

type DialProbe = (process: Process, host: string, port: number, text: string) => Promise<string>;

const PROBES_BY_PROTOCOL = new Map<string, DialProbe>([
  ["http", (process, host, port, path) => fetchText(process, host, port, `/${path}`)],
  ["udp", dialUdp],
]);

/** Sends probes one at a time. Returns the error as soon as the host does not resolve. */
async function repeatProbe(
  count: number,
  send: () => Promise<string>,
): Promise<{ replies: string[]; failures: unknown[] } | NameResolutionError> {
  const replies: string[] = [];
  const failures: unknown[] = [];
  for (let sent = 0; sent < Math.min(count, MAX_DIAL_PROBES); sent++) {
    try {
      replies.push(await send());
    } catch (error) {
      if (error instanceof ProcessEnded) throw error;
      if (error instanceof NameResolutionError) return error;
      failures.push(error);
    }
  }
  return { replies, failures };
}

async function handleDial(process: Process, { query }: WebRequest): Promise<WebResponse> {
  const names = ["host", "protocol", "port", "request", "tries"];
  const [host, protocol, port, text, tries] = names.map((name) => query.get(name) ?? "");
  await writeKlog(process, `GET /dial?host=${host}&protocol=${protocol}&port=${port}&request=${text}&tries=${tries}`);

  const count = readInt(tries || "1");
  const probe = PROBES_BY_PROTOCOL.get(protocol.toLowerCase() || "http");
  if (count === undefined)
    return httpError(`tries parameter is invalid. strconv.Atoi: parsing ${quote(tries)}: invalid syntax`, 400);
  if (text === "") return httpError("request parameter not specified. <nil>", 400);
  if (!probe) return httpError(`unsupported protocol. ${protocol}`, 400);

  const outcome = await repeatProbe(count, () => probe(process, host, Number(port), text));
  if (outcome instanceof NameResolutionError)
    return httpError(`host and/or port param are invalid. ${outcome.message}`, 400);
  const errors = outcome.failures.map((error) => describeDialError(error, `${host}:${port}`, text));
  const report = {
    // An empty last reply hides the earlier ones too.
    responses: outcome.replies.at(-1) ? outcome.replies : undefined,
    errors: errors.length > 0 ? errors : undefined,
  };
  return createTextResponse(marshalJson(report));
}

/** Extracts the uploaded file from a multipart form. */
function extractUpload({ headers, body }: WebRequest): Buffer | undefined {
  const [, boundary] = /boundary="?([^";]+)"?/.exec(headers["content-type"] ?? "") ?? [];
  if (boundary === undefined) return undefined;
  const text = body.toString("latin1");
  for (const part of text.split(`--${boundary}`)) {
    // A part consists of headers, a blank line, the content and a final CRLF.
    const headersEnd = part.indexOf("\r\n\r\n");
    if (headersEnd >= 0 && /name="file"/.test(part.slice(0, headersEnd)))
      return Buffer.from(part.slice(headersEnd + 4, -2), "latin1");
  }
  return undefined;
}

async function handleUpload(child: Process, request: WebRequest): Promise<WebResponse> {
  await writeKlog(child, "GET /upload");
  const file = extractUpload(request);
  if (!file) return createTextResponse(marshalJson({ error: "Unable to upload file." }));
  const path = `/uploads/upload${child.random.below(1e9)}`;
  child.files.write(path, file, { mode: 0o700 });
  await writeKlog(child, `Wrote upload to ${path}`);
  return createTextResponse(marshalJson({ output: path }), 201);
}

async function handleEcho(child: Process, request: WebRequest): Promise<WebResponse> {
  const msg = formValue(request, "msg");
  const code = formValue(request, "code");
  await writeKlog(child, `GET /echo?msg=${msg}&code=${code}`);
  const status = code === "" ? 200 : readInt(code);
  return status === undefined
    ? createTextResponse(`argument 'code' must be an integer or empty, got ${quote(code)}\n`)
    : createTextResponse(msg, status);
}

async function handleHeader(child: Process, request: WebRequest): Promise<WebResponse> {
  const key = formValue(request, "key");
  await writeKlog(child, key ? `GET /header?key=${key}` : "GET /header");
  if (key) return createTextResponse(String(request.headers[key.toLowerCase()] ?? ""));
  // Capitalize each word of a name, as in `Content-Type`.
  const headerEntries = Object.entries(request.headers).map(([name, value]) => [
    name.replace(/\b[a-z]/g, (letter) => letter.toUpperCase()),
    [value].flat(),
  ]);
  return createTextResponse(marshalJson(Object.fromEntries(headerEntries)));
}

async function handleRedirect(child: Process, request: WebRequest): Promise<WebResponse> {
  const location = formValue(request, "location");
  const code = formValue(request, "code");
  await writeKlog(child, `${request.method} /redirect?msg=${location}&code=${code}`);
  const status = code === "" ? 302 : readInt(code);
  return status === undefined
    ? createTextResponse(`argument 'code' must be an integer or empty, got ${quote(code)}\n`)
    : httpRedirect(location, status);
}

async function handleShell(child: Process, request: WebRequest): Promise<WebResponse> {
  const command = formValue(request, "shellCommand") || formValue(request, "cmd");
  await writeKlog(child, `GET /shell?cmd=${command}`);
  const result = await runShellCommand(child, command);
  await writeKlog(child, `Output: ${formatGoValue(result)}`);
  return createTextResponse(marshalJson(result));
}

async function handleExit(child: Process, request: WebRequest, server: NetexecServer): Promise<WebResponse> {
  const code = formValue(request, "code");
  const timeout = formValue(request, "timeout");
  const wait = formValue(request, "wait");
  await writeKlog(child, `GET /exit?code=${code}&timeout=${timeout}&wait=${wait}`);

  const waitMs = wait === "" ? 0 : readDuration(wait);
  const exitCode = code === "" ? 0 : readInt(code);
  const timeoutMs = timeout === "" ? 0 : readDuration(timeout);
  if (timeoutMs === undefined)
    return createTextResponse(`argument 'timeout' must be a valid golang duration or empty, got ${quote(timeout)}\n`);
  if (waitMs === undefined)
    return createTextResponse(`argument 'wait' must be a valid golang duration or empty, got ${quote(wait)}\n`);
  if (exitCode === undefined)
    return createTextResponse(`argument 'code' must be an integer [0-127] or empty, got ${quote(code)}\n`);

  await writeKlog(
    child,
    `Will begin shutdown in ${formatDuration(waitMs)}, allowing ${formatDuration(timeoutMs)} for connections to close, then will exit with ${exitCode}`,
  );
  if (waitMs > 0) await child.sleep(waitMs);
  server.requestExit(exitCode);
  return createTextResponse("");
}

interface NetexecServer {
  readonly port: number;
  readonly startedAt: number;
  /** Whether a UDP or SCTP port is configured. `/healthz` and `/readyz` fail without one. */
  readonly isReady: boolean;
  /** Whether the server has received SIGTERM. */
  isStopping: boolean;
  /**
   * Stops the server. `code` is the exit code that a request asked for, or undefined if a signal stopped the server.
   */
  requestExit(code: number | undefined): void;
}

type NetexecRoute = (child: Process, request: WebRequest, server: NetexecServer) => WebResponse | Promise<WebResponse>;

const handleHostname: NetexecRoute = ({ machine }) => createTextResponse(machine.hostname);

const withLog =
  (text: string, route: NetexecRoute): NetexecRoute =>
  async (child, request, server) => {
    await writeKlog(child, text);
    return route(child, request, server);
  };

const ROUTES: Readonly<Record<string, NetexecRoute>> = {
  "/clientip": withLog("GET /clientip", (_, { remoteEndpoint }) => createTextResponse(remoteEndpoint)),
  "/serverport": withLog("GET /serverport", (_child, _request, { port }) => createTextResponse(String(port))),
  "/hostname": withLog("GET /hostname", handleHostname),
  "/hostName": withLog("GET /hostName", handleHostname),
  "/healthz": withLog("GET /healthz", (_child, _request, { isReady }) => createTextResponse("", isReady ? 200 : 412)),
  "/readyz": withLog("GET /readyz", (_child, _request, { isReady, isStopping }) => {
    if (isStopping) return createTextResponse("shutting down", 503);
    return isReady ? createTextResponse("ok") : createTextResponse("", 412);
  }),
  "/dial": handleDial,
  "/echo": handleEcho,
  "/header": handleHeader,
  "/exit": handleExit,
  "/shutdown": withLog("GET /shutdown", (_child, _request, server) => {
    server.requestExit(0);
    return createTextResponse("");
  }),
  "/redirect": handleRedirect,
  "/shell": handleShell,
  "/upload": handleUpload,
};

const dispatch: NetexecRoute = async (child, request, server) => {
  if (Object.hasOwn(ROUTES, request.path)) return ROUTES[request.path](child, request, server);
  await writeKlog(child, "GET /");
  return createTextResponse(`NOW: ${formatNow(child, server.startedAt)}`);
};

/** If `override` is not empty, every request is handled as a GET of that one URL. */
function createHandler(server: NetexecServer, override: string): WebHandler {
  return (request, child) => {
    if (override === "") return dispatch(child, request, server);
    // Split at the first question mark.
    const [path = "", query = ""] = override.split(/\?(.*)/s, 2);
    if (!path.startsWith("/")) return notFound();
    return dispatch(
      child,
      { ...request, method: "GET", target: override, path, query: new URLSearchParams(query) },
      server,
    );
  };
}

export async function netexec(process: Process, args: readonly string[]): Promise<number> {
  const { flags } = parseGoFlags(args, FLAGS);
  const port = flags["http-port"];
  const { promise: exitRequested, resolve: requestExit } = Promise.withResolvers<number | undefined>();
  const server: NetexecServer = {
    port,
    startedAt: process.now(),
    isReady: flags["udp-port"] !== DISABLED_PORT || flags["sctp-port"] !== DISABLED_PORT,
    isStopping: false,
    requestExit,
  };
  const handleRequest = createHandler(server, flags["http-override"]);

  const identity = flags["tls-cert-file"] === "" ? undefined : await loadTlsIdentity(process, flags, "log.go:245");
  if (flags["tls-cert-file"] !== "" && !identity) return 1;
  await writeKlog(process, `Started HTTP server on port ${port}`);
  const closeUdp = flags["udp-port"] === DISABLED_PORT ? undefined : await serveUdp(process, flags["udp-port"]);

  const waitForExit = async (): Promise<number> => {
    process.on("TERM", () => {
      server.isStopping = true;
      requestExit(undefined);
    });
    const code = await process.until(exitRequested);
    const delay = flags["delay-shutdown"];
    if (code === undefined && delay > 0) {
      await writeKlog(process, `Sleeping ${delay} seconds before terminating...`);
      await process.sleep(delay * 1000);
    }
    return code ?? 0;
  };
  try {
    return await serve(process, [[port, handleRequest, identity]], waitForExit);
  } finally {
    closeUdp?.();
  }
}
