/** vi's main loop. It dispatches keys to commands, and records the last change for `.`. */
import type { WindowSize } from "../../../../container.js";
import type { FullScreen, ScreenFrame } from "../../../terminal/full-screen.js";
import { RegexError } from "../../regex.js";
import { TextTooLong } from "../buffer.js";
import type { EditorFiles } from "../file.js";
import { runCommandLine } from "./command-line.js";
import { readCount } from "./count.js";
import { openFile } from "./disk.js";
import { runCommand } from "./normal.js";
import { renderVi } from "./render.js";
import { ViError, type ViKey, ViSession, type ViSteps } from "./session.js";
import { viDefaults } from "./settings.js";

interface LastChange {
  readonly count: number | undefined;
  readonly register: string | undefined;
  readonly keys: readonly ViKey[];
}

export class ViEditor implements FullScreen {
  private readonly vi: ViSession;
  /** The command loop, as a generator that receives the next key at each `yield`. */
  private readonly steps: ViSteps<void>;
  /** The recorded keys that the `.` (repeat) command has yet to replay. */
  private replayQueue: ViKey[] = [];
  /** The keys of the current command. */
  private keys: ViKey[] = [];
  private lastChange: LastChange | undefined;

  constructor(files: EditorFiles) {
    this.vi = new ViSession(files, viDefaults());
    this.steps = this.run();
    this.steps.next();
  }

  get status(): number | undefined {
    return this.vi.status;
  }

  open(path: string): void {
    openFile(this.vi, path);
  }

  /** Loads text that has no file. */
  show(text: string): void {
    this.vi.load(text.replace(/\n$/, ""));
  }

  /** Runs a command line, such as a line of `~/.vimrc`. */
  command(text: string): void {
    this.vi.showErrors(() => runCommandLine(this.vi, text).next());
  }

  press(name: string, text?: string): void {
    this.vi.message = "";
    const { mode, typed } = this.vi;
    // In normal mode, wrap pasted text in `i` and Escape, so that it is inserted instead of being run as commands.
    const isNormalModePaste = name === "paste" && mode === "" && typed === undefined;
    for (const key of isNormalModePaste ? [{ name: "i" }, { name, text }, { name: "escape" }] : [{ name, text }])
      this.feedKey(key);
    for (let key = this.replayQueue.shift(); key && this.status === undefined; key = this.replayQueue.shift())
      this.feedKey(key);
  }

  render(size: WindowSize): ScreenFrame {
    return renderVi(this.vi, size);
  }

  private feedKey(key: ViKey): void {
    this.keys.push(key);
    this.steps.next(key);
  }

  private *run(): ViSteps<void> {
    const { vi } = this;
    for (;;) {
      vi.buffer.endUndoStep();
      let register: string | undefined;
      let { key, count } = yield* readCount(yield);
      if (key === '"') {
        register = (yield).name;
        const next = yield* readCount(yield);
        ({ key } = next);
        count = next.count ?? count;
      }
      if (key === ".") {
        this.repeat(count, register);
        continue;
      }
      this.keys = [{ name: key }];
      try {
        const isChanged = yield* runCommand(vi, { key, count, register });
        if (isChanged) this.lastChange = { count, register, keys: this.keys };
      } catch (error) {
        if (!(error instanceof ViError || error instanceof RegexError || error instanceof TextTooLong)) throw error;
        vi.mode = "";
        vi.anchor = undefined;
        vi.message = error.message;
      }
      // If a command that `.` was replaying ended early, discard the rest of its keys.
      this.replayQueue = [];
      vi.cursor = vi.clampToCharacter(vi.cursor);
    }
  }

  private repeat(count: number | undefined, register: string | undefined): void {
    if (!this.lastChange) return;
    const { keys, ...before } = this.lastChange;
    const times = count ?? before.count;
    const name = register ?? before.register;
    const registerAndCountKeys = [
      ...(name === undefined ? [] : ['"', name]),
      ...(times === undefined ? "" : String(times)),
    ];
    this.replayQueue = [...registerAndCountKeys.map((keyName) => ({ name: keyName })), ...keys];
  }
}
