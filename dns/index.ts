import { readFile } from "node:fs/promises";
import path from "node:path";
import type { DnsAnswer } from "../api/dns-wire/records.js";
import type { GrpcTls } from "../api/grpc/server.js";
import { decodeText } from "../api/kinds/text.js";
import type { Informers } from "../client/client.js";
import type { Clock, Logger } from "../client/component/types.js";
import { type ClusterNames, judgeClusterNames } from "./corefile/cluster-names.js";
import { clusterZonesBlock, defaultCorefile, domainOfDefaultCorefile, forwardBlock } from "./corefile/default.js";
import { CorefileError, type ServerBlock } from "./corefile/directive.js";
import { parseCorefile } from "./corefile/parse.js";
import { DEFAULT_CLUSTER_DOMAIN } from "./domain.js";
import { createMetrics } from "./metrics.js";
import { ClusterZone, type PodsMode } from "./plugins/kubernetes/zone.js";
import { type DnsHandler, mapAnswer, type Print, type SetupContext } from "./plugins/plugin.js";
import type { PodDnsOptions, PodDnsServer } from "./pod-server.js";
import { toPodAnswer } from "./server/blocks.js";
import { createExchange, type DnsExchange } from "./server/exchange.js";
import { type NameFaults, withFaults } from "./server/faults.js";
import { CorefileServer } from "./server/server.js";
import { type ReturningPods, watchCluster, watchCorefile } from "./watch.js";

export interface DnsResponder {
  /** The port for UDP and TCP, or 0 if no sockets are open. */
  readonly port: number;
  /** The ports of the additional responders, by `pods` mode. */
  readonly extraPorts: Readonly<Partial<Record<PodsMode, number>>>;
  /** The port for DNS over gRPC, if it is on. */
  readonly grpcPort: number | undefined;
  /** The cluster's DNS records. */
  readonly zone: ClusterZone;
  /** Resolves a query as if a client had sent it. */
  readonly resolve: DnsHandler;
  /** Handles wire-format messages directly, bypassing the sockets. */
  readonly exchange: DnsExchange;
  /** The same for pods, to which a name outside the cluster that nothing forwards does not exist. */
  readonly podExchange: DnsExchange;
  readonly metrics: { text(): string };
  /** Why the Corefile in the ConfigMap was rejected, if it was. */
  corefileError(): string | undefined;
  /** Whether the Corefile that is in use answers for the cluster domain. */
  clusterNames(): ClusterNames;
  /** Creates a server for a pod that runs CoreDNS with a Corefile of its own. Throws CorefileError. */
  createPodServer(options: PodDnsOptions): Promise<PodDnsServer>;
  stop(): Promise<void>;
}

interface DnsOptions {
  readonly informers: Informers;
  /** The clock for the SOA serial, which is the time of the last change. */
  readonly clock: Clock;
  /** The cluster domain of the default Corefile. */
  readonly domain?: string;
  readonly host: string;
  /**
   * 0 picks a port that is free for both UDP and TCP. False opens no sockets, so only pods in this process can query.
   */
  readonly port: number | false;
  readonly log: Logger;
  /** Receives the output of the `log` and `errors` plugins. Default: the logger. */
  readonly print?: Print;
  /** Returns a random number in [0, 1). It is used to shuffle the addresses in an answer. */
  readonly random: () => number;
  /**
   * The path of a Corefile. If it uses the `reload` plugin, the file is polled for changes. Without a path, the
   * Corefile in the `coredns` ConfigMap is used, or else the default Corefile.
   */
  readonly corefile?: string;
  /** Whether the Corefile of the ConfigMap may use files, ports and the network of this machine. Default true. */
  readonly allowsHostAccess?: boolean;
  /** Overrides the Corefile's `pods` mode. */
  readonly pods?: PodsMode;
  /**
   * The DNS servers that resolve names outside the cluster, written like the arguments of `forward`. They are used only
   * if the Corefile does not handle those names itself.
   */
  readonly upstream?: string;
  /** Ports for additional responders, each with a different `pods` mode. */
  readonly extra?: Readonly<Partial<Record<PodsMode, number>>>;
  /** Called when the ConfigMap's Corefile is rejected, and without a message when it is then corrected or removed. */
  readonly onCorefileError?: (message: string | undefined) => void;
  readonly returningPods?: ReturningPods | undefined;
  /** Injected faults. */
  readonly faults?: NameFaults;
  /**
   * Defers reading Services until this promise resolves or the first query arrives, for large clusters. By default they
   * are read at startup.
   */
  readonly deferSyncUntil?: Promise<void> | undefined;
  /** Also serves DNS over gRPC on this port (0: any free port), without encryption if `tls` is absent. */
  readonly grpc?: { readonly port: number; readonly tls?: GrpcTls };
}

