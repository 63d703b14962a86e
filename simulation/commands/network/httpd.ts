/** Busybox's web server. It serves the files in a folder, and runs the CGI scripts in that folder's `cgi-bin`. */

import { SystemError, tryCall } from "../../errors.js";
import { ANY_ADDRESS } from "../../kernel/network/virtual-network.js";
import type { Process, Program } from "../../kernel/program.js";
import { pipe } from "../../kernel/streams/pipe.js";
import { CommandError, readOptions, refuse } from "../../lib/command-line/options.js";
import { lookUpHost } from "../../lib/dns/resolver.js";
import { readAll, toProgramInput, toProgramOutput } from "../../lib/io/streams.js";
import { fileBody } from "../../lib/net/http-body.js";
import { serveHttp, type WebHandler, type WebRequest, type WebResponse } from "../../lib/net/http-server.js";
import { isForeignAddress } from "../../lib/net/listener.js";

const ERRORS: Readonly<Record<number, readonly [title: string, text: string]>> = {
  400: ["Bad Request", "Unsupported method"],
  403: ["Forbidden", ""],
  404: ["Not Found", "The requested URL was not found"],
  501: ["Not Implemented", "The requested method is not recognized"],
};
const MIME_TYPES: Readonly<Record<string, string>> = {
  txt: "text/plain",
  h: "text/plain",
  c: "text/plain",
  cc: "text/plain",
  cpp: "text/plain",
  htm: "text/html",
  html: "text/html",
  css: "text/css",
  jpg: "image/jpeg",
  jpeg: "image/jpeg",
  gif: "image/gif",
  png: "image/png",
  svg: "image/svg+xml",
  js: "application/javascript",
  wav: "audio/wav",
  mid: "audio/midi",
  midi: "audio/midi",
  mp3: "audio/mpeg",
  avi: "video/x-msvideo",
  qt: "video/quicktime",
  mov: "video/quicktime",
  mpe: "video/mpeg",
  mpeg: "video/mpeg",
};

interface Settings {
  /** The folder that is served. */
  readonly home: string;
  /** The name of the file that is served for a folder. */
  readonly index: string;
  /** The MIME types, by file extension. */
  readonly mimeTypes: Readonly<Record<string, string>>;
}

