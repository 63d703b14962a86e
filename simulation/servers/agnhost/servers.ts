/** agnhost's small servers. Source: test/images/agnhost/<command>. */
import { formatDuration } from "../../../api/kinds/time.js";
import type { TlsIdentity } from "../../kernel/network/secure.js";
import type { Process } from "../../kernel/program.js";
import { fileBody } from "../../lib/net/http-body.js";
import type { WebHandler, WebResponse } from "../../lib/net/http-server.js";
import { trapStopSignals } from "../../lib/process/signals.js";
import { parseGoFlags } from "../go/flags.js";
import { marshalJson } from "../go/format.js";
import { writeKlog } from "../go/log.js";
import { createTextResponse, httpError, httpRedirect, notFound } from "../go/web.js";
import { contentTypeFor } from "../web/types.js";
import { selfSignedIdentity } from "./self-signed.js";
import { serve } from "./serving.js";

export type AgnhostCommand = (process: Process, args: readonly string[]) => number | Promise<number>;

/** The milliseconds after which `liveness` becomes unhealthy. */
const HEALTHY_MS = 10_000;

export const liveness: AgnhostCommand = (process) => {
  const startedAt = process.now();
  const handleRequest: WebHandler = ({ path, query }) => {
    const age = process.now() - startedAt;
    if (path === "/started") return createTextResponse(formatDuration(age));
    if (path === "/healthz")
      return age > HEALTHY_MS ? createTextResponse(`error: ${age / 1000}`, 500) : createTextResponse("ok");
    return path === "/redirect" ? httpRedirect(query.get("loc") ?? "", 302) : notFound();
  };
  return serve(process, [[8080, handleRequest]]);
};

export const fakeGitServer: AgnhostCommand = (process) =>
  serve(process, [[8000, () => createTextResponse("I am a fake git server")]]);

/** Serves the index.html of a directory, or else a listing. `path` must end in a slash. */
function directoryReply(process: Process, path: string): WebResponse {
  const { files } = process;
  if (files.kind(`${path}index.html`) === "file")
    return { headers: { "Content-Type": "text/html; charset=utf-8" }, body: fileBody(process, `${path}index.html`) };

  const names = files.names(path).map((name) => (files.lstat(path + name).kind === "directory" ? `${name}/` : name));
  const links = names
    .map((name) => `<a href="${encodeURI(name)}">${name.replace(/&/g, "&amp;").replace(/</g, "&lt;")}</a>\n`)
    .join("");
  return createTextResponse(
    `<!doctype html>\n<meta name="viewport" content="width=device-width">\n<pre>\n${links}</pre>\n`,
  );
}

/** Serves a file or directory listing like Go's http.FileServer. */
function fileReply(process: Process, path: string): WebResponse {
  const { files } = process;
  const kind = files.kind(path);
  if (kind === undefined) return notFound();
  if (!files.may(path, "read")) return httpError("403 Forbidden", 403);
  if (path.endsWith("/index.html")) return { status: 301, headers: { Location: "./" } };
  if (kind === "file")
    return {
      headers: { "Content-Type": contentTypeFor(path) ?? "text/plain; charset=utf-8", "Accept-Ranges": "bytes" },
      body: fileBody(process, path),
    };
  if (!path.endsWith("/")) return { status: 301, headers: { Location: `${path.slice(path.lastIndexOf("/") + 1)}/` } };
  return directoryReply(process, path);
}

const CORS_HEADERS = {
  "Cache-Control": "private",
  "Access-Control-Allow-Origin": "*",
  "Access-Control-Allow-Credentials": "true",
  "Access-Control-Allow-Methods": "GET, POST, OPTIONS",
  "Access-Control-Allow-Headers": "DNT,X-Mx-ReqToken,Keep-Alive,User-Agent,X-Requested-With,Cache-Control,Content-Type",
};

