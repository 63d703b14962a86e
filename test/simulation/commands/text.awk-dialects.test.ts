import { describe, expect, it } from "vitest";
import { file, folder } from "../../../simulation/files/layer.js";
import { boot } from "../boot.js";

const debian = (version: string) => folder({ etc: folder({ debian_version: file(`${version}\n`) }) });
/** The results are those of BusyBox 1.37, and of mawk 1.3.4 in Debian 12 and 13. */
const SYSTEMS = [folder({}), debian("12.12"), debian("13.2")];
const REFUSED = "refused";

async function outputs(args: readonly string[], input = "", systems = SYSTEMS): Promise<string[]> {
  const results = await Promise.all(systems.map((layer) => boot({ layer }).run(["awk", ...args], input)));
  return results.map(({ code, out, error }) => (code > 0 && /is not simulated/.test(error) ? REFUSED : out + error));
}

describe("awk in BusyBox, Debian 12 and Debian 13", () => {
  it.each([
    ["has GNU's classes only in BusyBox", String.raw`("x y" ~ /x\sy/) ("xsy" ~ "x\\sy")`, "10", "01", "01"],
    ["reads \\b in a literal as a backspace", String.raw`("up" ~ /up\b/) ("up\b" ~ /up\b/)`, "01", "01", "01"],
    ["has no intervals in the old mawk", '("77" ~ /^7{2}$/) ("7{2}" ~ /^7{2}$/)', "10", "01", "10"],
    ["has no plain braces in BusyBox", '"{}" ~ /^{/', REFUSED, "1", "1"],
    ["keeps the backslash of an unknown escape in mawk", String.raw`length("\.") length("\/")`, "11", "22", "22"],
    ["has no escapes inside brackets in BusyBox", String.raw`"\\" ~ /[\.]/`, "1", "0", "0"],
    ["refuses a range that may begin with a backslash", String.raw`"-" ~ /[a\-z]/`, REFUSED, "1", "1"],
    ["ends a literal at any slash in BusyBox", '"/" ~ /[/]/', expect.stringContaining("bad regex '['"), "1", "1"],
    ["allows a blank after a mathematical function", "sqrt (9) + exp (0)", "4", "4", "4"],
    ["rejects a function as a variable", "log = 1", ...Array(3).fill(expect.stringContaining("Unexpected token"))],
    ["has no hexadecimal constants in mawk", "0x1f", "31", "0", "0"],
    ["rounds large integers in the old mawk", "4096 * 1048576", "4294967296", "4.29497e+09", "4294967296"],
    ["formats large integers only in the new mawk", 'sprintf("%d", 4e9)', REFUSED, REFUSED, "4000000000"],
    [
      "rounds a half to the even digit",
      'sprintf("%.0f %.0f %.1f %.1g", 2.5, 3.5, 0.25, 45)',
      ...Array(3).fill("2 4 0.2 4e+01"),
    ],
    ["lengthens a substring before the start in mawk", 'substr("kubelet", -2, 2)', "ku", "kube", "kube"],
    [
      "does not take an unset format for a missing one",
      "strftime(unset, 0)",
      "",
      ...Array(2).fill("Thu Jan  1 00:00:00 1970"),
    ],
    [
      "has its own default format for times",
      "strftime()",
      "Fri Jan 02 03:04:05 UTC 2026",
      ...Array(2).fill("Fri Jan  2 03:04:05 2026"),
    ],
    ["refuses the terminator that BusyBox records", "length(RT)", REFUSED, "0", "0"],
  ])("%s", async (_, expression, ...expected) => {
    expect(await outputs([`BEGIN { ORS = ""; print ${expression} }`])).toEqual(expected);
  });

  it.each([
    ["gawk's power operator", "BEGIN { print 2 ** 3 }", "8\n", REFUSED, REFUSED],
    ["the short keyword for functions", "func one() { return 1 } BEGIN { print one() }", "1\n", REFUSED, REFUSED],
    ["bit operations", "BEGIN { print and(6, 3) }", "2\n", REFUSED, REFUSED],
    ["a constant that is out of range", "BEGIN { print 1e-400 }", "0\n", REFUSED, REFUSED],
    [
      "a parameter with a function's name",
      "function g() {} function f(g) {} BEGIN { print 1 }",
      "1\n",
      REFUSED,
      REFUSED,
    ],
    ["an empty group", 'BEGIN { print "a" ~ /a()/ }', "1\n", REFUSED, REFUSED],
    ["getline from a directory", 'BEGIN { print (getline line < "/") }', "-1\n", REFUSED, REFUSED],
    [
      "the length of a passed array",
      "function n(a) { return length(a) } BEGIN { x[1]; print n(x) }",
      REFUSED,
      REFUSED,
      "1\n",
    ],
    [
      "the length of a local array",
      'function n(a) { split("1 2", a); return length(a) } BEGIN { print n() }',
      "2\n",
      "2\n",
      "2\n",
    ],
    ["a changed CONVFMT", 'BEGIN { CONVFMT = "%.1f"; print 0.26 "" }', REFUSED, "0.3\n", "0.3\n"],
    ["a width that is an argument", 'BEGIN { printf "%*d", 3, 7 }', REFUSED, "  7", "  7"],
    ["NUL in a string", String.raw`BEGIN { print length("a\0b") }`, REFUSED, "3\n", "3\n"],
    ["a backslash before a zero", String.raw`BEGIN { print length("\\0") }`, "2\n", "2\n", "2\n"],
    ["an octal escape of an operator", String.raw`BEGIN { print "aa" ~ /^a\53$/ }`, "1\n", "0\n", "0\n"],
    ["an octal escape in a computed pattern", String.raw`BEGIN { print " " ~ "\\040" }`, REFUSED, "1\n", "1\n"],
    ["empty matches in gsub", '{ gsub(/a*/, "-"); print; exit }', REFUSED, "- - -b-\n", "- - -b-\n"],
    ["trimming with gsub", '{ gsub(/^a*| *$/, ""); print; exit }', "  b\n", "  b\n", "  b\n"],
    [
      "a lone backslash in a replacement",
      String.raw`{ sub(/b/, "\\n"); print; exit }`,
      REFUSED,
      "a  \\n\n",
      "a  \\n\n",
    ],
    ["sub without a match", '{ sub(/x/, "", $1); print; exit }', "a b\n", "a  b\n", "a  b\n"],
    ["an anchor in FS", 'BEGIN { FS = "^a" } { print NF; exit }', REFUSED, "2\n", "2\n"],
    ["split while RS is empty", 'BEGIN { RS = ""; print split("a:b", parts, ":") }', REFUSED, "2\n", "2\n"],
    ["printing inside print", 'function f() { printf "x" } BEGIN { print 1, f() }', REFUSED, "x1 \n", "x1 \n"],
    ["closing a missing file", 'BEGIN { getline < "/none"; print close("/none") }', "0\n", "-1\n", "-1\n"],
    ["a changed left side", "function f() { n = 5; return 1 } BEGIN { n += f(); print n }", "1\n", "6\n", "6\n"],
    ["CRLF", "BEGIN {\r\nprint 1 }", REFUSED, "1\n", "1\n"],
  ])("has the real result, or none, for %s", async (_, program, ...expected) => {
    expect(await outputs([program], "a  b\n")).toEqual(expected);
  });

  it("applies the dialect to separators", async () => {
    const program = String.raw`{ print $1, split($0, parts, "\\d|\\w") }`;
    expect(await outputs(["-F", String.raw`\\s+`, program], "pos t\n")).toEqual(["pos 5\n", "po 1\n", "po 1\n"]);
  });

  it("keeps the last paragraph's newline in BusyBox", async () => {
    expect(await outputs(["-v", "RS=", "{ print length }"], "a\n\nb\n")).toEqual(["1\n2\n", "1\n1\n", "1\n1\n"]);
  });

  it("treats a missing field as a string", async () => {
    expect(await outputs(["{ print $2 == 0 }"], "one\n")).toEqual(["0\n", "0\n", "0\n"]);
  });

  it("returns a wait status from close in BusyBox", async () => {
    const program = 'BEGIN { "exit 2" | getline; print close("exit 2") }';
    expect(await outputs([program])).toEqual(["512\n", "2\n", "2\n"]);
  });

  it.each([
    "function f() {} BEGIN { f = 1 }",
    "function f(f) {}",
    "function f(NR) {}",
    "BEGIN { if (0) list[1]; list = 1 }",
    "function f(list) { list[1] = list }",
    "function f(n) { n++ } BEGIN { if (0) f(list); list[1] }",
    "function f(list) { list[1] } BEGIN { if (0) f(3) }",
    "BEGIN { printf }",
    "BEGIN { for (print 1; 0; ) ; }",
    'BEGIN { getline < "a" "b" }',
  ])("refuses %s, which only some awks reject", async (program) => {
    expect(await outputs([program])).toEqual([REFUSED, REFUSED, REFUSED]);
  });

  it.each(['BEGIN { RS = "^a" } { n++ }', 'BEGIN { RS = "" } { RS = ":" }'])(
    "refuses the RS of %s",
    async (program) => {
      expect(await outputs([program], "a\n\nb\n")).toEqual([REFUSED, REFUSED, REFUSED]);
    },
  );

  it("refuses gawk's patterns for files only if the image may have gawk", async () => {
    const withGawk = folder({ usr: folder({ bin: folder({ gawk: file("") }) }) });
    expect(await outputs(["BEGINFILE { print 1 }"], "a\n", [withGawk, ...SYSTEMS])).toEqual([REFUSED, "", "", ""]);
  });
});
