import { describe, expect, it } from "vitest";
import { file, folder } from "../../../../simulation/files/layer.js";
import { typed } from "../../shell/typing.js";

const numbers = Array.from({ length: 30 }, (_, i) => `line ${i + 1}\n`).join("");
const layer = folder({ tmp: folder({ f: file(numbers), long: file(`${"0123456789".repeat(5)}end\nlast\n`) }) });
const size = { columns: 40, rows: 5 };
const shown = async (command: string, keys: readonly string[]): Promise<readonly string[]> => {
  const { screen } = await typed(["sh", "-c", `${command}; echo "left $?"`], keys, { layer, size });
  return screen.text.split("\n");
};
const lines = (from: number): readonly string[] => [0, 1, 2, 3].map((i) => `line ${from + i}`);

describe("less", () => {
  it.each<[string, string[], readonly string[]]>([
    ["shows the first page and the file name", [], [...lines(1), "f"]],
    ["scrolls by pages and lines", [" ", "j", "j", "k"], [...lines(6), ":"]],
    ["scrolls back a page", [" ", " ", "b"], [...lines(5), ":"]],
    ["stops at the end", ["G", " ", "j"], [...lines(27), "(END)"]],
    ["goes to a line", ["12g"], [...lines(12), ":"]],
    ["searches forwards", ["/1[5-9]\r", "n"], [...lines(16), ":"]],
    ["searches backwards", ["G", "?ne 2\r"], [...lines(26), ":"]],
    ["reports a pattern without a match", ["/x\r"], [...lines(1), "Pattern not found"]],
    ["restores the screen on exit", ["q"], ["left 0"]],
  ])("%s", async (_, keys, expected) => {
    expect(await shown("less f", keys)).toEqual(expected);
  });

  it.each([
    ["less", "/a*a*a*a*[bc]\r"],
    ["vi", ":%s/a*a*a*a*[bc]/x/\r"],
  ])("reports a search that is slow over many lines, in %s", async (program, keys) => {
    const screen = await shown(`yes ${"a".repeat(50)} | head -n 20000 > slow; ${program} slow`, [keys]);
    expect(screen.at(-1)).toMatch(/takes too long|match limit/);
  });

  it("pages a pipe that is still open", async () => {
    expect(await shown("cat f | less", ["G"])).toEqual([...lines(27), "(END)"]);
    expect(await shown("{ cat f; sleep 1000; } | less", ["G"])).toEqual([
      ...lines(1),
      "Waiting for data... (^C to abort)",
    ]);
    expect(await shown("{ cat f; sleep 1000; } | less", ["G", "\x03", " "])).toEqual([...lines(5), ":"]);
  });

  it("wraps long lines, or truncates them with -S", async () => {
    expect(await shown("less long", ["j"])).toEqual(["0123456789".repeat(4), "0123456789end", "last", "~", "(END)"]);
    expect(await shown("less -SN long", [])).toEqual([
      `      1 ${"0123456789".repeat(4).slice(0, 32)}`,
      "      2 last",
      "~",
      "~",
      "long",
    ]);
  });

  it("acts like cat without a terminal", async () => {
    expect(await shown("less f | tail -1", [])).toEqual(["line 30", "left 0"]);
    expect(await shown("less none", [])).toEqual(["less: none: No such file or directory", "left 1"]);
  });
});
