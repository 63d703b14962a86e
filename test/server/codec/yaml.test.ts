import { describe, expect, it } from "vitest";
import { exactText } from "../../../api/machinery/exact.js";
import { DecodeError } from "../../../server/codec/errors.js";
import { yamlToJson } from "../../../server/codec/yaml.js";

// what sigs.k8s.io/yaml v1.6.0 makes of these
const READ: [yaml: string | Uint8Array, json: string][] = [
  // what people type
  ["a: [tar, xf, -]", '{"a":["tar","xf","-"]}'],
  ['command: [\n"a",\n"b"\n]', '{"command":["a","b"]}'],
  ['a: "x\ny"\nb: 1', '{"a":"x y","b":1}'],
  ["a: 'it''s\non'\nb: 1", '{"a":"it\'s on","b":1}'],
  ["a:\n- b\n- c\nd: 1", '{"a":["b","c"],"d":1}'],
  ['a: "it\\\'s open"', '{"a":"it\'s open"}'],
  ['a: "open"#for now', '{"a":"open"}'],
  ["a: {\n\tb: 1\n}", '{"a":{"b":1}}'],
  ["a: 1\t# c", '{"a":1}'],
  ["a:\t1", '{"a":1}'],
  ["a: x\n  y\n\n  z", '{"a":"x y\\nz"}'],
  ["a: {b, c: }", '{"a":{"b":null,"c":null}}'],
  ["[a: b, c]", '[{"a":"b"},"c"]'],
  ["a: b#c", '{"a":"b#c"}'],
  ["{a: -}", '{"a":"-"}'],
  ["a: http://x/y", '{"a":"http://x/y"}'],
  ['{"a":12345678901234567890}', '{"a":12345678901234567890}'],
  ["? a\n: b", '{"a":"b"}'],
  ["---\n---\na: 1", "null"],
  ["a: 1\n---\nb: [", '{"a":1}'],
  ["\ufeffa: 1", '{"a":1}'],
  // line ends
  ["a: 1\rb: 2\r", '{"a":1,"b":2}'],
  ["a: 1\r\nb: 2\r\n", '{"a":1,"b":2}'],
  ["a: |\r  x\r  y\r", '{"a":"x\\ny\\n"}'],
  ["a: 1\u0085b: 2", '{"a":1,"b":2}'],
  ['a: "x\r\n\r\ny"', '{"a":"x\\ny"}'],
  // texts of several lines
  ["a: |\n  x\n   y\n\n", '{"a":"x\\n y\\n"}'],
  ["a: >\n  x\n  y\n\n  z\n   w\n  v\n", '{"a":"x y\\nz\\n w\\nv\\n"}'],
  ["a: |+\n  x\n\n", '{"a":"x\\n\\n"}'],
  ["a: >-\n  x\n\n", '{"a":"x"}'],
  ["a: |2\n    x\n", '{"a":"  x\\n"}'],
  ['a: "x \\\n  y"', '{"a":"x y"}'],
  ["a: ' x  \n  y '", '{"a":" x y "}'],
  // anchors and merge keys
  ["x: &x {p: 1, q: 2}\ny: {p: 5, <<: *x}", '{"true":{"p":1,"q":2},"x":{"p":1,"q":2}}'],
  ["x: &x {p: 1, q: 2}\ny: {<<: *x, p: 5}", '{"true":{"p":5,"q":2},"x":{"p":1,"q":2}}'],
  ["x: &x {p: 1}\ny: &y {p: 2}\nz: {<<: [*x, *y]}", '{"true":{"p":2},"x":{"p":1},"z":{"p":1}}'],
  ['a: {"<<": 1}', '{"a":{"<<":1}}'],
  ["a: &x\n- 1\nb: *x", '{"a":[1],"b":[1]}'],
  // tags
  ["a: !!str 5", '{"a":"5"}'],
  ['a: !!int "5"', '{"a":5}'],
  ["a: !!float 5", '{"a":5}'],
  ["a: !!binary aGk=", '{"a":"hi"}'],
  ["a: !foo 5", '{"a":"5"}'],
  ["%TAG !e! tag:yaml.org,2002:\n---\na: !e!str 1", '{"a":"1"}'],
  // encodings
  [Buffer.from("\ufeffa: ä\r\nb: 1\r\n", "utf16le"), '{"a":"ä","b":1}'],
  [Buffer.from("\ufeffa: ä", "utf16le").swap16(), '{"a":"ä"}'],
  [Buffer.from("\ufeffa: 가"), '{"a":"가"}'],
  // numbers and words
  ["[0777, 0o17, 0x1F, 0b101, 1_000, 1e3, .5, 1.50, 08]", "[511,15,31,5,1000,1000,0.5,1.5,8]"],
  [
    "[18446744073709551615, 18446744073709551616, 1152921504606846976.0, 1e999]",
    '[18446744073709551615,18446744073709552000,1152921504606847000,"1e999"]',
  ],
  ["[y, Off, ~, NULL, yEs, 'yes']", '[true,false,null,null,"yEs","yes"]'],
  ["[12:30, 2001-01-01, 1.2.3, +, .]", '["12:30","2001-01-01","1.2.3","+","."]'],
  ["{1: a, 1.5: b, yes: c, .inf: d, 1e6: e}", '{".inf":"d","1":"a","1.5":"b","1e+06":"e","true":"c"}'],
];

