import { describe, expect, it } from "vitest";
import { DecodeError } from "../../../api/machinery/decode-error.js";
import { stringifyLossless } from "../../../api/machinery/exact.js";
import { yamlToJson } from "../../../server/codec/yaml.js";

// expected results come from sigs.k8s.io/yaml v1.6.0
const READ: [name: string, yaml: string | Uint8Array, json: string][] = [
  // common hand-written forms
  ["a dash in a flow sequence", "a: [tar, xf, -]", '{"a":["tar","xf","-"]}'],
  ["an unindented flow sequence", 'command: [\n"a",\n"b"\n]', '{"command":["a","b"]}'],
  ["a multi-line double-quoted string", 'a: "x\ny"\nb: 1', '{"a":"x y","b":1}'],
  ["a multi-line single-quoted string", "a: 'it''s\non'\nb: 1", '{"a":"it\'s on","b":1}'],
  ["an unindented block sequence", "a:\n- b\n- c\nd: 1", '{"a":["b","c"],"d":1}'],
  ["an escaped single quote", 'a: "it\\\'s open"', '{"a":"it\'s open"}'],
  ["a comment right after a quote", 'a: "open"#for now', '{"a":"open"}'],
  ["a tab in a flow mapping", "a: {\n\tb: 1\n}", '{"a":{"b":1}}'],
  ["a tab before a comment", "a: 1\t# c", '{"a":1}'],
  ["a tab before a value", "a:\t1", '{"a":1}'],
  ["a multi-line plain scalar", "a: x\n  y\n\n  z", '{"a":"x y\\nz"}'],
  ["flow keys without values", "a: {b, c: }", '{"a":{"b":null,"c":null}}'],
  ["a pair in a flow sequence", "[a: b, c]", '[{"a":"b"},"c"]'],
  ["a # inside a scalar", "a: b#c", '{"a":"b#c"}'],
  ["a dash as a flow value", "{a: -}", '{"a":"-"}'],
  ["a URL", "a: http://x/y", '{"a":"http://x/y"}'],
  ["a large integer in JSON", '{"a":12345678901234567890}', '{"a":12345678901234567890}'],
  ["an explicit key", "? a\n: b", '{"a":"b"}'],
  ["an empty first document", "---\n---\na: 1", "null"],
  ["only the first document", "a: 1\n---\nb: [", '{"a":1}'],
  ["a byte order mark", "\ufeffa: 1", '{"a":1}'],
  // line ends
  ["CR line endings", "a: 1\rb: 2\r", '{"a":1,"b":2}'],
  ["CRLF line endings", "a: 1\r\nb: 2\r\n", '{"a":1,"b":2}'],
  ["CR in a literal block", "a: |\r  x\r  y\r", '{"a":"x\\ny\\n"}'],
  ["NEL line endings", "a: 1\u0085b: 2", '{"a":1,"b":2}'],
  ["CRLF in a quoted string", 'a: "x\r\n\r\ny"', '{"a":"x\\ny"}'],
  // multi-line strings
  ["a literal block", "a: |\n  x\n   y\n\n", '{"a":"x\\n y\\n"}'],
  ["a folded block", "a: >\n  x\n  y\n\n  z\n   w\n  v\n", '{"a":"x y\\nz\\n w\\nv\\n"}'],
  ["keep chomping", "a: |+\n  x\n\n", '{"a":"x\\n\\n"}'],
  ["strip chomping", "a: >-\n  x\n\n", '{"a":"x"}'],
  ["an indentation indicator", "a: |2\n    x\n", '{"a":"  x\\n"}'],
  ["an escaped line break", 'a: "x \\\n  y"', '{"a":"x y"}'],
  ["spaces around a folded line", "a: ' x  \n  y '", '{"a":" x y "}'],
  // anchors and merge keys
  ["a merge key after a field", "x: &x {p: 1, q: 2}\ny: {p: 5, <<: *x}", '{"true":{"p":1,"q":2},"x":{"p":1,"q":2}}'],
  ["a merge key before a field", "x: &x {p: 1, q: 2}\ny: {<<: *x, p: 5}", '{"true":{"p":5,"q":2},"x":{"p":1,"q":2}}'],
  [
    "a list of merged maps",
    "x: &x {p: 1}\ny: &y {p: 2}\nz: {<<: [*x, *y]}",
    '{"true":{"p":2},"x":{"p":1},"z":{"p":1}}',
  ],
  ["a quoted merge key", 'a: {"<<": 1}', '{"a":{"<<":1}}'],
  ["an anchored sequence", "a: &x\n- 1\nb: *x", '{"a":[1],"b":[1]}'],
  // tags
  ["!!str", "a: !!str 5", '{"a":"5"}'],
  ["!!int", 'a: !!int "5"', '{"a":5}'],
  ["!!float", "a: !!float 5", '{"a":5}'],
  ["!!binary", "a: !!binary aGk=", '{"a":"hi"}'],
  ["an unknown tag", "a: !foo 5", '{"a":"5"}'],
  ["a TAG directive", "%TAG !e! tag:yaml.org,2002:\n---\na: !e!str 1", '{"a":"1"}'],
  // encodings
  ["UTF-16LE", Buffer.from("\ufeffa: ä\r\nb: 1\r\n", "utf16le"), '{"a":"ä","b":1}'],
  ["UTF-16BE", Buffer.from("\ufeffa: ä", "utf16le").swap16(), '{"a":"ä"}'],
  ["UTF-8 with a byte order mark", Buffer.from("\ufeffa: 가"), '{"a":"가"}'],
  // numbers and words
  ["number formats", "[0777, 0o17, 0x1F, 0b101, 1_000, 1e3, .5, 1.50, 08]", "[511,15,31,5,1000,1000,0.5,1.5,8]"],
  [
    "very large numbers",
    "[18446744073709551615, 18446744073709551616, 1152921504606846976.0, 1e999]",
    '[18446744073709551615,18446744073709552000,1152921504606847000,"1e999"]',
  ],
  ["booleans and nulls", "[y, Off, ~, NULL, yEs, 'yes']", '[true,false,null,null,"yEs","yes"]'],
  ["strings that resemble numbers", "[12:30, 2001-01-01, 1.2.3, +, .]", '["12:30","2001-01-01","1.2.3","+","."]'],
  [
    "non-string keys",
    "{1: a, 1.5: b, yes: c, .inf: d, 1e6: e}",
    '{".inf":"d","1":"a","1.5":"b","1e+06":"e","true":"c"}',
  ],
];

