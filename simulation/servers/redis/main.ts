/** The startup and shutdown of `redis-server`. Log levels are Redis's own marks: `*` is a notice and `#` a warning. */

import type { Duplex } from "node:stream";
import type { Pausable } from "../../../api/machinery/work.js";
import { SystemError } from "../../errors.js";
import { markPlaceholder } from "../../kernel/network/virtual-network.js";
import type { Process, Program } from "../../kernel/program.js";
import { runPausable } from "../../kernel/scheduling/turns.js";
import { isConfigurationKnown, reportServer } from "../../kernel/server-report.js";
import { DEV_NULL } from "../../kernel/streams/descriptor.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { acceptConnections, listenWhile } from "../../lib/net/listener.js";
import { reportDataFolder } from "../database/data-volume.js";
import { type RuntimeFilePlan, withRuntimeFiles } from "../database/runtime-files.js";
import { commandLineKey, keepChanges, loadOnce, reportReplication } from "../kept-settings.js";
import { ClusterBus } from "./cluster/bus.js";
import { RedisConfig, RedisConfigError, UnknownDirectiveError } from "./config.js";
import { createLogger } from "./log.js";
import { migratePinnedAof } from "./pinned-data.js";
import { RedisServer } from "./server.js";
import { shutDown } from "./shutdown.js";
import { loadConfig, RedisStartError } from "./startup.js";

/** Resolves to the exit code once a signal, a command or an error has stopped the server. */
function waitForStop(server: RedisServer): Promise<number> {
  const { process, persistence } = server;
  for (const signal of ["TERM", "INT"] as const)
    process.on(signal, () => {
      if (server.hasStopped) return;
      // Data that is only partly loaded must not be saved.
      if (!persistence.isLoaded) return server.stop(0);
      const line = `${process.pid}:signal-handler (${Math.floor(process.now() / 1000)}) Received SIG${signal} scheduling shutdown...\n`;
      process.descriptors.get(1)?.sink?.write(Buffer.from(line), () => {});
      shutDown(server);
    });
  return new Promise((resolve) => (server.onStop = resolve));
}

/** Opens `tls-port` for TCP probes. TLS is not simulated, so a client that sends anything is disconnected. */
function openTlsPort({ process, config }: RedisServer): (() => void) | undefined {
  const port = Number(config.get("tls-port"));
  if (!port) return undefined;
  const accept = (connection: Duplex): void => {
    markPlaceholder(connection);
    connection.once("data", () => connection.destroy()).once("end", () => connection.end());
  };
  return acceptConnections(process, port, accept, config.bindHosts);
}

/** Hands the keys of a Redis without persistence to its copies. A replica gets them from its master again. */
function keepUnsavedKeys(server: RedisServer): void {
  const { process, persistence } = server;
  const key = `keys ${commandLineKey(process)}`;
  const inherited = process.takeSetting(key) as string | undefined;
  if (inherited !== undefined) persistence.loadUnsaved(inherited);
  let latest: { readonly changeCount: number; readonly value: string } | undefined;
  process.keepSetting(key, () => {
    if (!persistence.isLeavingChangesUnsaved || server.master) return undefined;
    const { changeCount } = server;
    if (latest?.changeCount !== changeCount) latest = { changeCount, value: persistence.snapshot() };
    return { value: latest.value, isChange: true };
  });
}

/** Runs the cluster bus and the replication link until a shutdown is requested. Returns the exit code. */
async function runUntilShutdown(server: RedisServer, stopped: Promise<number>): Promise<number> {
  const { process, log, isVersionAtLeast } = server;
  process.addSaveHook(() => server.persistence.checkpoint());
  // A replica gets its data from its master again.
  reportDataFolder(process, process.files.folder, () => server.dataSize > 0 && !server.master);
  keepUnsavedKeys(server);
  server.persistence.warnOfUnreadData();
  reportReplication(process, () => server.master && server.masterLink.state === "connected");
  log("*", `Ready to accept connections${isVersionAtLeast(7, 2) ? " tcp" : ""}`);
  const closeTlsPort = openTlsPort(server);
  const closeClusterBus = server.cluster?.open();
  try {
    return await Promise.race([process.until(stopped), server.masterLink.run()]);
  } finally {
    closeClusterBus?.();
    closeTlsPort?.();
  }
}

function planRuntimeFiles({ process, config, log }: RedisServer): RuntimeFilePlan {
  const abort = ({ message }: Error): number => {
    log("#", `Failed opening Unix socket: bind: ${message}`);
    return 1;
  };
  const mode = Number.parseInt(config.get("unixsocketperm"), 8) || ~process.files.umask;
  return {
    entries: [
      { kind: "socket", path: config.get("unixsocket"), mode: mode & 0o777, abort },
      { kind: "file", path: config.get("pidfile"), mode: 0o666, content: `${process.pid}\n` },
    ],
    isCertain: isConfigurationKnown(process, config.report()),
  };
}

/**
 * Makes clients wait for the rest of a long AOF, and returns the function that loads it. That function resolves to an exit
 * code if the server must end. Nothing is saved then, because the data is incomplete.
 */
