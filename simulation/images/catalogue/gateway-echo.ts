/** The backend of the Gateway API's conformance suite. It describes each request in JSON. */

import { canonicalHeaderName, fromHeaderBytes } from "../../../api/http/headers.js";
import { parseDuration } from "../../../api/kinds/time.js";
import { executable, folder } from "../../files/layer.js";
import type { Process, Program } from "../../kernel/program.js";
import { reportServer } from "../../kernel/server-report.js";
import { notSimulatedMessage } from "../../kernel/unsimulated.js";
import { serveHttp, type WebHandler, type WebRequest, type WebUpgradeHandler } from "../../lib/net/http-server.js";
import { trapStopSignals } from "../../lib/process/signals.js";
import { createTextResponse, httpError } from "../../servers/go/web.js";
import { echoWebSocket } from "../../servers/web/websocket-echo.js";
import { unsimulatedProgram } from "../base/missing-programs.js";
import type { Image, ImageCatalogue } from "../image.js";

/** Each of these variables selects a server for another protocol. */
const OTHER_MODES = ["GRPC_ECHO_SERVER", "TCP_ECHO_SERVER", "UDP_ECHO_SERVER"];
const JSON_HEADERS = { "Content-Type": "application/json", "X-Content-Type-Options": "nosniff" };
const GO_SIGNAL_EXIT_CODE = 2;

const httpPortOf = ({ env }: Process): string => env.get("HTTP_PORT") || "3000";

function groupValues(pairs: readonly (readonly string[])[]): [string, string[]][] {
  const groups = new Map<string, string[]>();
  for (const [name, value = ""] of pairs) groups.set(name, [...(groups.get(name) ?? []), value]);
  return [...groups].sort();
}

function describeRequest(request: WebRequest, process: Process): object {
  const headers = request.rawHeaders
    .map(([name, value]) => [canonicalHeaderName(name), fromHeaderBytes(value)])
    .filter(([name]) => name !== "Host" && name !== "Transfer-Encoding");
  const variable = (name: string): string => process.env.get(name) ?? "";
  return {
    path: request.target,
    host: request.headers.host ?? "",
    method: request.method,
    proto: `HTTP/${request.version}`,
    headers: Object.fromEntries(groupValues(headers)),
    httpPort: httpPortOf(process),
    namespace: variable("NAMESPACE"),
    ingress: variable("INGRESS_NAME"),
    service: variable("SERVICE_NAME"),
    pod: variable("POD_NAME"),
  };
}

/** A client asks for response headers with `X-Echo-Set-Header: Name:value,Other:value`. */
function requestedHeaders({ headers }: WebRequest): Record<string, string> {
  const items = String(headers["x-echo-set-header"] ?? "").split(",");
  const pairs = items.map((item) => item.trim().split(/:\s*(.*)/, 2)).filter(([name]) => name);
  return Object.fromEntries(groupValues(pairs).map(([name, values]) => [name, values.join(",")]));
}

const handleRequest: WebHandler = async (request, process) => {
  const { path, target, query, remoteEndpoint } = request;
  if (path === "/health") return createTextResponse("OK");
  if (path === "/ws") return { status: 400 };
  if (path.startsWith("/status/")) return { status: Number(/^\/status\/(\d{3})$/.exec(path)?.[1] ?? 400) };
  if (path.startsWith("/retry/")) return httpError(notSimulatedMessage("/retry/"), 501);

  await process.stdout.write(`Echoing back request made to ${target} to client (${remoteEndpoint})\n`);
  let delayMs: number;
  try {
    delayMs = parseDuration(query.get("delay") || "0s");
  } catch (error) {
    return { status: 500, headers: JSON_HEADERS, body: JSON.stringify({ message: (error as Error).message }) };
  }
  if (delayMs > 0) await process.sleep(delayMs);
  const body = JSON.stringify(describeRequest(request, process), undefined, 1);
  return { headers: { ...requestedHeaders(request), ...JSON_HEADERS }, body };
};

const handleUpgrade: WebUpgradeHandler = ({ url, headers }, connection, head) => {
  const key = headers["sec-websocket-key"];
  if (key && url?.split("?")[0] === "/ws") echoWebSocket(connection, key, head);
  else connection.end(`HTTP/1.1 501 Not Implemented\r\n\r\n${notSimulatedMessage("this upgrade")}\n`).resume();
};

const echoBasic: Program = async (process) => {
  const { env } = process;
  if (OTHER_MODES.some((name) => env.get(name))) return unsimulatedProgram(process);
  const hasTls = env.get("TLS_SERVER_CERT") && env.get("TLS_SERVER_PRIVKEY");
  await reportServer(process, {
    ignored: hasTls ? ["TLS_SERVER_CERT"] : [],
    unservedPorts: [env.get("H2C_PORT") || 3001, ...(hasTls ? [env.get("HTTPS_PORT") || 8443] : [])].map(Number),
  });
  await process.stdout.write(`Starting server, listening on port ${httpPortOf(process)} (http)\n`);
  const close = serveHttp(process, Number(httpPortOf(process)), handleRequest, { onUpgrade: handleUpgrade });
  await trapStopSignals(process)().finally(close);
  return GO_SIGNAL_EXIT_CODE;
};

const createImage = (): Image => ({
  entrypoint: ["/echo-basic"],
  layer: folder({ "echo-basic": executable(echoBasic) }),
  uid: 65532,
  isComplete: true,
});

export const GATEWAY_ECHO: ImageCatalogue = {
  "gateway-api/conformance/echo-basic": createImage,
  "gateway-api/echo-basic": createImage,
};
