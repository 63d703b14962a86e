/** A shell in a learner's container, for a page. */
import { PassThrough, Writable } from "node:stream";
import { StringDecoder } from "node:string_decoder";
import type { ContainerCommand, RunningContainer, WindowSize } from "../../../containers/container.js";
import type { TerminalShell } from "../../../ui/server/terminal.js";

/** For a page that does not say its size. */
const SIZE = { columns: 80, rows: 24 };
/** How many characters are sent together at most. Many programs write a few at a time. */
const MOST_TOGETHER = 16 * 1024;

/**
 * Collects what programs write in one turn of the event loop, and gives it to the page. A program waits when there is
 * more, and while the page reads too slowly.
 */
function createOutput() {
  const decoder = new StringDecoder();
  let hear = (_: string): void => {};
  let text = "";
  let isPaused = false;
  let go: (() => void) | undefined;
  const goOn = (): void => {
    const next = go;
    go = undefined;
    next?.();
  };
  function flush(): void {
    const ready = text;
    text = "";
    hear(ready);
    if (!isPaused) goOn();
  }
  const stream = new Writable({
    write(bytes: Buffer, _, done) {
      if (text === "") setImmediate(flush);
      text += decoder.write(bytes);
      if (isPaused || text.length > MOST_TOGETHER) go = done;
      else done();
    },
  });
  return {
    stream,
    onData(listener: (text: string) => void): void {
      hear = listener;
    },
    pause(): void {
      isPaused = true;
    },
    resume(): void {
      isPaused = false;
      goOn();
    },
  };
}

/** The shell begins when the page says its size, so that the prompt is drawn once. */
export function openShell(container: RunningContainer, command: readonly string[]): TerminalShell {
  const stdin = new PassThrough();
  const { stream: stdout, ...output } = createOutput();
  let shell: ContainerCommand | undefined;
  let over = (): void => {};
  function begin(size: WindowSize): ContainerCommand {
    const begun = container.exec(command, { stdin, stdout }, size);
    // after what it has written last
    void begun.exited.then(() => setImmediate(() => over()));
    return begun;
  }
  return {
    ...output,
    onExit(done) {
      over = done;
    },
    write(keys) {
      shell ??= begin(SIZE);
      stdin.write(keys);
    },
    resize(columns, rows) {
      if (shell) shell.resize({ columns, rows });
      else shell = begin({ columns, rows });
    },
    kill() {
      shell?.end();
      stdout.destroy();
    },
  };
}
