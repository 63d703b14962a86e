/** Runs commands in a container for probes and hooks. */
import { Writable } from "node:stream";
import type { ContainerCommand, OnSkipped } from "../../../containers/contract/index.js";
import { REAL_PROCESS_WAIT_MS, waitAtMost } from "../../pod/real-time.js";
import { RuntimeExecError } from "../../pod/runtime-errors.js";
import type { HandlerTarget } from "./target.js";

interface ExecOutcome {
  readonly exitCode: number;
  /** The first 10 KiB of stdout followed by stderr, as in a real kubelet. */
  readonly output: string;
}

/** Source: pkg/probe/exec maxReadLength. */
const MAX_OUTPUT_BYTES = 10 * 1024;

function createOutputCollector(): { readonly stream: Writable; readonly chunks: Uint8Array[] } {
  const chunks: Uint8Array[] = [];
  let size = 0;
  const stream = new Writable({
    write(chunk: Uint8Array, _, done) {
      // Copy the bytes, because the program may reuse its buffer.
      if (size < MAX_OUTPUT_BYTES) chunks.push(Uint8Array.from(chunk));
      size += chunk.length;
      done();
    },
  });
  return { stream, chunks };
}

const TIMED_OUT = Symbol("timed out");

/** A probe whose command never starts must fail, or its container would stay ready. */
async function awaitStart(
  execution: ContainerCommand,
  timeoutMs: number,
): Promise<string | undefined | typeof TIMED_OUT> {
  if (!Number.isFinite(timeoutMs)) return execution.startError;
  const { execStart, longestExecStart } = REAL_PROCESS_WAIT_MS;
  const started = Promise.resolve(execution.startError);
  await waitAtMost(started, Math.min(timeoutMs + execStart, longestExecStart));
  const outcome = await Promise.race([started, TIMED_OUT] as const);
  if (outcome === TIMED_OUT) execution.kill();
  return outcome;
}

/** Runs a command and waits for it to exit. Resolves to undefined on timeout. Throws SystemError if it cannot start. */
export async function execInContainer(
  { running, clock, onAttempt }: HandlerTarget,
  command: readonly string[],
  onSkipped: OnSkipped,
  timeoutMs = Number.POSITIVE_INFINITY,
  isHook = false,
): Promise<ExecOutcome | undefined> {
  const stdout = createOutputCollector();
  const stderr = createOutputCollector();
  const streams = { stdout: stdout.stream, stderr: stderr.stream, isHook };
  const execution = running.exec(command, streams, undefined, onSkipped, onAttempt);
  const startError = execution.startError && (await awaitStart(execution, timeoutMs));
  if (startError === TIMED_OUT) return undefined;
  if (startError) throw new RuntimeExecError(startError);

  let timer: unknown;
  const timeout = new Promise<undefined>((resolve) => {
    if (Number.isFinite(timeoutMs)) timer = clock.setTimeout(() => resolve(undefined), timeoutMs, "periodic");
  });
  const exitCode = await Promise.race([execution.exited, timeout]);
  clock.clearTimeout(timer);

  if (exitCode === undefined) {
    execution.kill();
    // A killed command still exits with 0 if it was waiting for something that mockube does not simulate.
    return (await execution.exited) === 0 ? { exitCode: 0, output: "" } : undefined;
  }
  return {
    exitCode,
    output: Buffer.concat([...stdout.chunks, ...stderr.chunks])
      .subarray(0, MAX_OUTPUT_BYTES)
      .toString(),
  };
}
