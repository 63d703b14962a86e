/**
 * Simulates CoreDNS running in a pod with a custom Corefile. It serves the same records as the cluster's DNS, and opens
 * no sockets or files on the host.
 */

import { parseIPSloppy } from "../api/machinery/ip.js";
import type { CorefileDirective } from "./corefile/directive.js";
import { parseCorefile } from "./corefile/parse.js";
import { isInZone, normalizeZone } from "./corefile/zones.js";
import { createMetrics } from "./metrics.js";
import { isClusterName, isOutsideCluster, UNKNOWN_NAME } from "./outside-servers.js";
import {
  type DnsHandler,
  mapAnswer,
  type PluginSetup,
  type Print,
  preventCaching,
  type SetupContext,
} from "./plugins/plugin.js";
import { PLUGINS } from "./plugins/registry.js";
import { hostsSetupFromText, NOOP_PLUGINS } from "./plugins/sandboxed.js";
import { ServerBlockRouter } from "./server/blocks.js";
import { buildBlocks } from "./server/build.js";
import { createExchange, type DnsExchange } from "./server/exchange.js";

/** An HTTP endpoint for probes or metrics. */
interface PodDnsPage {
  readonly port: number;
  readonly path: string;
  text(): string;
}

export interface PodDnsServer {
  readonly exchange: DnsExchange;
  readonly pages: readonly PodDnsPage[];
}

export interface PodDnsOptions {
  readonly corefile: string;
  /** The container's `/etc/hosts`. */
  readonly hosts: string;
  /** Those of the container's `/etc/resolv.conf`. */
  readonly nameServers: readonly string[];
  /** The container's environment variables, which replace `{$NAME}` in the Corefile. */
  readonly env: Readonly<Record<string, string>>;
  readonly print: Print;
}

/** The parts of the cluster's DNS that a pod's server uses. */
export type PodDnsContext = Omit<SetupContext, "block" | "resolve" | "print" | "metrics" | "podsMode"> & {
  readonly resolve: DnsHandler;
  readonly domain: string;
};

/** The HTTP endpoint that each of these plugins serves. */
const PAGES: Readonly<Record<string, { readonly defaultPort: number; readonly path: string }>> = {
  health: { defaultPort: 8080, path: "/health" },
  ready: { defaultPort: 8181, path: "/ready" },
  prometheus: { defaultPort: 9153, path: "/metrics" },
};

/** The port of a directive such as `health :8081`. */
const portOf = ({ args: [address = ""] }: CorefileDirective, defaultPort: number): number =>
  Number(/:(\d+)$/.exec(address)?.[1] ?? defaultPort);

function pageFor(directive: CorefileDirective, metrics: SetupContext["metrics"]): PodDnsPage | undefined {
  const page = PAGES[directive.name];
  if (!page) return undefined;
  const text = (): string => (directive.name === "prometheus" ? metrics.text() : "OK");
  return { port: portOf(directive, page.defaultPort), path: page.path, text };
}

/** Whether a `forward` directive has only servers that lack the cluster's names. */
function leavesCluster({ args: [, ...targets] }: CorefileDirective, nameServers: readonly string[]): boolean {
  const addresses = targets.flatMap((target) =>
    target === "/etc/resolv.conf" ? nameServers : target.replace(/^\w+:\/\//, "").replace(/^([\d.]+):\d+$/, "$1"),
  );
  return addresses.length > 0 && addresses.every((address) => parseIPSloppy(address) && isOutsideCluster(address));
}

/** A `forward` plugin that queries the cluster's DNS instead of a real upstream server. */
const forwarding =
  ({ resolve, domain }: PodDnsContext, nameServers: readonly string[]): PluginSetup =>
  (_directive, _context, directives) => ({
    name: "forward",
    serve(request, next) {
      const directive = directives.find(({ args: [from = "."] }) => isInZone(request.name, normalizeZone(from)));
      if (!directive) return next(request);
      const isUnknown = isClusterName(request.name, domain) && leavesCluster(directive, nameServers);
      return mapAnswer(isUnknown ? UNKNOWN_NAME : resolve(request), preventCaching);
    },
  });

/** Creates the DNS server for a CoreDNS pod. Throws CorefileError if its Corefile is invalid. */
export async function createPodServer(options: PodDnsOptions, context: PodDnsContext): Promise<PodDnsServer> {
  const blocks = parseCorefile(options.corefile, { env: options.env });
  const metrics = createMetrics();

  // health, ready and prometheus open no ports here: `pages` provides their endpoints.
  const registry = {
    ...PLUGINS,
    ...NOOP_PLUGINS,
    hosts: async () => hostsSetupFromText(options.hosts),
    forward: async () => forwarding(context, options.nameServers),
  };
  const setupContext = {
    ...context,
    print: options.print,
    metrics,
    podsMode: undefined,
    resolve: ((request) => runningBlocks.resolve(request)) as DnsHandler,
  };
  const builtBlocks = await buildBlocks(blocks, setupContext, { registry });
  const runningBlocks = new ServerBlockRouter(builtBlocks);
  for (const { plugins } of builtBlocks) {
    for (const plugin of plugins) await plugin.start?.();
  }

  const pages = blocks
    .flatMap(({ directives }) => directives)
    .flatMap((directive) => pageFor(directive, metrics) ?? []);
  const exchange = createExchange({
    blocks: () => runningBlocks,
    generation: () => context.clusterZone.generation,
    metrics,
    serverLabel: context.serverLabel,
    random: context.random,
  });
  return { exchange, pages };
}
