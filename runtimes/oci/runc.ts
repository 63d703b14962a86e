/** Runs `runc run` and `runc exec` in a pod's sandbox, and distinguishes runc's failures from the program's. */

import { randomUUID } from "node:crypto";
import { existsSync, readFileSync, rm, writeFileSync } from "node:fs";
import path from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import type { WindowSize } from "../../containers/contract/index.js";
import { readTail } from "../../host/files/read-head.js";
import { signalIfAlive } from "../../host/processes/kill-group.js";
import { COMMAND_TIMEOUT_MS, logCommand } from "../common/commands.js";
import { IGNORE_STOP_SIGNALS } from "../common/holder.js";
import { listChildren, listTrees } from "../common/process-tree.js";
import { loadSpawner, type Spawned } from "../common/spawn.js";
import type { ImageHost } from "./host.js";
import MOUNT_BUNDLE from "./mount-bundle.sh" with { type: "text" };
import type { Pauses } from "./pausing.js";
import { type ShimInput, shimCommand } from "./shim.js";

const MAX_LOG_BYTES = 16 * 1024;
/** The shim gives the program the default signal handling. Without the shim, only GNU's `env` can. */
const CAN_RESET = "env --default-signal true 2>/dev/null";
const IGNORE_IF_RESETTABLE = ["sh", "-c", `! ${CAN_RESET} || trap '' HUP TERM; exec "$@"`, "sh"];
const RESET_SIGNALS = ["sh", "-c", `! ${CAN_RESET} || exec env --default-signal "$@"; exec "$@"`, "sh"];
const START_POLL_MS = { first: 4, last: 200 };

export interface RuncProcess extends Spawned {
  /** The program's PID as runc sees it. */
  readonly innerPid: number;
  /** The program's PID on the host, unless the program has exited. */
  findHostPid(): number | undefined;
  /** The host PID of the program's parent, which is the shim or else runc. Empty if the parent has exited. */
  findRunc(): number[];
  signal(signal: NodeJS.Signals | number): void;
  /** Kills the program and its parent. The parent would otherwise wait for the output of the program's children. */
  kill(): void;
}

interface RuncSettings {
  readonly host: ImageHost;
  readonly pauses: Pauses;
  readonly holderPid: number;
  readonly hasCgroup: boolean;
  /** The container's folder. */
  readonly bundle: string;
  /** Holds the PID of each command from its start until it exits. */
  readonly leaders: Set<number>;
}

export interface RuncStreams {
  readonly terminal: WindowSize | undefined;
  /** Whether the program gets standard input. With neither input nor a terminal, it reads /dev/null. */
  readonly hasInput: boolean;
}

interface RuncCall extends RuncStreams {
  /** A script that runs its arguments. */
  readonly wrapper?: string;
  readonly subcommand: readonly string[];
  /** Aborts the start. */
  readonly signal: AbortSignal;
}

/**
 * Returns the words before runc's command, and the flags of its subcommand. `files` is the common prefix of runc's file
 * names.
 */
function planShim(
  perl: string | undefined,
  { terminal, hasInput }: RuncStreams,
  files: string,
): { shim: string[]; flags: string[] } {
  const command = shimCommand(perl);
  if (!command) return { shim: RESET_SIGNALS, flags: [`--pid-file=${files}.pid`] };
  const pipeOrNull = hasInput ? "pipe" : "null";
  const input: ShimInput = terminal ? "terminal" : pipeOrNull;
  return {
    shim: [...command, input, files],
    flags: ["--detach", `--pid-file=${files}.new`, ...(terminal ? [`--console-socket=${files}.socket`] : [])],
  };
}

/** Reads and removes a file of runc. It is already gone if the sandbox has ended. */
function takeFile(file: string): string {
  const content = readTail(file, MAX_LOG_BYTES);
  rm(file, { force: true }, () => {});
  return content;
}

export class Runc {
  constructor(private readonly settings: RuncSettings) {}

  /**
   * Starts the container. It gets no keyring of its own, because a keyring for each container would use up the user's
   * quota.
   */
  run(streams: RuncStreams, signal: AbortSignal): Promise<RuncProcess> {
    return this.start({ wrapper: MOUNT_BUNDLE, subcommand: ["run", "--no-new-keyring"], ...streams, signal });
  }

