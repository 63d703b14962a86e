import { describe, expect, it } from "vitest";
import { EditBuffer } from "../../../../simulation/commands/editors/buffer.js";
import { renderNano } from "../../../../simulation/commands/editors/nano/render.js";

describe("nano: horizontal scrolling", () => {
  it.each([
    [37, 40, 37],
    [38, 40, 6],
    [69, 40, 37],
    [70, 40, 6],
    [50, 9, 6],
    [50, 5, 3],
    [0, 1, 0],
  ])("shows column %i of a window of width %i at %i", (column, columns, expected) => {
    const buffer = new EditBuffer("x".repeat(100));
    buffer.cursor = { line: 0, column };
    const view = {
      buffer,
      name: "",
      message: "",
      prompt: undefined,
      selection: undefined,
      hasNumbers: false,
      tab: 8,
      top: 0,
    };
    expect(renderNano(view, { columns, rows: 10 }).cursor).toEqual([1, expected]);
  });
});
