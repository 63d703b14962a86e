/** The startup and shutdown of `httpd`. */

import { resultOrError } from "../../../api/machinery/unless-throws.js";
import { SystemError } from "../../errors.js";
import type { Process, Program } from "../../kernel/program.js";
import { notSimulatedMessage, warnOfIgnored } from "../../kernel/unsimulated.js";
import { CommandError, readOptions } from "../../lib/command-line/options.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { sizeOf } from "../../lib/net/http-body.js";
import { serveHttp, type WebHandler } from "../../lib/net/http-server.js";
import { waitForSignals } from "../../lib/process/signals.js";
import { keepLoaded } from "../kept-settings.js";
import { accessLine } from "../nginx/messages.js";
import type { HttpdListener } from "./config.js";
import { SERVER_ROOT } from "./defaults.js";
import { HttpdConfigError } from "./parse.js";
import { respond } from "./response.js";
import { configure, type HttpdSetup } from "./setup.js";

const NO_SOCKETS = "no listening sockets available, shutting down\nAH00015: Unable to open logs\n";
const PID_FILE = `${SERVER_ROOT}/logs/httpd.pid`;

const serverName = (version: string): string => `Apache/${version} (Unix)`;

/** Formats a time as `Thu Jan 01 00:00:00.000000 2026`. */
function logTime(ms: number): string {
  const [day, date, month, year] = new Date(ms).toUTCString().split(/,? /);
  return `${day} ${month} ${date} ${new Date(ms).toISOString().slice(11, 23)}000 ${year}`;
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
  return `${reason} [::]:${port}\n${reason} 0.0.0.0:${port}\n${NO_SOCKETS}`;
}

/** Creates the handler that serves a listener's files and writes the access log. */
function createHandler(setup: HttpdSetup, listener: HttpdListener, version: string): WebHandler {
  return async (request, child) => {
    const { status = 200, body = "", headers, ignored = [], log } = respond(child, setup, listener, request, version);
    if (log) await child.stderr.write(log);
    await warnOfIgnored(child, ignored);
    const size = sizeOf(body);
    await child.stdout.write(`${accessLine(request, child.now(), status, size)}\n`);
    const serverHeaders = { Date: new Date(child.now()).toUTCString(), Server: serverName(version) };
    return { status, headers: { ...serverHeaders, ...headers, "Content-Length": String(size) }, body };
  };
}

/** Serves requests until a signal stops the server. Returns the exit code. */
async function runServer(process: Process, setup: HttpdSetup, version: string, isAlpine: boolean): Promise<number> {
  const logLine = (module: string, text: string, level = "notice"): Promise<void> =>
    process.stderr.write(
      `[${logTime(process.now())}] [${module}:${level}] [pid ${process.pid}:tid ${process.pid}] ${text}\n`,
    );
  const serverNameWarning = `AH00558: httpd: Could not reliably determine the server's fully qualified domain name, using ${process.machine.network.address}. Set the 'ServerName' directive globally to suppress this message\n`;
  await process.stderr.write(serverNameWarning.repeat(2));

  const closeFunctions: (() => void)[] = [];
  try {
    for (const listener of setup.listeners) {
      const { port, hosts, identity } = listener;
      const handler = createHandler(setup, listener, version);
      const options = { identity, allowsPlaintext: true, hosts };
      const close = resultOrError(SystemError, () => serveHttp(process, port, handler, options));
      if (close instanceof SystemError)
        return await writeAndReturn(process.stderr, formatBindError(close, port, isAlpine), 1);
      closeFunctions.push(close);
    }

    const nextSignal = waitForSignals(process, "TERM", "INT", "WINCH");
    const pidFileErrors = writePidFile(process);
    if (pidFileErrors) {
      for (const text of pidFileErrors) await logLine("core", text, "error");
      return 1;
    }
    await logLine("mpm_event", `AH00489: ${serverName(version)} configured -- resuming normal operations`);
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

export const httpd =
  (version: string, isAlpine: boolean): Program =>
  async (process) => {
    const { has, value } = readOptions(process.args, "C:c:D:d:e:f:k:tvVX");
    if (has("v") || has("V")) return writeAndReturn(process.stdout, `Server version: ${serverName(version)}\n`);
    const action = value("k") ?? value("D")?.match(/^DUMP_.*/)?.[0] ?? "start";
    if (action !== "start") throw new CommandError(notSimulatedMessage(action));

    // The flags -C, -c, -d and -f change the configuration, and are not simulated.
    const ignoredFlags = [..."Ccdf"].filter(has).map((letter) => `-${letter}`);
    let setup: HttpdSetup;
    try {
      setup = await configure(process, version, ignoredFlags);
    } catch (error) {
      if (!(error instanceof HttpdConfigError)) throw error;
      return writeAndReturn(process.stderr, error.message, 1);
    }
    if (has("t")) return writeAndReturn(process.stderr, "Syntax OK\n");
    if (setup.listeners.length === 0) return writeAndReturn(process.stderr, NO_SOCKETS, 1);
    keepLoaded(process, setup);
    return runServer(process, setup, version, isAlpine);
  };
