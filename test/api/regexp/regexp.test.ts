import { describe, expect, it } from "vitest";
import { goRegExp, regExpError } from "../../../api/regexp/index.js";

describe("Go regular expressions", () => {
  it.each<[pattern: string, text: string, found: string | undefined]>([
    ["b+", "abbbc", "bbb"],
    ["b+?", "abbbc", "b"],
    ["(?U)b+", "abbbc", "b"],
    ["a|ab", "ab", "a"],
    ["(a*)+", "baa", ""],
    ["x{2,3}", "axxxx", "xxx"],
    ["x{,2}", "x{,2}", "x{,2}"],
    ["^b", "ab", undefined],
    ["(?m)^b$", "a\nb\nc", "b"],
    ["a.c", "a\nc", undefined],
    ["(?s)a.c", "a\nc", "a\nc"],
    ["\\bbar\\b", "foobar bar", "bar"],
    ["(?i)K", "\u212a", "\u212a"],
    ["(?i)straße", "STRAßE", "STRAßE"],
    ["[[:^digit:]-]+", "12-a3", "-a"],
    ["\\Qa.b\\E+", "a.bbb a+b", "a.bbb"],
    ["\\p{Greek}+", "abγδ", "γδ"],
    ["\\pL\\PL", "aβ1", "β1"],
    ["[^a]", "a😀", "😀"],
    ["(?P<year>\\d{4})-(?<month>\\d\\d)", "on 2026-12-19", "2026-12"],
    ["\\x41\\x{1F600}\\101", "A😀A", "A😀A"],
    ["", "a", ""],
  ])("matches /%s/ as Go does", (pattern, text, found) => {
    const machine = goRegExp(pattern);
    const at = machine.find(text, 0);
    expect(at && text.slice(...at)).toBe(found);
    expect(machine.test(text)).toBe(found !== undefined);
  });

  it.each([
    ["(?s-)w", "invalid or unsupported Perl syntax: `(?s-)`"],
    ["w+?{4}", "invalid nested repetition operator: `+?{4}`"],
    ["\\x{4g}", "invalid escape sequence: `\\x{4g`"],
    ["[w-\\d]", "invalid escape sequence: `\\d`"],
    ["w{5,4}?", "invalid repeat count: `{5,4}`"],
    ["\\p{Lu", "invalid character class range: `\\p{Lu`"],
    ["a(b", "missing closing ): `a(b`"],
    ["a)b", "unexpected ): `a)b`"],
    ["[a", "missing closing ]: `[a`"],
    ["a[z-b]", "invalid character class range: `z-b`"],
    ["[[:word]:]", "invalid character class range: `[:word]:]`"],
    ["\\p{Klingon}", "invalid character class range: `\\p{Klingon}`"],
    ["*a", "missing argument to repetition operator: `*`"],
    ["a**", "invalid nested repetition operator: `**`"],
    ["a{1001}", "invalid repeat count: `{1001}`"],
    ["(a{100}){11}", "invalid repeat count: `{11}`"],
    ["(?=a)", "invalid or unsupported Perl syntax: `(?=`"],
    ["(?<a-b>c)", "invalid named capture: `(?<a-b>`"],
    ["\\8", "invalid escape sequence: `\\8`"],
    ["a\\", "trailing backslash at end of expression: ``"],
  ])("rejects /%s/ with Go's message", (pattern, message) => {
    expect(regExpError(pattern)).toBe(`error parsing regexp: ${message}`);
  });

  it("avoids catastrophic backtracking", () => {
    const long = "a".repeat(50_000);
    for (const pattern of ["^(a+)+$", "(a*)*(a*)*(a*)*b", "^(a|aa|a?)+$"])
      expect(goRegExp(pattern).test(`${long}!`)).toBe(false);
    expect(goRegExp("(a|b)*a(a|b){30}$").test(long)).toBe(true);
  });

  it("throws when a pathological pattern exceeds the work limit", () => {
    const machine = goRegExp("(a?){1000}a{1000}$");
    expect(machine.test("a".repeat(2000))).toBe(true);
    expect(() => machine.test("a".repeat(1_000_000))).toThrow("pattern takes too long on this text");
  });
});
