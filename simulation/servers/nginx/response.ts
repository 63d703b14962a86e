/** Completes a response with nginx's own headers and pages, and with `add_header`. */
import { sizeOf } from "../../lib/net/http-body.js";
import { unsimulatedConditions } from "../web/conditions.js";
import { bodyTagOf } from "./builds.js";
import { effectiveDirectives, effectiveValue } from "./locations.js";
import { defaultStatusPage } from "./messages.js";
import { type NginxRequest, type NginxResponse, REDIRECT_STATUSES, redirectUrl } from "./request.js";
import { expandLeniently } from "./variables.js";

/** nginx's internal status for a request without TLS on a TLS port. The client sees 400. */
export const HTTP_TO_HTTPS = 497;
/** The statuses that get headers without `always`. Source: nginx.org/r/add_header. */
const ADD_HEADER_STATUSES = [200, 201, 204, 206, 304, ...REDIRECT_STATUSES];

function addHeaders(context: NginxRequest, status: number, headers: Record<string, string | string[]>): void {
  for (const { args } of effectiveDirectives(context.scope, "add_header")) {
    const [name, template, always] = args;
    if (!always && !ADD_HEADER_STATUSES.includes(status)) continue;
    const value = expandLeniently(template, context);
    const replaced = ["Last-Modified", "ETag"].find((unique) => unique.toLowerCase() === name.toLowerCase());
    if (replaced) delete headers[replaced];
    if (value !== "") headers[name] = Object.hasOwn(headers, name) ? [headers[name], value].flat() : value;
  }
}

function adjustOwnHeaders(context: NginxRequest, status: number, headers: Record<string, string | string[]>): void {
  if (typeof headers.Location === "string") headers.Location = redirectUrl(context, headers.Location);
  if (status === 200) for (const name of unsimulatedConditions(context.request)) context.ignored.add(name);
  else for (const name of ["Last-Modified", "Accept-Ranges"]) delete headers[name];
}

export function completeResponse(context: NginxRequest, response: NginxResponse): NginxResponse {
  const hidesVersion = effectiveValue(context.scope, "server_tokens")?.toLowerCase() === "off";
  const server = hidesVersion ? "nginx" : `nginx/${context.version}`;
  const status = response.status === HTTP_TO_HTTPS ? 400 : response.status;
  const page =
    response.body === undefined ? defaultStatusPage(response.status, server, bodyTagOf(context.version)) : "";
  const body = response.body ?? page;
  const type = page ? "text/html" : response.headers?.["Content-Type"];
  const headers: Record<string, string | string[]> = {
    Server: server,
    Date: new Date(context.process.now()).toUTCString(),
    ...(type ? { "Content-Type": type } : {}),
    "Content-Length": String(sizeOf(body)),
    ...response.headers,
  };
  if (!response.isProxied) adjustOwnHeaders(context, status, headers);
  if (status === 204) for (const name of ["Content-Type", "Content-Length"]) delete headers[name];
  context.variables.set("status", String(status));
  addHeaders(context, status, headers);
  return { status, headers, body: status === 204 || status === 304 ? "" : body };
}
