/** A learner's sandbox, which is created when the first command runs. */
import { closeSync } from "node:fs";
import type { Server, Socket } from "node:net";
import { release as kernelRelease } from "node:os";
import { createSocketBroker, type SocketBroker } from "../../runtimes/common/socket-broker.js";
import type { SandboxTools } from "../../runtimes/common/tools.js";
import { adoptConnection, bindToBoundary } from "../../server/error-boundary.js";
import { sandboxCommandLine, sandboxEnvironment } from "./command-line.js";
import type { CommandSlots } from "./command-slots.js";
import { openFolder } from "./folder.js";
import { openNamespaces, rootOf, type SandboxNamespaces } from "./namespaces.js";
import { startPiped } from "./piped.js";
import { startOnTerminal } from "./terminal.js";
import {
  type Sandbox,
  SandboxBusy,
  type SandboxedCommand,
  type SandboxedProcess,
  type SandboxOptions,
  type SandboxPrograms,
} from "./types.js";

/** The time limit for long-running commands, such as `kubectl get --watch` or a shell in a pod. */
const COMMAND_TIMEOUT_MS = 60 * 60 * 1000;

interface OpenedSandbox {
  readonly namespaces: SandboxNamespaces;
  /** Opens sockets inside the sandbox's network namespace. */
  readonly broker: SocketBroker;
  readonly servers: readonly Server[];
}

/** Disables Nagle's algorithm and ignores socket errors, because kubectl may drop a connection at any time. */
function configureSocket(connection: Socket): Socket {
  adoptConnection(connection);
  return connection.setNoDelay().on("error", () => {});
}

async function open(tools: SandboxTools, programs: SandboxPrograms, options: SandboxOptions): Promise<OpenedSandbox> {
  const namespaces = await openNamespaces(tools, programs, options);
  const broker = createSocketBroker(tools, namespaces.ownerPid);
  try {
    const portHandlers = Object.entries(options.ports);
    const servers = await Promise.all(portHandlers.map(([port]) => broker.listen(Number(port)))).finally(broker.close);
    for (const [i, server] of servers.entries()) {
      const [, handleConnection] = portHandlers[i];
      // A server that another process has sent belongs to no error boundary.
      server?.on(
        "connection",
        bindToBoundary((connection) => handleConnection(configureSocket(connection))),
      );
      server?.on("error", () => {});
    }
    return { namespaces, broker, servers };
  } catch (error) {
    await namespaces.close();
    throw error;
  }
}

export function createSandbox(
  tools: SandboxTools,
  programs: SandboxPrograms,
  options: SandboxOptions,
  slots: CommandSlots,
): Sandbox {
  let opened: Promise<OpenedSandbox> | undefined;
  let isClosed = false;

  function startOpening(): Promise<OpenedSandbox> {
    if (isClosed) return Promise.reject(new SandboxBusy("the class has ended"));
    const opening = open(tools, programs, options);
    const clearOpened = (): void => {
      if (opened === opening) opened = undefined;
    };
    // If the sandbox dies, the next command creates a new one.
    opening.then(async ({ namespaces, broker, servers }) => {
      await namespaces.ended;
      clearOpened();
      broker.close();
      for (const server of servers) server.close();
    }, clearOpened);
    return opening;
  }

  /** Starts a command in the sandbox. `nice` is its scheduling priority, and applies only if it has no terminal. */
  async function start(request: SandboxedCommand, nice: number): Promise<SandboxedProcess> {
    const { cwd, env, terminal } = request;
    opened ??= startOpening();
    const { namespaces } = await opened;
    // Pass the working directory by file descriptor, so that the host never follows a learner's symlinks.
    const descriptor = openFolder(rootOf(namespaces, request), cwd);
    const command = {
      argv: sandboxCommandLine(tools, programs, namespaces, request, kernelRelease()),
      cwd: `/proc/${process.pid}/fd/${descriptor}`,
      env: sandboxEnvironment(env),
    };
    try {
      const child = await (terminal ? startOnTerminal(command, terminal) : startPiped(command, nice));
      void child.exited.then(() => closeSync(descriptor));
      return child;
    } catch (error) {
      closeSync(descriptor);
      throw (error as NodeJS.ErrnoException).code === "E2BIG" ? new SandboxBusy("Argument list too long") : error;
    }
  }

  return {
    async run(command) {
      const releaseSlot = slots.take(command.isCheck);
      try {
        const child = await slots.schedule((nice) => start(command, nice));
        const timer = setTimeout(() => child.signal("SIGTERM"), COMMAND_TIMEOUT_MS).unref();
        void child.exited.then(() => {
          clearTimeout(timer);
          releaseSlot();
        });
        return child;
      } catch (error) {
        releaseSlot();
        throw error;
      }
    },
    async connect(port) {
      opened ??= startOpening();
      const { broker } = await opened;
      return configureSocket(await broker.connect(port));
    },
    async close() {
      isClosed = true;
      const sandbox = await opened?.catch(() => undefined);
      await sandbox?.namespaces.close();
    },
  };
}
