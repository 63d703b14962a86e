/** vi's main loop. It dispatches keys to commands, and records the last change for `.`. */
import type { WindowSize } from "../../../../containers/contract/index.js";
import { RegexError, withRegexLimit } from "../../../lib/regex/index.js";
import type { FullScreen, ScreenFrame } from "../../../lib/terminal/full-screen.js";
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

/** Reads the start of a command: an optional count, an optional register such as `"a`, and the command's first key. */
function* readCommandStart(): ViSteps<{ key: string; count: number | undefined; register: string | undefined }> {
  const { key, count } = yield* readCount(yield);
  if (key !== '"') return { key, count, register: undefined };
  const register = (yield).name;
  const afterRegister = yield* readCount(yield);
  return { key: afterRegister.key, count: afterRegister.count ?? count, register };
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

  /** The exit status, or undefined while the editor is running. */
  get status(): number | undefined {
    return this.vi.exitCode;
  }

  open(path: string): void {
    openFile(this.vi, path);
  }

  /** Loads text that has no file. */
  loadText(text: string): void {
    this.vi.load(text.replace(/\n$/, ""));
  }

  /** Runs a command line, such as a line of `~/.vimrc`. */
  runCommandLine(text: string): void {
    this.vi.showErrors(() => withRegexLimit(() => runCommandLine(this.vi, text).next()));
  }

  press(name: string, text?: string): void {
    this.vi.message = "";
    const { mode, promptInput } = this.vi;
    const isNormalMode = mode === "" && promptInput === undefined;
    // In normal mode, wrap pasted text in `i` and Escape, so that it is inserted instead of being run as commands.
    const isNormalModePaste = name === "paste" && isNormalMode;
    if (isNormalModePaste) this.feedKey({ name: "i" });
    this.feedKey({ name, text });
    if (isNormalModePaste) this.feedKey({ name: "escape" });

    // If the key was `.`, it has queued the keys of the last change.
    for (let key = this.replayQueue.shift(); key && this.status === undefined; key = this.replayQueue.shift())
      this.feedKey(key);
  }

  render(size: WindowSize): ScreenFrame {
    return renderVi(this.vi, size);
  }

  private feedKey(key: ViKey): void {
    this.keys.push(key);
    withRegexLimit(() => this.steps.next(key));
  }

  private *run(): ViSteps<void> {
    const { vi } = this;
    for (;;) {
      vi.buffer.endUndoStep();
      const { key, count, register } = yield* readCommandStart();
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
        vi.visualAnchor = undefined;
        vi.message = error.message;
      }
      // If a command that `.` was replaying ended early, discard the rest of its keys.
      this.replayQueue = [];
      vi.cursor = vi.clampToCharacter(vi.cursor);
    }
  }

  /** Queues the keys of the last change for replay. A new count or register replaces the recorded one. */
  private repeat(count: number | undefined, register: string | undefined): void {
    if (!this.lastChange) return;
    const repeatCount = count ?? this.lastChange.count;
    const registerName = register ?? this.lastChange.register;
    const registerKeys = registerName === undefined ? [] : ['"', registerName];
    const countKeys = repeatCount === undefined ? [] : [...String(repeatCount)];
    const prefixKeys = [...registerKeys, ...countKeys].map((name) => ({ name }));
    this.replayQueue = [...prefixKeys, ...this.lastChange.keys];
  }
}
