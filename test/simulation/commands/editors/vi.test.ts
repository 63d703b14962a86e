import { describe, expect, it } from "vitest";
import { EditBuffer, MAX_TEXT_LENGTH } from "../../../../simulation/commands/editors/buffer.js";
import { file, folder } from "../../../../simulation/files/layer.js";
import { boot } from "../../boot.js";
import { typed } from "../../shell/typing.js";

const TEXT = 'one two  three\n  (six seven)\nkey: "a b"\n한글 foo\n';
const [ESC, UNDO, REDO] = ["\x1b", "u", "\x12"];
const layer = folder({
  tmp: folder({
    f: file(TEXT),
    other: file("other\n"),
    long: file(`${"0123456789".repeat(9)}end\nlast\n`),
    many: file(Array.from({ length: 40 }, (_, i) => `${i}\n`).join("")),
  }),
  etc: folder({ fixed: file("fixed\n", { mode: 0o444 }) }),
  home: folder({ you: folder({ ".vimrc": file('" mine\nset et sw=2 ts=4 " two\nset ai\n') }) }),
});
const edit = async (
  args: readonly string[],
  keys: Parameters<typeof typed>[1],
  env: Readonly<Record<string, string>> = {},
) => {
  const user = args[0]?.startsWith("/etc") ? 1000 : 0;
  const result = await typed(["vi", ...args], keys, {
    layer,
    env,
    size: { columns: 60, rows: 8 },
    user: { uid: user, gid: user, groups: [] },
  });
  return {
    ...result,
    rows: result.screen.text.split("\n"),
    text: (path: string): string => Buffer.from(result.files.read(path)).toString(),
  };
};
/** The text after these keys, with a bar at the cursor. */
const leaves = async (keys: readonly string[]): Promise<string> =>
  (await edit(["f"], [...keys, `${ESC}i|`, ESC, ":w\r"])).text("f");

