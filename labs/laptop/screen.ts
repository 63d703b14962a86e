/** Connects a browser terminal to a shell in a learner's container. */
import { Readable, Writable } from "node:stream";
import { StringDecoder } from "node:string_decoder";
import type { ContainerCommand, RunningContainer, WindowSize } from "../../containers/contract/index.js";
import type { TerminalShell } from "../../ui/server/terminal.js";

/** The terminal size to use if the browser sends input before it reports a size. */
const DEFAULT_SIZE = { columns: 80, rows: 24 };
/**
 * The maximum number of characters per message. Output is batched because many programs write only a few characters at
 * a time.
 */
const MAX_BATCH_LENGTH = 16 * 1024;
/** The input for one turn of the event loop. The simulated terminal processes and echoes it byte by byte. */
const MAX_INPUT_CHUNK = 512;
/** Input stops while this many writes wait for the browser. Each is a listener, and removing those takes linear time. */
const MAX_WAITING_WRITES = 256;

/**
 * Batches the output of one turn of the event loop for the browser. Applies backpressure if the batch is full or the
 * browser is slow.
 */
class BatchedTerminalOutput {
  private readonly decoder = new StringDecoder();
  private listener: ((text: string) => void) | undefined;
  private batch = "";
  private isPaused = false;
  /** The callback of a write that is held back. The stream delivers no more output until it is called. */
  private finishBlockedWrite: (() => void) | undefined;

  readonly stream = new Writable({
    write: (bytes: Buffer, _, done) => {
      if (this.batch === "") setImmediate(() => this.flush());
      this.batch += this.decoder.write(bytes);
      if (this.isPaused || this.batch.length > MAX_BATCH_LENGTH) this.finishBlockedWrite = done;
      else done();
    },
  });

  onData(listener: (text: string) => void): void {
    this.listener = listener;
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.unblockWriter();
  }

  private flush(): void {
    const { batch } = this;
    this.batch = "";
    this.listener?.(batch);
    if (!this.isPaused) this.unblockWriter();
  }

  private unblockWriter(): void {
    const finishWrite = this.finishBlockedWrite;
    this.finishBlockedWrite = undefined;
    finishWrite?.();
  }
}

/** Creates a shell that starts once the browser reports its size, so that the prompt is drawn only once. */
export function openShell(container: RunningContainer, command: readonly string[]): TerminalShell {
  const stdin = new Readable({ read() {} });
  const output = new BatchedTerminalOutput();
  const stdout = output.stream.setMaxListeners(0);
  let shell: ContainerCommand | undefined;
  let notifyExit = (): void => {};

  function startShell(size: WindowSize): ContainerCommand {
    const started = container.exec(command, { stdin, stdout }, size);
    // Report the exit one turn of the event loop later, so that the last batch of output is sent first.
    void started.exited.then(() => setImmediate(() => notifyExit()));
    return started;
  }

  return {
    onData: (listener) => output.onData(listener),
    pause: () => output.pause(),
    resume: () => output.resume(),
    onExit(done) {
      notifyExit = done;
    },
    offer(bytes) {
      shell ??= startShell(DEFAULT_SIZE);
      if (stdin.readableLength > 0 || stdout.listenerCount("drain") > MAX_WAITING_WRITES) return 0;
      const chunk = bytes.subarray(0, MAX_INPUT_CHUNK);
      stdin.push(chunk);
      return chunk.length;
    },
    resize(columns, rows) {
      if (shell) shell.resize({ columns, rows });
      else shell = startShell({ columns, rows });
    },
    kill() {
      shell?.disconnect();
      stdout.destroy();
    },
  };
}
