/** The image's entry point, and the startup and shutdown of `mongod`. */
import type { Duplex } from "node:stream";
import { resultOrError } from "../../../api/machinery/unless-throws.js";
import { SystemError } from "../../errors.js";
import { runUnobserved } from "../../files/observer.js";
import { resolveBindAddresses } from "../../kernel/network/virtual-network.js";
import type { Process, Program } from "../../kernel/program.js";
import { isConfigurationKnown, reportServer } from "../../kernel/server-report.js";
import { DEV_NULL } from "../../kernel/streams/descriptor.js";
import type { ServerReport } from "../../kernel/supervision/servers.js";
import { notSimulatedMessage } from "../../kernel/unsimulated.js";
import { CommandError } from "../../lib/command-line/options.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { listenWhile } from "../../lib/net/listener.js";
import { trapStopSignals } from "../../lib/process/signals.js";
import { assignDataOwner } from "../database/data-owner.js";
import { lacksRoomFor, reportDataFolder } from "../database/data-volume.js";
import { createEntrypoint } from "../database/entrypoint.js";
import { tryLockFile } from "../database/lock.js";
import { refusesRealData } from "../database/real-data.js";
import { refusesIncompleteData, requireFiles } from "../database/required-files.js";
import { type RuntimeFilePlan, withRuntimeFiles } from "../database/runtime-files.js";
import { loadOnce } from "../kept-settings.js";
import { reportInitScripts } from "../sql/entrypoint.js";
import { EXITED_EARLY } from "../sql/init-shell.js";
import { comparableVersionOf, type MongoImage, readDataRecord } from "./compatibility.js";
import { MongoCommandServer } from "./dispatch.js";
import { initializeData, readRootUser } from "./initdb.js";
import {
  clusterRoleOf,
  isOff,
  type MongodOptions,
  MongodUsageError,
  readMongodOptions,
  requiresAuthentication,
  UNPARSED_CONFIG,
} from "./options.js";
import type { MongoServer, MongoSettings } from "./server.js";
import { checkStart, MongodStartError, readKeyFile, storageError } from "./startup.js";
import { MongoStore } from "./store.js";

/** Returns the path of the Unix socket, or "" if it is turned off. */
function socketPathOf(options: MongodOptions): string {
  const { applied, port } = options;
  if (applied?.has("nounixsocket") || isOff(options, "unixSocket")) return "";
  return `${applied?.get("unixSocketPrefix") ?? "/tmp"}/mongodb-${port}.sock`;
}

const OPLOG_FILE = "changes.json";
/** With this code, a real mongod ends its fatal assertion about a missing file. */
const INCOMPLETE_DATA_CODE = 14;

/** The default ports of the roles in a sharded cluster. */
const ROLE_PORTS: Readonly<Record<string, number>> = { shardsvr: 27018, configsvr: 27019 };

function createReport(options: MongodOptions): ServerReport {
  const { applied, unsimulated = [] } = options;
  const role = clusterRoleOf(options);
  return {
    ignored: [...unsimulated, ...(role ? [`--${role}`] : [])],
    opensPorts: new RegExp(`^(?:${UNPARSED_CONFIG}|--configExpand)$`),
    unservedPorts: role && !applied?.has("port") ? [ROLE_PORTS[role]] : [],
    reads: ["config", "keyFile", "logpath"].flatMap((name) => applied?.get(name) ?? []),
  };
}

/** Logs a message with mongod's fields: the component, message ID, thread, text and attributes. */
type MongoLog = (component: string, id: number, ctx: string, msg: string, attr?: object) => void;

/** Creates a logger in mongod's padded JSON format. Writes are not awaited, but stay in order. */
function createLogger(process: Process, severity = "I"): MongoLog {
  const stdout = process.descriptors.get(1)?.sink;
  return (component, id, ctx, msg, attr) => {
    const timestamp = new Date(process.now()).toISOString().replace("Z", "+00:00");
    // The remaining fields, without the opening brace.
    const rest = JSON.stringify({ ctx, msg, ...(attr ? { attr } : {}) }).slice(1);
    const componentColumn = `"${component}",`.padEnd(12);
    const idColumn = `${id},`.padEnd(9);
    stdout?.write(
      Buffer.from(`{"t":{"$date":"${timestamp}"},"s":"${severity}",  "c":${componentColumn}"id":${idColumn}${rest}\n`),
      () => {},
    );
  };
}