describe("vi", () => {
  it.each([
    ["forward to the cursor", "/one\r", "search hit BOTTOM"],
    ["backward to the rest of the cursor's line", "?three\r", "search hit TOP"],
  ])("wraps a search %s", async (_, keys, message) => {
    expect((await edit(["f"], [keys])).screen.text).toContain(message);
  });

  // what vim 9.0 leaves after the same keys
  it.each<[string, string[], string]>([
    ["x with a count", ["x3x"], '|two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    ["dw", ["wdw"], 'one |three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    ["cw repeated with .", ["cwnew", ESC, "w."], 'new ne|w  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    ["D and d0", ["$D", "3h", "d0"], '|thre\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    ["A and i", ["A!", ESC, "0i<", ESC], '|<one two  three!\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    ["i with a count", ["3ia", ESC], 'aa|aone two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    ["o repeated with a count", ["oa", ESC, "2."], 'one two  three\na\na\n|a\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    ["O repeated with .", ["Oa", ESC, "j."], 'a\n|a\none two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    ["ddp", ["ddp"], '  (six seven)\n|one two  three\nkey: "a b"\n한글 foo\n'],
    ["dd on the last line and P", ["Gdd", "ggP"], '|한글 foo\none two  three\n  (six seven)\nkey: "a b"\n'],
    ["yy and p", ["yyjp"], 'one two  three\n  (six seven)\n|one two  three\nkey: "a b"\n한글 foo\n'],
    ["J", ["2J"], 'one two  three| (six seven)\nkey: "a b"\n한글 foo\n'],
    ["ci(", ["jci(x", ESC], 'one two  three\n  (|x)\nkey: "a b"\n한글 foo\n'],
    ["ci with quotes", ['3Gci"x', ESC], 'one two  three\n  (six seven)\nkey: "|x"\n한글 foo\n'],
    ["da with quotes", ['3Gf"da"'], "one two  three\n  (six seven)\nkey|:\n한글 foo\n"],
    ["r on a wide character", ["Gl", "rb"], 'one two  three\n  (six seven)\nkey: "a b"\n한|b foo\n'],
    ["yiw and a visual paste", ["wyiwj0viwp"], 'one two  three\ntw|o(six seven)\nkey: "a b"\n한글 foo\n'],
    ["a linewise visual delete", ["Vjd"], '|key: "a b"\n한글 foo\n'],
    ["a visual delete to the end of the line", ["wv$d"], 'one |  (six seven)\nkey: "a b"\n한글 foo\n'],
    [
      "a visual yank across lines",
      ["wvjy$p"],
      'one two  three|two  three\n  (si\n  (six seven)\nkey: "a b"\n한글 foo\n',
    ],
    ["a search and D", ["/foo\r", "D"], 'one two  three\n  (six seven)\nkey: "a b"\n한글| \n'],
    ["n and N", ["/e\r", "n", "N", "x"], 'on| two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    ["f and ;", ["fo;", "i<", ESC], 'one tw|<o  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    ["~ with a count", ["5~", "r-"], 'ONE T|-o  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    ["R with Backspace", ["Rab", "\b", "c", ESC], 'a|ce two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [":s with a back-reference", [":%s/o\\(.\\)/\\1o/g\r"], 'noe tw o three\n  (six seven)\nkey: "a b"\n|한글 foo\n'],
    [":d with a range", [":2,3d\r"], "one two  three\n|한글 foo\n"],
    [":g with d", [":g/e/d\r"], "|한글 foo\n"],
    ["a delete to a mark", ["ma2j", "d'a"], "|한글 foo\n"],
    ["a named register", ['"ayyj"ap'], 'one two  three\n  (six seven)\n|one two  three\nkey: "a b"\n한글 foo\n'],
    ["> and <<", [">j", "j<<"], '\tone two  three\n  |(six seven)\nkey: "a b"\n한글 foo\n'],
    ["bracket matching", ["j%x"], 'one two  three\n  (six seve|n\nkey: "a b"\n한글 foo\n'],
    ["gU repeated with .", ["wgUiw", "b."], '|ONE TWO  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    ["d}", ["wd}"], "one| \n"],
    ["dG", ["2GdG"], "|one two  three\n"],
    ["dgg", ["jdgg"], '|key: "a b"\n한글 foo\n'],
    ["yl and p", ["ylp"], 'o|one two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    ["t and ;", ["tthx", ";x"], 'on two |three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    ["2dw repeated with .", ["2dw", "."], '|six seven)\nkey: "a b"\n한글 foo\n'],
    ["S", ["jS-", ESC], 'one two  three\n|-\nkey: "a b"\n한글 foo\n'],
    ["C", ["wC-", ESC], 'one |-\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    ["I", ["Ithe ", ESC], 'the| one two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    ["e and a", ["ea,", ESC], 'one|, two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    ["b and cw", ["wbcw1", ESC], '|1 two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    ["*", ["*x"], '|ne two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [
      "P with a count",
      ["yyGp", "2P"],
      'one two  three\n  (six seven)\nkey: "a b"\n한글 foo\n|one two  three\none two  three\none two  three\n',
    ],
  ])("matches vim for %s", async (_name, keys, expected) => {
    expect(await leaves(keys)).toBe(expected);
  });

  it.each<[string, string[], string]>([
    ["the last of two deletions", ["x", "x", UNDO], `|${TEXT.slice(1)}`],
    ["two deletions and redoes one", ["xx", UNDO, UNDO, REDO], `|${TEXT.slice(1)}`],
    ["the deletion of the last line", ["Gdd", UNDO], TEXT.replace("한", "|한")],
    ["a changed word", ["wcwnew", ESC, UNDO], TEXT.replace("two", "|two")],
    ["a global substitution", [":%s/e/E/g\r", UNDO], `|${TEXT}`],
    ["the deletion of all lines", ["dG", UNDO], `|${TEXT}`],
    ["two line deletions and redoes one", ["jddjdd", UNDO, UNDO, REDO], 'one two  three\n|key: "a b"\n한글 foo\n'],
  ])("undoes %s", async (_name, keys, expected) => {
    expect(await leaves(keys)).toBe(expected);
  });

  it("shows the text, mode and cursor position", async () => {
    const { rows, screen } = await edit(["f"], []);
    expect(rows).toEqual([
      ...TEXT.trimEnd().split("\n"),
      "~",
      "~",
      "~",
      '"f" 4L, 51B                               1,1           All',
    ]);
    expect(screen.cursor).toEqual([0, 0]);
    expect((await edit(["f"], ["Gli"])).rows[7]).toBe("-- INSERT --                              4,4-3         All");
    expect((await edit(["f"], [":set nu\r"])).rows.slice(0, 2)).toEqual(["  1 one two  three", "  2   (six seven)"]);
    expect((await edit(["f"], [":se"])).screen.cursor).toEqual([7, 3]);
  });

  it("wraps long lines, scrolls and redraws after a resize", async () => {
    const { rows, screen } = await edit(["long"], ["$"]);
    expect([rows.slice(0, 3), screen.cursor]).toEqual([
      ["0123456789".repeat(6), `${"0123456789".repeat(3)}end`, "last"],
      [1, 32],
    ]);
    expect((await edit(["many"], ["10j"])).rows.slice(0, 7)).toEqual(["4", "5", "6", "7", "8", "9", "10"]);
    expect((await edit(["many"], ["G", { columns: 60, rows: 5 }])).rows.slice(0, 4)).toEqual(["36", "37", "38", "39"]);
  });

  it.each<[string, string, string[], string]>([
    ["unsaved changes on :q", "f", ["x:q\r"], "E37: No write since last change (add ! to override)"],
    ["a pattern without a match", "f", ["/zz\r"], "E486: Pattern not found: zz"],
    ["an invalid regular expression", "f", [":s/\\(/x/\r"], "bad regex"],
    ["an unknown command", "f", [":foo\r"], "E492: Not an editor command: foo"],
    ["an existing target file", "f", [":w other\r"], "E13: File exists (add ! to override)"],
    ["a read-only file", "/etc/fixed", ["x:w\r"], "E45: 'readonly' option is set (add ! to override)"],
    ["a failed forced write", "/etc/fixed", ["x:w!\r"], '"/etc/fixed" E212: Can\'t open file for writing: Permission'],
    ["a newly written file", "new", ["ia", ESC, ":w\r"], '"new" [New] 1L, 2B written'],
  ])("reports %s", async (_, path, keys, message) => {
    expect((await edit([path], keys)).rows[7]).toContain(message);
  });

  it.each<[string, string[], number | undefined, string]>([
    ["saves and exits with :wq", ["x", ":wq\r"], 0, "ne"],
    ["saves and exits with :x", ["x", ":x\r"], 0, "ne"],
    ["saves and exits with ZZ", ["x", "ZZ"], 0, "ne"],
    ["discards changes with :q!", ["x", ":q!\r"], 0, "one"],
    ["exits with 1 on :cq", ["x", ":cq\r"], 1, "one"],
    ["saves without exiting with :w", ["x", ":w\r"], undefined, "ne"],
  ])("%s", async (_name, keys, code, begin) => {
    const { status, text } = await edit(["f"], keys);
    expect([status, text("f").split(" ")[0]]).toEqual([code, begin]);
  });

  it("asks for each match with the flag c", async () => {
    expect((await edit(["f"], [":%s/e/E/gc\r", "y", "n", "y", "q", ":w\r"])).text("f")).toMatch(/^onE two {2}threE\n/);
  });

  it("reads settings from ~/.vimrc", async () => {
    expect((await edit(["f", "+2"], ["oa", "\ty", ESC, ">>", ":w\r"], { HOME: "/home/you" })).text("f")).toContain(
      "\n    a y\n",
    );
  });

  it("does not replace a file that is too long to edit", async () => {
    const long = folder({ tmp: folder({ long: file("a".repeat(5 * 1024 * 1024)) }) });
    const { screen, files } = await typed(["vi", "long"], [":wq\r"], { layer: long });
    expect([screen.text.split("\n").at(-1), files.stat("/tmp/long").size]).toEqual([
      expect.stringContaining("E32: No file name"),
      5 * 1024 * 1024,
    ]);
    const { screen: nano } = await typed(["nano", "long"], [], { layer: long });
    expect(nano.text).toContain("[ Error reading long: File too large ]");
  });

  it("indents YAML with spaces", async () => {
    expect((await edit(["new.yaml"], ["ia:\r\tb:\rc:\r\x7fd:", ESC, ":w\r"])).text("new.yaml")).toBe(
      "a:\n  b:\n  c:\nd:\n",
    );
  });

  it("preserves invalid UTF-8", async () => {
    const bytes = Uint8Array.of(97, 0xff, 0xfe, 98, 10, 0xc3, 10);
    const odd = folder({ tmp: folder({ odd: file(bytes) }) });
    const { files } = await typed(["vi", "odd"], ["x:s/b/c/\r", ":wq\r"], { layer: odd });
    expect([...files.read("/tmp/odd")]).toEqual([0xff, 0xfe, 99, 10, 0xc3, 10]);
  });

  it("needs a terminal", async () => {
    expect((await boot({ layer }).run(["vi", "/tmp/f"])).error).toBe(
      "vi: it needs a terminal, as `kubectl exec -it` gives one\n",
    );
  });
});

describe("the End key in vi", () => {
  it.each([
    ["", ""],
    ["", "j"],
    ["d", ""],
    ["v", "d"],
  ])("acts like $ between '%s' and '%s'", async (before, after) => {
    expect(await leaves([`l${before}${ESC}[F${after}`])).toBe(await leaves([`l${before}$${after}`]));
  });
});

describe("the undo history", () => {
  it("does not count discarded redo steps toward its size limit", () => {
    const buffer = new EditBuffer();
    const append = (text: string): void => {
      buffer.replace(buffer.endPosition, buffer.endPosition, text);
      buffer.endUndoStep();
    };
    append("first");
    for (let i = 0; i < 10; i++) {
      append("x".repeat(MAX_TEXT_LENGTH / 2));
      buffer.undo();
    }
    buffer.undo();
    expect(buffer.lines).toEqual([""]);
  });
});
