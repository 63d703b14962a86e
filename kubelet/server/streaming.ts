/**
 * Serves container logs, exec, attach and port-forward for a node. Sources: pkg/kubelet/kubelet_pods.go, containerd's
 * internal/cri/server.
 */
import type { Duplex } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import type { PodLogOptions } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import type { Containers, ProcessSession, ProcessStreams, WindowSize } from "../../containers/contract/index.js";
import type { ContainerAccess } from "../containers/container-access.js";
import type { ContainerLogs, LogChunks } from "../logs/index.js";
import { HeldContainerError } from "../pod/hold.js";
import { execID, networkNamespacePath, sandboxID } from "../pod/identity.js";
import { REAL_PROCESS_WAIT_MS } from "../pod/real-time.js";
import { execErrorMessage, RuntimeExecError } from "../pod/runtime-errors.js";
import { statusesOf } from "../pod/spec.js";

export interface ContainerKey {
  readonly namespace: string;
  readonly pod: string;
  readonly uid: string;
  readonly container: string;
}

export interface ServingOptions {
  /** Gives access to running containers. */
  readonly containerAccess: ContainerAccess;
  readonly logs: ContainerLogs;
  readonly containers: Containers;
  pod(namespace: string, name: string): Pod | undefined;
  now(): number;
}

/** The runtime has no such running container, whatever the pod's status says. */
export class ContainerNotFoundError extends Error {}

const RESUME_POLL_MS = 50;

/** The exit code of a shell that does not find the command. */
const NOT_FOUND_EXIT_CODE = 127;
const NOT_EXECUTABLE_EXIT_CODE = 126;

/** Sources of the messages: cri-streaming's portforward, containerd's portForward. */
const portForwardError = (uid: string, port: number, cause: string): Error =>
  new Error(`error forwarding port ${port} to pod ${sandboxID(uid)}, uid : ${cause}`);

function describeRefusedConnection(uid: string, port: number, usesHostNetwork: boolean): string {
  const v4 = `dial tcp4 127.0.0.1:${port}: connect: connection refused`;
  const v6 = `dial tcp6 [::1]:${port}: connect: connection refused`;
  const networkNamespace = usesHostNetwork ? "host" : networkNamespacePath(uid);
  return `failed to execute portforward in network namespace "${networkNamespace}": failed to connect to localhost:${port} inside namespace "${sandboxID(uid)}", IPv4: ${v4} IPv6 ${v6} `;
}

/** Builds the result of an exec whose command could not be started. `refusal` is the error message for the client. */
const failedExecution = (code: number, refusal: string): ProcessSession & { readonly refusal: string } => ({
  exited: Promise.resolve(code),
  resize: () => {},
  disconnect: () => {},
  refusal,
});

export function createStreamingRuntime({ containerAccess, logs, containers, pod: getPod, now }: ServingOptions) {
  const requireRunningContainer = async ({ uid, pod, container: name }: ContainerKey) => {
    const deadline = performance.now() + REAL_PROCESS_WAIT_MS.resume;
    const mayResume = (): boolean => !!containerAccess.realRunOf(uid, name) && !containerAccess.hasResumed(uid);
    let container = await containerAccess.container(uid, name);
    while (!container && mayResume() && performance.now() < deadline) {
      await sleep(RESUME_POLL_MS, undefined, { ref: false });
      container = await containerAccess.container(uid, name);
    }
    if (!container) throw new ContainerNotFoundError(`container not found ("${name}")`);
    const hold = containerAccess.externalProgramOf(uid, name)?.hold;
    if (hold) throw new HeldContainerError({ pod, container: name, hold });
    const realRun = containerAccess.realRunOf(uid, name);
    if (realRun) realRun.hasClients = true;
    return container;
  };
  return {
    async logs({ namespace, pod, uid, container }: ContainerKey, options: PodLogOptions): Promise<LogChunks> {
      // Containers start their programs lazily. Start this one now, so that its log includes the startup output.
      const runningContainer = options.previous
        ? undefined
        : await containerAccess.container(uid, container).catch(() => undefined);
      runningContainer?.markLogRead();

      const currentPod = getPod(namespace, pod);
      const status = currentPod && statusesOf(currentPod).find(({ name }) => name === container);
      const { restartCount = 0, state } = status ?? {};
      // While a container waits to restart, its restart count still identifies the run that ended.
      const readsPreviousRun = options.previous && !state?.waiting;
      return logs.read({ uid, container, restartCount: readsPreviousRun ? restartCount - 1 : restartCount }, options);
    },
    async exec(
      target: ContainerKey,
      command: readonly string[],
      streams: ProcessStreams,
      terminal: WindowSize | undefined,
    ): Promise<ProcessSession & { readonly refusal?: string }> {
      const container = await requireRunningContainer(target);
      try {
        const execution = container.exec(command, streams, terminal);
        const startError = execution.startError && (await execution.startError);
        if (!startError) return execution;
        const isMissing = /not found|no such file/.test(startError);
        throw Object.assign(new RuntimeExecError(startError), { code: isMissing ? "ENOENT" : "EACCES" });
      } catch (error) {
        const { code } = error as { readonly code?: string };
        if (code === undefined) throw error;
        const id = execID(`${target.uid}/${target.container}`, command, now());
        return failedExecution(
          code === "ENOENT" ? NOT_FOUND_EXIT_CODE : NOT_EXECUTABLE_EXIT_CODE,
          execErrorMessage(id, command[0] ?? "", error),
        );
      }
    },
    attach: async (target: ContainerKey, streams: ProcessStreams): Promise<ProcessSession> =>
      (await requireRunningContainer(target)).attach(streams),
    async portForward({ namespace, pod, uid }: Omit<ContainerKey, "container">, port: number): Promise<Duplex> {
      const currentPod = getPod(namespace, pod);
      // The pod may have been replaced by another with the same name.
      if (currentPod?.metadata.uid !== uid)
        throw portForwardError(uid, port, `failed to find sandbox "${sandboxID(uid)}" in store: not found`);
      try {
        return await containers.connect(currentPod.status?.podIP ?? "", port);
      } catch {
        throw portForwardError(uid, port, describeRefusedConnection(uid, port, currentPod.spec.hostNetwork === true));
      }
    },
  };
}
