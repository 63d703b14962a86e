/** Serves files and folders: `root`, `alias`, `try_files`, `index` and `autoindex`. */
import { toHeaderBytes } from "../../../api/http/headers.js";
import { resultOrError } from "../../../api/machinery/unless-throws.js";
import { percentEncode } from "../../../api/machinery/url.js";
import { SystemError, tryCall } from "../../errors.js";
import type { ProcessFiles } from "../../files/files.js";
import type { Stat } from "../../files/node.js";
import { fileBody } from "../../lib/net/http-body.js";
import { refuseRequest } from "../web/refusal.js";
import { escapeHtml } from "../web/text.js";
import { bodyTagOf, isOlderThan } from "./builds.js";
import type { NginxDirective } from "./config.js";
import { checkStep } from "./governing.js";
import { effectiveDirectives, effectiveValue, isEnabled } from "./locations.js";
import { accessTime, formatErrno } from "./messages.js";
import {
  escapeUri,
  type LocationResult,
  logFailure,
  type NginxRequest,
  type NginxResponse,
  querySuffix,
} from "./request.js";
import { expandVariables, filePathOf, findRoot } from "./variables.js";

/** The types that nginx knows without a `types` block. */
const BUILT_IN_TYPES = [
  { name: "text/html", args: ["html"] },
  { name: "image/gif", args: ["gif"] },
  { name: "image/jpeg", args: ["jpg"] },
];

/** The extension of the URI decides the type, even for the text of `return`. */
export function contentTypeHeader({ scope, uri }: NginxRequest): Record<string, string> {
  const extension = /[^/]\.([^./]+)$/.exec(uri)?.[1].toLowerCase();
  const blocks = effectiveDirectives(scope, "types");
  const types = blocks.length > 0 ? blocks.flatMap(({ block = [] }) => block) : BUILT_IN_TYPES;
  const entry = types.findLast(({ args }) => args.some((arg) => arg.toLowerCase() === extension));
  const type = entry?.name ?? effectiveValue(scope, "default_type") ?? "text/plain";
  return type ? { "Content-Type": toHeaderBytes(type) } : {};
}

/** Changes the URI to the first argument of `try_files` that exists. If none does, returns the last argument's result. */
export function tryFiles(context: NginxRequest, { args }: NginxDirective): LocationResult | undefined {
  const { folder, aliased } = findRoot(context);
  checkStep(context.scope, "files");
  if (aliased?.kind === "regex") refuseRequest("try_files (with the alias of a regular expression)");
  const prefix = context.uri.slice(0, aliased?.path?.length ?? 0);
  // Only an argument with variables loses the prefix that an alias replaces.
  const expand = (arg: string): string => {
    const name = expandVariables(arg, context);
    return arg.includes("$") && name.startsWith(prefix) ? name.slice(prefix.length) : name;
  };
  for (const arg of args.slice(0, -1)) {
    const name = expand(arg.replace(/\/$/, ""));
    if (context.files.kind(folder + name) !== (arg.endsWith("/") ? "directory" : "file")) continue;
    context.uri = prefix + name;
    return undefined;
  }
  const fallback = args[args.length - 1];
  if (/^=[12]?\d?\d$/.test(fallback)) refuseRequest("try_files (status)");
  return fallback.startsWith("=") ? { status: Number(fallback.slice(1)) } : { redirect: expand(fallback) };
}

function statOrError(files: ProcessFiles, path: string): Stat | SystemError {
  return resultOrError(SystemError, () => files.stat(path));
}

export function serveStatic(context: NginxRequest): LocationResult {
  checkStep(context.scope, "files");
  if (context.method !== "GET" && context.method !== "HEAD") checkStep(context.scope, "otherMethod");
  if (!["GET", "HEAD", "POST"].includes(context.method)) return { status: 405 };
  const path = filePathOf(context);
  const serve = () => (context.uri.endsWith("/") ? serveFolder(context, path) : serveFile(context, path));
  return tryCall(serve, (error) => {
    const message = `open() "${path}" failed ${formatErrno(error)}`;
    if (error.code === "EACCES") return logFailure(context, 403, message);
    return isEnabled(context.scope, "log_not_found", "on") ? logFailure(context, 404, message) : { status: 404 };
  });
}