  /**
   * Runs a command in the container. The process is described in a file, because the runtimes' flags differ: runc's
   * flags add to settings such as the environment, whereas crun's flags replace them.
   */
  async exec(args: readonly string[], streams: RuncStreams, signal: AbortSignal): Promise<RuncProcess> {
    const { bundle, holderPid } = this.settings;
    const main: { env: string[] } = JSON.parse(readFileSync(path.join(bundle, "config.json"), "utf8")).process;
    const terminal = streams.terminal !== undefined;
    const env = terminal ? [...main.env, "TERM=xterm"] : main.env;
    const name = `${randomUUID()}.json`;
    const file = `/proc/${holderPid}/cwd/${name}`;
    writeFileSync(file, JSON.stringify({ ...main, args, env, terminal }));
    const subcommand = ["exec", `--process=/proc/1/cwd/${name}`];
    return this.start({ subcommand, ...streams, signal }).finally(() => takeFile(file));
  }

  /** Resolves once the program runs. */
  private async start({ wrapper = 'exec "$@"', subcommand, signal, ...streams }: RuncCall): Promise<RuncProcess> {
    const { host, pauses, holderPid, bundle, leaders } = this.settings;
    const { nsenter, unshare, runc, runcFlags } = host.tools;
    // These files are in the holder's working directory. For runc, the holder is process 1.
    const id = randomUUID();
    const [ownFiles, runcFiles] = [holderPid, 1].map((pid) => `/proc/${pid}/cwd/${id}`);
    const { shim, flags } = planShim(host.tools.perl, streams, runcFiles);
    const argv = [
      ...host.endWithParent,
      ...(shimCommand(host.tools.perl) ? IGNORE_STOP_SIGNALS : IGNORE_IF_RESETTABLE),
      ...[nsenter, `--target=${holderPid}`, "--user", "--pid", unshare, "--mount-proc"],
      // runc creates mount points with its own umask, and older releases pass that on to commands.
      ...["sh", "-c", `umask 022\n${wrapper}`, bundle, ...shim],
      // With a log file, runc keeps its warnings out of the container's output, and prints only a fatal error.
      ...[
        runc,
        ...runcFlags(this.settings.hasCgroup),
        `--root=${path.join(bundle, "state")}`,
        `--log=${runcFiles}.log`,
      ],
      ...[...subcommand, ...flags, path.basename(bundle)],
    ];
    const spawn = await loadSpawner(streams.terminal);
    const spawned = await pauses.whenUnpaused(() => {
      signal.throwIfAborted();
      const started = spawn(argv);
      leaders.add(started.pid);
      return started;
    });
    const logEnd = logCommand(host.log, argv, spawned.pid);
    void spawned.exited.then((code) => {
      leaders.delete(spawned.pid);
      // If only nsenter was killed, the shim would keep the output open, out of reach of signals and pauses.
      if (code > 128) signalIfAlive(-spawned.pid, "SIGKILL");
      logEnd(code, takeFile(`${ownFiles}.log`));
    });

    try {
      return this.describe(spawned, await this.awaitPid(spawned, `${ownFiles}.pid`, signal));
    } catch (error) {
      host.log.debug({ commandPid: spawned.pid, stderr: (error as Error).message }, "runc did not start its program");
      for (const pid of listTrees(leaders.has(spawned.pid) ? [spawned.pid] : [])) signalIfAlive(pid, "SIGKILL");
      throw error;
    }
  }

  /** Waits for the PID file, which appears once the program runs. */
  private async awaitPid(spawned: Spawned, pidFile: string, signal: AbortSignal): Promise<number> {
    const { pauses, leaders } = this.settings;
    for (let waitedMs = 0; !existsSync(pidFile);) {
      if (!leaders.has(spawned.pid))
        throw new Error((await text(spawned.stderr ?? spawned.stdout)).trim() || "runc ended without a message");
      signal.throwIfAborted();
      if (waitedMs > COMMAND_TIMEOUT_MS) throw new Error(`runc did not start it in ${COMMAND_TIMEOUT_MS / 1000} s`);
      const delayMs = Math.min(START_POLL_MS.first + waitedMs / 20, START_POLL_MS.last);
      await sleep(delayMs);
      if (!pauses.isPaused) waitedMs += delayMs;
    }
    return Number(takeFile(pidFile));
  }

  private describe(spawned: Spawned, innerPid: number): RuncProcess {
    const findRunc = (): number[] => (this.settings.leaders.has(spawned.pid) ? listChildren(spawned.pid) : []);
    const findHostPid = (): number | undefined => findRunc().flatMap(listChildren).at(-1);
    const signal: RuncProcess["signal"] = (name) => {
      const pid = findHostPid();
      if (pid) signalIfAlive(pid, name);
    };
    return {
      ...spawned,
      innerPid,
      findHostPid,
      findRunc,
      signal,
      kill() {
        signal("SIGKILL");
        for (const pid of findRunc()) signalIfAlive(pid, "SIGKILL");
      },
    };
  }
}
