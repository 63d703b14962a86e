/** The `nginx` command and its master process. */
import { posix } from "node:path";
import { CPU_COUNT } from "../../commands/system/machine.js";
import { SystemError } from "../../errors.js";
import { KERNEL_RELEASE } from "../../files/sysctl.js";
import type { Process } from "../../kernel/program.js";
import { readOptions } from "../../lib/command-line/options.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { type ConnectionCounts, serveHttp } from "../../lib/net/http-server.js";
import { waitForSignals } from "../../lib/process/signals.js";
import { commandLineKey, takeLoaded } from "../kept-settings.js";
import { compilerOf, type NginxBuild } from "./builds.js";
import { NginxConfigError } from "./config.js";
import { createHandler } from "./handler.js";
import { formatErrno } from "./messages.js";
import { describeLoaded, type LoadedConfig, type NginxSetup, OPTIONS, readSetup, resumeSetup } from "./setup.js";
import { allListens, listenHosts } from "./sites.js";
import {
  AddressesInUseError,
  createCachesAndLogs,
  logNotice,
  logStartupError,
  makeTemporaryFolders,
  openPorts,
  pidFile,
  writePid,
} from "./start.js";

const CONFIG_FILE = "/etc/nginx/nginx.conf";

/**
 * Listens on all ports of the configuration, and returns a function that closes them. Throws AddressesInUseError if a
 * port is in use.
 */
function listen(process: Process, setup: NginxSetup, counts: ConnectionCounts): () => void {
  const closeFunctions: (() => void)[] = [];
  const close = (): void => {
    for (const closeListener of closeFunctions.splice(0)) closeListener();
  };
  for (const port of new Set(allListens(setup.sites).map((address) => address.port))) {
    const hosts = listenHosts(setup.sites, port);
    try {
      closeFunctions.push(
        serveHttp(process, port, createHandler(process, setup, port, counts), {
          counts,
          identity: setup.identities.get(port),
          allowsPlaintext: true,
          hosts,
        }),
      );
    } catch (error) {
      close();
      if (!(error instanceof SystemError)) throw error;
      if (error.code === "EADDRINUSE") throw new AddressesInUseError(hosts.map((host) => `${host}:${port}`));
      throw new NginxConfigError(`bind() to ${hosts[0]}:${port} failed ${formatErrno(error)}`);
    }
  }
  return close;
}

/** The PID of the first worker in the Docker image. There is one worker per CPU. */
const FIRST_WORKER_PID = 29;
const WORKER_PIDS = Array.from({ length: CPU_COUNT }, (_, i) => FIRST_WORKER_PID + i);

async function logStartupAndWritePid(
  process: Process,
  setup: NginxSetup,
  { version, isAlpine }: NginxBuild,
): Promise<void> {
  await logNotice(process, 'using the "epoll" event method');
  await logNotice(process, `nginx/${version}`);
  await logNotice(process, `built by ${compilerOf(version, isAlpine)}`);
  await logNotice(process, `OS: Linux ${KERNEL_RELEASE}`);
  await logNotice(process, "getrlimit(RLIMIT_NOFILE): 1048576:1048576");
  writePid(process, setup.config);
  await logNotice(process, "start worker processes");
  for (const worker of WORKER_PIDS) await logNotice(process, `start worker process ${worker}`);
}

async function logShutdown(process: Process, signal: "QUIT" | "TERM" | "INT"): Promise<void> {
  const signalNumber = { QUIT: 3, TERM: 15, INT: 2 }[signal];
  await logNotice(
    process,
    `signal ${signalNumber} (SIG${signal}) received, ${signal === "QUIT" ? "shutting down" : "exiting"}`,
  );
  for (const worker of WORKER_PIDS) {
    await logNotice(process, `signal 17 (SIGCHLD) received from ${worker}`);
    await logNotice(process, `worker process ${worker} exited with code 0`);
  }
  await logNotice(process, "exit");
}

/** What a fork or a snapshot keeps of a master process. */
export interface KeptMaster {
  readonly loaded: LoadedConfig;
  readonly hasReloaded: boolean;
}

function keepSetup(process: Process, setup: NginxSetup, hasReloaded: boolean): void {
  process.keepSetting(commandLineKey(process), () => {
    const value: KeptMaster = { loaded: describeLoaded(setup), hasReloaded };
    return { value, isChange: hasReloaded };
  });
}

/** A resumed server had its logs open already. Their folders may be among the clients' files, which come back later. */
async function openLogs(process: Process, { config, isComplete }: NginxSetup, isResumed: boolean): Promise<void> {
  try {
    if (isComplete) await createCachesAndLogs(process, config);
  } catch (error) {
    if (!isResumed || !(error instanceof NginxConfigError)) throw error;
  }
}

