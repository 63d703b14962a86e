/** One pull, which all containers that need the image share. The pull is aborted if it makes no progress. */
import { readHead } from "../../host/files/read-head.js";
import type { OnPullRetry } from "../../kubelet/pod/real-runtime.js";
import type { CommandRunOptions } from "../common/commands.js";

/** Source: the default of containerd's image_pull_progress_timeout. */
const STALL_SECONDS = 300;
/** A container that joins a stalled pull, as after a laptop's sleep, gets a new attempt this soon. */
const REJOINED_STALL_SECONDS = 15;
/** An idle Podman still reads a few bytes. */
const MIN_PROGRESS_BYTES = 4096;

/**
 * Podman reports progress only to a terminal, so this counts the bytes that Podman has read. Source: proc_pid_io(5).
 */
function readProgress(pid: number): number | undefined {
  const [, bytes] = /^rchar: (\d+)/.exec(readHead(`/proc/${pid}/io`, 64)) ?? [];
  return bytes === undefined ? undefined : Number(bytes);
}

/** A line of Podman's log, whose message is quoted as in Go. */
const LOG_LINE = /^time="[^"]*" level=(\w+) msg="?((?:[^"\\]|\\.)*)/;

/**
 * Returns the error after which Podman tries again, if that is what a message of its log is about. Source:
 * containers/image docker/docker_client.go, containers/common pkg/retry.
 */
function findRetriedError(message: string): string | undefined {
  const [, registry] = /^Too many requests to \w+:\/\/([^/]+)/.exec(message) ?? [];
  if (registry) return `${registry} answered 429 Too Many Requests`;
  return /^failed, retrying in .*?\. Error: (.+)/i
    .exec(message)?.[1]
    .replace(/\\(.)/g, (_, char) => (char === "n" ? " " : char));
}

/** Podman must log at the level `debug`, the only one at which it mentions a rate limit before it has given up. */
type RunPull = (
  options: Required<Pick<CommandRunOptions, "signal" | "onSpawn" | "filterErrorLine">>,
) => Promise<unknown>;

export class Pull {
  readonly finished: Promise<void>;
  /** Whether a container has joined since the last progress. */
  private isRejoined = false;
  private checkProgress = (): void => {};
  private readonly retriedErrors = new Set<string>();
  private readonly retryListeners: OnPullRetry[] = [];

  constructor(
    private readonly run: RunPull,
    private readonly progressOf = readProgress,
  ) {
    this.finished = this.attempt();
  }

  /** Calls `onRetry` once for each different error, including those so far. */
  watchRetries(onRetry: OnPullRetry): void {
    this.retryListeners.push(onRetry);
    for (const error of this.retriedErrors) onRetry(error);
  }

  /** Returns whether the line belongs in the error of a failed pull. */
  private readLine(line: string): boolean {
    const [, level, message] = LOG_LINE.exec(line) ?? [];
    if (!level) return true;
    const error = findRetriedError(message);
    if (error && !this.retriedErrors.has(error)) {
      this.retriedErrors.add(error);
      for (const onRetry of this.retryListeners) onRetry(error);
    }
    return !["debug", "info", "warning"].includes(level);
  }

  join(): Promise<void> {
    this.checkProgress();
    this.isRejoined = true;
    return this.finished;
  }

  private async attempt(): Promise<void> {
    const stall = new AbortController();
    let [lastBytes, idleSeconds] = [0, 0];
    const onSpawn = (pid: number): void => {
      this.checkProgress = () => {
        const bytes = this.progressOf(pid);
        if (bytes !== undefined && bytes < lastBytes + MIN_PROGRESS_BYTES) return;
        [lastBytes, idleSeconds] = [bytes ?? 0, 0];
        this.isRejoined = false;
      };
    };
    const timer = setInterval(() => {
      if (stall.signal.aborted) return;
      idleSeconds++;
      this.checkProgress();
      if (idleSeconds >= (this.isRejoined ? REJOINED_STALL_SECONDS : STALL_SECONDS))
        stall.abort(new Error(`the pull made no progress for ${idleSeconds} s`));
    }, 1000);
    try {
      await this.run({ signal: stall.signal, onSpawn, filterErrorLine: (line) => this.readLine(line) }).finally(() =>
        clearInterval(timer),
      );
    } catch (error) {
      if (!stall.signal.aborted || !this.isRejoined) throw error;
      this.isRejoined = false;
      await this.attempt();
    }
  }
}