const REFUSED: [name: string, yaml: string | Uint8Array, message: string][] = [
  ["two keys on one line", "a: b: c", "yaml: mapping values are not allowed in this context"],
  ["an over-indented key", "a: 1\n b: 2", "yaml: line 2: mapping values are not allowed in this context"],
  ["a key without a colon", "a: 1\nb\nc: 3", "yaml: line 3: could not find expected ':'"],
  ["a key after a sequence", "- a\nb: 1", "yaml: line 1: did not find expected '-' indicator"],
  ["a block sequence on its key's line", "a: - b", "yaml: block sequence entries are not allowed in this context"],
  ["an unclosed bracket", "a: [b", "yaml: line 1: did not find expected ',' or ']'"],
  ["mismatched brackets", "a: {b]", "yaml: did not find expected ',' or '}'"],
  ["an unclosed quote", 'a: "b', "yaml: found unexpected end of stream"],
  ["text after a quoted string", "a: 'b' c", "yaml: did not find expected key"],
  ["an unknown escape", 'a: "\\q"', "yaml: found unknown escape character"],
  ["an escaped slash", 'a: "\\/"', "yaml: found unknown escape character"],
  ["tab indentation", "a:\n\tb: 1", "yaml: line 2: found character that cannot start any token"],
  [
    "a tab in a literal block's indentation",
    "a: |\n\tx",
    "yaml: line 2: found a tab character where an indentation space is expected",
  ],
  ["a reserved indicator", "a: @b", "yaml: found character that cannot start any token"],
  ["an unknown anchor", "env: [*shared]", "yaml: unknown anchor 'shared' referenced"],
  ["a recursive anchor", "args: &all [run, *all]", "yaml: anchor 'all' value contains itself"],
  ["an empty anchor", "a: &", "yaml: did not find expected alphabetic or numeric character"],
  ["an invalid !!int", "a: !!int x", "yaml: cannot decode !!str `x` as a !!int"],
  ["an invalid !!binary", "a: !!binary a", "yaml: !!binary value contains invalid base64 data"],
  ["an undefined tag handle", "a: !e!x y", "yaml: found undefined tag handle"],
  [
    "an unrendered Helm template",
    "{{ .Values.x }}",
    'yaml: invalid map key: map[interface {}]interface {}{".Values.x":interface {}(nil)}',
  ],
  ["a null key", "~: 1", "unsupported map key of type: %!s(<nil>), key: <nil>, value: 1"],
  ["infinity", "a: .inf", "json: unsupported value: +Inf"],
  ["a merge of a scalar", "a: {<<: 1}", "yaml: map merge requires map or sequence of maps as the value"],
  ["YAML 1.2", "%YAML 1.2\n---\na: 1", "yaml: found incompatible YAML document"],
  ["a control character", "a: 1\nb: \u0007", "yaml: control characters are not allowed"],
  ["flow nesting that is too deep", "[".repeat(10_001), "yaml: exceeded max depth of 10000"],
  ["block nesting that is too deep", "- ".repeat(10_001), "yaml: exceeded max depth of 10000"],
  // encodings
  ["Latin-1", Buffer.from("a: Ma\xdfe", "latin1"), "yaml: invalid trailing UTF-8 octet"],
  ["an invalid leading UTF-8 byte", Buffer.from([0x61, 0x3a, 0x20, 0xb0, 0xa1]), "yaml: invalid leading UTF-8 octet"],
  ["UTF-16 without a byte order mark", Buffer.from("a: 1", "utf16le"), "yaml: control characters are not allowed"],
];

