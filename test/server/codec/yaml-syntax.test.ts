import { describe, expect, it } from "vitest";
import { jsonToYaml, yamlToJson } from "../../../server/codec/yaml.js";

describe("rare YAML syntax", () => {
  it.each<[string, unknown]>([
    ["[]: tea", []],
    ["tea: >\n\n  hot\u2028  cup\n", { tea: "\nhot\u2028cup\n" }],
    ["tea: |+\n\n", { tea: "\n" }],
    ["tea:\n|\n hot", { tea: "hot" }],
    ['tea: "\\x41\\_\\\n\n  b"', { tea: "A \nb" }],
    ["? tea\n? cup\n: - 1", { cup: [1], tea: null }],
    ["[? tea, cup: ]", [{ tea: null }, { cup: null }]],
    ["tea: !<tag:yaml.org,2002:%73tr> 1", { tea: "1" }],
    ["tea: !!str &x\ncup: *x", { cup: "", tea: "" }],
  ])("reads %j", async (yaml, value) => {
    expect((await yamlToJson(yaml)).value).toEqual(value);
  });

  it.each([
    ["[? : tea]", "yaml: did not find expected ',' or ']'"],
    ["{tea\n: 1}", "yaml: line 1: did not find expected ',' or '}'"],
    ["tea: 1\n'cup'\n\n@", "yaml: line 4: found character that cannot start any token"],
    ["tea: 1\ncup", "yaml: line 3: could not find expected ':'"],
    ["tea: hot\n\tcup", "yaml: line 2: found a tab character that violates indentation"],
    ["- - !pot!tea\n'cup' @", "yaml: found undefined tag handle"],
    ["- - !pot!tea\n  'cup' @", "yaml: line 2: found character that cannot start any token"],
    ["\n  - [?]\n ", "yaml: line 2: did not find expected ',' or ']'"],
    ["\n  - [?]\n  ", "yaml: line 3: did not find expected ',' or ']'"],
    ["tea: ? cup", "yaml: mapping keys are not allowed in this context"],
    ["tea: |0", "yaml: found an indentation indicator equal to 0"],
    ["tea: | cup", "yaml: did not find expected comment or line break"],
    ["'tea\n--- '", "yaml: line 2: found unexpected document indicator"],
    ['"\\xZ"', "yaml: did not find expected hexdecimal number"],
    ['"\\udc00"', "yaml: found invalid Unicode character escape code"],
    ["!<tea", "yaml: did not find the expected '>'"],
    ["!! tea", "yaml: did not find expected tag URI"],
    ["!%4", "yaml: did not find URI escaped octet"],
    ["!%FF", "yaml: found an incorrect leading UTF-8 octet"],
    ["!%C3%41", "yaml: found an incorrect trailing UTF-8 octet"],
    ["[,]", "yaml: did not find expected node content"],
    ["[*tea, @]", "yaml: found character that cannot start any token"],
    ["[*tea,\n 1, @]", "yaml: unknown anchor 'tea' referenced"],
    ["%TEA", "yaml: found unknown directive name"],
    ["%YAML 1", "yaml: did not find expected digit or '.' character"],
    ["%YAML 1.1\ntea", "yaml: line 1: did not find expected <document start>"],
    ["%TAG !t tea", "yaml: did not find expected '!'"],
    ["%TAG ! a\n%TAG ! b\n---", "yaml: line 1: found duplicate %TAG directive"],
  ])("rejects %j", async (yaml, message) => {
    await expect(yamlToJson(yaml)).rejects.toMatchObject({ message });
  });

  it.each<[unknown, string]>([
    ["tea\ncup", "|-\ntea\ncup\n"],
    [{ "tea\ncup": { a: 1, b: 2 } }, "? |-\n  tea\n  cup\n: a: 1\n  b: 2\n"],
    [["tea\u2028cup", "tea\u2028 cup"], "- 'tea\u2028  cup'\n- \"tea\\L cup\"\n"],
    [["tea\ncup "], '- "tea\\ncup "\n'],
    [["\ufeffa b"], '- "\\uFEFF\\x61\\x20\\x62"\n'],
    [["---a", "?", "a:", ".5_0", "+_1", "1e999"], "- '---a'\n- '?'\n- 'a:'\n- .5_0\n- \"+_1\"\n- 1e999\n"],
    [{ a100: 1, a11: 2, a01: 3 }, "a01: 3\na11: 2\na100: 1\n"],
  ])("writes %j", (value, yaml) => {
    expect(jsonToYaml(JSON.stringify(value))).toBe(yaml);
  });
});
