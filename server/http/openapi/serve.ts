import type { FastifyReply, FastifyRequest } from "fastify";
import { forEachYielding } from "../../cooperative-tasks.js";
import { parseAccept } from "../accept.js";
import type { NonResourceRequest } from "../non-resource-request.js";
import type { OpenApiDocuments } from "./documents.js";
import type { RenderedDocument } from "./rendered.js";

interface OpenApiFormat {
  readonly subtypes: readonly string[];
  readonly contentType: string;
  bytes(document: RenderedDocument): Buffer;
}

const JSON_FORMAT: OpenApiFormat = {
  subtypes: ["json"],
  contentType: "application/json",
  bytes: (document) => document.json,
};
const protobufFormat = (version: "v2" | "v3"): OpenApiFormat => ({
  // The second subtype is not a valid media type, but old clients still request it.
  subtypes: [
    `com.github.proto-openapi.spec.${version}.v1.0+protobuf`,
    `com.github.proto-openapi.spec.${version}@v1.0+protobuf`,
  ],
  contentType: `application/com.github.proto-openapi.spec.${version}.v1.0+protobuf`,
  bytes: (document) => document.protobuf(),
});
const V2_FORMATS = [JSON_FORMAT, protobufFormat("v2")];
const V3_FORMATS = [JSON_FORMAT, protobufFormat("v3")];

/**
 * The format that best matches the Accept header. Source: kube-openapi pkg/handler and pkg/handler3, which both use
 * goautoneg.
 */
function negotiateFormat(accept: string | undefined, formats: readonly OpenApiFormat[]): OpenApiFormat | undefined {
  const clauses = parseAccept(accept || "*/*");
  for (const { type, subtype } of clauses) {
    if (type !== "application" && type !== "*") continue;
    const format = formats.find(({ subtypes }) => subtype === "*" || subtypes.includes(subtype));
    if (format) return format;
  }
  return undefined;
}

/** Serves `/openapi/v2`, the only OpenAPI document that upstream compresses (kube-openapi pkg/handler, gziphandler). */
export async function serveV2(
  loadDocument: () => Promise<RenderedDocument>,
  { request, reply }: NonResourceRequest,
): Promise<void> {
  const shouldCompress = request.method !== "HEAD" && /\bgzip\b/.test(request.headers["accept-encoding"] ?? "");
  reply.header("vary", "Accept-Encoding, Accept");
  const format = negotiateFormat(request.headers.accept, V2_FORMATS);
  if (!format) {
    sendEmpty(reply, 406);
    return;
  }
  const document = await loadDocument();
  reply.header("etag", `"${document.hash}"`);
  let body = format.bytes(document);
  if (shouldCompress) {
    reply.header("content-encoding", "gzip");
    body = await document.gzip(body);
  }
  sendContent(reply, format.contentType, document.lastModified, body, document.hash);
}

/**
 * Serves `/openapi/v3`, the index of all documents. `aggregatedUrls` has the URLs of the documents of aggregated APIs,
 * by name. The body is JSON, but is sent as text/plain to match upstream.
 */
export async function serveIndex(
  documents: OpenApiDocuments,
  aggregatedUrls: ReadonlyMap<string, string>,
  { request, reply }: NonResourceRequest,
): Promise<void> {
  const paths: Record<string, { readonly serverRelativeURL: string }> = {};
  const names =
    aggregatedUrls.size > 0 ? [...new Set([...documents.names, ...aggregatedUrls.keys()])].sort() : documents.names;
  // This may render the documents of built-in groups, and hash hundreds of CRDs.
  await forEachYielding(names, (name) => {
    const local = documents.v3(name);
    paths[name] = { serverRelativeURL: local ? urlOf(name, local) : (aggregatedUrls.get(name) as string) };
  });
  // Upstream answers 304 within the second of the client's copy, so `kubectl explain` can miss a CRD that has just changed.
  delete request.headers["if-modified-since"];
  sendContent(reply, "text/plain; charset=utf-8", new Date(), Buffer.from(JSON.stringify({ paths })));
}