/**
 * How long a primary that is shutting down waits for another member to take over. Source:
 * shutdownTimeoutMillisForSignaledShutdown.
 */
const STEP_DOWN_TIMEOUT_MS = 15_000;

function logStartup(server: MongoServer, socketPath: string, writeLog: MongoLog): void {
  const { process, port, hosts, version, replicaSetName } = server;
  const host = process.machine.hostname;
  writeLog(
    "CONTROL",
    23285,
    "main",
    "Automatically disabling TLS 1.0, to force-enable TLS 1.0 specify --sslDisabledProtocols 'none'",
  );
  writeLog("CONTROL", 4615611, "initandlisten", "MongoDB starting", {
    pid: process.pid,
    port,
    dbPath: server.folder,
    architecture: "64-bit",
    host,
  });
  writeLog("CONTROL", 23403, "initandlisten", "Build Info", { buildInfo: { version } });
  const replication = replicaSetName === undefined ? {} : { replication: { replSet: replicaSetName } };
  writeLog("CONTROL", 21951, "initandlisten", "Options set by command line", {
    options: { net: { bindIp: hosts.join(",") }, ...replication },
  });
  if (replicaSetName !== undefined && !server.view.config)
    writeLog("REPL", 21311, "initandlisten", "Did not find local initialized voted for document at startup");
  const addresses = [socketPath, ...resolveBindAddresses(hosts, process.machine.network.address)];
  for (const address of addresses.filter(Boolean)) writeLog("NETWORK", 23015, "listener", "Listening on", { address });
  writeLog("NETWORK", 23016, "listener", "Waiting for connections", { port, ssl: "off" });
}

function planRuntimeFiles(process: Process, options: MongodOptions): RuntimeFilePlan {
  const logError = createLogger(process, "E");
  const path = socketPathOf(options);
  const abort = ({ message }: Error): number => {
    const errmsg = `${path} :: caused by :: setup bind :: caused by :: ${message}`;
    const error = { code: 9001, codeName: "SocketException", errmsg };
    logError("CONTROL", 20568, "initandlisten", "Error setting up transport layer", { error });
    return 48;
  };
  const isCertain = isConfigurationKnown(process, createReport(options));
  return { entries: [{ kind: "socket", path, mode: 0o700, abort }], isCertain };
}

/** Runs until a stop signal arrives, and returns the exit code. */
async function serve(server: MongoServer, socketPath: string, onReady: () => void): Promise<number> {
  const { process } = server;
  const writeLog = createLogger(process);
  const waitForStopSignal = trapStopSignals(process);
  logStartup(server, socketPath, writeLog);
  server.onChange();
  onReady();

  await waitForStopSignal();
  writeLog("CONTROL", 23377, "SignalHandler", "Received signal", { signal: 15, error: "Terminated" });
  await server.stepDownAndClose(STEP_DOWN_TIMEOUT_MS);
  writeLog("CONTROL", 23138, "SignalHandler", "Shutting down", { exitCode: 0 });
  return 0;
}

/** How a server was started. */
interface MongodLaunch {
  readonly image: MongoImage;
  readonly options: MongodOptions;
  readonly hasEntrypoint: boolean;
}

/** Prints why the server cannot start, and returns the exit code. Rethrows any other error. */
async function reportStartError(process: Process, error: unknown): Promise<number> {
  if (error instanceof MongodUsageError)
    return writeAndReturn(process.stderr, `${error.message}\ntry 'mongod --help' for more information\n`, 2);
  if (!(error instanceof MongodStartError)) throw error;
  createLogger(process, "E")("CONTROL", error.id, "initandlisten", error.title, { error: error.message });
  process.trace?.onLog(error.message);
  return error.exitCode;
}