const REFUSED: [yaml: string | Uint8Array, message: string][] = [
  ["a: b: c", "yaml: mapping values are not allowed in this context"],
  ["a: 1\n b: 2", "yaml: line 2: mapping values are not allowed in this context"],
  ["a: 1\nb\nc: 3", "yaml: line 3: could not find expected ':'"],
  ["- a\nb: 1", "yaml: line 1: did not find expected '-' indicator"],
  ["a: - b", "yaml: block sequence entries are not allowed in this context"],
  ["a: [b", "yaml: line 1: did not find expected ',' or ']'"],
  ["a: {b]", "yaml: did not find expected ',' or '}'"],
  ['a: "b', "yaml: found unexpected end of stream"],
  ["a: 'b' c", "yaml: did not find expected key"],
  ['a: "\\q"', "yaml: found unknown escape character"],
  ['a: "\\/"', "yaml: found unknown escape character"],
  ["a:\n\tb: 1", "yaml: line 2: found character that cannot start any token"],
  ["a: |\n\tx", "yaml: line 2: found a tab character where an indentation space is expected"],
  ["a: @b", "yaml: found character that cannot start any token"],
  ["a: *b", "yaml: unknown anchor 'b' referenced"],
  ["a: &a [*a]", "yaml: anchor 'a' value contains itself"],
  ["a: &", "yaml: did not find expected alphabetic or numeric character"],
  ["a: !!int x", "yaml: cannot decode !!str `x` as a !!int"],
  ["a: !!binary a", "yaml: !!binary value contains invalid base64 data"],
  ["a: !e!x y", "yaml: found undefined tag handle"],
  ["{{ .Values.x }}", 'yaml: invalid map key: map[interface {}]interface {}{".Values.x":interface {}(nil)}'],
  ["~: 1", "unsupported map key of type: %!s(<nil>), key: <nil>, value: 1"],
  ["a: .inf", "json: unsupported value: +Inf"],
  ["a: {<<: 1}", "yaml: map merge requires map or sequence of maps as the value"],
  ["%YAML 1.2\n---\na: 1", "yaml: found incompatible YAML document"],
  ["a: 1\nb: \u0007", "yaml: control characters are not allowed"],
  ["[".repeat(10_001), "yaml: exceeded max depth of 10000"],
  ["- ".repeat(10_001), "yaml: exceeded max depth of 10000"],
  // encodings
  [Buffer.from("a: Ma\xdfe", "latin1"), "yaml: invalid trailing UTF-8 octet"],
  [Buffer.from([0x61, 0x3a, 0x20, 0xb0, 0xa1]), "yaml: invalid leading UTF-8 octet"],
  [Buffer.from("a: 1", "utf16le"), "yaml: control characters are not allowed"],
];

describe("YAML as people type it", () => {
  it.each(READ)("reads %j", async (yaml, json) => expect(exactText((await yamlToJson(yaml)).value)).toBe(json));
  it.each(REFUSED)("refuses %j", async (yaml, message) =>
    expect(yamlToJson(yaml)).rejects.toThrow(new DecodeError(message)),
  );

  it.each([
    ['a: 1\n"a": 2', { a: 2 }, ['line 2: key "a" already set in map']],
    [
      "a: 1\nb:\n  c: 1\n  c: 2\na:\n  x: 1",
      { a: { x: 1 }, b: { c: 2 } },
      ['line 4: key "c" already set in map', 'line 6: key "a" already set in map'],
    ],
    ["1: a\n1: b\ntrue: c\n", { 1: "b", true: "c" }, ["line 2: key 1 already set in map"]],
    ["x: &x {p: 1}\nz: {p: 2, <<: *x}", { x: { p: 1 }, z: { p: 1 } }, ['line 1: key "p" already set in map']],
  ])("finds keys that stand twice in %j", async (yaml, value, duplicates) =>
    expect(await yamlToJson(yaml)).toMatchObject({ value, duplicates }),
  );
});

describe("large YAML", () => {
  it.each([
    [
      "lists of lists",
      [
        "a: &a [x,x,x,x,x,x,x,x,x]",
        ..."bcdefghi".split("").map((c, i) => `${c}: &${c} [${`*${"abcdefgh"[i]},`.repeat(9)}]`),
      ].join("\n"),
    ],
    ["a long text", `a: &a ${"x".repeat(100_000)}\nb: [${"*a,".repeat(1000)}]`],
  ])("refuses aliases that grow: %s", async (_, yaml) =>
    expect(yamlToJson(yaml)).rejects.toThrow(new DecodeError("yaml: document contains excessive aliasing")),
  );

  it("reads a number of a million digits at once", async () => {
    expect((await yamlToJson(`a: ${"1".repeat(1_000_000)}`)).value).toEqual({ a: "1".repeat(1_000_000) });
  });

  it.each([
    ["flow", `${"[".repeat(9000)}1${"]".repeat(9000)}`],
    ["block", `${"- ".repeat(9000)}1`],
  ])("keeps what nests deep as text: %s style", async (_, yaml) =>
    expect(exactText((await yamlToJson(yaml)).value)).toBe(`${"[".repeat(9000)}1${"]".repeat(9000)}`),
  );
});
