/** Starts a command for a container, with pipes or in a terminal. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { PassThrough, type Readable, Writable } from "node:stream";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import type { WindowSize } from "../../containers/contract/index.js";
import { toShellExitCode } from "../../host/processes/exit-code.js";
import { loadPty } from "../../host/processes/pty.js";
import { commandEnv } from "./commands.js";
import { InputQueue, isPtyOpen, offerToPty } from "./terminal-input.js";

type PtyLibrary = Exclude<Awaited<ReturnType<typeof loadPty>>, string>;

/** node-pty discards what is unread soon after the exit, so reading pauses only for a client that is far behind. */
const TERMINAL_BUFFER_BYTES = 1024 * 1024;

export interface Spawned {
  /** The PID of nsenter, which is the parent of runc or of a local program. */
  readonly pid: number;
  readonly stdin: Writable;
  readonly stdout: Readable;
  /** Absent with a terminal. */
  readonly stderr?: Readable;
  readonly exited: Promise<number>;
  resize?(size: WindowSize): void;
}

/** The environment defaults to that of mockube's own commands. */
type Spawner = (argv: readonly string[], env?: NodeJS.ProcessEnv) => Spawned;

function spawnWithPipes([program, ...args]: readonly string[], env = commandEnv()): Spawned {
  const child = spawn(program, args, { cwd: "/", env, detached: true });
  // Node reports why a spawn has failed only in a later turn, so the error below names the usual causes.
  child.on("error", () => {});
  if (!child.pid)
    throw new Error(`${program} cannot start: it is missing, or the limit of processes or open files is reached`);
  return {
    pid: child.pid,
    stdin: child.stdin.on("error", () => {}),
    // Node discards the output of a child that exits before it has a reader.
    stdout: child.stdout.pipe(new PassThrough()),
    stderr: child.stderr.pipe(new PassThrough()),
    exited: once(child, "exit").then(([code, signal]) => toShellExitCode(code, signal)),
  };
}

/** For a real image, the shim or else runc relays between this terminal and the container's. */
function spawnInTerminal(
  library: PtyLibrary,
  [program, ...args]: readonly string[],
  size: WindowSize,
  env = commandEnv(),
): Spawned {
  const terminal = library.spawn(program, args, {
    cwd: "/",
    env,
    cols: size.columns,
    rows: size.rows,
    encoding: null,
  });
  const stdout = new PassThrough({ highWaterMark: TERMINAL_BUFFER_BYTES }).on("drain", () => terminal.resume());
  terminal.onData((bytes) => stdout.write(bytes) || terminal.pause());
  const input = new InputQueue((bytes) => offerToPty(terminal, bytes));
  const stdin = new Writable({
    highWaterMark: TERMINAL_BUFFER_BYTES,
    write(bytes: Buffer, _, done) {
      input.push(bytes);
      void input.drained().then(() => done());
    },
  });
  const exited = new Promise<number>((resolve) => {
    terminal.onExit(({ exitCode, signal }) => {
      stdout.end();
      resolve(toShellExitCode(exitCode, signal));
    });
  });
  const resize = ({ columns, rows }: WindowSize): void => {
    // This throws if the client has sent a size of 0.
    unlessThrows(() => isPtyOpen(terminal) && terminal.resize(columns, rows));
  };
  return { pid: terminal.pid, stdin, stdout, exited, resize };
}

/** Returns a synchronous function, so that no pause can begin before its caller knows the process. */
export async function loadSpawner(terminal: WindowSize | undefined): Promise<Spawner> {
  if (!terminal) return spawnWithPipes;
  const library = await loadPty();
  if (typeof library === "string") throw new Error("a terminal needs the optional package @lydell/node-pty, and glibc");
  return (argv, env) => spawnInTerminal(library, argv, terminal, env);
}