/**
 * Runs the master process, which opens the ports, reloads on SIGHUP and exits on a stop signal. It logs the start and
 * exit of worker processes, but creates none.
 */
async function serve(
  process: Process,
  path: string,
  build: NginxBuild,
  setup: NginxSetup,
  hasReloaded: boolean,
): Promise<number> {
  const { isAlpine } = build;
  process.title = `nginx: master process ${process.args.join(" ")}`;
  const counts = { accepted: 0, open: 0, requests: 0, pending: 0 };
  let close = await openPorts(process, () => listen(process, setup, counts), isAlpine);
  keepSetup(process, setup, hasReloaded);

  const reload = async (): Promise<void> => {
    await logNotice(process, "signal 1 (SIGHUP) received, reconfiguring");
    try {
      const newSetup = await readSetup(process, path, build);
      await openLogs(process, newSetup, false);
      close();
      close = await openPorts(process, () => listen(process, newSetup, counts), isAlpine);
      keepSetup(process, newSetup, true);
    } catch (error) {
      if (!(error instanceof NginxConfigError)) throw error;
      await logNotice(process, error.message, "emerg");
    }
  };

  try {
    const nextSignal = waitForSignals(process, "TERM", "INT", "QUIT", "HUP", "USR1", "WINCH");
    await logStartupAndWritePid(process, setup, build);
    for (;;) {
      const signal = await nextSignal();
      if (signal === "HUP") {
        await reload();
      } else if (signal === "QUIT" || signal === "TERM" || signal === "INT") {
        await logShutdown(process, signal);
        return 0;
      }
    }
  } finally {
    close();
  }
}

const SIGNALS = { stop: "TERM", quit: "QUIT", reload: "HUP", reopen: "USR1" } as const;

/** Signals the master process, as in `nginx -s reload`. */
async function sendSignal(process: Process, signalName: string, { config }: NginxSetup): Promise<number> {
  if (!Object.hasOwn(SIGNALS, signalName))
    return writeAndReturn(process.stderr, `nginx: invalid option: "-s ${signalName}"\n`, 1);
  const file = pidFile(config);
  if (process.files.kind(file) !== "file")
    return writeAndReturn(process.stderr, `nginx: [error] open() "${file}" failed (2: No such file or directory)\n`, 1);
  await logNotice(process, "signal process started");
  const pid = Number(Buffer.from(process.files.read(file)).toString());
  return process.machine.signal(pid, SIGNALS[signalName as keyof typeof SIGNALS]) ? 0 : 1;
}

const runsInForeground = ({ config }: NginxSetup): boolean =>
  config.some(({ name, args }) => name === "daemon" && args[0].toLowerCase() === "off");

async function reportSuccessfulTest(process: Process, path: string, isQuiet: boolean): Promise<number> {
  if (isQuiet) return 0;
  return writeAndReturn(
    process.stderr,
    `nginx: the configuration file ${path} syntax is ok\nnginx: configuration file ${path} test is successful\n`,
  );
}

export async function runNginx(process: Process, build: NginxBuild): Promise<number> {
  const { args } = process;
  const { has, value } = readOptions(args, OPTIONS);
  const path = posix.resolve(process.files.folder, value("p") ?? posix.dirname(CONFIG_FILE), value("c") ?? CONFIG_FILE);
  if (has("v") || has("V")) {
    const buildInfo = has("V") ? `built by ${compilerOf(build.version, build.isAlpine)}\n` : "";
    return writeAndReturn(process.stderr, `nginx version: nginx/${build.version}\n${buildInfo}`);
  }

  const signal = value("s");
  try {
    const kept = takeLoaded<KeptMaster>(process);
    const setup = await (kept ? resumeSetup(process, path, build, kept.loaded) : readSetup(process, path, build));
    if (signal !== undefined) return await sendSignal(process, signal, setup);
    makeTemporaryFolders(process, setup.config);
    await openLogs(process, setup, kept !== undefined);
    if (has("t")) return await reportSuccessfulTest(process, path, has("q"));
    const runMaster = (master: Process): Promise<number> =>
      serve(master, path, build, setup, kept?.hasReloaded === true);
    if (runsInForeground(setup)) return await runMaster(process);
    // Daemonize: a child process keeps serving after this one exits.
    process.run({ args, program: runMaster, leads: true });
    return 0;
  } catch (error) {
    if (!(error instanceof NginxConfigError)) throw error;
    await logStartupError(process, error.message, error.level);
    if (has("t")) await process.stderr.write(`nginx: configuration file ${path} test failed\n`);
    return 1;
  }
}