/** Throws MongodUsageError or MongodStartError. */
function planSettings(process: Process, { image, options, hasEntrypoint }: MongodLaunch): MongoSettings {
  const { port, hosts, set, folder, applied, unsimulated = [] } = options;
  const keyFile = applied?.get("keyFile");
  let key = keyFile === undefined ? "" : undefined;
  try {
    checkStart(process, options, image.version);
    if (keyFile !== undefined) key = readKeyFile(process, keyFile, hasEntrypoint && process.files.user.uid === 0);
  } catch (error) {
    // A skipped step might have prepared the file or the folder.
    if (!(error instanceof MongodStartError) || isConfigurationKnown(process, createReport(options))) throw error;
  }
  const lacksKeyFile = set !== undefined && keyFile === undefined && requiresAuthentication(options);
  const writeLog = createLogger(process);
  return {
    ...image,
    port,
    hosts,
    set,
    folder,
    key,
    requiresAuthentication: requiresAuthentication(options),
    hasLocalhostException: !isOff(options, "localhostException"),
    unsimulated: lacksKeyFile ? "a replica set with access control but no key file" : unsimulated[0],
    isInShardedCluster: clusterRoleOf(options) !== undefined,
    // The server logs only role changes, in the form "SECONDARY to PRIMARY".
    log(text) {
      const [oldState, newState] = text.split(" to ");
      writeLog("REPL", 21358, "ReplCoord", "Replica set state transition", { newState, oldState });
    },
  };
}

/** Throws MongodStartError. */
function lockFolder(process: Process, folder: string): void {
  const path = `${folder}/mongod.lock`;
  if (process.files.may(folder, "write") && !tryLockFile(process, path))
    throw storageError(
      `DBPathInUse: Unable to lock the lock file: ${path} (Resource temporarily unavailable). Another mongod instance is already running on the ${folder} directory`,
    );
  if (lacksRoomFor(process, path))
    throw storageError(
      `FileStreamFailed: Unable to write string ${process.pid}\n to file: ${path} ${new SystemError("ENOSPC").message}`,
    );
}

/** An earlier release kept no record of its files, and could leave a lock file without any data. */
async function warnOfMissingData({ files, stderr }: Process, folder: string): Promise<void> {
  if (runUnobserved(files, () => files.kind(`${folder}/mongod.lock`) && !files.kind(`${folder}/${OPLOG_FILE}`)))
    await stderr.write(
      `mockube: warning: MongoDB starts empty: a server has used ${folder} before, but it has no ${OPLOG_FILE}\n`,
    );
}

async function warnOfUnknownVersion({ stderr }: Process, store: MongoStore, image: MongoImage): Promise<void> {
  if (store.oplogLength === 0 || (image.knownVersion && comparableVersionOf(readDataRecord(store), image))) return;
  const reason = image.knownVersion ? "the data has no comparable version" : "the image's tag has no minor version";
  await stderr.write(
    `mongod: ${reason}, so ${notSimulatedMessage("the check of featureCompatibilityVersion")}, and was skipped\n`,
  );
}

/** Returns the exit code. Throws MongodUsageError or MongodStartError. */
async function runServer(process: Process, launch: MongodLaunch, onReady: () => void): Promise<number> {
  const settings = planSettings(process, launch);
  const { folder, port, hosts } = settings;
  if (await refusesRealData(process, folder)) return 1;
  if (await refusesIncompleteData(process, folder)) return INCOMPLETE_DATA_CODE;
  await reportServer(process, createReport(launch.options));
  await warnOfMissingData(process, folder);
  lockFolder(process, folder);

  const store = new MongoStore(process.files, `${folder}/${OPLOG_FILE}`);
  const server = new MongoCommandServer(process, store, settings);
  try {
    if (server.versionError) {
      // The data decides this, so a placeholder must not take over and become ready.
      process.trace?.supervisor.release();
      const error = `UPGRADE PROBLEM: Found an invalid featureCompatibilityVersion document (ERROR: ${server.versionError})`;
      throw new MongodStartError(62, 20573, "Wrong mongod version", error);
    }
    await warnOfUnknownVersion(process, store, launch.image);
    const isNew = store.oplogLength === 0;
    const code = await initializeData(process, store, settings, launch.hasEntrypoint);
    requireFiles(process, folder, [OPLOG_FILE]);
    if (code !== 0) return code === EXITED_EARLY ? 0 : code;
    // An init script may have initiated the replica set.
    if (isNew) server.restoreReplicaSet();
    await reportInitScripts(process, folder, readDataRecord(store) ?? {});
    // A copy of the container initializes an empty directory in the same way.
    const initialLength = isNew ? store.oplogLength : 0;
    reportDataFolder(process, folder, () => store.oplogLength > initialLength);

    const accept = (connection: Duplex): void => void server.links.accept(connection);
    const run = (): Promise<number> => serve(server, socketPathOf(launch.options), onReady);
    const runtimeFiles = planRuntimeFiles(process, launch.options);
    return await listenWhile(process, port, accept, () => withRuntimeFiles(process, runtimeFiles, accept, run), hosts);
  } finally {
    server.close();
  }
}