export const testWebserver: AgnhostCommand = (process, args) => {
  const { flags } = parseGoFlags(args, { port: 80 });
  const handleRequest: WebHandler = ({ path }, child) => {
    const reply = fileReply(child, path);
    return { ...reply, headers: { ...CORS_HEADERS, ...reply.headers } };
  };
  return serve(process, [[flags.port, handleRequest]]);
};

/**
 * Waits for a stop signal and then for another minute, during which the server keeps running. Returns the exit code.
 */
async function waitForPodDeletion(process: Process): Promise<number> {
  const nextStopSignal = trapStopSignals(process);
  const signal = await nextStopSignal();
  await writeKlog(
    process,
    `Shutting down after receiving signal: ${signal === "TERM" ? "terminated" : "interrupt"}.\n`,
  );
  await writeKlog(process, "Awaiting pod deletion.\n");
  await process.sleep(60_000);
  return 0;
}

export const serveHostname: AgnhostCommand = async (process, args) => {
  const { flags } = parseGoFlags(args, { tcp: false, udp: false, http: true, close: false, port: 9376 });
  if (flags.http && (flags.tcp || flags.udp)) {
    await writeKlog(process, "Can't server TCP/UDP mode and HTTP mode at the same time", "F");
    return 1;
  }

  const { hostname, network } = process.machine;
  const handleRequest: WebHandler = async ({ remoteEndpoint }, child) => {
    await writeKlog(child, `HTTP request from ${remoteEndpoint}`);
    return createTextResponse(hostname, 200, flags.close ? { Connection: "close" } : {});
  };
  const closeTcpListener = flags.tcp ? network.listen(flags.port, (connection) => connection.end(hostname)) : undefined;
  const udpSocket = flags.udp
    ? network.bind(flags.port, (_, { address, port }) => {
        writeKlog(process, `UDP request from ${address}:${port}`).catch(() => {});
        void udpSocket?.send(Buffer.from(hostname), address, port);
      })
    : undefined;

  try {
    await writeKlog(process, `Serving on port ${flags.port}.\n`);
    return await serve(process, flags.http ? [[flags.port, handleRequest]] : [], () => waitForPodDeletion(process));
  } finally {
    closeTcpListener?.();
    udpSocket?.close();
  }
};

/** Matches variables such as `SERVE_PORT_8080` and `SERVE_TLS_PORT_8443`. */
const TCP_PORT_VARIABLE = /^SERVE_(?:TCP_|(TLS_))?PORT_(\d+)$/;

const UDP_PORT_VARIABLE = /^SERVE_UDP_PORT_(\d+)$/;

/** Serves the value of each `SERVE_…PORT_<n>` environment variable on port n. */
export const porter: AgnhostCommand = async (process, args) => {
  const { flags } = parseGoFlags(args, { "json-response": false });
  const { env, files } = process;
  const cert = env.get("CERT_FILE");
  const key = env.get("KEY_FILE");
  let identity: TlsIdentity | undefined;
  const getIdentity = (): TlsIdentity =>
    (identity ??= cert && key ? { cert: files.read(cert), key: files.read(key) } : selfSignedIdentity());

  const sites: [port: number, handler: WebHandler, identity: TlsIdentity | undefined][] = [];
  for (const [name, value] of env) {
    const [, tlsMarker, port] = TCP_PORT_VARIABLE.exec(name) ?? [];
    if (port === undefined) continue;
    const handleRequest: WebHandler = ({ method }) =>
      flags["json-response"]
        ? createTextResponse(marshalJson({ Method: method, Body: value }), 200, { "Content-Type": "application/json" })
        : createTextResponse(value);
    sites.push([Number(port), handleRequest, tlsMarker ? getIdentity() : undefined]);
  }

  for (const [name, value] of env) {
    const [, port] = UDP_PORT_VARIABLE.exec(name) ?? [];
    if (port === undefined) continue;
    // The socket is never closed here, because the container closes it when this main program exits.
    const socket = process.machine.network.bind(
      Number(port),
      (_, from) => void socket.send(Buffer.from(value), from.address, from.port),
    );
    await writeKlog(process, `Started UDP server on port ${port}`);
  }
  return serve(process, sites);
};
