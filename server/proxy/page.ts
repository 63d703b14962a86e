/**
 * Rewrites the links in proxied HTML pages, so that they also go through the proxy. Source: apimachinery
 * pkg/util/proxy, Transport.rewriteResponse.
 */
import type { Readable } from "node:stream";
import { promisify } from "node:util";
import { deflateRaw, gunzip, gzip, inflateRaw } from "node:zlib";
import { rewritePage } from "./html.js";
import { type ProxyOrigin, rewriteUrl } from "./links.js";

/** Larger HTML pages are not rewritten, because rewriting buffers the entire page. */
const MAX_BYTES = 8 * 1024 * 1024;
const DECOMPRESSION_LIMIT = { maxOutputLength: MAX_BYTES };

type Codec = (bytes: Buffer) => Promise<Buffer>;
const identity: Codec = async (bytes) => bytes;
/** The codecs by Content-Encoding. */
const CODECS: Readonly<Record<string, readonly [decode: Codec, encode: Codec]>> = {
  "": [identity, identity],
  gzip: [(bytes) => promisify(gunzip)(bytes, DECOMPRESSION_LIMIT), promisify<Buffer, Buffer>(gzip)],
  deflate: [(bytes) => promisify(inflateRaw)(bytes, DECOMPRESSION_LIMIT), promisify<Buffer, Buffer>(deflateRaw)],
};

/** Whether a string that holds one byte per character is valid UTF-8. */
function isUtf8(text: string): boolean {
  const bytes = Buffer.from(text, "latin1");
  const reencoded = Buffer.from(bytes.toString("utf8"));
  return bytes.equals(reencoded);
}

/** Returns a URL rewriter that treats each character as a byte, so that any page encoding is preserved. */
function createLinkRewriter(origin: ProxyOrigin): (url: string) => string {
  return (url) => {
    // biome-ignore lint/suspicious/noControlCharactersInRegex: the range covers all of ASCII
    const isAscii = /^[\x00-\x7f]*$/.test(url);
    if (!isAscii && !isUtf8(url)) return url;
    const link = rewriteUrl(isAscii ? url : Buffer.from(url, "latin1").toString("utf8"), origin);
    return typeof link === "string" ? Buffer.from(link).toString("latin1") : url;
  };
}

export const canRewrite = (type: string, encoding: string): boolean =>
  type.split(";")[0]?.trim() === "text/html" && Object.hasOwn(CODECS, encoding);

async function rewriteEncodedPage(page: Buffer, encoding: string, origin: ProxyOrigin): Promise<Buffer> {
  const [decode, encode] = CODECS[encoding];
  const decoded = await decode(page).catch(() => undefined);
  if (!decoded) return page;
  const rewritten = rewritePage(decoded.toString("latin1"), createLinkRewriter(origin));
  return encode(Buffer.from(rewritten, "latin1"));
}

/** Rewrites the links in a response body. Check `canRewrite` first. */
export async function* rewriteBody(body: Readable, encoding: string, origin: ProxyOrigin): AsyncGenerator<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of body as AsyncIterable<Buffer>) {
    size += chunk.length;
    // Once the page exceeds the limit, flush what was buffered and pass the rest through unchanged.
    if (size <= MAX_BYTES) chunks.push(chunk);
    else yield* [...chunks.splice(0), chunk];
  }
  if (size <= MAX_BYTES) yield rewriteEncodedPage(Buffer.concat(chunks), encoding, origin);
}
