import { describe, expect, it } from "vitest";
import { escapeControlCharacters, escapeJsonControls, MultilineError } from "../../../api/kinds/text.js";

describe("escaping untrusted text for a terminal", () => {
  it.each([
    ["keeps printable Unicode", "web-0 läuft ✓ 日本", "web-0 läuft ✓ 日本"],
    ["escapes line breaks", "a\nadmin  delete namespaces/shop\r", "a\\nadmin  delete namespaces/shop\\r"],
    ["escapes ANSI sequences", "\x1b[2J\x1b]0;title\x07\t", "\\x1b[2J\\x1b]0;title\\x07\\t"],
    // terminals also accept the single-character CSI
    ["escapes C1 controls and DEL", "\u009b31m\x7f", "\\u009b31m\\x7f"],
    ["escapes bidirectional overrides and line separators", "txt.\u202eexe\u2028", "txt.\\u202eexe\\u2028"],
  ])("%s", (_title, text, shown) => expect(escapeControlCharacters(text)).toBe(shown));

  it("escapes control characters in JSON without changing its value", () => {
    const value = { name: "a\x1b\u009b\x7f\u2028\u202eé" };
    const json = escapeJsonControls(JSON.stringify(value));
    expect(json).not.toMatch(/[\p{Cc}\u2028\u202e]/u);
    expect(JSON.parse(json)).toEqual(value);
  });
  it("escapes line breaks inside the lines of a MultilineError", () => {
    expect(new MultilineError(["two refused:", "a\nb"]).message).toBe("two refused:\na\\nb");
  });
});
