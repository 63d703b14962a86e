import { once } from "node:events";
import { createServer, type Server, type ServerResponse } from "node:http";
import { isIP } from "node:net";
import { isLoopbackHost } from "../../api/machinery/addresses.js";
import { assertNoListener } from "../../host/ports/host-ports.js";
import { holdIpv6Loopback, type LoopbackListener } from "../../host/ports/ipv6-loopback.js";
import { CorefileError } from "../corefile/directive.js";
import type { DnsPlugin } from "./plugin.js";

/** The address where a plugin serves HTTP, always on loopback. */
export interface WebAddress {
  readonly host: string;
  readonly port: number;
}

interface PluginPage {
  readonly path: string;
  /** The Content-Type. Defaults to plain text. */
  readonly type?: string;
  respond(): { readonly code?: number; readonly text: string };
}

const MAX_PORT = 65_535;
const TIMEOUT_MS = 5000;

/**
 * Reads `:8080`, `127.0.0.1:8080` or `[::1]:8080`, like Go's net.SplitHostPort. The default host is 127.0.0.1. Throws
 * CorefileError.
 */
export function parseWebAddress(text: string, line: number): WebAddress {
  const fail = (why: string): CorefileError => new CorefileError(line, `address ${text}: ${why}`);
  const [, bracketed, bareHost, digits] = /^(?:\[([^\]]*)\]|([^:[\]]*)):([^:]*)$/.exec(text) ?? [];
  if (digits === undefined) throw fail(text.includes(":") ? "too many colons in address" : "missing port in address");
  const hostname = bracketed ?? bareHost;
  const host = hostname === "" || hostname === "localhost" ? "127.0.0.1" : hostname;
  if (!/^\d+$/.test(digits) || Number(digits) > MAX_PORT) throw fail("invalid port");
  if (!isIP(host) || !isLoopbackHost(host)) throw fail("only loopback addresses are listened on here");
  return { host, port: Number(digits) };
}

interface PluginWebServer {
  readonly server: Server;
  readonly pages: PluginPage[];
  readonly ipv6?: LoopbackListener | undefined;
}

/**
 * The running HTTP servers, by cluster and address. Plugins that use the same address share a server, even across
 * server blocks.
 */
const serversByOwner = new WeakMap<object, Map<string, PluginWebServer>>();

function servePage({ pages }: PluginWebServer, url: string, response: ServerResponse): void {
  const pathWithoutQuery = url.replace(/\?.*/s, "");
  const page = pages.find(({ path }) => path === pathWithoutQuery);
  const { code = 200, text } = page?.respond() ?? { code: 404, text: "404 page not found\n" };
  response.writeHead(code, { "content-type": page?.type ?? "text/plain; charset=utf-8" }).end(text);
}

async function startWebServer(host: string, port: number): Promise<PluginWebServer> {
  await assertNoListener(host, port);
  const pages: PluginPage[] = [];
  const server = createServer({ requestTimeout: TIMEOUT_MS, keepAliveTimeout: TIMEOUT_MS });
  const shared = { server, pages };
  server.on("request", (request, response) => servePage(shared, request.url ?? "/", response));
  server.listen(port, host);
  await once(server, "listening");
  return { ...shared, ipv6: await holdIpv6Loopback(server, host, port) };
}

/**
 * A plugin that serves an HTTP endpoint and passes all queries on. Only plugins with the same `owner` (a cluster) can
 * share an address. `start` throws if the port cannot be opened.
 */
export function pagePlugin(name: string, owner: object, { host, port }: WebAddress, page: PluginPage): DnsPlugin {
  const key = `${host} ${port}`;
  return {
    name,
    serve: (request, next) => next(request),
    bindsPort: true,
    async start() {
      const servers = serversByOwner.getOrInsertComputed(owner, () => new Map());
      const shared = servers.get(key) ?? (await startWebServer(host, port));
      servers.set(key, shared);
      shared.pages.push(page);
    },
    async stop() {
      const servers = serversByOwner.get(owner);
      const shared = servers?.get(key);
      const index = shared?.pages.indexOf(page) ?? -1;
      if (!shared || index < 0) return;
      shared.pages.splice(index, 1);
      if (shared.pages.length > 0) return;
      servers?.delete(key);
      shared.ipv6?.close();
      await new Promise((resolve) => {
        shared.server.close(resolve);
        shared.server.closeAllConnections();
      });
    },
  };
}
