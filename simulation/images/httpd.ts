import { SystemError } from "../errors.js";
import { executable, file, folder } from "../files/layer.js";
import { notSimulatedMessage } from "../kernel/unsimulated.js";
import type { Process, Program } from "../program.js";
import { withErrorReporting } from "../shell/complain.js";
import { CommandError, readOptions } from "../shell/options.js";
import { reportServer } from "../supervision/servers.js";
import { alpineSystem } from "./alpine.js";
import { debianSystem } from "./debian.js";
import {
  CONFIG_FILE,
  HttpdConfigError,
  type HttpdListener,
  IGNORED_EFFECTS,
  ignoredDirectives,
  readListeners,
} from "./httpd/config.js";
import type { Image, ImageCatalogue } from "./image.js";
import { accessLine } from "./nginx/messages.js";
import { createStubLayer, HTTPD_TOOLS } from "./present.js";
import { waitForSignals } from "./signals.js";
import { createProgramLayer, mergeLayers } from "./system.js";
import { resolveVersion } from "./versions.js";
import { serveHttp, type WebHandler, type WebResponse } from "./web/http.js";
import { contentTypeFor } from "./web/types.js";
import { writeAndReturn } from "./write.js";

const RELEASES = ["2.4.66", "2.2.34"];
const ROOT = "/usr/local/apache2";
const PID_FILE = `${ROOT}/logs/httpd.pid`;
const WELCOME = "<html><body><h1>It works!</h1></body></html>\n";
const ERROR_PAGES: Readonly<Record<number, readonly [title: string, text: string]>> = {
  400: [
    "Bad Request",
    "Your browser sent a request that this server could not understand.<br />\nReason: You're speaking plain HTTP to an SSL-enabled server port.<br />\n Instead use the HTTPS scheme to access this URL, please.<br />\n",
  ],
  301: ["Moved Permanently", 'The document has moved <a href="LOCATION">here</a>.'],
  403: ["Forbidden", "You don't have permission to access this resource."],
  404: ["Not Found", "The requested URL was not found on this server."],
};

function errorPage(status: number, location = ""): WebResponse {
  const [title, text] = ERROR_PAGES[status];
  const body = `<!DOCTYPE HTML PUBLIC "-//IETF//DTD HTML 2.0//EN">
<html><head>
<title>${status} ${title}</title>
</head><body>
<h1>${title}</h1>
<p>${text.replace("LOCATION", location)}</p>
</body></html>
`;
  return {
    status,
    headers: { ...(location ? { Location: location } : {}), "Content-Type": "text/html; charset=iso-8859-1" },
    body,
  };
}

/** Formats a time as `Thu Jan 01 00:00:00.000000 2026`. */
function logTime(ms: number): string {
  const [day, date, month, year] = new Date(ms).toUTCString().split(/,? /);
  return `${day} ${month} ${date} ${new Date(ms).toISOString().slice(11, 23)}000 ${year}`;
}

function serveFile(
  { files }: Process,
  { documentRoot, identity }: HttpdListener,
  path: string,
  host: string,
): WebResponse {
  const filePath = documentRoot + path;
  const kind = files.kind(filePath);
  if (kind === "directory" && !path.endsWith("/"))
    return errorPage(301, `${identity ? "https" : "http"}://${host}${path}/`);
  const servedPath = kind === "directory" ? `${filePath}index.html` : filePath;
  if (files.kind(servedPath) === undefined) {
    if (kind !== "directory") return errorPage(404);
    const items = files.names(filePath).map((name) => `<li><a href="${encodeURI(name)}"> ${name}</a></li>\n`);
    const text = `<html>\n <head>\n  <title>Index of ${path}</title>\n </head>\n <body>\n<h1>Index of ${path}</h1>\n<ul>${items.join("")}</ul>\n</body></html>\n`;
    return { headers: { "Content-Type": "text/html;charset=ISO-8859-1" }, body: text };
  }
  try {
    const { modified, size } = files.stat(servedPath);
    const type = contentTypeFor(servedPath);
    const headers = {
      "Last-Modified": new Date(modified).toUTCString(),
      ETag: `"${size.toString(16)}-${modified.toString(16)}"`,
      "Accept-Ranges": "bytes",
    };
    return { headers: { ...headers, ...(type ? { "Content-Type": type } : {}) }, body: files.read(servedPath) };
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    return errorPage(403);
  }
}

