/** One run of a container with a real image: its files, its main process and the commands that join it. */
import { mkdtempSync, readFileSync } from "node:fs";
import { constants } from "node:os";
import path from "node:path";
import type { Readable, Writable } from "node:stream";
import { finished } from "node:stream/promises";
import { removeTree } from "../../client/helpers/remove-tree.js";
import type { Limiter } from "../../client/limiter.js";
import { isProcessRunning } from "../../client/local-machine.js";
import { UserError } from "../../client/user-error.js";
import type { ContainerCommand, ProcessStreams, RealContainer, WindowSize } from "../../containers/container.js";
import { readTerminationMessage } from "../host/files.js";
import { listProcessIds, signalIfAlive } from "../host/process-tree.js";
import { placeVolumes, updateVolume } from "../host/volumes.js";
import type { RunContainerState } from "../local/container.js";
import type { RunEnvironment } from "../local/launcher/environment.js";
import type { OutputHandler, UserProcess } from "../local/launcher/process.js";
import { decodeFiles, decodeMount, type RunContainer } from "../local/messages.js";
import { writeBundle } from "./bundle.js";
import { describeImage } from "./describe.js";
import type { ImageHost } from "./host.js";
import { Runc, type RuncProcess } from "./runc.js";
import type { PodSandbox } from "./sandbox.js";
import type { ImageConfig } from "./store.js";
import { checkIds } from "./support.js";

const REAL_OWNERS = { hasRealOwners: true };
const EXIT_POLL_MS = 200;
/** Source: signal(7), with glibc. */
const REAL_TIME_SIGNALS = { MIN: 34, MAX: 64 };

/** Accepts `SIGINT`, `INT`, `2` and `SIGRTMIN+3`. */
function toSignalNumber(signal: string): number {
  const name = signal.toUpperCase().replace(/^SIG/, "");
  const [, end, offset = 0] = /^RT(MIN|MAX)([+-]\d+)?$/.exec(name) ?? [];
  if (end) return REAL_TIME_SIGNALS[end as "MIN" | "MAX"] + Number(offset);
  return Number(name) || constants.signals[`SIG${name}` as NodeJS.Signals] || constants.signals.SIGTERM;
}

/** Copies output to a client. A command goes on after its client has left, so its output is then discarded. */
async function copyOutput(output: Readable | undefined, client: Writable | undefined): Promise<void> {
  if (!output) return;
  if (client?.writable) output.pipe(client, { end: false }).once("unpipe", () => setImmediate(() => output.resume()));
  else output.resume();
  await finished(output);
}

/** Without a PID namespace of its own or a cgroup, a container's processes are known only by the files that they have mounted. */
function killProcessesOf(bundle: string): void {
  const hasBundle = (pid: number): boolean => {
    try {
      return readFileSync(`/proc/${pid}/mountinfo`, "latin1").includes(`/${path.basename(bundle)}/termination-log `);
    } catch {
      return false;
    }
  };
  for (const pid of listProcessIds().filter(hasBundle)) signalIfAlive(pid, "SIGKILL");
}

export interface ImageLaunch {
  readonly host: ImageHost;
  readonly sandbox: PodSandbox;
  readonly image: ImageConfig;
  readonly imageRoot: string;
  /** The process whose PID namespace the container joins. */
  readonly joinedPid: number | undefined;
  /** Runs a task when no copy of the volumes is in progress. */
  readonly outsidePause: Limiter;
}

type StartCommand = (command: readonly string[], terminal: WindowSize | undefined) => Promise<RuncProcess>;

export class ImageContainer implements RealContainer {
  main: RuncProcess | undefined;
  private terminalSize: WindowSize = { columns: 80, rows: 24 };
  private readonly commands = new Set<RuncProcess>();
  private resolveStarted: (start: StartCommand | undefined) => void = () => {};
  /** A hook or a client may ask for a command before the container runs. Resolves to undefined if it never does. */
  private readonly started = new Promise<StartCommand | undefined>((resolve) => (this.resolveStarted = resolve));

  constructor(readonly ignoredFields: readonly string[]) {}

