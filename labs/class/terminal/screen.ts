/** Connects a browser terminal to a shell in a learner's container. */
import { PassThrough, Writable } from "node:stream";
import { StringDecoder } from "node:string_decoder";
import type { ContainerCommand, RunningContainer, WindowSize } from "../../../containers/container.js";
import type { TerminalShell } from "../../../ui/server/terminal.js";

/** The terminal size to use if the browser sends input before it reports a size. */
const DEFAULT_SIZE = { columns: 80, rows: 24 };
/**
 * The maximum number of characters per message. Output is batched because many programs write only a few characters at
 * a time.
 */
const MAX_BATCH_LENGTH = 16 * 1024;

/**
 * Batches the output of one turn of the event loop for the browser. Applies backpressure if the batch is full or the
 * browser is slow.
 */
function createOutput() {
  const decoder = new StringDecoder();
  let onText = (_: string): void => {};
  let text = "";
  let isPaused = false;
  let pendingWrite: (() => void) | undefined;
  const releaseWriter = (): void => {
    const next = pendingWrite;
    pendingWrite = undefined;
    next?.();
  };
  function flush(): void {
    const batch = text;
    text = "";
    onText(batch);
    if (!isPaused) releaseWriter();
  }
  const stream = new Writable({
    write(bytes: Buffer, _, done) {
      if (text === "") setImmediate(flush);
      text += decoder.write(bytes);
      if (isPaused || text.length > MAX_BATCH_LENGTH) pendingWrite = done;
      else done();
    },
  });
  return {
    stream,
    onData(listener: (text: string) => void): void {
      onText = listener;
    },
    pause(): void {
      isPaused = true;
    },
    resume(): void {
      isPaused = false;
      releaseWriter();
    },
  };
}

/** Creates a shell that starts once the browser reports its size, so that the prompt is drawn only once. */
export function openShell(container: RunningContainer, command: readonly string[]): TerminalShell {
  const stdin = new PassThrough();
  const { stream: stdout, ...output } = createOutput();
  let shell: ContainerCommand | undefined;
  let notifyExit = (): void => {};
  function startShell(size: WindowSize): ContainerCommand {
    const started = container.exec(command, { stdin, stdout }, size);
    // Wait a turn, so that the last output is sent first.
    void started.exited.then(() => setImmediate(() => notifyExit()));
    return started;
  }
  return {
    ...output,
    onExit(done) {
      notifyExit = done;
    },
    write(keys) {
      shell ??= startShell(DEFAULT_SIZE);
      stdin.write(keys);
    },
    resize(columns, rows) {
      if (shell) shell.resize({ columns, rows });
      else shell = startShell({ columns, rows });
    },
    kill() {
      shell?.end();
      stdout.destroy();
    },
  };
}
