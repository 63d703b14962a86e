import { describe, expect, it } from "vitest";
import { compileGoRegexp } from "../../../dns/corefile/regexp.js";

describe("Go regular expressions in a Corefile", () => {
  it.each([
    ["the (?i) flag", "(?i)^WEB-\\d+$", "web-12", true],
    ["named groups", "(?P<name>[a-z]+)\\.(?<rest>.*)", "web.nginx", true],
    ["the \\A and \\z anchors", "\\Aweb\\z", "web\n", false],
    ["POSIX character classes", "^[[:alpha:]]+[[:digit:]]$", "web1", true],
    ["the (?s) flag", "(?s)a.b", "a\nb", true],
    ["a dot that excludes newlines", "a.b", "a\nb", false],
    ["an escaped backslash before a digit", "\\\\1", "\\1", true],
    ["an escaped backslash before A or z", "\\\\A\\\\z", "\\A\\z", true],
  ])("supports %s", (_title, text, subject, matches) => {
    expect(compileGoRegexp(text, 1).test(subject)).toBe(matches);
  });

  it.each(["a(?=b)", "(?<!a)b", "(a)\\1", "\\pL", "\\Qa\\E", "(?i:a)b", "a(?i)b", "[[:^alpha:]]", "("])(
    "rejects %s with the line number",
    (text) => {
      expect(() => compileGoRegexp(text, 3)).toThrow(/^Corefile:3: error parsing regexp: /);
    },
  );
});