describe("YAML parsing", () => {
  it.each(READ)("parses %s", async (_name, yaml, json) =>
    expect(stringifyLossless((await yamlToJson(yaml)).value)).toBe(json),
  );
  it.each(REFUSED)("rejects %s", async (_name, yaml, message) =>
    expect(yamlToJson(yaml)).rejects.toThrow(new DecodeError(message)),
  );

  it.each([
    ["at the top level", 'a: 1\n"a": 2', { a: 2 }, ['line 2: key "a" already set in map']],
    [
      "at two levels",
      "a: 1\nb:\n  c: 1\n  c: 2\na:\n  x: 1",
      { a: { x: 1 }, b: { c: 2 } },
      ['line 4: key "c" already set in map', 'line 6: key "a" already set in map'],
    ],
    ["that are numbers", "1: a\n1: b\ntrue: c\n", { 1: "b", true: "c" }, ["line 2: key 1 already set in map"]],
    [
      "from a merge",
      "x: &x {p: 1}\nz: {p: 2, <<: *x}",
      { x: { p: 1 }, z: { p: 1 } },
      ['line 1: key "p" already set in map'],
    ],
  ])("reports duplicate keys %s", async (_name, yaml, value, duplicateKeyErrors) =>
    expect(await yamlToJson(yaml)).toMatchObject({ value, duplicateKeyErrors }),
  );
});

describe("large YAML", () => {
  it.each([
    [
      "nested lists",
      ["- &level0 [leaf]", ...Array.from({ length: 30 }, (_, i) => `- &level${i + 1} [*level${i}, *level${i}]`)].join(
        "\n",
      ),
    ],
    ["a long string", `a: &a ${"x".repeat(100_000)}\nb: [${"*a,".repeat(1000)}]`],
  ])("rejects excessive alias expansion of %s", async (_, yaml) =>
    expect(yamlToJson(yaml)).rejects.toThrow(new DecodeError("yaml: document contains excessive aliasing")),
  );

  it("parses a million-digit number as a string without hanging", async () => {
    expect((await yamlToJson(`a: ${"1".repeat(1_000_000)}`)).value).toEqual({ a: "1".repeat(1_000_000) });
  });

  it.each([
    ["flow", `${"[".repeat(9000)}1${"]".repeat(9000)}`],
    ["block", `${"- ".repeat(9000)}1`],
  ])("parses 9,000 levels of nesting in %s style", async (_, yaml) =>
    expect(stringifyLossless((await yamlToJson(yaml)).value)).toBe(`${"[".repeat(9000)}1${"]".repeat(9000)}`),
  );
});
