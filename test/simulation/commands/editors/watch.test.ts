import { describe, expect, it } from "vitest";
import { typed } from "../../shell/typing.js";

const size = { columns: 50, rows: 6 };

describe("watch", () => {
  it("shows the latest output, and the time", async () => {
    const { screen, status } = await typed(["watch", "-n", "0.5", "echo a; date +%N"], [{ columns: 60, rows: 5 }], {
      size,
    });
    const [title, ...rows] = screen.text.split("\n");
    expect(title).toBe("Every 0.5s: echo a; date +%N             2026-01-02 03:04:05");
    expect([rows, status]).toEqual([["", "a", "500000000"], undefined]);
  });

  it.each([
    ["q", "q"],
    ["^C", "\x03"],
  ])("exits on %s while the command runs, and restores the screen", async (_name, key) => {
    const { screen } = await typed(
      ["sh", "-c", "watch 'echo a; sleep 1000'; echo left; ps | grep -c '[1]000$'"],
      [key],
      { size },
    );
    expect(screen.text).toBe("left\n0");
  });

  it("highlights changes with -d", async () => {
    const { shown } = await typed(["watch", "-d", "-t", "-n", "0.5", "date +1%N"], [{ columns: 50, rows: 7 }], {
      size,
    });
    expect(shown).toContain("1\x1b[7m5\x1b[27m00000000");
  });
});