/** Writes the PID file. Returns the error messages on failure. Source: server/log.c ap_log_pid. */
function writePidFile(process: Process): readonly string[] | undefined {
  try {
    process.files.write(PID_FILE, `${process.pid}\n`);
    return undefined;
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    const errno = error.code === "EROFS" ? 30 : 13; // 13 is EACCES
    const reason = `(${errno})${error.message}`;
    // The error message names a temporary file with a random suffix. Derive that suffix from the time.
    const temporaryPath = `${PID_FILE}.${Math.floor(process.now()).toString(36).slice(-6)}`;
    return [
      `${reason}: AH00099: could not create ${temporaryPath}`,
      `${reason}: AH00100: httpd: could not log pid to file ${PID_FILE}`,
    ];
  }
}

/** Source: server/listen.c make_sock, ap_setup_listeners. */
function formatBindError({ code, message }: SystemError, port: number, isAlpine: boolean): string {
  const errno = code === "EACCES" ? `(13)${message}` : `(98)${isAlpine ? message : "Address already in use"}`;
  const reason = `${errno}: AH00072: make_sock: could not bind to address`;
  return `${reason} [::]:${port}\n${reason} 0.0.0.0:${port}\nno listening sockets available, shutting down\nAH00015: Unable to open logs\n`;
}

/** Creates the handler that serves a listener's files and writes the access log. `server` is the Server header. */
function createHandler(listener: HttpdListener, server: string): WebHandler {
  return async (request, child) => {
    const isPlainHttpOnTlsPort = listener.identity !== undefined && !request.isSecure;
    const response = isPlainHttpOnTlsPort
      ? errorPage(400)
      : serveFile(child, listener, request.path, request.headers.host ?? "localhost");
    const { status = 200, body = "", headers } = response;
    const size = Buffer.byteLength(body);
    await child.stdout.write(`${accessLine(request, child.now(), status, size)}\n`);
    const serverHeaders = { Date: new Date(child.now()).toUTCString(), Server: server };
    return { status, headers: { ...serverHeaders, ...headers, "Content-Length": String(size) }, body };
  };
}

/** Starts a listener, and returns the function that closes it. Returns the error if the port cannot be bound. */
function tryListen(process: Process, listener: HttpdListener, server: string): (() => void) | SystemError {
  try {
    const handler = createHandler(listener, server);
    const { port, hosts, identity } = listener;
    return serveHttp(process, port, handler, { identity, allowsPlaintext: true, hosts });
  } catch (error) {
    if (error instanceof SystemError) return error;
    throw error;
  }
}

/** Serves requests until a signal stops the server. Returns the exit code. */
async function runServer(
  process: Process,
  listeners: readonly HttpdListener[],
  server: string,
  isAlpine: boolean,
): Promise<number> {
  const logLine = (module: string, text: string, level = "notice"): Promise<void> =>
    process.stderr.write(
      `[${logTime(process.now())}] [${module}:${level}] [pid ${process.pid}:tid ${process.pid}] ${text}\n`,
    );
  const serverNameWarning = `AH00558: httpd: Could not reliably determine the server's fully qualified domain name, using ${process.machine.network.address}. Set the 'ServerName' directive globally to suppress this message\n`;
  await process.stderr.write(serverNameWarning.repeat(2));

  const closeFunctions: (() => void)[] = [];
  try {
    for (const listener of listeners) {
      const close = tryListen(process, listener, server);
      if (close instanceof SystemError)
        return await writeAndReturn(process.stderr, formatBindError(close, listener.port, isAlpine), 1);
      closeFunctions.push(close);
    }

    const nextSignal = waitForSignals(process, "TERM", "INT", "WINCH");
    const pidFileErrors = writePidFile(process);
    if (pidFileErrors) {
      for (const text of pidFileErrors) await logLine("core", text, "error");
      return 1;
    }
    await logLine("mpm_event", `AH00489: ${server} configured -- resuming normal operations`);
    await logLine("core", "AH00094: Command line: 'httpd -D FOREGROUND'");

    const signal = await nextSignal();
    await logLine(
      "mpm_event",
      signal === "WINCH"
        ? "AH00492: caught SIGWINCH, shutting down gracefully"
        : "AH00491: caught SIGTERM, shutting down",
    );
    return 0;
  } finally {
    for (const close of closeFunctions) close();
  }
}

