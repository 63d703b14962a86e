import { describe, expect, it } from "vitest";
import { lex } from "../../../dns/corefile/lexer.js";

/** `word@line …` */
const words = (text: string): string =>
  lex(text)
    .map((t) => `${t.text}@${t.line}`)
    .join(" ");

describe("Corefile lexer", () => {
  it.each([
    ["empty input", "", ""],
    ["a block with line numbers", ". {\n  log\n}\n", ".@1 {@1 log@2 }@3"],
    ["a byte order mark", "\u{feff}a b", "a@1 b@1"],
    ["carriage returns", "a\r\nb\rc", "a@1 bc@2"],
    ["Unicode spaces", "a\u00a0b\u2003c", "a@1 b@1 c@1"],
    ["comments", "# all of it\na # rest\nb", "a@2 b@3"],
    ["a # inside a word", "a#b", "a@1"],
    // a comment that starts inside a word ends with that word
    ["text after a # inside a word", "a#b c", "a@1 c@1"],
    ["a quoted string", '"a b" c', "a b@1 c@1"],
    ["a quoted line break", '"a\nb" c\nd', "a\nb@1 c@2 d@3"],
    ["an empty string", '""', "@1"],
    ["an empty string between words", 'a "" b', "a@1 @1 b@1"],
    ["a quoted #", '"a # b"', "a # b@1"],
    ["an escaped quote", '"a \\" b"', 'a " b@1'],
    ["quoted backslashes", '"\\d\\\\"', "\\d\\\\@1"],
    ["unquoted backslashes", "(.*)\\.example\\.org", "(.*)\\.example\\.org@1"],
    ["a quote inside a word", 'a"b', 'a"b@1'],
    ["a word right after a closing quote", '"a"b', "a@1 b@1"],
    ["an unterminated quote", '"never closed', "never closed@1"],
    ["a lone quote", '"', ""],
    ["adjacent braces", "{}", "{}@1"],
  ])("tokenizes %s", (_title, text, expected) => expect(words(text)).toBe(expected));
});
