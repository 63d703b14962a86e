/** The values of nginx's variables. Like the values of headers, they have one character for each byte. */
import { fromHeaderBytes, toHeaderBytes } from "../../../api/http/headers.js";
import { accessTime } from "./messages.js";
import type { NginxRequest } from "./request.js";

/** Captures a name in braces, or a bare name. `$21` is the capture `$2` and a digit. */
export const VARIABLE_REFERENCE = /\$(?:\{(\w+)\}|([1-9]|\w+))/g;

const header = ({ request }: NginxRequest, name: string): string | undefined =>
  Object.hasOwn(request.headers, name) ? String(request.headers[name]) : undefined;

const serverName = ({ site }: NginxRequest): string => toHeaderBytes(site.serverNames[0] ?? "").replace(/^\./, "");

function remoteUser({ request }: NginxRequest): string | undefined {
  const credentials = /^basic +(.*)/i.exec(request.headers.authorization ?? "")?.[1] ?? "";
  return /^([^:]+):/.exec(Buffer.from(credentials, "base64").toString("latin1"))?.[1];
}

const READ_ONLY_VARIABLES: Readonly<Record<string, (context: NginxRequest) => string | undefined>> = {
  uri: ({ uri }) => toHeaderBytes(uri),
  document_uri: ({ uri }) => toHeaderBytes(uri),
  request_uri: ({ request, uri }) => (uri ? request.target : undefined),
  query_string: ({ query }) => query && toHeaderBytes(query),
  is_args: ({ query }) => (query ? "?" : ""),
  host: (context) => context.host || serverName(context),
  hostname: ({ process }) => process.machine.hostname,
  scheme: ({ request }) => (request.isSecure ? "https" : "http"),
  https: ({ request }) => (request.isSecure ? "on" : ""),
  request_method: ({ method }) => method,
  request: ({ request }) => `${request.method} ${request.target} HTTP/${request.version}`,
  server_protocol: ({ request }) => `HTTP/${request.version}`,
  server_port: ({ port }) => String(port),
  server_addr: ({ localAddress }) => localAddress,
  server_name: serverName,
  remote_addr: ({ request }) => request.remoteAddress,
  remote_port: ({ request }) => request.remoteEndpoint.slice(request.remoteEndpoint.lastIndexOf(":") + 1),
  remote_user: remoteUser,
  nginx_version: ({ version }) => version,
  time_iso8601: ({ process }) => new Date(process.now()).toISOString().replace(/\.\d+Z/, "+00:00"),
  time_local: ({ process }) => accessTime(process.now()),
  msec: ({ process }) => (process.now() / 1000).toFixed(3),
  proxy_add_x_forwarded_for: (context) =>
    [header(context, "x-forwarded-for"), context.request.remoteAddress].filter(Boolean).join(", "),
  // The response replaces these two values.
  status: () => "000",
  body_bytes_sent: () => "0",
};

export const isReadOnlyVariable = (name: string): boolean => Object.hasOwn(READ_ONLY_VARIABLES, name);

export const isSimulatedVariable = (name: string): boolean =>
  isReadOnlyVariable(name) || /^(?:arg_|http_|(?:args|proxy_host)$)/.test(name);

function variableValue(name: string, context: NginxRequest): string | undefined {
  if (context.variables.has(name)) return context.variables.get(name);
  if (isReadOnlyVariable(name)) return READ_ONLY_VARIABLES[name](context);
  if (name === "args") return READ_ONLY_VARIABLES.query_string(context);
  if (name.startsWith("http_")) return header(context, name.slice("http_".length).replaceAll("_", "-"));
  if (name.startsWith("arg_")) {
    const prefix = `${name.slice("arg_".length)}=`;
    const parameters = toHeaderBytes(context.query ?? "").split("&");
    return parameters.find((parameter) => parameter.toLowerCase().startsWith(prefix))?.slice(prefix.length);
  }
  return /^[1-9]$/.test(name) ? toHeaderBytes(context.captures[Number(name)] ?? "") : undefined;
}

/** Replaces `$uri`, `${host}` and other variables, and returns bytes. `format` gets undefined for a missing value. */
export function expandToBytes(text: string, context: NginxRequest, format = (value = ""): string => value): string {
  return toHeaderBytes(text).replace(VARIABLE_REFERENCE, (_, braced: string | undefined, bare: string) =>
    format(variableValue((braced ?? bare).toLowerCase(), context)),
  );
}

export const expandVariables = (text: string, context: NginxRequest): string =>
  text.includes("$") ? fromHeaderBytes(expandToBytes(text, context)) : text;