const httpd =
  (version: string, isAlpine: boolean): Program =>
  async (process) => {
    const server = `Apache/${version} (Unix)`;
    const { has, value } = readOptions(process.args, "C:c:D:d:e:f:k:tvVX");
    if (has("v") || has("V")) return writeAndReturn(process.stdout, `Server version: ${server}\n`);
    const action = value("k") ?? value("D")?.match(/^DUMP_.*/)?.[0] ?? "start";
    if (action !== "start") throw new CommandError(notSimulatedMessage(action));

    // The flags -C, -c, -d and -f change the configuration, and are ignored with a warning.
    const ignoredFlags = [..."Ccdf"].filter(has).map((letter) => `-${letter}`);
    const ignored = [...ignoredFlags, ...ignoredDirectives(process.files)];
    const maySpeakH2c = ignored.includes("protocols");
    await reportServer(process, { ignored, ...IGNORED_EFFECTS, reads: [CONFIG_FILE], maySpeakH2c });

    let listeners: readonly HttpdListener[];
    try {
      listeners = readListeners(process.files);
    } catch (error) {
      if (!(error instanceof HttpdConfigError)) throw error;
      return writeAndReturn(process.stderr, error.message, 1);
    }
    if (has("t")) return writeAndReturn(process.stderr, "Syntax OK\n");
    return runServer(process, listeners, server, isAlpine);
  };

const foreground: Program = (process) => process.become(["httpd", "-DFOREGROUND", ...process.args.slice(1)]);

/** The directives that mockube applies, and the lines that scripts commonly uncomment. */
const MAIN_CONFIG = `ServerRoot "${ROOT}"
Listen 80
DocumentRoot "${ROOT}/htdocs"
#Include conf/extra/httpd-info.conf
#Include conf/extra/httpd-vhosts.conf
#Include conf/extra/httpd-ssl.conf
`;

function image(tag: string): Image {
  const version = resolveVersion(tag, RELEASES);
  const isAlpine = tag.includes("alpine");
  const server = withErrorReporting(httpd(version, isAlpine));
  const apache = folder({
    bin: folder({ httpd: executable(server) }),
    conf: folder({ "httpd.conf": file(MAIN_CONFIG) }),
    htdocs: folder({ "index.html": file(WELCOME) }),
    logs: folder({}),
  });
  return {
    command: ["httpd-foreground"],
    env: { HTTPD_PREFIX: ROOT, HTTPD_VERSION: version },
    workingDir: ROOT,
    stopSignal: "WINCH",
    idleServer: {
      ports: [80],
      isWeb: true,
      content: `${ROOT}/htdocs`,
      reads: [`${ROOT}/conf`],
      writes: [`${ROOT}/logs`],
    },
    layer: mergeLayers(
      isAlpine ? alpineSystem() : debianSystem(tag),
      createStubLayer("usr/local/apache2/bin", HTTPD_TOOLS),
      createProgramLayer({ httpd: server, "httpd-foreground": foreground }),
      folder({ usr: folder({ local: folder({ apache2: apache }) }) }),
    ),
  };
}

/** Kubernetes' e2e test image of httpd has the same contents. */
export const HTTPD: ImageCatalogue = {
  "library/httpd": image,
  "e2e-test-images/httpd": (tag) => image(`${tag}-alpine`),
};
