/** The files of the page, which are public. */
import { readdirSync, readFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import path from "node:path";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { loadOnce } from "../../server/codec/lazy.js";

const FOLDER = new URL("../../dist/ui/", import.meta.url);
const TYPES: Readonly<Record<string, string>> = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css" };

interface PageFile {
  readonly type: string;
  readonly plain: Buffer;
  readonly gzipped: () => Buffer | Promise<Buffer>;
}

let files: ReadonlyMap<string, PageFile> | undefined;

function readAll(): ReadonlyMap<string, PageFile> {
  const all = new Map<string, PageFile>();
  for (const name of readdirSync(FOLDER)) {
    const plain = readFileSync(new URL(name, FOLDER));
    const type = `${TYPES[path.extname(name)]}; charset=utf-8`;
    all.set(name === "index.html" ? "/" : `/${name}`, { type, plain, gzipped: loadOnce(() => promisify(gzip)(plain)) });
  }
  return all;
}

export function fileAt(pathname: string): PageFile | undefined {
  files ??= readAll();
  return files.get(pathname);
}

/** Sends the compressed file to browsers that accept it, for slow networks. */
export async function sendFile(
  { type, plain, gzipped }: PageFile,
  { headers }: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const acceptsGzip = /\bgzip\b/.test(String(headers["accept-encoding"]));
  response
    .writeHead(200, {
      "content-type": type,
      vary: "accept-encoding",
      ...(acceptsGzip ? { "content-encoding": "gzip" } : {}),
    })
    .end(acceptsGzip ? await gzipped() : plain);
}