function serveFile(context: NginxRequest, path: string): NginxResponse {
  const { files, uri, method, version } = context;
  const { modified, size } = files.stat(path);
  if (files.kind(path) === "directory") {
    const folder = isOlderThan(version, "1.21.0") ? uri : escapeUri(uri);
    return { status: 301, headers: { Location: toHeaderBytes(`${folder}/${querySuffix(context)}`) } };
  }
  if (method === "POST") return { status: 405 };
  const headers = {
    ...contentTypeHeader(context),
    "Last-Modified": new Date(modified).toUTCString(),
    ETag: `"${Math.floor(modified / 1000).toString(16)}-${size.toString(16)}"`,
    "Accept-Ranges": "bytes",
  };
  return { status: 200, headers, body: fileBody(context.process, path, files) };
}

/** An index file is served through an internal redirect, so another location can handle it. Source: nginx.org/r/index. */
function serveFolder(context: NginxRequest, path: string): LocationResult {
  const { files, scope, uri, query, method } = context;
  const names = effectiveDirectives(scope, "index").flatMap(({ args }) => args);
  for (const name of names.length > 0 ? names.map((arg) => expandVariables(arg, context)) : ["index.html"]) {
    if (name.startsWith("/")) return { redirect: name, query };
    const error = statOrError(files, path + name);
    if (!(error instanceof SystemError)) return { redirect: uri + name, query };
    if (error.code === "EACCES") return logFailure(context, 403, `"${path}${name}" is forbidden ${formatErrno(error)}`);
    if (error.code !== "ENOENT" || !files.kind(path))
      return logFailure(context, 404, `"${path}${name}" is not found ${formatErrno(error)}`);
  }
  if (files.kind(path) !== "directory") return logFailure(context, 500, `"${path}" is not a directory`);
  if (method !== "POST" && isEnabled(scope, "autoindex", "off")) return listFolder(context, path);
  return logFailure(context, 403, `directory index of "${path}" is forbidden`);
}

const NAME_WIDTH = 50;

function listFolder({ files, uri, version, scope }: NginxRequest, path: string): NginxResponse {
  checkStep(scope, "listing");
  const title = escapeHtml(uri);
  const names = files.names(path).filter((name) => !name.startsWith("."));
  const isFolder = (name: string): boolean => files.kind(`${path}/${name}`) === "directory";
  const entries = [...names.filter(isFolder).map((name) => `${name}/`), ...names.filter((name) => !isFolder(name))];
  const lines = entries.map((name) => {
    const entry = `${path}/${name}`;
    const { modified, size } = files.kind(entry) ? files.stat(entry) : files.lstat(entry);
    const label = name.length > NAME_WIDTH ? `${name.slice(0, NAME_WIDTH - 3)}..>` : name;
    const link = `<a href="${name.replace(/[^\w./~-]+/g, percentEncode)}">${escapeHtml(label)}</a>`;
    const padding = "".padEnd(NAME_WIDTH - Buffer.byteLength(label));
    const time = accessTime(modified).slice(0, 17).replaceAll("/", "-").replace(":", " ");
    return `${link}${padding} ${time} ${(name.endsWith("/") ? "-" : String(size)).padStart(19)}\r\n`;
  });
  const head = `<html>\r\n<head><title>Index of ${title}</title></head>\r\n${bodyTagOf(version)}\r\n<h1>Index of ${title}</h1><hr><pre>`;
  const body = `${head}<a href="../">../</a>\r\n${lines.join("")}</pre><hr></body>\r\n</html>\r\n`;
  return { status: 200, headers: { "Content-Type": "text/html" }, body, isChunked: true };
}