/** The value of the `server` label in metrics. It always shows port 53, whichever port is actually used. */
const SERVER_LABEL = "dns://:53";

/** Functions that undo the steps of the startup. They run in reverse order. */
type DnsCleanups = (() => unknown)[];

interface DnsServerSet {
  readonly main: CorefileServer;
  /** Each of these runs the same Corefile with another `pods` mode of the `kubernetes` plugin. */
  readonly extra: ReadonlyMap<PodsMode, CorefileServer>;
  corefileError(): string | undefined;
  clusterNames(): ClusterNames;
}

/**
 * Starts the cluster's DNS server on UDP and TCP, and resolves when it is ready. Throws, leaving nothing running, if
 * the `corefile` file is invalid or a port cannot be opened. An invalid ConfigMap is reported, and the default is
 * used.
 */
export async function startDns(options: DnsOptions): Promise<DnsResponder> {
  const cleanups: DnsCleanups = [];
  const stop = async (): Promise<void> => {
    for (const cleanup of cleanups.reverse().splice(0)) await cleanup();
  };
  try {
    return { ...(await startResponder(options, cleanups)), stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function startResponder(options: DnsOptions, cleanups: DnsCleanups): Promise<Omit<DnsResponder, "stop">> {
  const { informers, clock, host, log, random } = options;
  const zone = new ClusterZone(() => clock.now());
  const clusterWatch = watchCluster(zone, informers, options.returningPods);
  cleanups.push(() => clusterWatch.stop());
  if (options.deferSyncUntil) void options.deferSyncUntil.then(clusterWatch.begin);
  else clusterWatch.begin();
  /** Returns the zone, first loading the cluster's Services if that was deferred. */
  const syncedZone = (): ClusterZone => {
    clusterWatch.begin();
    return zone;
  };

  const folder = options.corefile ? path.dirname(path.resolve(options.corefile)) : process.cwd();
  const metrics = createMetrics();
  const print = options.print ?? printToLogger(log);
  const serverContext = {
    clusterZone: zone,
    clock,
    random,
    log,
    print,
    metrics,
    serverLabel: SERVER_LABEL,
    folder,
    watchPods: () => clusterWatch.watchPods(),
  };
  const servers = await startServers(options, serverContext, cleanups);

  const forPods = (answer: DnsAnswer, name: string): DnsAnswer =>
    toPodAnswer(answer, name, options.domain ?? DEFAULT_CLUSTER_DOMAIN);
  const createServerExchange = (instance: CorefileServer, adapt?: typeof forPods): DnsExchange => {
    const exchange = createExchange({
      blocks: () => instance.blocks,
      generation: () => syncedZone().generation,
      metrics,
      serverLabel: SERVER_LABEL,
      random,
      adapt,
    });
    return options.faults ? withFaults(exchange, options.faults) : exchange;
  };
  /** Resolves to the port that was opened. */
  const openSockets = async (instance: CorefileServer, port: number): Promise<number> => {
    // Imported lazily, so that the socket code is loaded only if the cluster opens a DNS port.
    const { listen } = await import("./transports/responder.js");
    const sockets = await listen(host, port, createServerExchange(instance));
    cleanups.push(() => sockets.stop());
    return sockets.port;
  };
  const openGrpc = async ({ port, tls }: NonNullable<DnsOptions["grpc"]>): Promise<number> => {
    const { listenGrpcDns } = await import("./transports/grpc.js");
    const exchange = createServerExchange(servers.main);
    const sockets = await listenGrpcDns({ host, port, tls, exchange, isServing: () => syncedZone().synced });
    cleanups.push(() => sockets.stop());
    return sockets.port;
  };

  const port = options.port === false ? 0 : await openSockets(servers.main, options.port);
  const extraPorts: Partial<Record<PodsMode, number>> = {};
  for (const [pods, instance] of servers.extra)
    extraPorts[pods] = await openSockets(instance, options.extra?.[pods] ?? 0);
  const grpcPort = options.grpc && (await openGrpc(options.grpc));

  const ask: DnsHandler = (request) => {
    clusterWatch.begin();
    return servers.main.blocks.resolve(request);
  };
  const createPodServer: DnsResponder["createPodServer"] = async (pod) =>
    (await import("./pod-server.js")).createPodServer(pod, {
      ...serverContext,
      clusterZone: syncedZone(),
      domain: options.domain ?? DEFAULT_CLUSTER_DOMAIN,
      resolve: (request) => mapAnswer(ask(request), (answer) => forPods(answer, request.name)),
    });
  return {
    port,
    extraPorts,
    grpcPort,
    zone,
    resolve: ask,
    exchange: createServerExchange(servers.main),
    podExchange: createServerExchange(servers.main, forPods),
    metrics,
    createPodServer,
    corefileError: servers.corefileError,
    clusterNames: servers.clusterNames,
  };
}

/** Creates the servers, and keeps them configured with the current Corefile. */
async function startServers(
  options: DnsOptions,
  context: Omit<SetupContext, "block" | "resolve" | "podsMode">,
  cleanups: DnsCleanups,
): Promise<DnsServerSet> {
  const sandboxedPlugins = isSandboxed(options)
    ? (await import("./plugins/sandboxed.js")).SANDBOXED_PLUGINS
    : undefined;
  const servers: CorefileServer[] = [];
  const addServer = (podsMode: PodsMode | undefined, { isSecondary }: { isSecondary: boolean }): CorefileServer => {
    const server = new CorefileServer({ ...context, podsMode }, isSecondary, sandboxedPlugins);
    servers.push(server);
    cleanups.push(() => server.stop());
    return server;
  };
  const main = addServer(options.pods, { isSecondary: false });
  const extraModes = Object.keys(options.extra ?? {}) as PodsMode[];
  const extra = new Map(extraModes.map((pods) => [pods, addServer(pods, { isSecondary: true })]));

  let appliedBlocks: readonly ServerBlock[] = [];
  const applyBlocks = async (blocks: readonly ServerBlock[], file?: string): Promise<void> => {
    for (const instance of servers) await instance.applyBlocks(blocks, file);
    appliedBlocks = blocks;
  };
  let corefileError: string | undefined;
  const setError = (message: string | undefined): void => {
    if (message !== undefined || corefileError !== undefined) options.onCorefileError?.(message);
    corefileError = message;
  };
  cleanups.push(await applyAndWatchCorefile(options, applyBlocks, setError));
  const clusterNames = (): ClusterNames => judgeClusterNames(appliedBlocks, options.domain ?? DEFAULT_CLUSTER_DOMAIN);
  return { main, extra, corefileError: () => corefileError, clusterNames };
}

/** Whether plugins are denied access to the host. A Corefile given as a path is always trusted. */
const isSandboxed = ({ allowsHostAccess, corefile }: DnsOptions): boolean =>
  allowsHostAccess === false && corefile === undefined;

const printToLogger =
  (log: Logger): Print =>
  (level, line) =>
    log[level === "warning" ? "warn" : level]({}, line);

/** Builds the `forward` server block for the `upstream` option. Throws if the option is invalid. */
async function upstreamBlocks(upstream: string): Promise<readonly ServerBlock[]> {
  const blocks = parseCorefile(forwardBlock(upstream));
  const { parseForwardOptions } = await import("./plugins/forward/options.js");
  const [directive] = blocks.flatMap(({ directives }) => directives.filter(({ name }) => name === "forward"));
  try {
    // The options are parsed only to validate them.
    parseForwardOptions(directive, process.cwd());
  } catch (error) {
    throw error instanceof CorefileError ? new Error(`no names can be asked of "${upstream}": ${error.reason}`) : error;
  }
  return blocks;
}

/** Reads a Corefile in UTF-8 or UTF-16. Throws an error with a one-line message for the user. */
async function readCorefile(file: string): Promise<string> {
  try {
    return decodeText(await readFile(file));
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const reasons: Readonly<Record<string, string>> = {
      ENOENT: "there is no such file",
      EISDIR: "it is a folder",
      EACCES: "permission denied",
    };
    throw Object.assign(new Error(`cannot read the Corefile ${file}: ${reasons[code ?? ""] ?? message}`), { code });
  }
}

/**
 * Applies the Corefile at `file`. If it has the `reload` plugin, polls the file for changes on real timers. Returns a
 * function that stops polling.
 */
async function applyAndPollFile(
  file: string,
  parseBlocks: (text: string) => readonly ServerBlock[],
  applyBlocks: (blocks: readonly ServerBlock[], file: string) => Promise<void>,
  report: Print,
): Promise<() => void> {
  let text = await readCorefile(file);
  let blocks = parseBlocks(text);
  await applyBlocks(blocks, file);

  let timer: NodeJS.Timeout | undefined;
  let stopped = false;
  const reload = async (): Promise<void> => {
    try {
      const latest = await readCorefile(file);
      if (latest !== text && !stopped) {
        text = latest;
        const next = parseBlocks(latest);
        await applyBlocks(next, file);
        blocks = next;
        report("info", `${file} is used anew`);
      }
    } catch (error) {
      report("error", `${file} is not used: ${(error as Error).message}`);
    }
    await scheduleReload();
  };
  const scheduleReload = async (): Promise<void> => {
    const { reloadInterval } = await import("./plugins/reload/setup.js");
    const interval = reloadInterval(blocks);
    if (interval === undefined || stopped) return;
    timer = setTimeout(() => void reload(), interval);
    timer.unref();
  };

  await scheduleReload();
  return () => {
    stopped = true;
    clearTimeout(timer);
  };
}

/**
 * Loads the Corefile from a file or the ConfigMap, and applies later changes. An invalid change leaves the last valid
 * Corefile in use. Returns a function that stops watching.
 */
async function applyAndWatchCorefile(
  options: DnsOptions,
  applyBlocks: (blocks: readonly ServerBlock[], file?: string) => Promise<void>,
  setConfigMapError: (message: string | undefined) => void,
): Promise<() => void> {
  const { informers, log, print, corefile, upstream, domain = DEFAULT_CLUSTER_DOMAIN } = options;
  const env = isSandboxed(options) ? {} : process.env;
  const forwardBlocks = upstream === undefined ? [] : await upstreamBlocks(upstream);
  /**
   * Parses a Corefile. If no block finally answers for the root zone, adds one that forwards to the `upstream` option.
   * The unedited default runs as a block for the cluster's zones, which also forwards lookups of external addresses, and
   * gives each zone its own metrics.
   */
  const parseBlocks = (text: string, file?: string): readonly ServerBlock[] => {
    const servedDomain = domainOfDefaultCorefile(text);
    const effectiveText = servedDomain ? clusterZonesBlock(servedDomain, upstream) : text;
    const blocks = parseCorefile(effectiveText, { file, env });
    const hasRootZone = blocks.some(({ zones, passesOn }) => zones.includes("") && !passesOn);
    return hasRootZone ? blocks : [...blocks, ...forwardBlocks];
  };

  const report = print ?? printToLogger(log);
  if (corefile !== undefined)
    return applyAndPollFile(corefile, (text) => parseBlocks(text, corefile), applyBlocks, report);

  const tryApplyCorefile = async (text: string): Promise<boolean> => {
    try {
      await applyBlocks(parseBlocks(text));
      setConfigMapError(undefined);
      return true;
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      setConfigMapError(message);
      report("error", `the Corefile of the ConfigMap kube-system/coredns is not used: ${message}`);
      return false;
    }
  };
  // Apply changes one at a time, in order.
  let pendingChange: Promise<unknown> = Promise.resolve();
  const configMapWatch = watchCorefile(informers, (text) => {
    pendingChange = pendingChange.then<unknown>(() =>
      text === undefined ? setConfigMapError(undefined) : tryApplyCorefile(text),
    );
  });
  const isConfigMapApplied = configMapWatch.text !== undefined && (await tryApplyCorefile(configMapWatch.text));
  if (!isConfigMapApplied) await applyBlocks(parseBlocks(defaultCorefile(domain)));
  return () => configMapWatch.stop();
}
