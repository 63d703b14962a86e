/** A user who types on a terminal. */
import type { WindowSize } from "../../../containers/contract/index.js";
import type { Kernel } from "../../../simulation/kernel/kernel.js";
import { createTerminal } from "../../../simulation/kernel/streams/terminal.js";
import { type BootOptions, boot } from "../boot.js";
import { Screen } from "../screen.js";

interface TypingOptions extends BootOptions {
  readonly size?: WindowSize;
}

/** Waits until the shell is idle, or for one turn if it runs an endless loop. */
const settled = (kernel: Kernel, text = ""): Promise<unknown> =>
  text.startsWith("while :") ? new Promise((resolve) => setImmediate(resolve)) : kernel.whenIdle();

/** Types each text once the program is idle, and returns the terminal's output. */
export async function typed(
  command: readonly string[],
  texts: readonly (string | WindowSize)[],
  options: TypingOptions = {},
) {
  const { size = { columns: 80, rows: 24 }, env = {}, ...more } = options;
  const { clock, files, kernel } = boot(more);
  const screen = new Screen(size.columns, size.rows);
  files.enter("/tmp");
  let shown = "";
  let give: ((bytes: Uint8Array) => void) | undefined;
  const { descriptor, resize } = createTerminal({
    input: {
      read(done) {
        give = done;
        return () => {};
      },
      unread() {},
    },
    output: {
      write(bytes, done) {
        const text = Buffer.from(bytes).toString();
        shown += text;
        screen.write(text);
        done(true);
        return () => {};
      },
    },
    size,
    signal: (group, name) => void kernel.signal(-group, name),
  });
  const start = {
    env: new Map(Object.entries({ PATH: "/bin", ...env })),
    files,
    descriptors: new Map([descriptor, descriptor, descriptor].entries()),
  };
  const first = kernel.start(
    {
      args: ["init"],
      program: (init) => {
        const child = init.run({ args: command, leads: true });
        descriptor.terminal.foreground = child.pid;
        return init.until(child.exited);
      },
    },
    start,
  );
  let status: number | undefined;
  void first.exited.then((code) => {
    status = code;
  });
  await settled(kernel);
  for (const text of texts) {
    if (typeof text === "string") give?.(Buffer.from(text));
    else {
      screen.resize(text.columns, text.rows);
      resize(text);
    }
    const line = typeof text === "string" ? text : "";
    await settled(kernel, line);
    clock.advance(500);
    await settled(kernel, line);
  }
  return { files, screen, shown: shown.replaceAll("\r\n", "\n"), status };
}
