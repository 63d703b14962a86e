import type { Cluster, ClusterOptions } from "../../../cluster/index.js";
import { whenExited, whenOrphaned } from "../../../testing/envtest/parent.js";
import type { Launcher } from "../../background/detach.js";
import { describeProcess } from "../../background/process-identity.js";
import type { UpFlags } from "../../flags/up-plan.js";
import { printStderr } from "../../output/print.js";
import { untilBrokenPipe } from "../../process/broken-pipe.js";
import { untilSignal } from "../../process/signals.js";
import type { StatusResponse } from "../../selection/status.js";
import { exportOnExit } from "../data/export-on-exit.js";

interface StartedUpCluster {
  readonly cluster: Cluster;
  readonly status: StatusResponse;
}

/**
 * Listens, from its creation on, for everything that ends `mockube up`, and runs --export-on-exit before the cluster
 * stops.
 */
export class UpShutdown {
  private readonly signalled: Promise<unknown>;
  /** With --end-with-parent, resolves when the parent process has ended. */
  private readonly orphaned: Promise<false>;
  private readonly brokenPipe: Promise<void>;
  private resolveReady: (started: StartedUpCluster) => void = () => {};
  private readonly ready = new Promise<StartedUpCluster>((resolve) => {
    this.resolveReady = resolve;
  });
  /** Resolves after `mockube down`, or when the cluster loses its state folder. */
  private readonly internalStop = Promise.withResolvers<void>();
  /** Whether containers get their grace periods. The data of a fixture or of a cluster in memory is discarded. */
  private graceful: boolean;
  private cluster: Cluster | undefined;
  private stateLostError: Error | undefined;
  private pendingExport: Promise<string | undefined> | undefined;

  /** Serves `mockube status` and `mockube down`. Both wait for `markReady`. */
  readonly lifecycle: ClusterOptions["lifecycle"] = {
    status: () => this.ready.then(({ status }) => ({ ...status, process: describeProcess(process.pid) })),
    stop: (stopPods) => this.exportAndRequestStop(stopPods),
    onDataLost(message) {
      printStderr(`mockube: ${message}`);
      process.exitCode = 1;
    },
  };

  constructor(private readonly flags: UpFlags) {
    // The libraries for Python, Go and Java set this. Ctrl-C reaches their whole process group, but the tests' cleanup
    // still needs the cluster.
    const runnerPid = Number(process.env.MOCKUBE_RUNNER_PID);
    delete process.env.MOCKUBE_RUNNER_PID;
    this.signalled = untilSignal({
      ignoreCtrlC: runnerPid > 0,
      onSecond: (code) => this.cutShort(code),
    });
    this.graceful = !flags.memory && !(runnerPid > 0);
    const parentPid = process.ppid;
    this.orphaned = new Promise((resolve) => {
      if (flags.endWithParent) whenOrphaned(() => resolve(false), parentPid);
      // The parent may be a wrapper script that outlives the runner.
      if (runnerPid > 0) whenExited(runnerPid, () => resolve(false));
    });
    this.brokenPipe = untilBrokenPipe();
  }

  markReady(cluster: Cluster, status: StatusResponse): void {
    this.cluster = cluster;
    this.resolveReady({ cluster, status });
  }

  markStateLost(error: Error): void {
    this.stateLostError = error;
    this.internalStop.resolve();
  }

  /** Waits until the cluster should stop, and prints "Stopping" if that was requested. */
  async untilTriggered(launcher: Launcher | undefined): Promise<void> {
    const stopRequested = Promise.race([
      this.signalled,
      this.internalStop.promise,
      ...(launcher ? [launcher.whenAbandoned] : []),
    ]);
    // A broken pipe or a dead parent also stops the cluster, but without a message.
    const wasRequested = await Promise.race([stopRequested.then(() => true), this.brokenPipe, this.orphaned]);
    if (wasRequested) printStderr("", "Stopping");
  }

  /** Runs --export-on-exit, unless `mockube down` already has. Throws if the cluster has lost its state folder. */
  async exportBeforeExit(cluster: Cluster): Promise<void> {
    if (this.stateLostError) throw this.stateLostError;
    await this.exportOnce(cluster);
  }

  stop(cluster: Cluster): Promise<void> {
    return cluster.stop({ graceful: this.graceful });
  }

  /** Ends the wait for first starts, and gives real processes two more seconds. */
  private cutShort(exitCode: number): void {
    if (!this.cluster) process.exit(exitCode);
    process.exitCode = exitCode;
    this.graceful = false;
    // The call in `stop` reports a failure.
    this.cluster.stop().catch(() => {});
  }

  private exportOnce(cluster: Cluster): Promise<string | undefined> {
    this.pendingExport ??= exportOnExit(cluster, this.flags);
    return this.pendingExport;
  }

  private async exportAndRequestStop(stopPods: (notice?: string) => void | Promise<void>): Promise<void> {
    const { cluster } = await this.ready;
    // Export before responding, so that `mockube down` can report a failure while the objects still exist.
    await this.exportOnce(cluster)
      .then(stopPods)
      .catch((error: unknown) => {
        this.pendingExport = undefined;
        throw error;
      });
    setImmediate(this.internalStop.resolve);
  }
}