const urlOf = (name: string, document: RenderedDocument): string => `/openapi/v3/${name}?hash=${document.hash}`;

/**
 * Serves `/openapi/v3/<name>`. Source: kube-openapi handler3 HandleGroupVersion behind kube-aggregator's
 * handleGroupVersion.
 */
export function serveV3(
  documents: OpenApiDocuments,
  name: string,
  { request, reply, query }: NonResourceRequest,
  isLean = false,
): void {
  const document = isLean ? documents.leanV3(name) : documents.v3(name);
  if (!document) {
    sendEmpty(reply, 404);
    return;
  }

  reply.header("vary", "Accept");
  const format = negotiateFormat(request.headers.accept, V3_FORMATS);
  if (!format) {
    sendEmpty(reply, 406);
    return;
  }
  reply.header("etag", `"${document.hash}"`);

  // A URL with the current hash may be cached for a year. A URL with an outdated hash redirects to the current one.
  const hash = query.get("hash");
  if (hash) {
    if (hash !== document.hash) {
      reply.header("content-type", format.contentType).header("location", urlOf(name, document));
      sendEmpty(reply, 301);
      return;
    }
    const expires = new Date();
    expires.setUTCFullYear(expires.getUTCFullYear() + 1);
    reply.header("cache-control", "public, immutable").header("expires", expires.toUTCString().replace("GMT", "UTC"));
  }
  sendContent(reply, format.contentType, document.lastModified, format.bytes(document), document.hash);
}

function sendEmpty(reply: FastifyReply, code: number): void {
  reply.code(code).header("content-length", "0").send();
}

/** Whether the conditional headers of a request show that the client already has the current document. */
function isNotModified({ headers }: FastifyRequest, modified: Date, hash: string | undefined): boolean {
  const ifNoneMatch = headers["if-none-match"];
  if (ifNoneMatch !== undefined) {
    if (hash === undefined) return false;
    // Ignore the prefix `W/`, which marks a weak ETag.
    const etags = ifNoneMatch.split(",").map((tag) => tag.trim().replace(/^W\//, ""));
    return etags.includes(`"${hash}"`) || etags.includes("*");
  }

  const ifModifiedSince = headers["if-modified-since"];
  if (ifModifiedSince === undefined) return false;
  // HTTP dates have a resolution of one second.
  return Math.floor(modified.getTime() / 1000) * 1000 <= Date.parse(ifModifiedSince);
}

/** Parses a Range header such as `bytes=100-199` or `bytes=100-`. Both bounds of the result are inclusive. */
function parseByteRange(header: string, bodyLength: number): { from: number; to: number } | undefined {
  const match = /^bytes=(\d+)-(\d*)$/.exec(header);
  if (!match) return undefined;
  const [, firstByte, lastByte] = match;
  const from = Number(firstByte);
  if (from >= bodyLength) return undefined;
  return { from, to: lastByte ? Math.min(Number(lastByte), bodyLength - 1) : bodyLength - 1 };
}

/** Imitates Go's http.ServeContent: Last-Modified, conditional requests and a single byte range. */
function sendContent(reply: FastifyReply, type: string, modified: Date, body: Buffer, hash?: string): void {
  const { request } = reply;
  reply.header("last-modified", modified.toUTCString()).header("accept-ranges", "bytes");
  if (isNotModified(request, modified, hash) && (request.method === "GET" || request.method === "HEAD")) {
    reply.code(304).send();
    return;
  }

  reply.code(200).header("content-type", type);
  const range = request.method === "GET" ? parseByteRange(request.headers.range ?? "", body.length) : undefined;
  if (range) {
    const { from, to } = range;
    reply.code(206).header("content-range", `bytes ${from}-${to}/${body.length}`);
    reply.header("content-length", String(to - from + 1)).send(body.subarray(from, to + 1));
    return;
  }
  reply.header("content-length", String(body.length)).send(request.method === "HEAD" ? undefined : body);
}
