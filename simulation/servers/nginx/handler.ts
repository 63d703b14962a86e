/** Answers and logs a request. */

import type { Process } from "../../kernel/program.js";
import { warnOfIgnored } from "../../kernel/unsimulated.js";
import { sizeOf } from "../../lib/net/http-body.js";
import {
  CLOSE_CONNECTION,
  type ConnectionCounts,
  type WebHandler,
  type WebRequest,
} from "../../lib/net/http-server.js";
import { refusalResponse, refuseRequest } from "../web/refusal.js";
import { parseTarget } from "../web/text.js";
import { unsimulatedPorts } from "./ignored.js";
import { logRequest } from "./logs.js";
import type { NginxRequest, NginxResponse } from "./request.js";
import { completeResponse, HTTP_TO_HTTPS } from "./response.js";
import { closesConnection, RequestRouter } from "./routing.js";
import type { NginxSetup } from "./setup.js";
import { mayMatchOtherSite, selectSite } from "./sites.js";

function createContext(
  setup: NginxSetup,
  port: number,
  counts: ConnectionCounts,
  received: WebRequest,
  process: Process,
): NginxRequest {
  const { path = "", query } = parseTarget(received.target);
  // nginx refuses a malformed path before it reads the headers.
  const request = path ? received : { ...received, headers: {} };
  const host = (request.headers.host ?? "").toLowerCase().replace(/\.?(?::\d*)?$/, "");
  const isLoopback = /^(?:127\.|::1$)/.test(request.remoteAddress);
  const localAddress = isLoopback ? request.remoteAddress : process.machine.network.address;
  const site = selectSite(setup.sites, port, host, localAddress);
  return {
    site,
    port,
    localAddress,
    host,
    request,
    process,
    files: process.files.fork(setup.worker),
    version: setup.version,
    variables: new Map(setup.ownVariables.map((name) => [name, ""])),
    configFolder: setup.configFolder,
    counts,
    clientAddress: request.remoteAddress,
    ignored: new Set(),
    work: { derivedValues: 0 },
    errors: [],
    scope: site,
    method: request.method,
    uri: path,
    query,
    isRedirected: false,
    isInternal: false,
    captures: [],
  };
}

function findRefusal({ uri, host, request }: NginxRequest, isTlsPort: boolean): number | undefined {
  if (uri === "" || /\/|\.\./.test(host)) return 400;
  if (request.method === "TRACE") return 405;
  return isTlsPort && !request.isSecure ? HTTP_TO_HTTPS : undefined;
}

async function route(
  context: NginxRequest,
  { sites, identities, upstreams }: NginxSetup,
  portSetting?: string,
): Promise<NginxResponse> {
  const { site, port, host } = context;
  try {
    if (portSetting) refuseRequest(portSetting);
    if (mayMatchOtherSite(sites, site, port, host)) refuseRequest("server_name (pattern)");
    return await new RequestRouter(context, upstreams).respond(findRefusal(context, identities.has(port)));
  } catch (error) {
    const response = refusalResponse("nginx", error);
    await context.process.stderr.write(response.body);
    return response;
  }
}

/** Creates a port's request handler, which answers or proxies a request and writes the error and access logs. */
export function createHandler(
  { machine }: Process,
  setup: NginxSetup,
  port: number,
  counts: ConnectionCounts,
): WebHandler {
  const portSetting = unsimulatedPorts(setup.config, machine).get(port);
  // The connection number for the error log. Counting requests is close enough, because most clients do not reuse
  // connections.
  let connections = 0;
  return async (request, process) => {
    const connectionNumber = ++connections;
    const context = createContext(setup, port, counts, request, process);
    const result = await route(context, setup, portSetting);
    const response = completeResponse(context, result);
    const size = sizeOf(response.body);
    const framing = result.isChunked && request.version === "1.1" ? `${size.toString(16)}\r\n\r\n0\r\n\r\n` : "";
    if (request.method !== "HEAD" && !closesConnection(result))
      context.variables.set("body_bytes_sent", String(size + framing.length));
    await warnOfIgnored(process, context.ignored);
    await logRequest(context, connectionNumber);
    return closesConnection(result) ? CLOSE_CONNECTION : response;
  };
}
