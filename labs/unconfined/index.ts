/**
 * Runs the user's own kubectl for the simulated shell, with all of the user's rights. It has a sandbox's interface, but
 * isolates nothing, so it is only for labs that would otherwise run in the host's shell (labs/engine/machine.ts).
 */
import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import { connect } from "node:net";
import path from "node:path";
import type { Duplex } from "node:stream";
import { type ListeningPort, listenTcp } from "../../cluster/network/tcp-listener.js";
import { removeTree } from "../../host/files/remove-tree.js";
import { describeError } from "../../host/user-error.js";
import { programsOnPath } from "../../testing/process/programs-on-path.js";
import { findOperands } from "../sandbox/program-input.js";
import {
  BRIDGE_PORT,
  type OpenSandbox,
  type Sandbox,
  SandboxBusy,
  type SandboxedCommand,
  type SandboxedProcess,
  type SandboxOptions,
} from "../sandbox/types.js";
import { mapFileArguments, withUnixLineEndings } from "./arguments.js";
import { unconfinedEnvironment } from "./environment.js";
import { HostPaths } from "./paths.js";
import { startKubectl } from "./process.js";
import { NO_TTY_WARNING, RelayedTerminal, TERMINAL_COMMANDS } from "./terminal.js";

class UnconfinedKubectl implements Sandbox {
  private readonly running = new Set<Promise<SandboxedProcess>>();
  private readonly cache: string;
  private readonly checkKubeconfig: string;
  private prepared: Promise<string> | undefined;
  private isClosed = false;

  constructor(
    private readonly options: SandboxOptions,
    private readonly bridge: ListeningPort,
  ) {
    this.cache = `${options.root}.kubectl`;
    this.checkKubeconfig = path.join(this.cache, "kubeconfig");
  }

  async run(command: SandboxedCommand): Promise<SandboxedProcess> {
    if (this.isClosed) throw new SandboxBusy("the lab has stopped");
    const started = this.start(command);
    const forget = (): boolean => this.running.delete(started);
    this.running.add(started);
    started.then(({ exited }) => exited).then(forget, forget);
    return started.catch((error: unknown) => Promise.reject(new SandboxBusy(describeError(error))));
  }

  async connect(port: number): Promise<Duplex> {
    const socket = connect({ host: "127.0.0.1", port, noDelay: true });
    await once(socket, "connect");
    return socket.on("error", () => {});
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.bridge.close();
    await Promise.allSettled(
      [...this.running].map(async (started) => {
        const child = await started;
        child.signal("SIGKILL");
        await child.exited;
      }),
    );
  }

  /** Writes the checks' kubeconfig, and returns kubectl's path. */
  private async prepare(): Promise<string> {
    const [kubectl] = programsOnPath("kubectl");
    if (!kubectl) throw new Error("command not found");
    // kubectl keeps a cache for each port, and the cluster gets a new port at each start.
    await removeTree(this.cache);
    await mkdir(this.cache);
    await writeFile(this.checkKubeconfig, this.options.checkKubeconfig ?? "", { mode: 0o600 });
    return kubectl;
  }

  private async start(command: SandboxedCommand): Promise<SandboxedProcess> {
    this.prepared ??= this.prepare().catch((error: unknown) => {
      this.prepared = undefined;
      throw error;
    });
    const kubectl = await this.prepared;
    const { options, cache, checkKubeconfig, bridge } = this;
    const paths = new HostPaths(options, command);
    const args = withUnixLineEndings(
      mapFileArguments(command.args, (file, namesKey) => paths.argument(file, namesKey)),
    );
    const sources = { paths, home: options.home.path, cache, checkKubeconfig, bridgePort: bridge.port };
    const spawnOptions = { cwd: paths.cwd, env: unconfinedEnvironment(command, sources) };
    if (!command.terminal || !options.apiPort || !TERMINAL_COMMANDS.includes(findOperands(args)[0])) {
      const child = await startKubectl([kubectl, ...args], spawnOptions, (output) => paths.restore(output));
      return { ...child, onRawMode() {} };
    }

    const terminal = new RelayedTerminal(command.terminal);
    const relay = await terminal.listen(options.apiPort);
    const argv = [kubectl, `--server=https://127.0.0.1:${relay.port}`, ...args];
    const started = startKubectl(argv, spawnOptions, (output) => paths.restore(output).replace(NO_TTY_WARNING, ""));
    started.then(({ exited }) => exited).then(relay.close, relay.close);
    return {
      ...(await started),
      resize: (size) => terminal.resize(size),
      onRawMode(listener) {
        terminal.onRawMode = listener;
      },
    };
  }
}

export const openUnconfined: OpenSandbox = Object.assign(
  async (options: SandboxOptions) =>
    new UnconfinedKubectl(options, await listenTcp("127.0.0.1", 0, options.ports[BRIDGE_PORT])),
  { isUnconfined: true },
);
