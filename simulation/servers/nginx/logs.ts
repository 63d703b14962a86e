/** Writes the access and error logs of a request. */
import { fromHeaderBytes } from "../../../api/http/headers.js";
import { SystemError, WriteError } from "../../errors.js";
import { appendToLogFile } from "../../lib/io/write.js";
import { type NginxDirective, resolvePath } from "./config.js";
import { effectiveDirectives } from "./locations.js";
import { formatErrno, logTime } from "./messages.js";
import type { NginxRequest } from "./request.js";
import { expandLeniently } from "./variables.js";

const COMBINED_FORMAT =
  '$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent "$http_referer" "$http_user_agent"';

const escapeByte = (byte: string): string => `\\x${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0")}`;

/** How each kind of format writes a value. Source: nginx.org/r/log_format. */
const ESCAPES: Readonly<Record<string, (value?: string) => string>> = {
  "escape=default": (value = "-") => value.replace(/["\\]|[^ -~]/g, escapeByte),
  "escape=json": (value = "") => JSON.stringify(value).slice(1, -1),
  "escape=none": (value = "") => value,
};

type LogDirective = Pick<NginxDirective, "name" | "args">;

/** Returns the file of an `access_log` or `error_log`, unless it is off or its target is not simulated. */
export function logFileOf({ name, args: [target] }: LogDirective): string | undefined {
  if (/^(?:syslog|memory):|\$/.test(target) || (name === "access_log" && target === "off")) return undefined;
  return name === "error_log" && target === "stderr" ? "/dev/stderr" : resolvePath(target);
}

function accessLogEntry(context: NginxRequest, formatName: string | undefined): string {
  const format = effectiveDirectives(context.scope, "log_format").find(({ args }) => args[0] === formatName);
  const parts = format?.args.slice(1) ?? [COMBINED_FORMAT];
  const [escaping, ...texts] = parts[0].startsWith("escape=") ? parts : ["escape=default", ...parts];
  return `${fromHeaderBytes(texts.map((text) => expandLeniently(text, context, ESCAPES[escaping])).join(""))}\n`;
}

/** The levels of `error_log` that hide the messages of a level. */
const HIDING_LEVELS = { error: ["crit", "alert", "emerg"], alert: ["emerg"] };
type ErrorLevel = keyof typeof HIDING_LEVELS;

function errorLogEntries(
  { site, request, process, errors, clientAddress }: NginxRequest,
  connectionNumber: number,
  level: ErrorLevel,
): string[] {
  return errors.map(({ message, upstream }) => {
    const fields = [
      message,
      `client: ${clientAddress}`,
      `server: ${site.serverNames[0] ?? ""}`,
      `request: "${request.method} ${request.target} HTTP/${request.version}"`,
      ...(upstream ? [`upstream: "${upstream}"`] : []),
      `host: "${request.headers.host ?? ""}"`,
    ];
    return `${logTime(process.now())} [${level}] ${process.pid}#${process.pid}: *${connectionNumber} ${fields.join(", ")}\n`;
  });
}

function configuredLogs({ scope }: NginxRequest, kind: "access" | "error"): readonly LogDirective[] {
  const name = `${kind}_log`;
  const logs = effectiveDirectives(scope, name);
  return logs.length > 0 ? logs : [{ name, args: [`/var/log/nginx/${kind}.log`] }];
}

/** A log that cannot be written does not fail the request. Returns the error if its volume is full. */
async function append({ process }: NginxRequest, log: LogDirective, text: string): Promise<WriteError | undefined> {
  const path = logFileOf(log);
  try {
    if (path) await appendToLogFile(process, path, text);
    return undefined;
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    return error instanceof WriteError ? error : undefined;
  }
}

async function logErrors(context: NginxRequest, connectionNumber: number, level: ErrorLevel): Promise<void> {
  for (const entry of errorLogEntries(context, connectionNumber, level))
    for (const log of configuredLogs(context, "error"))
      if (!HIDING_LEVELS[level].includes(log.args[1])) await append(context, log, entry);
}

export async function logRequest(context: NginxRequest, connectionNumber: number): Promise<void> {
  await logErrors(context, connectionNumber, "error");
  const accessLogs = configuredLogs(context, "access");
  if (accessLogs.some(({ args }) => args[0] === "off")) return;
  for (const log of accessLogs) {
    const error = await append(context, log, accessLogEntry(context, log.args[1]));
    if (!error) continue;
    const message = `write() to "${error.path}" failed ${formatErrno(error)} while logging request`;
    await logErrors({ ...context, errors: [{ message }] }, connectionNumber, "alert");
  }
}
