import { describe, expect, it } from "vitest";
import { file, folder } from "../../../../simulation/files/layer.js";
import { boot } from "../../boot.js";
import { typed } from "../../shell/typing.js";

const TEXT = "one\ntwo two\n한글 three\n";
const [UP, DOWN, LEFT, RIGHT, END, HOME, PAGE_DOWN] = [
  "\x1b[A",
  "\x1b[B",
  "\x1b[D",
  "\x1b[C",
  "\x1b[F",
  "\x1b[H",
  "\x1b[6~",
];
const layer = folder({
  tmp: folder({
    f: file(TEXT),
    other: file("other\n"),
    long: file(`${"0123456789".repeat(9)}end\n`),
    many: file(Array.from({ length: 40 }, (_, i) => `${i}\n`).join("")),
  }),
  etc: folder({ fixed: file("fixed\n", { mode: 0o444 }) }),
});
const edit = async (args: readonly string[], keys: Parameters<typeof typed>[1], user = 0) => {
  const size = { columns: 60, rows: 10 };
  const result = await typed(["nano", ...args], keys, { layer, size, user: { uid: user, gid: user, groups: [] } });
  return { ...result, text: (path: string): string => Buffer.from(result.files.read(path)).toString() };
};
const [SAVE, EXIT, FIND, CUT, PASTE, REPLACE] = ["\x0f", "\x18", "\x17", "\x0b", "\x15", "\x1c"];

describe("nano", () => {
  it("shows the file and the shortcut bar", async () => {
    const { screen } = await edit(["f"], []);
    expect(screen.text.split("\n")).toEqual([
      "  GNU nano 7.2               f",
      "one",
      "two two",
      "한글 three",
      ...["", "", ""],
      "                      [ Read 3 lines ]",
      "^G Help        ^O Write Out   ^W Where Is    ^K Cut",
      "^X Exit        ^R Read File   ^\\ Replace     ^U Paste",
    ]);
    expect(screen.cursor).toEqual([1, 0]);
  });

  it.each<[string, string[], string]>([
    ["inserts typed text", ["zero\r"], `zero\n${TEXT}`],
    [
      "moves the cursor over wide characters",
      [DOWN, DOWN, RIGHT, "x", END, "y", UP, "z"],
      "one\ntwo twoz\n한x글 threey\n",
    ],
    ["remembers the column across shorter lines", [DOWN, END, UP, DOWN, "x"], "one\ntwo twox\n한글 three\n"],
    ["joins lines with Backspace and Delete", [DOWN, "\x7f", END, "\x1b[3~"], "onetwo two한글 three\n"],
    ["cuts consecutive lines with ^K and pastes them with ^U", [CUT, CUT, DOWN, PASTE], "한글 three\none\ntwo two\n"],
    ["cuts and pastes a selection", ["\x1ba", RIGHT, RIGHT, CUT, END, PASTE], "eon\ntwo two\n한글 three\n"],
    ["copies a line with M-6", ["\x1b6", PASTE], "one\none\ntwo two\n한글 three\n"],
    ["undoes and redoes with M-U and M-E", ["abc", DOWN, "d", "\x1bu", "\x1bu", "\x1be"], `abc${TEXT}`],
    ["searches with ^W and repeats with M-W", [FIND, "TWO\r", "a", "\x1bw", "b"], "one\natwo btwo\n한글 three\n"],
    ["replaces selected matches with ^\\", [REPLACE, "two\r", "2\r", "n", "y"], "one\ntwo 2\n한글 three\n"],
    ["replaces all matches with ^\\", [REPLACE, "t\r", "tt\r", "a"], "one\nttwo ttwo\n한글 tthree\n"],
    ["inserts a file with ^R", ["\x12", "other\r"], `other\n${TEXT}`],
    ["goes to a line with ^/", ["\x1f", "3,3\r", "x"], "one\ntwo two\n한x글 three\n"],
    ["inserts a bracketed paste", ["\x1b[200~a: 1\r  b: 2\x1b[201~"], `a: 1\n  b: 2${TEXT}`],
  ])("%s", async (_, keys, expected) => {
    expect((await edit(["f"], [...keys, "\x13"])).text("f")).toBe(expected);
  });

  it("prompts to save on exit and accepts a new file name", async () => {
    const { screen, status, text } = await edit(["f"], ["x", EXIT, "y", "2\r"]);
    expect([screen.text, status, text("f"), text("f2")]).toEqual(["", 0, TEXT, `x${TEXT}`]);
    expect((await edit(["f"], ["x", EXIT, "n"])).status).toBe(0);
    expect((await edit(["f"], ["x", EXIT, "\x03"])).screen.text).toContain("[ Cancelled ]");
    expect((await edit(["f"], [EXIT])).status).toBe(0);
  });

  it("prompts before overwriting another file", async () => {
    const keys = [SAVE, "\x15", "other\r"];
    expect((await edit(["f"], keys)).screen.text).toContain('\nFile "other" exists; OVERWRITE?\n Y Yes');
    expect((await edit(["f"], [...keys, "n"])).text("other")).toBe("other\n");
    expect((await edit(["f"], [...keys, "y"])).text("other")).toBe(TEXT);
  });

  it("reports unwritable files and directories", async () => {
    const { screen, text } = await edit(["/etc/fixed"], ["x", SAVE, "\r"], 1000);
    expect(screen.text).toContain("[ Error writing /etc/fixed: Permission denied ]");
    expect(text("/etc/fixed")).toBe("fixed\n");
    expect((await edit(["/etc/fixed"], [], 1000)).screen.text).toContain("[ File '/etc/fixed' is unwritable ]");
    expect((await edit(["/etc"], [])).screen.text).toContain('[ "/etc" is a directory ]');
  });

  it("scrolls a long line horizontally", async () => {
    const { screen } = await edit(["long"], []);
    expect(screen.text.split("\n")[1]).toBe(`${"0123456789".repeat(6).slice(0, 59)}>`);
    const { screen: end } = await edit(["long"], [END]);
    expect(end.text.split("\n")[1]).toMatch(/^<\d+end$/);
    expect(end.cursor[1]).toBe(end.text.split("\n")[1].length);
  });

  it("scrolls and redraws after a resize", async () => {
    const { screen } = await edit(["many"], [PAGE_DOWN, PAGE_DOWN, { columns: 30, rows: 8 }, DOWN, HOME, LEFT]);
    expect(screen.text.split("\n").slice(0, 5)).toEqual(["  GNU nano 7.2 many", ...["6", "7", "8", "9"]]);
  });

  it("reads settings from ~/.nanorc", async () => {
    const own = folder({
      home: folder({ you: folder({ ".nanorc": file("# mine\nset tabsize 2\nset tabstospaces\nset autoindent\n") }) }),
    });
    const { files } = await typed(["nano", "new.yaml"], ["a:\r\tb:\rc:\x13"], {
      layer: own,
      env: { HOME: "/home/you" },
    });
    expect(Buffer.from(files.read("/tmp/new.yaml")).toString()).toBe("a:\n  b:\n  c:\n");
  });

  it("opens and closes the help screen", async () => {
    expect((await edit(["f"], ["\x07"])).screen.text).toContain("^X leaves this help");
    expect((await edit(["f"], ["\x07", EXIT])).screen.text).toContain("two two");
  });

  it("needs a terminal", async () => {
    expect((await boot({ layer }).run(["nano", "/tmp/f"])).error).toBe(
      "nano: it needs a terminal, as `kubectl exec -it` gives one\n",
    );
  });
});
