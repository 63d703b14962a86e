/** Runs `runc run` and `runc exec` in a pod's sandbox, and tells their own failures from those of the program. */
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { existsSync, rmSync } from "node:fs";
import { constants } from "node:os";
import path from "node:path";
import { PassThrough, type Readable, Writable } from "node:stream";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { readHead } from "../../client/helpers/read-head.js";
import { loadPty } from "../../client/pty.js";
import type { WindowSize } from "../../containers/container.js";
import { listChildren, signalIfAlive } from "../host/process-tree.js";
import { TOOL_PATH } from "../host/tools.js";
import { MOUNT_BUNDLE } from "./bundle.js";
import type { ImageTools } from "./host.js";

const ENV = { PATH: TOOL_PATH, LC_ALL: "C" };
const START_POLL_MS = 4;
/** node-pty discards what is unread soon after the exit, so reading pauses only for a client that is far behind. */
const TERMINAL_BUFFER_BYTES = 1024 * 1024;

interface Spawned {
  /** That of nsenter, which is runc's parent. */
  readonly pid: number;
  readonly stdin: Writable;
  readonly stdout: Readable;
  /** Absent with a terminal. */
  readonly stderr?: Readable;
  readonly exited: Promise<number>;
  resize?(size: WindowSize): void;
}

async function spawnWithPipes([program, ...args]: readonly string[]): Promise<Spawned> {
  const child = spawn(program, args, { cwd: "/", env: ENV, detached: true });
  await once(child, "spawn");
  return {
    pid: child.pid as number,
    stdin: child.stdin.on("error", () => {}),
    // Node discards the output of a child that exits before it has a reader.
    stdout: child.stdout.pipe(new PassThrough()),
    stderr: child.stderr.pipe(new PassThrough()),
    exited: once(child, "exit").then(([code, signal]) => code ?? 128 + constants.signals[signal as NodeJS.Signals]),
  };
}

/** runc gives a container a terminal only if it has one itself. */
async function spawnInTerminal([program, ...args]: readonly string[], size: WindowSize): Promise<Spawned> {
  const library = await loadPty();
  if (typeof library === "string") throw new Error("a terminal needs the optional package @lydell/node-pty, and glibc");
  const terminal = library.spawn(program, args, {
    cwd: "/",
    env: ENV,
    cols: size.columns,
    rows: size.rows,
    encoding: null,
  });
  const stdout = new PassThrough({ highWaterMark: TERMINAL_BUFFER_BYTES }).on("drain", () => terminal.resume());
  terminal.onData((bytes) => stdout.write(bytes) || terminal.pause());
  const stdin = new Writable({
    write(bytes: Buffer, _, done) {
      if (!stdout.writableEnded) terminal.write(bytes);
      done();
    },
  });
  const exited = new Promise<number>((resolve) => {
    terminal.onExit(({ exitCode, signal }) => {
      stdout.end();
      resolve(signal ? 128 + signal : exitCode);
    });
  });
  const resize = ({ columns, rows }: WindowSize): void => {
    try {
      terminal.resize(columns, rows);
    } catch {
      // The terminal has closed, or the client has sent a size of 0.
    }
  };
  return { pid: terminal.pid, stdin, stdout, exited, resize };
}

export interface RuncProcess extends Spawned {
  /** The program's PID as runc sees it. */
  readonly innerPid: number;
  /** Its PID on the host, unless it has exited. */
  findHostPid(): number | undefined;
  signal(signal: NodeJS.Signals | number): void;
  /** Kills the program, and also runc, which would wait for the output of its children. */
  kill(): void;
}

export class Runc {
  constructor(
    private readonly tools: ImageTools,
    private readonly holderPid: number,
    /** The container's folder. */
    private readonly bundle: string,
  ) {}

  /** A new keyring for each container would use up the user's quota. */
  run(terminal: WindowSize | undefined): Promise<RuncProcess> {
    return this.start(["sh", "-ec", MOUNT_BUNDLE, this.bundle], ["run", "--no-new-keyring"], [], terminal);
  }

  exec(command: readonly string[], terminal: WindowSize | undefined): Promise<RuncProcess> {
    return this.start([], ["exec", ...(terminal ? ["--tty", "--env=TERM=xterm"] : [])], command, terminal);
  }

  /** Resolves once the program runs, which runc shows by writing its PID file. */
  private async start(
    wrapper: readonly string[],
    subcommand: readonly string[],
    command: readonly string[],
    terminal: WindowSize | undefined,
  ): Promise<RuncProcess> {
    const { nsenter, unshare, runc } = this.tools;
    const pidFile = path.join(this.bundle, `${randomUUID()}.pid`);
    const argv = [
      ...[nsenter, `--target=${this.holderPid}`, "--user", "--pid", unshare, "--mount-proc", ...wrapper],
      // With a log file, runc keeps its warnings out of the container's output, and prints only a fatal error.
      ...[runc, "--rootless=true", `--root=${path.join(this.bundle, "state")}`, "--log=/dev/null"],
      ...[...subcommand, `--pid-file=${pidFile}`, path.basename(this.bundle), ...command],
    ];
    const spawned = await (terminal ? spawnInTerminal(argv, terminal) : spawnWithPipes(argv));
    let hasExited = false;
    void spawned.exited.then(() => (hasExited = true));
    while (!existsSync(pidFile)) {
      if (hasExited)
        throw new Error((await text(spawned.stderr ?? spawned.stdout)).trim() || "runc ended without a message");
      await sleep(START_POLL_MS);
    }
    const innerPid = Number(readHead(pidFile, 16));
    rmSync(pidFile, { force: true });

    const findRunc = (): number[] => (hasExited ? [] : listChildren(spawned.pid));
    const findHostPid = (): number | undefined => findRunc().flatMap(listChildren).at(0);
    const signal: RuncProcess["signal"] = (name) => {
      const pid = findHostPid();
      if (pid) signalIfAlive(pid, name);
    };
    return {
      ...spawned,
      innerPid,
      findHostPid,
      signal,
      kill() {
        signal("SIGKILL");
        for (const pid of findRunc()) signalIfAlive(pid, "SIGKILL");
      },
    };
  }
}
