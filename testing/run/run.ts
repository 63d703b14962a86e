/** `mockube run`: connects a launcher of local processes to a cluster, for a workload or an image. */

import { once } from "node:events";
import type { Socket } from "node:net";
import { connect, requireSuccess } from "../../client/remote/cluster-api.js";
import type { HeldPort } from "../../cluster/network/held-ports.js";
import { UserError } from "../../host/user-error.js";
import { pipeBothWays } from "../../runtimes/common/pipe.js";
import type { RunSettings } from "../../runtimes/local/launcher/description.js";
import { type LaunchObserver, ProcessLauncher } from "../../runtimes/local/launcher/index.js";
import { tryPodNetwork } from "../../runtimes/local/launcher/trial.js";
import { describeDefaultNetwork, hasDefaultNetwork, networkOf } from "../../runtimes/local/mapping.js";
import { exchangeMessages, type FromProcess, type ToProcess } from "../../runtimes/local/messages.js";
import { resolveProgram } from "../../runtimes/local/resolve-program.js";
import { type OpenConnection, upgradeConnector } from "./connection.js";
import { stopImageProcesses } from "./stop-image.js";

export interface RunCommandOptions extends Omit<RunSettings, "cwd" | "server" | "warn"> {
  readonly command: readonly string[];
  readonly container?: string;
  /** Whether to restart a workload's process if it exits by itself. */
  readonly restart?: boolean;
  readonly print: (line: string) => void;
  readonly warn: (...lines: readonly string[]) => void;
}

/** If no pod has started after this long, print what the workload is waiting for. */
const EXPLAIN_AFTER_MS = 5000;
const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** A launcher on its connection to the cluster. */
class RemoteLauncher {
  readonly launcher: ProcessLauncher;
  readonly send: (message: FromProcess) => void;
  /** Once set, no process is started. */
  isEnding = false;
  private runId = "";
  private failure: Error | undefined;
  private drained: Promise<void> | undefined;
  private resolveResult = (_: number | Error): void => {};
  private readonly result = new Promise<number | Error>((resolve) => {
    this.resolveResult = resolve;
  });

  constructor(
    private readonly socket: Socket & { readonly clusterUrl: string },
    open: OpenConnection,
    options: RunCommandOptions,
    observer: LaunchObserver,
  ) {
    this.launcher = new ProcessLauncher(
      { ...options, cwd: process.cwd(), server: socket.clusterUrl },
      {
        send: (message) => {
          this.send(message);
          return this.whenDrained();
        },
        connect: (start, address, port) =>
          open("run/connect", { run: this.runId, start, address, port }).catch(() => undefined),
        accept: async (connection, accepted) =>
          pipeBothWays(accepted, await open("run/accept", { run: this.runId, connection })),
      },
      observer,
    );
    this.send = exchangeMessages<ToProcess, FromProcess>(socket, (message) => {
      if (message.type === "hello") this.runId = message.run;
      else if (message.type !== "start" || !this.isEnding) this.launcher.receive(message);
    });
    socket.on("close", () => {
      this.isEnding = true;
      this.failure = new UserError("the cluster has stopped");
      void this.launcher.killAll().then(() => this.finish(1));
    });
  }

  private whenDrained(): Promise<void> | undefined {
    const { socket } = this;
    if (!socket.writableNeedDrain) return undefined;
    this.drained ??= new Promise((resolve) => {
      const done = (): void => {
        socket.off("drain", done).off("close", done);
        this.drained = undefined;
        resolve();
      };
      socket.on("drain", done).on("close", done);
    });
    return this.drained;
  }

  finish(outcome: number | Error): void {
    this.isEnding = true;
    this.resolveResult(this.failure ?? outcome);
  }

  /** Waits for `finish`, and closes the connection. Returns the exit code, or throws the error that ended the run. */
  async whenFinished(): Promise<number> {
    const result = await this.result;
    if (!this.socket.destroyed) await once(this.socket.end(), "close").catch(() => {});
    if (result instanceof Error) throw result;
    return result;
  }
}

/** Reports a mistake in the command, or a machine that cannot run it, before any pod is affected. */
async function checkOptions({ network, mounts, command }: RunCommandOptions): Promise<void> {
  if (network === "pod" && !mounts)
    throw new UserError("--network pod needs the pod's /etc/resolv.conf, so it does not work with --no-mounts");
  resolveProgram(command, process.cwd());
  const refusal = network === "pod" ? await tryPodNetwork() : undefined;
  if (refusal)
    throw new UserError(
      `this machine cannot give the program the pod's network: ${refusal.withRemedies({ hasCommand: true })}`,
    );
}

