/** The web UI's HTTP server. Static files are public; everything else needs a token. */
import { createHash } from "node:crypto";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { describeError, UserError } from "../../client/user-error.js";
import { urlHost } from "../../cluster/identity/certificate-names.js";
import type { Cluster } from "../../cluster/index.js";
import { ApiError } from "../../server/errors.js";
import type { ControlRoutes } from "../../server/http/control.js";
import { fileAt, sendFile } from "./files.js";
import { isAllowedHost, isCrossOrigin } from "./hosts.js";
import { acceptSockets } from "./sockets.js";
import type { Terminals } from "./terminal.js";

/** The resources that one token gives access to. */
export interface PageSite {
  /** The routes by method and path, such as `GET film`. */
  readonly routes: ControlRoutes;
  /** The cluster whose /api, /apis and /mockube can be read. */
  readonly cluster?: Pick<Cluster, "app" | "token">;
  readonly terminals?: Terminals;
}

/** Finds the site for a token. `address` is the client's IP address. */
export type SiteFinder = (token: string, address: string) => PageSite | undefined;

export interface PageServer {
  readonly port: number;
  /** The URL that opens the site. The token is behind the #, which browsers do not send to servers. */
  link(token: string): string;
  close(): void;
}

/** These headers stop other sites from embedding or reading the page, and the page from loading anything of theirs. */
const HEADERS = {
  "content-security-policy":
    // the terminal creates inline styles
    "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  "cross-origin-resource-policy": "same-origin",
  "cross-origin-opener-policy": "same-origin",
  // with no-referrer, a browser may hide the origin from the page's own server, too
  "referrer-policy": "same-origin",
  "x-content-type-options": "nosniff",
  "cache-control": "no-store",
};
const MAX_BODY_BYTES = 64 * 1024;

/**
 * Finds the site that a token opens. Tokens are compared by their digests, so the time that it takes reveals nothing
 * about them.
 */
export function sitesBy(
  tokens: readonly (readonly [token: string, site: () => PageSite])[],
): (token: string) => PageSite | undefined {
  const digest = (token: string): string => createHash("sha256").update(token).digest("base64");
  const sites = new Map(tokens.map(([token, site]) => [digest(token), site]));
  return (shown) => sites.get(digest(shown))?.();
}

function answer(response: ServerResponse, code: number, body: object): void {
  response.writeHead(code, { "content-type": "application/json" }).end(JSON.stringify(body));
}

async function bodyOf(request: IncomingMessage): Promise<Buffer> {
  const pieces: Buffer[] = [];
  let length = 0;
  for await (const piece of request as AsyncIterable<Buffer>) {
    length += piece.length;
    if (length > MAX_BODY_BYTES) throw new UserError("this is too long");
    pieces.push(piece);
  }
  return Buffer.concat(pieces);
}

async function serve(site: PageSite, request: IncomingMessage, response: ServerResponse, url: URL): Promise<void> {
  const { method = "GET" } = request;
  if (/^\/(apis?|mockube)\//.test(url.pathname)) {
    if (!site.cluster || method !== "GET") return answer(response, 405, { message: "the web UI is read-only here" });
    request.headers.authorization = `Bearer ${site.cluster.token}`;
    return site.cluster.app(request, response);
  }
  const name = `${method} ${url.pathname.slice(1)}`;
  if (!Object.hasOwn(site.routes, name)) return answer(response, 404, { message: "there is nothing here" });
  const said = await site.routes[name](url.searchParams, await bodyOf(request));
  if (!(said instanceof Readable)) return answer(response, 200, said);
  response.writeHead(200, { "content-type": "application/x-ndjson" });
  response.on("close", () => said.destroy());
  said.on("error", () => response.destroy()).pipe(response);
}

/** Starts the server. Throws if the port cannot be opened. */
export async function openPages(host: string, port: number, siteOf: SiteFinder): Promise<PageServer> {
  const server = createServer(async (request, response) => {
    for (const [name, value] of Object.entries(HEADERS)) response.setHeader(name, value);
    try {
      const url = new URL(request.url ?? "/", "http://page");
      const file = fileAt(url.pathname);
      if (file) return sendFile(file, request, response);
      const site = siteOf(
        (request.headers.authorization ?? "").replace(/^Bearer */, ""),
        request.socket.remoteAddress ?? "",
      );
      if (!site)
        return answer(response, 401, { message: "this link does not work any more: `mockube ui` opens a new one" });
      if (!isAllowedHost(host, request.headers.host))
        return answer(response, 403, {
          message: "the web UI is not served at this address: `mockube ui` prints its URL",
        });
      if (isCrossOrigin(request)) return answer(response, 403, { message: "cross-origin requests are not allowed" });
      await serve(site, request, response, url);
    } catch (error) {
      if (response.headersSent) response.destroy();
      else if (error instanceof ApiError) answer(response, error.code, error.status);
      else answer(response, error instanceof UserError ? 409 : 500, { message: describeError(error) });
    }
  });
  const endSockets = acceptSockets(server, host, siteOf);
  await new Promise<void>((resolve, reject) => server.once("error", reject).listen({ host, port }, resolve));
  const { port: taken } = server.address() as AddressInfo;
  return {
    port: taken,
    link: (token) => `http://${urlHost(host)}:${taken}/#${token}`,
    close() {
      server.close();
      endSockets();
      server.closeAllConnections();
    },
  };
}