/** `--fork`: returns once a child process serves, or has failed. */
async function forkServer(
  process: Process,
  run: (child: Process, onReady: () => void) => Promise<number>,
): Promise<number> {
  const { args, stdout } = process;
  await stdout.write("about to fork child process, waiting until server is ready for connections.\n");
  const descriptors = new Map([0, 1, 2].map((fd) => [fd, DEV_NULL]));
  const started = new Promise<number>((resolve) => {
    const child = process.run({ args, descriptors, leads: true, program: (self) => run(self, () => resolve(0)) });
    process.background(child.exited.then(resolve));
  });
  const code = await process.until(started);
  const outcome =
    code === 0
      ? "child process started successfully, parent exiting"
      : `ERROR: child process failed, exited with ${code}`;
  return writeAndReturn(stdout, `${outcome}\n`, code);
}

/** The processes that ran the entry point before they became the server. */
const entrypointProcesses = new WeakSet<Process>();

export const mongod =
  (image: MongoImage): Program =>
  async (process) => {
    if (process.args.includes("--version")) return writeAndReturn(process.stdout, `db version v${image.version}\n`);
    let options: MongodOptions;
    try {
      options = loadOnce(process, () => readMongodOptions(process, image.knownVersion));
    } catch (error) {
      const isUnreadable = error instanceof SystemError;
      return reportStartError(
        process,
        isUnreadable ? new MongodUsageError(`Error opening config file: ${error.message}`) : error,
      );
    }
    const launch = { image, options, hasEntrypoint: entrypointProcesses.has(process) };
    const run = (self: Process, onReady = (): void => {}): Promise<number> =>
      runServer(self, launch, onReady).catch((error: unknown) => reportStartError(self, error));
    return options.applied?.has("fork") ? forkServer(process, run) : run(process);
  };

/** If the options cannot be read, mongod reports that. */
function setsBindAddress(process: Process): boolean {
  // The entry point reads the file only after the long option.
  if (process.args.includes("-f")) return process.args.some((arg) => /^--bind_ip(?:_all$|=|$)/.test(arg));
  try {
    const { applied } = readMongodOptions(process, undefined);
    return Boolean(applied?.has("bind_ip") || applied?.has("bind_ip_all"));
  } catch (error) {
    if (error instanceof SystemError || error instanceof MongodUsageError) return false;
    throw error;
  }
}

/** Source: github.com/docker-library/mongo. Throws CommandError. */
const becomeServer = createEntrypoint(
  "mongod",
  (process) => {
    for (const path of ["/data/configdb", "/data/db"]) assignDataOwner(process.files, path, "mongodb");
    entrypointProcesses.add(process);
  },
  undefined,
  (process) => [
    ...(readRootUser(process) && !process.args.includes("--auth") ? ["--auth"] : []),
    ...(setsBindAddress(process) ? [] : ["--bind_ip_all"]),
  ],
);

export const runEntrypoint: Program = (process) => {
  const result = resultOrError(CommandError, () => becomeServer(process));
  return result instanceof CommandError ? writeAndReturn(process.stderr, `error: ${result.message}\n`, 1) : result;
};
