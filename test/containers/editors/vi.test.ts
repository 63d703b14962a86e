import { describe, expect, it } from "vitest";
import { file, folder } from "../../../containers/files/layer.js";
import { boot } from "../boot.js";
import { typed } from "../shell/typing.js";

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
  // what vim 9.0 leaves after the same keys
  it.each<[string[], string]>([
    [["x3x"], '|two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["wdw"], 'one |three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["cwnew", ESC, "w."], 'new ne|w  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["$D", "3h", "d0"], '|thre\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["A!", ESC, "0i<", ESC], '|<one two  three!\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["3ia", ESC], 'aa|aone two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["oa", ESC, "2."], 'one two  three\na\na\n|a\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["Oa", ESC, "j."], 'a\n|a\none two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["ddp"], '  (six seven)\n|one two  three\nkey: "a b"\n한글 foo\n'],
    [["Gdd", "ggP"], '|한글 foo\none two  three\n  (six seven)\nkey: "a b"\n'],
    [["yyjp"], 'one two  three\n  (six seven)\n|one two  three\nkey: "a b"\n한글 foo\n'],
    [["2J"], 'one two  three| (six seven)\nkey: "a b"\n한글 foo\n'],
    [["jci(x", ESC], 'one two  three\n  (|x)\nkey: "a b"\n한글 foo\n'],
    [['3Gci"x', ESC], 'one two  three\n  (six seven)\nkey: "|x"\n한글 foo\n'],
    [['3Gf"da"'], "one two  three\n  (six seven)\nkey|:\n한글 foo\n"],
    [["Gl", "rb"], 'one two  three\n  (six seven)\nkey: "a b"\n한|b foo\n'],
    [["wyiwj0viwp"], 'one two  three\ntw|o(six seven)\nkey: "a b"\n한글 foo\n'],
    [["Vjd"], '|key: "a b"\n한글 foo\n'],
    [["wv$d"], 'one |  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["wvjy$p"], 'one two  three|two  three\n  (si\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["/foo\r", "D"], 'one two  three\n  (six seven)\nkey: "a b"\n한글| \n'],
    [["/e\r", "n", "N", "x"], 'on| two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["fo;", "i<", ESC], 'one tw|<o  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["5~", "r-"], 'ONE T|-o  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["Rab", "\b", "c", ESC], 'a|ce two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [[":%s/o\\(.\\)/\\1o/g\r"], 'noe tw o three\n  (six seven)\nkey: "a b"\n|한글 foo\n'],
    [[":2,3d\r"], "one two  three\n|한글 foo\n"],
    [[":g/e/d\r"], "|한글 foo\n"],
    [["ma2j", "d'a"], "|한글 foo\n"],
    [['"ayyj"ap'], 'one two  three\n  (six seven)\n|one two  three\nkey: "a b"\n한글 foo\n'],
    [[">j", "j<<"], '\tone two  three\n  |(six seven)\nkey: "a b"\n한글 foo\n'],
    [["j%x"], 'one two  three\n  (six seve|n\nkey: "a b"\n한글 foo\n'],
    [["wgUiw", "b."], '|ONE TWO  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["wd}"], "one| \n"],
    [["2GdG"], "|one two  three\n"],
    [["jdgg"], '|key: "a b"\n한글 foo\n'],
    [["ylp"], 'o|one two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["tthx", ";x"], 'on two |three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["2dw", "."], '|six seven)\nkey: "a b"\n한글 foo\n'],
    [["jS-", ESC], 'one two  three\n|-\nkey: "a b"\n한글 foo\n'],
    [["wC-", ESC], 'one |-\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["Ithe ", ESC], 'the| one two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["ea,", ESC], 'one|, two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["wbcw1", ESC], '|1 two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [["*x"], '|ne two  three\n  (six seven)\nkey: "a b"\n한글 foo\n'],
    [
      ["yyGp", "2P"],
      'one two  three\n  (six seven)\nkey: "a b"\n한글 foo\n|one two  three\none two  three\none two  three\n',
    ],
  ])("%j", async (keys, expected) => {
    expect(await leaves(keys)).toBe(expected);
  });

  it.each<[string[], string]>([
    [["x", "x", UNDO], `|${TEXT.slice(1)}`],
    [["xx", UNDO, UNDO, REDO], `|${TEXT.slice(1)}`],
    [["Gdd", UNDO], TEXT.replace("한", "|한")],
    [["wcwnew", ESC, UNDO], TEXT.replace("two", "|two")],
    [[":%s/e/E/g\r", UNDO], `|${TEXT}`],
    [["dG", UNDO], `|${TEXT}`],
    [["jddjdd", UNDO, UNDO, REDO], 'one two  three\n|key: "a b"\n한글 foo\n'],
  ])("undoes %j", async (keys, expected) => {
    expect(await leaves(keys)).toBe(expected);
  });

  it("shows the text, the mode and the place", async () => {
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

  it("continues long lines in the next row, scrolls, and fits another size", async () => {
    const { rows, screen } = await edit(["long"], ["$"]);
    expect([rows.slice(0, 3), screen.cursor]).toEqual([
      ["0123456789".repeat(6), `${"0123456789".repeat(3)}end`, "last"],
      [1, 32],
    ]);
    expect((await edit(["many"], ["10j"])).rows.slice(0, 7)).toEqual(["4", "5", "6", "7", "8", "9", "10"]);
    expect((await edit(["many"], ["G", { columns: 60, rows: 5 }])).rows.slice(0, 4)).toEqual(["36", "37", "38", "39"]);
  });

  it.each<[string, string, string[], string]>([
    ["a change that is not saved", "f", ["x:q\r"], "E37: No write since last change (add ! to override)"],
    ["a pattern without a match", "f", ["/zz\r"], "E486: Pattern not found: zz"],
    ["an expression that is none", "f", [":s/\\(/x/\r"], "bad regex"],
    ["an unknown command", "f", [":foo\r"], "E492: Not an editor command: foo"],
    ["a file that exists", "f", [":w other\r"], "E13: File exists (add ! to override)"],
    ["a file without the right to write", "/etc/fixed", ["x:w\r"], "E45: 'readonly' option is set (add ! to override)"],
    ["even with force", "/etc/fixed", ["x:w!\r"], '"/etc/fixed" E212: Can\'t open file for writing: Permission'],
    ["a new file", "new", ["ia", ESC, ":w\r"], '"new" [New] 1L, 2B written'],
  ])("tells of %s", async (_, path, keys, message) => {
    expect((await edit([path], keys)).rows[7]).toContain(message);
  });

  it.each<[string[], number | undefined, string]>([
    [["x", ":wq\r"], 0, "ne"],
    [["x", ":x\r"], 0, "ne"],
    [["x", "ZZ"], 0, "ne"],
    [["x", ":q!\r"], 0, "one"],
    [["x", ":cq\r"], 1, "one"],
    [["x", ":w\r"], undefined, "ne"],
  ])("leaves with %j", async (keys, code, begin) => {
    const { status, text } = await edit(["f"], keys);
    expect([status, text("f").split(" ")[0]]).toEqual([code, begin]);
  });

  it("asks for each match with the flag c", async () => {
    expect((await edit(["f"], [":%s/e/E/gc\r", "y", "n", "y", "q", ":w\r"])).text("f")).toMatch(/^onE two {2}threE\n/);
  });

  it("begins with the settings in ~/.vimrc", async () => {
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

  it("keeps bytes that are no text", async () => {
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
