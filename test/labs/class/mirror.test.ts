import { describe, expect, it } from "vitest";
import { createTerminalMirror } from "../../../labs/class/mirror.js";

describe("the mirror of a learner's terminals", () => {
  it("returns only the output that the teacher has not seen", () => {
    const mirror = createTerminalMirror();
    expect(mirror.read(0, 0)).toMatchObject({ terminal: 0, text: "" });
    const terminal = mirror.observe();
    terminal.onOutput("$ ");
    expect(mirror.read(0, 0)).toMatchObject({ terminal: 1, text: "$ ", end: 2, isContinued: false });
    terminal.onOutput("ls");
    expect(mirror.read(1, 2)).toMatchObject({ text: "ls", end: 4, isContinued: true });
    expect(mirror.read(1, Number.NaN)).toMatchObject({ text: "$ ls", isContinued: false });
  });

  it("follows the learner's typing, not the output of a watch in another tab", () => {
    const mirror = createTerminalMirror();
    const [watch, shell] = [mirror.observe(), mirror.observe()];
    shell.onOutput("$ ");
    shell.onInput();
    watch.onOutput("web-0 Running");
    expect(mirror.read(1, 0)).toMatchObject({ terminal: 2, text: "$ ", isContinued: false });
  });

  it("keeps a bounded amount of output, from the start of a line", () => {
    const mirror = createTerminalMirror();
    const terminal = mirror.observe();
    for (let i = 0; i < 100_000; i++) terminal.onOutput(`line ${i}\r\n`);
    const { text, isContinued } = mirror.read(1, 0);
    expect(isContinued).toBe(false);
    expect(text.length).toBeLessThanOrEqual(64 * 1024);
    expect(text).toMatch(/^line \d+\r\n[\s\S]*line 99999\r\n$/);
  });

  it("limits the size that the teacher's browser has to allocate", () => {
    const mirror = createTerminalMirror();
    mirror.observe().onResize(1e9, "many" as unknown as number);
    expect(mirror.read(0, 0)).toMatchObject({ columns: 500, rows: 0 });
  });
});
