/** The protocol between a launcher of local processes and the cluster. For `mockube run`, it is newline-delimited JSON. */

import { createInterface } from "node:readline";
import type { Duplex } from "node:stream";
import type { ImageReference } from "../../api/machinery/image-reference.js";
import type { ProcessSample, VolumeFile, WindowSize } from "../../containers/contract/index.js";
import type { VolumeMount } from "../common/volumes.js";

/** A file of a volume. `content` is in base64. */
export interface RunFile {
  readonly path: string;
  readonly mode: number;
  readonly content: string;
  readonly uid?: number | undefined;
}

export type RunMount = VolumeMount<RunFile>;

export const decodeFiles = (files: readonly RunFile[]): VolumeFile[] =>
  files.map((file) => ({ ...file, content: Buffer.from(file.content, "base64") }));

export const decodeMount = (mount: RunMount): VolumeMount =>
  mount.kind === "files" ? { ...mount, files: decodeFiles(mount.files) } : mount;

/**
 * The variables with which built-in images name their own folders. The user's shell may set the same variables to the
 * user's own data.
 */
export const DATA_VARIABLES = ["PGDATA", "HTTPD_PREFIX"];

/** The additional settings that a process gets if its container's image is mapped. */
export interface RunImage {
  readonly reference: ImageReference;
  /** The `image` of the database's facts. It is set only if the mapping runs this machine's server. */
  readonly database?: string | undefined;
  /** Set if the image is not that database's own. `tag` is that of the official image, if it is known. */
  readonly derivedFrom?: { readonly tag?: string | undefined } | undefined;
  /** For a server that keeps its state in memory: the folder in which that state reaches a copy of the cluster. */
  readonly carryFolder?: string | undefined;
  /** Whether it is a built-in image, so that the settings below include the image's own. */
  readonly isKnown: boolean;
  /** Whether the container began before a fork, a restore or a restart, and has had its notices. */
  readonly isResumed: boolean;
  readonly namespace: string;
  readonly container: string;
  /** Set if the container has `runAsUser`. */
  readonly user?: { readonly uid: number; readonly gid: number; readonly name: string } | undefined;
  readonly workingDir: string;
  /** Whether the container's spec sets the working directory. */
  readonly hasWorkingDir?: boolean;
  /** HOME, if the spec or a built-in image determines it. */
  readonly home?: string | undefined;
  /** The image's values of `DATA_VARIABLES`. */
  readonly dataFolders?: Readonly<Record<string, string>>;
  readonly isRootReadOnly?: boolean | undefined;
  /** Whether the working directory is one that the image declares, and where its server writes. */
  readonly isDataFolder: boolean;
  /** Whether the first of `args` is known to be a program of the image. */
  readonly startsWithProgram: boolean;
  readonly stopSignal: NodeJS.Signals;
  readonly terminationMessagePath: string;
  readonly hasStdin: boolean;
  readonly graceSeconds: number;
  /** Whether the container cannot start on the host's network if another program has one of its ports. */
  readonly needsItsPorts: boolean;
}

/** The container that the process replaces. */
export interface RunContainer {
  readonly pod: string;
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly hostname: string;
  readonly address: string;
  readonly mounts: readonly RunMount[];
  /** The TCP port numbers that the container's spec mentions in `ports`, in probes or in lifecycle hooks. */
  readonly ports: readonly number[];
  readonly image?: RunImage | undefined;
  /** Asks for `listening` messages even without `image`. */
  readonly watchesPorts?: boolean;
}

/** A process's command line for reports. The launcher sees the container's words with the values of Secrets in them. */
export interface ShownCommand {
  readonly start: readonly string[];
  /** How many of the last words of the container's `command` and `args` follow. */
  readonly containerWords: number;
  /** The release of the machine's server, if the image's tag names another one. */
  readonly otherRelease?: string | undefined;
  readonly hasPrivateView?: boolean | undefined;
  /** Set if a script does more than start one program. */
  readonly hasStartScript?: boolean | undefined;
}