/** Reads the index, home and MIME type settings of httpd.conf. Throws CommandError for unsupported lines. */
function readSettings({ files }: Process, path: string, home: string): Settings {
  let settings: Settings = { home, index: "index.html", mimeTypes: MIME_TYPES };
  if (files.kind(path) !== "file") return settings;
  for (const rawLine of Buffer.from(files.read(path)).toString().split("\n")) {
    const line = rawLine.replace(/#.*/, "").trim();
    // `A:*` allows all clients, which is the default.
    if (line === "" || line === "A:*") continue;

    // The supported forms are `I:index.html`, `H:/folder` and `.ext:mime/type`.
    const [, key, value] = /^([IH]|\.\w+):(.+)$/.exec(line) ?? [];
    if (key === undefined) refuse(`the line "${line}" of ${path}`);
    if (key === "I") settings = { ...settings, index: value };
    else if (key === "H") settings = { ...settings, home: value };
    else settings = { ...settings, mimeTypes: { ...settings.mimeTypes, [key.slice(1)]: value } };
  }
  return settings;
}

function errorResponse(status: number): WebResponse {
  const [title, text] = ERRORS[status];
  const body = `<HTML><HEAD><TITLE>${status} ${title}</TITLE></HEAD>\n<BODY><H1>${status} ${title}</H1>\n${text}\n</BODY></HTML>\n`;
  return { status, headers: { Connection: "close", "Content-type": "text/html" }, body };
}

/** Parses a `Range` header. Returns undefined if the entire file should be sent. */
function parseRange(header: string | undefined, size: number): { first: number; last: number } | undefined {
  const [, from, to] = /^bytes=(\d+)-(\d*)$/.exec(header ?? "") ?? [];
  if (from === undefined) return undefined;
  const first = Number(from);
  const last = to ? Math.min(Number(to), size - 1) : size - 1;
  return first > last ? undefined : { first, last };
}

function fileResponse(process: Process, path: string, request: WebRequest, { mimeTypes }: Settings): WebResponse {
  const { modified, size } = process.files.stat(path);
  const type = mimeTypes[path.slice(path.lastIndexOf(".") + 1)];
  const range = parseRange(request.headers.range, size);
  const body = tryCall(() => fileBody(process, path, process.files, range));
  if (!body) return errorResponse(404);
  const headers = {
    Connection: "close",
    ...(type === undefined ? {} : { "Content-type": type }),
    ...(range ? { "Content-Range": `bytes ${range.first}-${range.last}/${size}` } : {}),
    "Accept-Ranges": "bytes",
    "Last-Modified": new Date(modified).toUTCString(),
    ETag: `"${Math.floor(modified / 1000).toString(16)}-${size.toString(16)}"`,
  };
  return { status: range ? 206 : 200, headers, body };
}

/**
 * Returns the part of a request's path that names a CGI script. That part ends with the first segment that is not a
 * folder. The segments after it become PATH_INFO.
 */
function findScriptName({ files }: Process, home: string, path: string): string | undefined {
  let name = "";
  for (const segment of path.split("/").slice(1)) {
    name += `/${segment}`;
    if (files.kind(home + name) !== "directory") return name;
  }
  return undefined;
}

function cgiEnvironment(process: Process, request: WebRequest, home: string, scriptName: string): Map<string, string> {
  const [address, port] = request.remoteEndpoint.split(/:(?=\d+$)/);
  const [, queryString = ""] = request.target.split(/\?(.*)/s);
  return new Map([
    ...process.env,
    ...request.rawHeaders.map(([field, value]) => [`HTTP_${field.toUpperCase().replaceAll("-", "_")}`, value] as const),
    ...Object.entries({
      PATH_INFO: request.path.slice(scriptName.length),
      REQUEST_METHOD: request.method,
      REQUEST_URI: request.target,
      SCRIPT_FILENAME: home + scriptName,
      SCRIPT_NAME: scriptName,
      QUERY_STRING: queryString,
      SERVER_SOFTWARE: "busybox httpd/1.37.0",
      SERVER_PROTOCOL: "HTTP/1.1",
      GATEWAY_INTERFACE: "CGI/1.1",
      REMOTE_ADDR: address,
      REMOTE_PORT: port,
      ...(request.body.length > 0 ? { CONTENT_LENGTH: String(request.body.length) } : {}),
    }),
  ]);
}

/** Runs a CGI script and converts its output to a response. */
async function runScript(process: Process, { home }: Settings, request: WebRequest): Promise<WebResponse> {
  const { files } = process;
  const scriptName = findScriptName(process, home, request.path);
  if (scriptName === undefined) return errorResponse(404);
  const script = home + scriptName;
  if (files.kind(script) !== "file") return errorResponse(404);
  if (!files.may(script, "execute")) return errorResponse(403);

  const env = cgiEnvironment(process, request, home, scriptName);
  const input = pipe();
  const output = pipe();
  output.reader.retain();
  input.writer.retain();
  const descriptors = new Map([...process.descriptors, [0, input.reader] as const, [1, output.writer] as const]);
  process.run({ args: [script], env, descriptors, supervisor: null });

  // Write the request body while the output is being read. Write errors are ignored: the script need not read its
  // input.
  const bodyWritten = toProgramOutput(process, input.writer.sink!)
    .write(request.body)
    .catch(() => {})
    .finally(() => input.writer.release());
  const text = await readAll(process, toProgramInput(process, output.reader.source!));
  output.reader.release();
  await bodyWritten;
  return scriptResponse(text);
}

/** Parses a CGI script's output: an optional status line, headers, a blank line and the body. */
function scriptResponse(text: Buffer): WebResponse {
  const [head = ""] = /^(?:[^\r\n]+\r?\n)*\r?\n/.exec(text.toString("latin1")) ?? [];
  const lines = head.split(/\r?\n/).filter(Boolean);
  const [, status = "200"] = /^(?:HTTP\/\S+|Status:) (\d{3})/.exec(lines[0] ?? "") ?? [];
  const headers = lines
    .map((line) => /^([\w-]+):\s*(.*)$/.exec(line) ?? [])
    .filter(([, name]) => name !== undefined && name !== "Status");
  return {
    status: Number(status),
    headers: { Connection: "close", ...Object.fromEntries(headers.map(([, name, value]) => [name, value])) },
    body: text.subarray(head.length),
  };
}

async function respond(process: Process, settings: Settings, request: WebRequest): Promise<WebResponse> {
  const { files } = process;
  const { home, index } = settings;
  const { method, path } = request;
  if (!path.startsWith("/") || path.split("/").includes("..")) return errorResponse(400);
  if (path.startsWith("/cgi-bin/")) return runScript(process, settings, request);
  if (method !== "GET" && method !== "HEAD") return errorResponse(501);
  const kind = files.kind(home + path);
  if (kind === "directory" && !path.endsWith("/"))
    return { status: 302, headers: { Connection: "close", "Content-type": "text/html", Location: `${path}/` } };
  const filePath = kind === "directory" ? `${home}${path}${index}` : home + path;
  if (files.kind(filePath) === "file") return fileResponse(process, filePath, request, settings);
  const indexScript = "/cgi-bin/index.cgi";
  if (kind === "directory" && files.kind(home + indexScript) === "file")
    return runScript(process, settings, { ...request, path: indexScript });
  return errorResponse(404);
}

const MAX_PORT = 65_535;

/** Reads the value of `-p`. Anything but a port is `HOST[:PORT]`, whose host must resolve to an address of the pod. */
async function resolveListenAddress(process: Process, text: string): Promise<{ host: string; port: number }> {
  const [, name = text, port = "80"] = /^(?:(.*):)?(\d+)$/s.exec(text) ?? [];
  if (Number(port) === 0 || Number(port) > MAX_PORT) refuse(`the port ${port}`);
  if (text === port) return { host: ANY_ADDRESS, port: Number(port) };
  if (/^\[.*\]$/.test(name)) return { host: name, port: Number(port) };
  const [host] = /^[\w.-]+$/.test(name) ? (await lookUpHost(process, name)).addresses : [];
  if (host === undefined) throw new CommandError(`bad address '${text}'`);
  if (isForeignAddress(process, host)) throw new CommandError("bind: Cannot assign requested address");
  return { host, port: Number(port) };
}

export const httpd: Program = async (process) => {
  const options = readOptions(process.args, "f v p: u: r: h: c:");
  if (options.has("u")) refuse("serving as another user (-u)");
  const { files } = process;
  const { host, port } = await resolveListenAddress(process, options.value("p") ?? "80");
  const home = options.value("h") ?? ".";
  if (files.kind(home) !== "directory")
    throw new CommandError(`can't change directory to '${home}': No such file or directory`);
  const settings = readSettings(process, options.value("c") ?? "/etc/httpd.conf", files.real(home).replace(/\/$/, ""));

  const verbosity = options.values("v").length;
  const handleRequest: WebHandler = async (request, child) => {
    // The client as an IPv4-mapped IPv6 address: `[::ffff:10.244.1.3]:41000`.
    const peer = `[::ffff:${request.remoteEndpoint.replace(/:(\d+)$/, "]:$1")}`;
    if (verbosity > 1) await child.stderr.write(`${peer}: url:${request.path}\n`);
    const response = await respond(child, settings, request);
    if (verbosity > 0) await child.stderr.write(`${peer}: response:${response.status ?? 200}\n`);
    return response;
  };
  const listen = (serverProcess: Process): (() => void) => {
    try {
      return serveHttp(serverProcess, port, handleRequest, { hosts: [host] });
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      // The busybox image is built with glibc, whose wording differs from that of Alpine's musl.
      const isGlibc = serverProcess.files.kind("/etc/alpine-release") === undefined;
      const reason = isGlibc && error.code === "EADDRINUSE" ? "Address already in use" : error.message;
      throw new CommandError(`bind: ${reason}`);
    }
  };
  return options.has("f") ? serveForever(process, listen(process)) : startDaemon(process, listen);
};

/**
 * Runs the server in a child process, and resolves once that is listening. `listen` returns a function that stops
 * listening.
 */
function startDaemon(process: Process, listen: (daemon: Process) => () => void): Promise<number> {
  return process.until(
    new Promise<number>((resolve, reject) => {
      const program: Program = (daemon) => {
        try {
          const close = listen(daemon);
          resolve(0);
          return serveForever(daemon, close);
        } catch (error) {
          reject(error);
          return 1;
        }
      };
      process.run({ args: process.args, program, leads: true });
    }),
  );
}

const serveForever = (process: Process, close: () => void): Promise<never> =>
  process.until(new Promise<never>(() => {})).finally(close);
