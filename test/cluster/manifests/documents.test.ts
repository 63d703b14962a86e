import { describe, expect, it } from "vitest";
import { parseManifests } from "../../../cluster/manifests/read.js";
import type { Fixture } from "../../support/fixture.js";

const yaml = (name: string, style = "|"): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata:\n  k: ${style}\n    one\n    two`;
const json = (k: string): string =>
  JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data: { k } });
const values = async (text: string): Promise<unknown[]> =>
  (await parseManifests(text, "a.yaml")).map(({ object }) => (object as Fixture).data?.k);
const BOTH = ["one\ntwo\n", "one\ntwo\n"];

describe("splitting a file into documents", () => {
  // the expected values are those of `kubectl label --local -o json -f`
  it.each<[string, string, string[]]>([
    ["a literal block before ---", `${yaml("a")}\n---\n${yaml("b")}\n`, BOTH],
    [
      "a block that keeps empty lines",
      `${yaml("a", "|+")}\n\n\n---\n${yaml("b", "|+")}\n\n`,
      ["one\ntwo\n\n\n", "one\ntwo\n\n"],
    ],
    ["a block that strips its newline", `${yaml("a", "|-")}\n---\n`, ["one\ntwo"]],
    ["a folded block", `${yaml("a", ">")}\n---`, ["one two\n"]],
    ["CRLF", `${yaml("a")}\n---\n${yaml("b", "|+")}\n`.replaceAll("\n", "\r\n"), BOTH],
    ["a comment after ---", `${yaml("a")}\n--- # next\n${yaml("b")}\n`, BOTH],
    ["a comment directly after ---", `${yaml("a")}\n---# next\n${yaml("b")}\n`, BOTH],
    ["document end markers", `${yaml("a")}\n...\n---\n${yaml("b", "|+")}\n...\n`, BOTH],
    ["no final newline", yaml("a"), ["one\ntwo\n"]],
    ["no final newline after several documents", `${yaml("a")}\n---\n${yaml("b", "|+")}`, BOTH],
    ["indented markers", `${yaml("a")}\n    ---\n    ...\n`, ["one\ntwo\n---\n...\n"]],
    ["JSON without white space between objects", json('}{ "}\\') + json("b"), ['}{ "}\\', "b"]],
    ["JSON with blank lines between objects", `${json("a")}\n\n  ${json("b")} ${json("c")}`, ["a", "b", "c"]],
    [
      "JSON after white space, with escapes that YAML lacks",
      `\n ${json("?").replace("?", "\\/\\ud83d\\ude00")}\n`,
      ["/😀"],
    ],
  ])("matches kubectl for %s", async (_, text, expected) => expect(await values(text)).toEqual(expected));

  it.each<[string, string, string[]]>([
    ["a document after ...", `${yaml("a")}\n...\n${yaml("b")}\n`, BOTH],
    ["a JSON stream after a comment", `# two\n${json("a")}\n${json("b")}\n`, ["a", "b"]],
    [
      "a JSON stream after a YAML document",
      `${yaml("a")}\n---\n${json("a")}\n${json("b")}\n`,
      ["one\ntwo\n", "a", "b"],
    ],
  ])("reads %s, which kubectl drops", async (_, text, expected) => expect(await values(text)).toEqual(expected));

  it("does not split at braces in quotes or comments", async () => {
    expect(await values("{apiVersion: v1, kind: ConfigMap, # }}{\n metadata: {name: a}, data: {k: '}}{'}}")).toEqual([
      "}}{",
    ]);
  });

  it.each([
    [
      "a field with less indentation than the first",
      "---\n  apiVersion: v1\n  kind: ConfigMap\n  metadata: {name: a}\ndata: {k: v}\n",
      5,
    ],
    ["YAML after JSON", `${json("a")}\n${json("b")}\nkind: Pod\n`, 3],
    ["a second JSON array", `[${json("a")}]\n[${json("b")}]\n`, 2],
  ])("refuses %s instead of ignoring it", async (_, text, line) => {
    await expect(values(text)).rejects.toThrow(`a.yaml, line ${line}: unexpected text after the end of the document`);
  });
});

describe("a syntax error in pasted text", () => {
  const HEAD = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n";
  const MAKEFILE = "data:\n  k: |\n    all:\n    \tmake\n    ```\n";

  it.each([
    ["a tab", `${HEAD}\tname: a\n`, "line 4 is indented with a tab"],
    ["a tab after a value", `${HEAD}  name: a\n\tnamespace: b\n`, "line 5 is indented with a tab"],
    ["a tab in a later document", `${yaml("a")}\n---\n${HEAD}\tname: b\n`, "line 12 is indented with a tab"],
    ["a tab after a block that has one", `${MAKEFILE}${HEAD}\tname: a\n`, "line 9 is indented with a tab"],
    [
      "a non-breaking space after a colon",
      `${HEAD}  name:\u00a0a\n  namespace: b\n`,
      "line 4 has a non-breaking space",
    ],
    ["non-breaking indentation", `${HEAD}\u00a0 name: a\n  namespace: b\n`, "line 4 has a non-breaking space"],
    ["an opening fence", `\`\`\`yaml\n${yaml("a")}\n\`\`\`\n`, "line 1 is a Markdown code fence"],
    ["a closing fence", `${HEAD}  name: a\n\`\`\`\n`, "line 5 is a Markdown code fence"],
  ])("names %s and its line", async (_, text, expected) => {
    await expect(values(text)).rejects.toThrow(new RegExp(`^a\\.yaml: yaml: .+; ${expected}`));
  });

  it("does not blame such characters in a block scalar for another mistake", async () => {
    await expect(values(`${MAKEFILE}${HEAD}  name: a: b\n`)).rejects.toThrow(/not allowed in this context$/);
  });
});