/** A command of `kubectl exec`, a probe or a hook. */
export interface CommandRequest {
  readonly argv: readonly string[];
  readonly terminal?: WindowSize | undefined;
  /** The programs of the simulated container. They are absent for a probe or hook, whose result may be unknown instead. */
  readonly simulatedPrograms?: readonly string[] | undefined;
}

/** What a client does to its command. Each `input` is answered with `inputTaken`, and each `output` with `outputTaken`. */
export type CommandAction =
  /** `bytes` is in base64, and absent at the end of the input. */
  | { readonly kind: "input"; readonly bytes?: string }
  | { readonly kind: "outputTaken"; readonly stream: "stdout" | "stderr" }
  | { readonly kind: "resize"; readonly size: WindowSize }
  | { readonly kind: "kill" };

export type ExecEvent =
  | { readonly kind: "started" }
  /** The cluster must simulate the command. There is no `reason` if that applies to all commands of the container. */
  | { readonly kind: "declined"; readonly reason?: string | undefined }
  | { readonly kind: "failed"; readonly error: string }
  | { readonly kind: "inputTaken" }
  | { readonly kind: "output"; readonly stream: "stdout" | "stderr"; readonly bytes: string }
  | { readonly kind: "exit"; readonly code: number };

export interface ProcessExit {
  readonly code: number;
  /** Why the process could not start. */
  readonly startError?: string;
  readonly terminationMessage?: string | undefined;
  /** Set if the exit is the result of a hibernation, so that the container must not see it. */
  readonly isFromHibernation?: boolean;
}

/** Why a Redis or Valkey has not saved its keys. */
export interface SaveFailure {
  readonly reason: string;
  /** Set if mockube could not ask, as with an unknown password. The server may still save at its stop signal. */
  readonly wasNotAsked?: boolean;
}

/**
 * - `suspend` freezes the container's processes, except a database server's.
 * - `stopServer` stops that server cleanly, and then ends the rest. It does nothing if there is no server.
 * - `wake` continues the processes, and lasts until they have handled what has happened meanwhile.
 */
export type HibernationStep = "suspend" | "stopServer" | "wake";

export interface RequestedPort {
  readonly port: number;
  /** Whether the container or a Service declares the port. */
  readonly isNamed: boolean;
  /** The connection comes from inside the pod, as with port forwarding, so it may reach 127.0.0.1. */
  readonly isLocal: boolean;
  /** The client's address, unless the connection comes from inside the pod. */
  readonly from?: string | undefined;
}

/**
 * Messages from the cluster to the launcher. The `start` field identifies one start of a process, so that late messages
 * about an earlier start can be ignored.
 */
