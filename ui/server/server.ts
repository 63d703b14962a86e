/** The web UI's HTTP server. Static files are public; everything else needs a token. */
import { createHash } from "node:crypto";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { urlHost } from "../../cluster/identity/certificate-names.js";
import { assertNoListener } from "../../host/ports/host-ports.js";
import { holdIpv6Loopback } from "../../host/ports/ipv6-loopback.js";
import { describeError } from "../../host/user-error.js";
import { loadOnce } from "../../server/codec/lazy.js";
import { splitRunToken } from "../protocol/course-tokens.js";
import type { PageSite, SiteFinder } from "./site.js";
import { acceptSockets } from "./sockets.js";

export interface PageServer {
  readonly port: number;
  /** Returns a site's URL. The token is in the fragment, which browsers do not send to servers. */
  urlFor(token: string): string;
  close(): void;
}

/**
 * Security headers that stop other sites from embedding or reading the page, and the page from loading external
 * content.
 */
const HEADERS = {
  "content-security-policy":
    // Inline styles are allowed because the terminal creates them.
    "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  "cross-origin-resource-policy": "same-origin",
  "cross-origin-opener-policy": "same-origin",
  // Avoid no-referrer, which can make browsers hide the Origin even from our own server.
  "referrer-policy": "same-origin",
  "x-content-type-options": "nosniff",
  "cache-control": "no-store",
};

/**
 * Creates a lookup from token to site. Tokens are compared by digest, to prevent timing attacks. A token of
 * `tokenForRun` is valid only while its run lasts.
 */
export function createSiteLookup(
  tokens: readonly (readonly [token: string, site: () => PageSite])[],
): (token: string) => PageSite | undefined {
  const digest = (token: string): string => createHash("sha256").update(token).digest("base64");
  const sites = new Map(tokens.map(([token, site]) => [digest(token), site]));
  return (text) => {
    const { token, run } = splitRunToken(text);
    const site = sites.get(digest(token))?.();
    return run === undefined || run === site?.run ? site : undefined;
  };
}

/** Starts the server. Throws if the port cannot be opened. */
export async function startPageServer(
  host: string,
  port: number,
  siteOf: SiteFinder,
  publicUrl?: URL,
): Promise<PageServer> {
  await assertNoListener(host, port);
  const hosts = { host, publicUrl };
  // Load the routes and static files at the first request, because the web UI of most clusters is never opened.
  const loadApp = loadOnce(async () => (await import("./routes.js")).createRequestListener(hosts, siteOf));
  const server = createServer(async (request, response) => {
    for (const [name, value] of Object.entries(HEADERS)) response.setHeader(name, value);
    // Otherwise nginx would hold back the streams of changes and logs.
    if (publicUrl) response.setHeader("x-accel-buffering", "no");
    try {
      const handleRequest = await loadApp();
      handleRequest(request, response);
    } catch (error) {
      response
        .writeHead(500, { "content-type": "application/json" })
        .end(JSON.stringify({ message: describeError(error) }));
    }
  });
  const endSockets = acceptSockets(server, hosts, siteOf);
  await new Promise<void>((resolve, reject) => server.once("error", reject).listen({ host, port }, resolve));
  const ipv6 = await holdIpv6Loopback(server, host, port);
  const { port: boundPort } = server.address() as AddressInfo;
  return {
    port: boundPort,
    urlFor: (token) => `http://${urlHost(host)}:${boundPort}/#${token}`,
    close() {
      server.close();
      ipv6?.close();
      endSockets();
      server.closeAllConnections();
    },
  };
}
