import { describe, expect, it } from "vitest";
import { LineEditor } from "../../../simulation/lib/terminal/line.js";
import { random } from "../random.js";
import { Screen } from "../screen.js";

const TEXTS = ["a", "bc", "한", "글자", "a\nb", "\t", "long text ", "\n", "x".repeat(40)];

describe("LineEditor", () => {
  it.each([
    ["80 columns", 80, "ab"],
    ["no size", 0, "ab"],
    ["the width 1 that kubectl attach reports", 1, "ab"],
    ["a full row", 5, "\r/ # a\n\x1b[Jb"],
  ])("echoes input on a terminal with %s", (_, columns, sent) => {
    const line = new LineEditor("/ # ", () => columns);
    expect(line.insert("a") + line.insert("b")).toBe(sent);
    expect(line.text).toBe("ab");
  });

  it("takes a long paste, and refuses one that would make the line too long", () => {
    const line = new LineEditor("$ ", () => 80);
    line.insert("x".repeat(200_000));
    expect(line.insert("y".repeat(100_000))).toContain("input refused");
    expect(line.text).toHaveLength(200_000);
  });

  it("matches a full redraw after random edits", () => {
    const next = random(3);
    for (let round = 0; round < 100; round++) {
      const width = 8 + next(20);
      const [line, screen] = [new LineEditor("한$ ", () => width), new Screen(width, 40)];
      const show = (output: string, on = screen): void => on.write(output.replaceAll("\n", "\r\n"));
      show(line.draw());
      for (let i = 0; i < 20; i++) {
        const changes = [
          () => line.insert(TEXTS[next(TEXTS.length)]),
          () => line.moveBy(next(9) - 4),
          () => line.replace(next(7) - 3),
          () => line.move(next(2) * 100),
          () => line.transposeChars(),
        ];
        show(changes[next(3) === 0 ? next(changes.length) : 0]());
        const [copy, fresh] = [new LineEditor("한$ ", () => width), new Screen(width, 40)];
        copy.set(line.text);
        copy.move([...line.textBeforeCursor].length);
        show(copy.draw(), fresh);
        expect([screen.text, screen.cursor]).toEqual([fresh.text, fresh.cursor]);
      }
    }
  });
});