export type ToProcess =
  /** The first message. `run` is the session's ID. */
  | { readonly type: "hello"; readonly run: string }
  | { readonly type: "start"; readonly start: number; readonly container: RunContainer }
  /** A volume's files have changed. `mount` is an index into the container's `mounts`. */
  | { readonly type: "files"; readonly start: number; readonly mount: number; readonly files: readonly RunFile[] }
  | { readonly type: "signal"; readonly start: number; readonly signal: NodeJS.Signals }
  /** Sends SIGKILL, without the time to save that a `signal` gives. */
  | { readonly type: "crash"; readonly start: number }
  /** The launcher replies with `done`. */
  | { readonly type: "freeze"; readonly start: number; readonly id: number; readonly isFrozen: boolean }
  | ({ readonly type: "exec"; readonly start: number; readonly id: number } & CommandRequest)
  | { readonly type: "command"; readonly id: number; readonly action: CommandAction }
  /** Standard input in base64; absent at its end. */
  | { readonly type: "input"; readonly start: number; readonly bytes?: string }
  /** The ports on which the other containers of the process's pod listen. */
  | { readonly type: "siblings"; readonly start: number; readonly ports: readonly number[] }
  /**
   * Pauses the processes with a volume in `folder`. The launcher replies with `done`. The processes continue when each
   * pause has had a `resume`. Pauses of different folders do not overlap.
   */
  | { readonly type: "pause"; readonly id: number; readonly folder: string }
  /**
   * Has a Redis or Valkey write what it has only in memory. The launcher replies with `done`. A final save, before a stop,
   * takes as long as it needs, and is also asked of a frozen server. Any other fills `carryFolder` until the next `resume`.
   */
  | { readonly type: "save"; readonly start: number; readonly id: number; readonly isFinal: boolean }
  /** Thaws the process, and lets its group run until `crash`. The launcher replies with `done`. */
  | { readonly type: "grace"; readonly start: number; readonly id: number }
  /** A step of `hibernation.ts`. The launcher replies with `done`, after the exit that the step has caused. */
  | { readonly type: HibernationStep; readonly start: number; readonly id: number }
  /** The launcher replies with `done`. */
  | { readonly type: "ping"; readonly id: number }
  | { readonly type: "resume" }
  /** The launcher replies with `sampled`. */
  | { readonly type: "sample"; readonly start: number }
  | { readonly type: "notice"; readonly text: string }
  /** A client is connecting to a pod port. `mockube run` replies with a `run/accept` request or a `refused` message. */
  | ({ readonly type: "connect"; readonly start: number; readonly id: number } & RequestedPort)
  /** The ports in the cluster to which a process may connect. */
  | { readonly type: "ports"; readonly ports: readonly number[] }
  /** A DNS response in base64; absent if there was none. */
  | { readonly type: "answer"; readonly id: number; readonly message?: string | undefined };

export interface RequestOutcome {
  /** What the processes have failed to do. */
  readonly problem?: string | undefined;
  readonly unsaved?: SaveFailure | undefined;
}

/** Messages from the launcher to the cluster. */
export type FromProcess =
  | { readonly type: "started"; readonly start: number; readonly shown?: ShownCommand | undefined }
  | { readonly type: "listening"; readonly start: number; readonly ports: readonly number[] }
  /** `mark` is the file that shows that a server's first start did not finish. It is absent once that file is gone. */
  | { readonly type: "setup"; readonly start: number; readonly mark?: string | undefined }
  /** `sample` is absent until the process runs. */
  | { readonly type: "sampled"; readonly start: number; readonly sample?: ProcessSample | undefined }
  | ({ readonly type: "done"; readonly id: number } & RequestOutcome)
  /** The process has probably received its stop signal from outside, as when systemd signals a whole service. */
  | { readonly type: "signalled"; readonly start: number }
  | { readonly type: "command"; readonly id: number; readonly event: ExecEvent }
  /** The launcher is about to exit, and starts no further process. */
  | { readonly type: "detach" }
  /** `bytes` is in base64. */
  | { readonly type: "output"; readonly start: number; readonly stream: "stdout" | "stderr"; readonly bytes: string }
  /** The process exited. `isLast` is true if `mockube run` is exiting too. */
  | ({ readonly type: "exit"; readonly start: number; readonly isLast: boolean } & ProcessExit)
  | { readonly type: "refused"; readonly id: number }
  /** A DNS query in base64. */
  | { readonly type: "ask"; readonly start: number; readonly id: number; readonly message: string };

/**
 * Exchanges JSON messages over a connection, and returns the send function. A message that cannot be handled closes the
 * connection.
 */
export function exchangeMessages<In, Out>(
  connection: Duplex,
  onMessage: (message: In) => void,
): (message: Out) => void {
  const lines = createInterface({ input: connection });
  lines.on("error", () => connection.destroy());
  lines.on("close", () => connection.destroy());
  lines.on("line", (line) => {
    try {
      onMessage(JSON.parse(line));
    } catch {
      connection.destroy();
    }
  });
  return (message) => {
    if (connection.writable) connection.write(`${JSON.stringify(message)}\n`);
  };
}
