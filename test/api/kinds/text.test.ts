import { describe, expect, it } from "vitest";
import { LinesError, oneLine, quietJson } from "../../../api/kinds/text.js";

describe("text of others in a line", () => {
  it.each([
    ["web-0 läuft ✓ 日本", "web-0 läuft ✓ 日本"],
    ["a\nadmin  delete namespaces/shop\r", "a\\nadmin  delete namespaces/shop\\r"],
    ["\x1b[2J\x1b]0;title\x07\t", "\\x1b[2J\\x1b]0;title\\x07\\t"],
    // terminals take one character for the beginning of a code, too
    ["\u009b31m\x7f", "\\u009b31m\\x7f"],
    ["txt.\u202eexe\u2028", "txt.\\u202eexe\\u2028"],
  ])("%j", (text, shown) => expect(oneLine(text)).toBe(shown));

  it("JSON stays the same value", () => {
    const value = { name: "a\x1b\u009b\x7f\u2028\u202eé" };
    const json = quietJson(JSON.stringify(value));
    expect(json).not.toMatch(/[\p{Cc}\u2028\u202e]/u);
    expect(JSON.parse(json)).toEqual(value);
  });
  it("an error of several lines has no more than it says", () => {
    expect(new LinesError(["two refused:", "a\nb"]).message).toBe("two refused:\na\\nb");
  });
});
