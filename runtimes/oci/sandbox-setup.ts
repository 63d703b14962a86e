/**
 * Gives a new sandbox what the pod's init containers had set up in an earlier sandbox. Upstream runs them all again, but
 * after a fork or a restart of mockube that would seed volumes and servers twice. So /dev/shm is restored from a copy, and
 * only the init containers that can change the network are repeated.
 */
import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import type { ByteSink } from "../../containers/contract/index.js";
import { UserError } from "../../host/user-error.js";
import type { CompletedInit, RealContainerRequest } from "../../kubelet/pod/real-runtime.js";
import type { RuntimeContext } from "./context.js";
import REPLACE_FOLDER from "./replace-folder.sh" with { type: "text" };

/** How long a repeated init container may run. docs/real-images.md states this limit. */
const REPEAT_LIMIT_MS = 60_000;
const MAX_QUOTED_OUTPUT = 300;

/** The container on whose behalf the sandbox is set up or saved. */
export interface SetupClient {
  readonly request: RealContainerRequest;
  /** Aborts when the container is killed. */
  readonly signal: AbortSignal;
  /** Runs a command that is paused and killed with the container. */
  runHostCommand(argv: readonly string[]): Promise<void>;
  /** Runs an init container whose writes to volumes are discarded, and returns its exit code. */
  runPrivately(request: RealContainerRequest, signal: AbortSignal): Promise<number>;
}

export class SandboxSetup {
  /** The init container that is running again. */
  repeating: string | undefined;
  /** The init containers that have succeeded in this sandbox. */
  private readonly completed = new Set<string>();
  private hasSharedMemory = false;
  /** The latest attempt at each step. */
  private readonly attempts = new Map<string, Promise<unknown>>();
  private readonly savedFolder: string;

  constructor(
    private readonly context: RuntimeContext,
    uid: string,
    private readonly sharedMemory: string,
  ) {
    this.savedFolder = path.join(context.podFolder(uid), "shared-memory");
  }

  /**
   * Resolves once the client may start. The client waits only for the steps that it needs, because a repeated init
   * container may itself be waiting for a sidecar that restarts later than the main containers.
   */
  async prepare(client: SetupClient): Promise<void> {
    await this.takeTurn("/dev/shm", () => this.restoreSharedMemory(client));
    for (const init of client.request.completedInits)
      if (init.mustRepeat) await this.takeTurn(init.spec.name, () => this.repeat(init, client));
  }

  /** Containers that start together take turns at a step, so the step is attempted again only after a failure. */
  private takeTurn(step: string, attempt: () => Promise<void>): Promise<void> {
    const previous = this.attempts.get(step) ?? Promise.resolve();
    const current = previous.then(attempt, attempt);
    this.attempts.set(step, current);
    return current;
  }

  /** Records that an init container has succeeded. Call this before the kubelet learns of the exit. */
  async recordSuccess({ request, signal, runHostCommand }: SetupClient): Promise<void> {
    const { spec, config } = request;
    this.completed.add(spec.name);
    try {
      if (readdirSync(this.sharedMemory).length === 0 && !existsSync(this.savedFolder)) return;
      this.context.containers.ensureVolumeSource({ kind: "folder", folder: this.savedFolder, mode: 0o700 });
      // Each init container saves its own copy of /dev/shm, because a fork that has not seen the container exit runs it
      // again.
      await runHostCommand(["sh", "-c", REPLACE_FOLDER, this.sharedMemory, path.join(this.savedFolder, spec.name)]);
    } catch (error) {
      if (signal.aborted) return;
      const loss = `what init container ${spec.name} of pod ${config.pod} wrote to /dev/shm will be lost in a fork or restart`;
      this.context.warn(`${loss}: ${(error as Error).message}`);
    }
  }

  private async restoreSharedMemory({ request, runHostCommand }: SetupClient): Promise<void> {
    if (this.hasSharedMemory) return;
    const saved = request.completedInits.map(({ spec }) => path.join(this.savedFolder, spec.name)).findLast(existsSync);
    if (saved) await runHostCommand(["cp", "-a", `${saved}/.`, this.sharedMemory]);
    this.hasSharedMemory = true;
  }

  private async repeat({ spec, restartCount, describe }: CompletedInit, client: SetupClient): Promise<void> {
    if (this.completed.has(spec.name)) return;
    let output = "";
    let startError: string | undefined;
    const tail: ByteSink = {
      write(bytes, done) {
        output = (output + Buffer.from(bytes).toString()).slice(-MAX_QUOTED_OUTPUT);
        done(true);
        return () => {};
      },
    };
    const config = { ...describe(), stdout: tail, stderr: tail, onLaunched: (error?: string) => (startError = error) };
    const request = { pod: client.request.pod, spec, restartCount, config, completedInits: [], onImageRemoved() {} };
    const timeout = AbortSignal.timeout(REPEAT_LIMIT_MS);

    client.signal.throwIfAborted();
    this.repeating = spec.name;
    const code = await client.runPrivately(request, AbortSignal.any([client.signal, timeout]));
    this.repeating = undefined;
    if (code === 0) return void this.completed.add(spec.name);

    let failure = `exited with code ${code}`;
    if (timeout.aborted) failure = `did not finish in ${REPEAT_LIMIT_MS / 1000} s`;
    else if (startError) failure = `could not start: ${startError}`;
    const quoted = output.trim() && `: ${output.trim()}`;
    throw new UserError(
      `init container ${spec.name} ran again to set up the pod's new network, and ${failure}${quoted}`,
    );
  }
}
