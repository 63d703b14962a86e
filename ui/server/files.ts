/** The web UI's static files, which are public. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { loadOnce } from "../../server/codec/lazy.js";

const FOLDER = new URL("../../dist/ui/", import.meta.url);
const TYPES: Readonly<Record<string, string>> = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css" };

/** Adds a route for each file. Browsers that accept gzip get it compressed, which helps on slow networks. */
export function addFileRoutes(app: FastifyInstance): void {
  // The files do not exist if mockube runs from unbuilt source, or was bundled into a user's application. The server's
  // other routes must still work in that case.
  if (!existsSync(FOLDER)) {
    app.get("/", () => Promise.reject(new Error("the web UI's files are missing from this installation")));
    return;
  }
  for (const name of readdirSync(FOLDER)) {
    const content = readFileSync(new URL(name, FOLDER));
    const gzipped = loadOnce(() => promisify(gzip)(content));
    const send = async ({ headers }: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> => {
      reply.type(`${TYPES[path.extname(name)]}; charset=utf-8`).header("vary", "accept-encoding");
      if (!/\bgzip\b/.test(String(headers["accept-encoding"]))) return reply.send(content);
      return reply.header("content-encoding", "gzip").send(await gzipped());
    };
    // Respond from the `onRequest` hook, so that the request body of an unauthenticated client is never buffered.
    app.all(name === "index.html" ? "/" : `/${name}`, { onRequest: send }, send);
  }
}
