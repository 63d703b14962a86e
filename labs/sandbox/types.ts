/** The sandbox in which a learner's kubectl and Helm run. */
import type { Duplex, Readable } from "node:stream";
import type { WindowSize } from "../../containers/contract/index.js";

export type SandboxedProgram = "kubectl" | "helm";

export interface SandboxedCommand {
  /** Default: kubectl. */
  readonly program?: SandboxedProgram;
  readonly args: readonly string[];
  /**
   * The working directory, which has the same path in the sandbox and the learner's shell. Falls back to
   * `EMPTY_FOLDER` if it does not exist.
   */
  readonly cwd: string;
  /** Environment variables such as HOME and KUBECONFIG. The sandbox drops variables that its programs do not use. */
  readonly env: Readonly<Record<string, string>>;
  /** Whether the command is the lab's, and not the learner's. */
  readonly isCheck?: boolean;
  /** If set, kubectl runs on a terminal of this size instead of with pipes. */
  readonly terminal?: WindowSize;
  /** Follows the shell's symbolic links in a path, for a program that cannot. */
  resolveLinks?(file: string): string;
}

export interface SandboxedProcess {
  /** kubectl's output. On a terminal, it includes standard error. */
  readonly stdout: Readable;
  readonly stderr?: Readable;
  /**
   * Writes to stdin, or closes stdin if `bytes` is undefined. On a terminal, closing stdin kills kubectl. Returns false
   * if the caller should wait for `ready`.
   */
  write(bytes: Uint8Array | undefined): boolean;
  /** Resolves when stdin can take more input. */
  ready(): Promise<void>;
  resize(size: WindowSize): void;
  /** Set if the program has no pseudoterminal. The shell's terminal then stays in line mode until `listener` is called. */
  onRawMode?(listener: ((isRaw: boolean) => void) | undefined): void;
  signal(name: SandboxSignal): void;
  /** The exit code, or 128 plus the signal number. The streams may still have unread output. */
  readonly exited: Promise<number>;
}

type SandboxSignal = "SIGINT" | "SIGTERM" | "SIGKILL";

/** Thrown when a command is refused. The message is shown to the learner. */
export class SandboxBusy extends Error {
  override readonly name = "SandboxBusy";
}

export interface Sandbox {
  /** Runs a program. Throws SandboxBusy if too many commands are running or the arguments are too long. */
  run(command: SandboxedCommand): Promise<SandboxedProcess>;
  /**
   * Connects to a port on which a command in the sandbox listens, for `kubectl port-forward`. Rejects with a system
   * error, such as ECONNREFUSED.
   */
  connect(port: number): Promise<Duplex>;
  /** Ends all commands, and resolves when nothing of the sandbox is left on the machine. */
  close(): Promise<void>;
}

/** The path, in the sandbox, of the kubeconfig that a lab's checks use. It does not exist for the learner's commands. */
export const CHECK_KUBECONFIG = "/etc/lab-check/kubeconfig";

/** The port of ../terminal/bridge.ts, chosen to be unlikely to clash with a learner's port-forward. */
export const BRIDGE_PORT = 61_000;
/** A program in the sandbox that ignores its operands, and requests its own path from the bridge. */
export const DIFF_LAUNCHER = "/bin/bridge/diff";

/**
 * The top-level folders that the sandbox replaces with read-only ones of its own. Each is a mount point in the
 * simulated shell too, so a learner cannot replace it.
 */
export const UNSHARED_FOLDERS = ["bin", "dev", "etc", "lib", "proc", "sbin", "sys", "usr"];
/** A folder that is empty and read-only in the sandbox. */
export const EMPTY_FOLDER = "/sys";

/** The paths of the host's programs. */
export interface SandboxPrograms {
  readonly kubectl: string;
  /** `launcher` is the command that restricts Helm's system calls. */
  readonly helm?: { readonly path: string; readonly launcher: readonly string[] };
}

export interface SandboxOptions {
  /** The folder on this machine that is the learner's `/`. It must contain `UNSHARED_FOLDERS` and `home.path`. */
  readonly root: string;
  /** The learner's home folder on this machine, and its path in the sandbox. */
  readonly home: { readonly source: string; readonly path: string };
  /** The contents of `CHECK_KUBECONFIG`. */
  readonly checkKubeconfig?: string;
  /** The API server's port on this machine. */
  readonly apiPort?: number;
  /** Connection handlers for the loopback ports in the sandbox, such as that of the learner's API server. */
  readonly ports: Readonly<Record<number, (connection: Duplex) => void>>;
}

/** Creates the sandbox of one learner. */
export interface OpenSandbox {
  (options: SandboxOptions): Promise<Sandbox>;
  /** Set by ../unconfined, whose kubectl has the host's files and network. */
  readonly isUnconfined?: boolean;
  readonly hasHelm?: boolean;
  /** Why the host's Helm was left out. */
  readonly helmProblem?: string;
}
