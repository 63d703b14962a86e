/** Answers and logs a request. */
import { isYieldDue } from "../../../api/machinery/work.js";
import { CLOSE_CONNECTION, type WebHandler } from "../web/http.js";
import { appendToLogFile } from "../write.js";
import { accessLine, logTime } from "./messages.js";
import { finalResponse, handleLocation, type NginxRequest } from "./response.js";
import type { NginxSetup } from "./setup.js";
import { effectiveDirectives, type NginxSite, selectLocation, selectSite } from "./sites.js";
import { proxyRequest } from "./upstream.js";

/** With this status and no text, nginx closes the connection. */
const NO_RESPONSE = 444;
const ERROR_LOG = "/var/log/nginx/error.log";

/** Formats a line of the access log in the `main` format of the default configuration. */
function accessLogEntry({ request, process }: NginxRequest, status: number, bodySize: number): string {
  const headerOrDash = (name: string): string =>
    String(request.headers[name] ?? "-").replace(
      /[\x80-\xff]/g,
      (byte) => `\\x${byte.charCodeAt(0).toString(16).toUpperCase()}`,
    );
  const clientFields = `"${headerOrDash("referer")}" "${headerOrDash("user-agent")}" "${headerOrDash("x-forwarded-for")}"`;
  const bytesSent = request.method === "HEAD" ? 0 : bodySize;
  return `${accessLine(request, process.now(), status, bytesSent)} ${clientFields}\n`;
}

/** Lists the files that log a request. Entries for a syslog server are dropped. Source: ngx_http_log_set_log. */
function accessLogFiles({ site, location }: NginxRequest): string[] {
  const targets = effectiveDirectives(site, location, "access_log").map(({ args }) => args[0]);
  if (targets.length === 0) return ["/var/log/nginx/access.log"];
  return targets.includes("off") ? [] : targets.filter((target) => !target.startsWith("syslog:"));
}

function errorLogEntry(
  { site, request, process }: NginxRequest,
  connectionNumber: number,
  fault: string,
  upstream: string | undefined,
): string {
  const fields = [
    fault,
    `client: ${request.remoteAddress}`,
    `server: ${site.serverNames[0] ?? ""}`,
    `request: "${request.method} ${request.target} HTTP/${request.version}"`,
    ...(upstream ? [`upstream: "${upstream}"`] : []),
    `host: "${request.headers.host ?? ""}"`,
  ];
  return `${logTime(process.now())} [error] ${process.pid}#${process.pid}: *${connectionNumber} ${fields.join(", ")}\n`;
}

/** Creates a port's request handler, which answers or proxies a request and writes the error and access logs. */
export const createHandler = (
  { sites, identities, upstreams, worker }: NginxSetup,
  port: number,
  serverVersion: string,
): WebHandler => {
  // The connection number for the error log. Counting requests is close enough, because most clients do not reuse
  // connections.
  let connections = 0;
  return async (request, process) => {
    if (isYieldDue()) await process.turn();
    connections++;
    const site = selectSite(sites, port, (request.headers.host ?? "").replace(/:\d+$/, "")) as NginxSite;
    const context: NginxRequest = {
      site,
      location: selectLocation(site, request.path),
      port,
      isSecure: identities.has(port),
      request,
      process,
      files: process.files.fork(worker),
      serverHeader: serverVersion,
    };
    const localResult = handleLocation(context);
    const result = localResult.proxyPass
      ? await proxyRequest(context, localResult.proxyPass, localResult.location, upstreams)
      : localResult;
    const closesConnection = result.status === NO_RESPONSE && result.body === undefined;
    const { errorLogMessage, headers, status, body = "" } = closesConnection ? result : finalResponse(context, result);

    if (errorLogMessage)
      await appendToLogFile(process, ERROR_LOG, errorLogEntry(context, connections, errorLogMessage, result.upstream));
    const size = Buffer.byteLength(body);
    for (const path of accessLogFiles(context))
      await appendToLogFile(process, path, accessLogEntry(context, status, size));
    if (closesConnection) return CLOSE_CONNECTION;

    const { "Content-Type": type, ...otherHeaders } = headers ?? {};
    const defaultHeaders = {
      Server: serverVersion,
      Date: new Date(process.now()).toUTCString(),
      "Content-Type": type ?? "text/html",
      "Content-Length": String(size),
    };
    return { status, headers: { ...defaultHeaders, ...otherHeaders }, body };
  };
};
