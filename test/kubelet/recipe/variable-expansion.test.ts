import { describe, expect, it } from "vitest";
import { readEnvFileValue } from "../../../kubelet/programs/launch-config/env-file.js";
import { expandReferences } from "../../../kubelet/programs/launch-config/expand.js";

describe("$(NAME) in commands and variables", () => {
  const values: Record<string, string> = { VAR_A: "A", VAR_B: "B", VAR_C: "C", VAR_REF: "$(VAR_A)", VAR_EMPTY: "" };
  it.each([
    ["$(VAR_A)-$(VAR_A)", "A-A"],
    ["___$(VAR_B)___", "___B___"],
    ["$$(VAR_B)_$(VAR_A)", "$(VAR_B)_A"],
    ["f000-$$VAR_A", "f000-$VAR_A"],
    ["foo\\$(VAR_C)bar", "foo\\Cbar"],
    ["$(VAR_A$(VAR_B))", "$(VAR_A$(VAR_B))"],
    ["%%$(VAR_REF)--$(VAR_REF)%%", "%%$(VAR_A)--$(VAR_A)%%"],
    ["foo$(VAR_EMPTY)bar", "foobar"],
    ["foo$(VAR_Awhoops!", "foo$(VAR_Awhoops!"],
    ["f00__(VAR_A)__", "f00__(VAR_A)__"],
    ["$?_boo_$!", "$?_boo_$!"],
    ["$VAR_A", "$VAR_A"],
    ["$(VAR_DNE)", "$(VAR_DNE)"],
    ["$$$$$$(VAR_A)", "$$$(VAR_A)"],
    ["$$$$$$$(GOOD_ODDS)", "$$$$(GOOD_ODDS)"],
    ["$$$$$$$(VAR_A)", "$$$A"],
    [`\${VAR_A}`, `\${VAR_A}`],
    ["$(VAR_B)_______$(A", "B_______$(A"],
    ["$(VAR_A)foobarzab$", "Afoobarzab$"],
    ["--$($($($($--", "--$($($($($--"],
    ["$(foo$$var)", "$(foo$$var)"],
    ["$中文", "$中文"],
  ])("expands %s to %s", (text, expected) => expect(expandReferences(text, (name) => values[name])).toBe(expected));
});

describe("env file parser", () => {
  const format = (line: number, why: string): object => ({
    fault: `invalid environment variable format at line ${line}: ${why}`,
  });
  it.each([
    ["ignores leading whitespace", "   KEY1='val1'\n\tKEY2='val2'\n", "KEY2", { text: "val2" }],
    [
      "ignores comments and empty lines",
      "# one\n\nKEY1='foo'\n   # two\n\nKEY2='bar' # three\n",
      "KEY2",
      { text: "bar" },
    ],
    ["rejects a space before '='", "KEY1 = 'val1'\n", "KEY2", format(1, "whitespace before '=' is not allowed")],
    ["reads a value after '= ' as empty", "KEY1= 'val1'\nKEY2='b'", "KEY1", { text: "" }],
    ["continues after a line with '= '", "KEY1= 'val1'\nKEY2='b'", "KEY2", { text: "b" }],
    ["returns an empty value for a missing key", "KEY1='foo'\n", "KEY3", { text: "" }],
    ["reads a multi-line value", "KEY1='a\n  b\n\nc'\nKEY2='d'\n", "KEY1", { text: "a\n  b\n\nc" }],
    ["finds a key after a multi-line value", "KEY1='a\nb'\nKEY2='d'\n", "KEY2", { text: "d" }],
    [
      "rejects an unclosed quote",
      "\nKEY1='a\nb\n",
      "KEY1",
      { fault: "invalid environment variable format starting at line 2: unclosed single quote" },
    ],
    ["rejects an unquoted value", "KEY1=a\n", "KEY1", format(1, "value must be enclosed in single quotes")],
    [
      "rejects text after the closing quote",
      "KEY1='a'b\n",
      "KEY1",
      format(1, "unexpected content after closing quote"),
    ],
    ["rejects an empty name", "='a'\n", "KEY1", format(1, "empty variable name")],
    ["rejects a line without '='", "KEY0='a'\nKEY1\n", "KEY1", format(2, "missing '='")],
  ])("%s", (_, content, key, expected) => expect(readEnvFileValue(content, key)).toEqual(expected));
});