  async prepare({ mounts }: RunContainer, state: RunContainerState, launch: ImageLaunch): Promise<RunEnvironment> {
    const { sandbox, host } = launch;
    const { network, sharedMemory } = sandbox;
    const folder = mkdtempSync(path.join(sandbox.folder, "mockube-"));
    try {
      const volumes = placeVolumes(folder, mounts.map(decodeMount), REAL_OWNERS);
      const description = describeImage({ ...state, ...launch, folder, volumes, sharedMemory });
      const problem = checkIds(host, description.user.uid, description.user.additionalGids);
      if (problem) throw new UserError(problem);
      writeBundle(folder, description, { ...launch, config: state.config, hasTerminal: state.container.tty === true });
    } catch (error) {
      await removeTree(folder);
      throw error;
    }
    return {
      start: (onOutput) => this.start(folder, state, launch, onOutput),
      network,
      connect: network.connect,
      listeningPorts: network.listeningPorts,
      updateFiles: (mount, files) => updateVolume(folder, mounts, mount, decodeFiles(files), REAL_OWNERS),
      readTerminationMessage: () => readTerminationMessage(folder),
      close: () => removeTree(folder),
    };
  }

  private async start(
    folder: string,
    { container }: RunContainerState,
    launch: ImageLaunch,
    onOutput: OutputHandler,
  ): Promise<UserProcess> {
    const { host, sandbox, image, joinedPid, outsidePause } = launch;
    const runc = new Runc(host.tools, sandbox.holderPid, folder);
    const main = await runc.run(container.tty ? this.terminalSize : undefined);
    this.main = main;
    main.resize?.(this.terminalSize);
    if (!container.stdin) main.stdin.end();
    this.resolveStarted((command, terminal) =>
      outsidePause(async () => {
        const started = await runc.exec(command, terminal);
        this.commands.add(started);
        void started.exited.then(() => this.commands.delete(started));
        return started;
      }),
    );

    // In a shared PID namespace, the kernel leaves the other processes, and runc waits for their output.
    const hostPid = joinedPid && main.findHostPid();
    const killRemaining = (): void => {
      if (joinedPid && !(hostPid && isProcessRunning(hostPid))) killProcessesOf(folder);
    };
    const timer = joinedPid ? setInterval(killRemaining, EXIT_POLL_MS) : undefined;
    const readOutput = async (stream: "stdout" | "stderr"): Promise<void> => {
      for await (const bytes of main[stream] ?? []) await onOutput(stream, bytes);
    };
    const stopSignal = toSignalNumber(container.lifecycle?.stopSignal ?? image.StopSignal ?? "");
    return {
      stdin: main.stdin,
      roots: () => [main, ...this.commands].map(({ pid }) => ({ leader: pid, init: sandbox.pause?.hostPid })),
      // The kubelet sends no other signal than these two.
      signal: (name) => main.signal(name === "SIGKILL" ? name : stopSignal),
      exited: Promise.all([main.exited, readOutput("stdout"), readOutput("stderr")]).then(([code]) => {
        clearInterval(timer);
        killRemaining();
        return code;
      }),
    };
  }

  markEnded(): void {
    this.resolveStarted(undefined);
  }

  resize(size: WindowSize): void {
    this.terminalSize = size;
    this.main?.resize?.(size);
  }

  exec(command: readonly string[], { stdin, stdout, stderr }: ProcessStreams, terminal?: WindowSize): ContainerCommand {
    const started = this.started.then(
      (start) => start?.(command, terminal) ?? Promise.reject(new Error("the container has not started")),
    );
    const whenRunning = (action: (running: RuncProcess) => void): void => void started.then(action, () => {});
    const run = async (running: RuncProcess): Promise<number> => {
      if (stdin) stdin.pipe(running.stdin);
      else running.stdin.end();
      await Promise.all([copyOutput(running.stdout, stdout), copyOutput(running.stderr, stderr)]);
      return running.exited;
    };
    return {
      startError: started.then(
        () => undefined,
        ({ message }: Error) => message,
      ),
      exited: started.then(run, () => 128),
      resize: (size) => whenRunning((running) => running.resize?.(size)),
      kill: () => whenRunning((running) => running.kill()),
      disconnect: () =>
        whenRunning((running) => {
          running.stdin.end();
          for (const output of [running.stdout, running.stderr]) output?.unpipe().resume();
          if (terminal) running.signal("SIGHUP");
        }),
    };
  }
}