/** Only a cluster of `mockube up` reports its ports. */
async function findServiceAt(kubeconfig: readonly string[], hostPort: number): Promise<string | undefined> {
  const status = await connect(kubeconfig)
    .then((api) => requireSuccess(api.request("GET", "/mockube/status")))
    .catch(() => undefined);
  const ports: readonly HeldPort[] = status?.servicePorts ?? [];
  return ports.find(({ port, protocol }) => port === hostPort && protocol === "TCP")?.service;
}

/** Runs a local command in place of a workload's container, and returns its exit code. */
export async function runWorkload(
  kubeconfig: readonly string[],
  workload: string,
  options: RunCommandOptions,
): Promise<number> {
  const { container, network, restart, warn } = options;
  if (!workload.includes("/"))
    throw new UserError(
      `specify the workload as TYPE/NAME, such as deployment/manager, not ${JSON.stringify(workload)}`,
    );
  await checkOptions(options);

  const api = await connect(kubeconfig);
  const namespace = options.namespace || api.namespace;
  const open = upgradeConnector(api.access);
  const socket = await open("run", { workload, namespace, container, network });
  let hasStarted = false;
  const run: RemoteLauncher = new RemoteLauncher(
    socket,
    open,
    { ...options, namespace, findServiceAt: (port) => findServiceAt(kubeconfig, port) },
    {
      onStart({ pod }) {
        warn(`the program ${hasStarted ? "starts again in" : "runs as"} pod/${pod}`);
        hasStarted = true;
      },
      onOutput: (_, stream, bytes) => void process[stream].write(bytes),
      onExit({ isStopped }, outcome) {
        const isLast = run.isEnding || outcome instanceof Error || !(isStopped || restart);
        if (isLast) run.finish(outcome);
        else
          warn(
            `the program exited with code ${outcome}. It restarts when the kubelet starts a container of the workload`,
          );
        return isLast;
      },
    },
  );
  for (const signal of SIGNALS)
    process.on(signal, () => {
      run.isEnding = true;
      const [current, ...waiting] = run.launcher.launches.values();
      for (const launch of waiting) launch.signal("SIGKILL");
      if (current) current.deliver(signal);
      else run.finish(0);
    });

  const explain = async (): Promise<void> => {
    const { text } = await requireSuccess(
      api.request("GET", `/mockube/why?${new URLSearchParams({ object: workload, namespace })}`),
    );
    if (!hasStarted) warn("no container of the workload has started yet:", ...text.split("\n"));
  };
  setTimeout(() => {
    if (!hasStarted) explain().catch(() => {});
  }, EXPLAIN_AFTER_MS).unref();
  return run.whenFinished();
}

/** Serves the containers with an image until the user stops the command. Their output goes only to their logs. */
export async function runImage(
  kubeconfig: readonly string[],
  image: string,
  options: RunCommandOptions,
): Promise<number> {
  const { ports, warn } = options;
  const network = networkOf(options);
  await checkOptions({ ...options, network });
  const open = upgradeConnector((await connect(kubeconfig)).access);
  const socket = await open("run/image", { image, program: options.command[0], network, ports: JSON.stringify(ports) });
  const settings: RunCommandOptions = { ...options, network, findServiceAt: (port) => findServiceAt(kubeconfig, port) };
  const run = new RemoteLauncher(socket, open, settings, {
    onStart: ({ pod, image }) => warn(`container ${image?.container} of pod ${image?.namespace}/${pod} has started`),
    onOutput() {},
    onExit({ container: { pod, image } }, outcome) {
      const event = outcome instanceof Error ? `has failed: ${outcome.message}` : `has exited with code ${outcome}`;
      warn(`container ${image?.container} of pod ${image?.namespace}/${pod} ${event}`);
      return false;
    },
  });
  for (const signal of SIGNALS)
    process.on(signal, () => {
      // A closing terminal or a service manager can send several signals, which must not cut a save short.
      if (run.isEnding && signal === "SIGINT") void run.launcher.killAll();
      if (run.isEnding) return;
      run.isEnding = true;
      run.send({ type: "detach" });
      void stopImageProcesses(run.launcher, warn).then((code) => run.finish(code));
    });
  if (hasDefaultNetwork(options)) warn(describeDefaultNetwork([image], "replica"));
  options.print(
    `Containers with image ${image} that start from now on run ${options.command[0]}. Press Ctrl-C to stop`,
  );
  return run.whenFinished();
}