function deferLoading(
  server: RedisServer,
  load: Pausable<boolean>,
  stopped: Promise<number>,
): () => Promise<number | undefined> {
  let releaseClients = (): void => {};
  server.loading = new Promise((resolve) => (releaseClients = () => resolve(undefined)));
  return async () => {
    const outcome = await Promise.race([runPausable(server.process, load), stopped]);
    if (outcome !== true) return outcome === false ? 1 : outcome;
    server.loading = undefined;
    releaseClients();
    return undefined;
  };
}

/** Loads the saved data and serves clients. Returns the exit code. */
async function serve(server: RedisServer): Promise<number> {
  const { process, log, config, isVersionAtLeast } = server;
  const port = Number(config.get("port"));
  const stopped = waitForStop(server);

  if (isVersionAtLeast(6, 2)) log("*", "monotonic clock: POSIX clock_gettime");
  const isCluster = config.get("cluster-enabled") === "yes";
  log("*", `Running mode=${isCluster ? "cluster" : "standalone"}, port=${port}.`);
  if (isCluster) server.cluster = new ClusterBus(server);
  log(server.lifecycleLogLevel, "Server initialized");

  const load = server.loadData();
  const firstSlice = load.next();
  if (firstSlice.done && !firstSlice.value) return 1;
  const finishLoading = firstSlice.done ? undefined : deferLoading(server, load, stopped);

  const accept = (connection: Duplex): void => server.serve(connection);
  const run = async (): Promise<number> => {
    const exitCode = finishLoading && (await finishLoading());
    return exitCode ?? runUntilShutdown(server, stopped);
  };
  try {
    return await listenWhile(
      process,
      port,
      accept,
      () => withRuntimeFiles(process, planRuntimeFiles(server), accept, run),
      config.bindHosts,
    );
  } catch (error) {
    if (!(error instanceof SystemError) || error.code !== "EADDRINUSE") throw error;
    log(
      "#",
      `Warning: Could not create server TCP listening socket ${config.bindHosts[0]}:${port}: bind: Address already in use`,
    );
    log("#", `Failed listening on port ${port} (tcp), aborting.`);
    return 1;
  } finally {
    server.hasStopped = true;
  }
}

/** Keeps what CONFIG SET and REPLICAOF change. A member of a Redis cluster finds its master in nodes.conf instead. */
function keepRuntimeSettings(process: Process, config: RedisConfig): void {
  const omitted = config.get("cluster-enabled") === "yes" ? "replicaof" : undefined;
  keepChanges(process, `redis:${config.get("port")}`, config.values, omitted);
}

async function startServer(
  process: Process,
  config: RedisConfig,
  version: string,
  isVersionKnown: boolean,
): Promise<number> {
  const log = createLogger(process, () => "C", config);
  keepRuntimeSettings(process, config);
  const server = new RedisServer(process, config, version, isVersionKnown);
  const logLevel = server.lifecycleLogLevel;
  log(logLevel, "oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo");
  log(logLevel, `Redis version=${version}, bits=64, commit=00000000, modified=0, pid=${process.pid}, just started`);
  const noConfigWarning =
    "Warning: no config file specified, using the default config. In order to specify a config file use redis-server /path/to/redis.conf";
  if (process.args.length > 1) log(logLevel, "Configuration loaded");
  else log("#", noConfigWarning);
  return serve(server);
}

/** Prints why the configuration stops the server, and returns the exit code. Rethrows any other error. */
async function reportConfigError(process: Process, version: string, error: unknown): Promise<number> {
  // "C" is the role letter that the log shows until the server has started.
  const log = createLogger(process, () => "C");
  // Redis 8 takes an unknown name for the setting of a module.
  if (error instanceof UnknownDirectiveError && Number.parseInt(version, 10) >= 8) {
    log("#", "Unresolved Configuration(s) Detected:");
    log("#", `>>> '${error.line}'`);
    log("#", "Module Configuration detected without loadmodule directive or no ApplyConfig call: aborting");
  } else if (error instanceof RedisConfigError)
    await process.stderr.write(`\n*** FATAL CONFIG FILE ERROR (Redis ${version}) ***\n${error.message}\n`);
  else if (error instanceof RedisStartError) log("#", error.message);
  else if (error instanceof SystemError)
    log("#", `Fatal error, can't open config file '${process.args[1]}': ${error.message}`);
  else throw error;
  return 1;
}

export const redisServer =
  (version: string, isVersionKnown: boolean, hasDigest: boolean): Program =>
  async (process) => {
    const { args } = process;
    if (args.some((arg) => arg === "-v" || arg === "--version"))
      return writeAndReturn(
        process.stdout,
        `Redis server v=${version} sha=00000000:0 malloc=jemalloc-5.3.0 bits=64 build=0\n`,
      );

    let config: RedisConfig;
    try {
      config = RedisConfig.from(loadOnce(process, () => loadConfig(process, version).describe()));
      process.files.enter(config.get("dir"));
    } catch (error) {
      return reportConfigError(process, version, error);
    }
    await reportServer(process, config.report());
    if (hasDigest && Number.parseInt(version, 10) < 7) migratePinnedAof(process, config);
    const program: Program = (self) => startServer(self, config, version, isVersionKnown);
    if (config.get("daemonize") !== "yes") return program(process);
    process.run({ args, program, leads: true, descriptors: new Map([0, 1, 2].map((fd) => [fd, DEV_NULL])) });
    return 0;
  };
