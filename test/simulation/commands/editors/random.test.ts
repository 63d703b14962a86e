import { describe, expect, it } from "vitest";
import type { EditorFiles } from "../../../../simulation/commands/editors/file.js";
import { NanoEditor } from "../../../../simulation/commands/editors/nano/editor.js";
import { ViEditor } from "../../../../simulation/commands/editors/vi/editor.js";
import type { FullScreen } from "../../../../simulation/lib/terminal/full-screen.js";
import { textWidth } from "../../../../simulation/lib/terminal/width.js";
import { random } from "../../random.js";

const KEYS = [
  ..."abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789 .,;:!?/%$^*()[]{}<>\"'`~-_=+|&@#한글é",
  ...[
    "up",
    "down",
    "left",
    "right",
    "home",
    "end",
    "page up",
    "page down",
    "delete",
    "backspace",
    "tab",
    "enter",
    "escape",
    "paste",
  ],
  ...[
    "^A",
    "^C",
    "^D",
    "^E",
    "^G",
    "^K",
    "^O",
    "^R",
    "^U",
    "^W",
    "^X",
    "^Y",
    "^\\",
    "^_",
    "Alt+a",
    "Alt+6",
    "Alt+u",
    "Alt+e",
    "Alt+w",
  ],
];
const TEXTS = ["", `one two\n\tthree 한글 (four)\n\n${"x".repeat(200)}\n${"한".repeat(90)}\nkey: "v"\n`];

function editorWith(text: string, isVi: boolean): FullScreen {
  const texts = new Map([["f", text]]);
  const files: EditorFiles = {
    read: (path) => texts.get(path),
    write: (path, fresh) => void texts.set(path, fresh),
    isWritable: () => true,
  };
  const editor = isVi
    ? new ViEditor(files)
    : new NanoEditor(files, {
        tabWidth: 8,
        showsLineNumbers: true,
        autoIndents: true,
        expandsTabs: false,
        isReadOnly: false,
      });
  editor.open("f");
  return editor;
}

describe("editor fuzzing", () => {
  it.each([
    ["vi", true],
    ["nano", false],
  ])("%s survives random keys and never draws outside the screen", (_, isVi) => {
    const next = random(7);
    for (let round = 0; round < 30; round++) {
      const editor = editorWith(TEXTS[next(TEXTS.length)], isVi);
      const size = { columns: 20 + next(80), rows: 3 + next(30) };
      const typed: string[] = [];
      for (let i = 0; i < 50 && editor.status === undefined; i++) {
        const key = KEYS[next(KEYS.length)];
        typed.push(key);
        editor.press(key, key === "paste" ? "한\n b" : undefined);
        const { rows, cursor } = editor.render(size);
        // biome-ignore lint/suspicious/noControlCharactersInRegex: colours take no room
        const widest = Math.max(...rows.map((row) => textWidth(row.replace(/\x1b\[\d*m/g, ""))));
        const fits =
          rows.length <= size.rows && widest <= size.columns && cursor[0] < size.rows && cursor[1] <= size.columns;
        expect({ typed, fits }).toEqual({ typed, fits: true });
      }
    }
  });
});
