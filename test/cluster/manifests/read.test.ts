import { mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parseManifests, readManifestsAtPath } from "../../../cluster/manifests/read.js";

const config = (name: string): string => `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n`;
const names = async (content: string | Uint8Array): Promise<unknown[]> =>
  (await parseManifests(content, "a.yaml")).map(({ object }) => object.metadata.name);
const utf16 = (text: string, big: boolean): Uint8Array => {
  const bytes = Buffer.from(`\ufeff${text}`, "utf16le");
  return big ? bytes.swap16() : bytes;
};

describe("readObjects", () => {
  it.each<[string, string | Uint8Array, unknown[]]>([
    ["one object", config("a"), ["a"]],
    ["a byte order mark", Buffer.from(`\ufeff${config("a")}`), ["a"]],
    ["a byte order mark in a string", `\ufeff${config("a")}`, ["a"]],
    ["CRLF line endings", `${config("a")}---\n${config("b")}`.replaceAll("\n", "\r\n"), ["a", "b"]],
    ["UTF-16LE", utf16(config("ä"), false), ["ä"]],
    ["UTF-16BE", utf16(config("ä"), true), ["ä"]],
    [
      "empty and comment-only documents",
      `# all\n---\n${config("a")}---\n\n---\n# none\n--- # b\n${config("b")}...\n`,
      ["a", "b"],
    ],
    [
      "a document on the --- line",
      `--- {apiVersion: v1, kind: ConfigMap, metadata: {name: a}}\n---\n${config("b")}`,
      ["a", "b"],
    ],
    ["a directive", `%YAML 1.1\n---\n${config("a")}`, ["a"]],
    ["an empty file", "", []],
    ["only comments", "# nothing\n", []],
    ["JSON", '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a"}}', ["a"]],
    [
      "a JSON stream",
      ["a", "b", "c"].map((name) => `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"${name}"}}\n`).join(""),
      ["a", "b", "c"],
    ],
    [
      "an indented JSON stream",
      ["a", "b"]
        .map((name) => `${JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name } }, null, 4)}\n`)
        .join(""),
      ["a", "b"],
    ],
    ["a List", `apiVersion: v1\nkind: List\nitems:\n- ${config("a").trim().replaceAll("\n", "\n  ")}\n`, ["a"]],
    [
      "a list of one kind",
      "apiVersion: v1\nkind: ConfigMapList\nitems:\n- metadata: {name: a}\n- metadata: {name: b}\n",
      ["a", "b"],
    ],
    ["template braces in ConfigMap data", `${config("a")}data:\n  x: "{{ $labels.pod }} {{ .Values.x }}"\n`, ["a"]],
    [
      "template braces in custom resources",
      'apiVersion: argoproj.io/v1alpha1\nkind: Workflow\nmetadata: {name: a}\nspec: {args: ["{{inputs.parameters.x}}", "{{ .Values.x }}"]}\n',
      ["a"],
    ],
    ["an unindented multi-line flow sequence", `${config("a")}spec:\n  command: [\n  tar, xf, -]\n`, ["a"]],
    [
      "an unindented multi-line quoted string",
      `${config("a")}data:\n  x: "one\n  two"#for now\n  y: "it\\'s"\n`,
      ["a"],
    ],
    ["CR line endings", `${config("a")}---\n${config("b")}`.replaceAll("\n", "\r"), ["a", "b"]],
    ["a byte order mark between concatenated files", `${config("a")}---\n\ufeff${config("b")}`, ["a", "b"]],
  ])("reads %s", async (_, content, expected) => expect(await names(content)).toEqual(expected));

  it("adds apiVersion and kind to the items of a typed list", async () => {
    const [found] = await parseManifests(
      "apiVersion: apps/v1\nkind: DeploymentList\nitems:\n- metadata: {name: a}\n",
      "a.yaml",
    );
    expect(found.object).toEqual({ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "a" } });
  });

  const template = "this is a template: it contains {{ … }}. Render it first, for example with `helm template`";
  it.each<[string, string | Uint8Array, string]>([
    ["a templated name", config("{{ .Values.name }}"), `a.yaml, line 4: ${template}`],
    ["a name with a templated suffix", config("web-{{ .Release.Name }}"), `a.yaml, line 4: ${template}`],
    [
      "a quoted template in the second document",
      `${config("a")}---\n${config('"{{ .Values.name }}"')}`,
      `a.yaml, line 9: ${template}`,
    ],
    ["a template conditional", `{{- if .Values.on }}\n${config("a")}{{- end }}\n`, `a.yaml, line 1: ${template}`],
    [
      "a templated image",
      'apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n  containers:\n  - image: "x:{{ .Values.tag }}"\n',
      `a.yaml, line 6: ${template}`,
    ],
    ["bad YAML", `${config("a")}---\n${config("b")} x: 1\n`, "a.yaml: yaml: line 9: did not find expected key"],
    [
      "a duplicate key",
      `${config("a")}---\n${config("b")}kind: Pod\n`,
      'a.yaml: yaml: line 10: key "kind" already set in map',
    ],
    ["a document without a kind", "replicas: 3\n", "a.yaml: not a Kubernetes object: it has no apiVersion and no kind"],
    [
      "a second document without a kind",
      `${config("a")}---\napiVersion: v1\n`,
      "a.yaml, line 6: not a Kubernetes object: it has no kind",
    ],
    ["plain text", "hello\n", "a.yaml: not a Kubernetes object"],
    ["an object without metadata", "apiVersion: v1\nkind: Pod\n", "a.yaml: Pod has no metadata"],
    [
      "Latin-1",
      Buffer.from(`${config("a")}data: {x: Grüße}\n`, "latin1"),
      "a.yaml, line 5: this is not valid UTF-8. Save the file as UTF-8",
    ],
    [
      "EUC-KR",
      Buffer.from([0x61, 0x3a, 0x20, 0xb0, 0xa1, 0x0a]),
      "a.yaml, line 1: this is not valid UTF-8. Save the file as UTF-8",
    ],
    ["binary data", new Uint8Array([0x80, 0x81]), "a.yaml, line 1: this is not valid UTF-8. Save the file as UTF-8"],
  ])("refuses %s", async (_, content, message) => {
    await expect(parseManifests(content, "a.yaml")).rejects.toHaveProperty("message", message);
  });
});

describe("readPath", () => {
  let folder = "";
  beforeAll(async () => {
    folder = await mkdtemp(path.join(os.tmpdir(), "read-"));
    for (const [file, text] of Object.entries({
      "all/b.yaml": config("b"),
      "all/a/x.yml": config("x"),
      "all/c.json": '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"c"}}',
      "all/README.md": "no object",
      "all/.git/x.yaml": "no object",
      "chart/Chart.yaml": "apiVersion: v2\nname: web\n",
      "kustomize/base/kustomization.yaml": "resources: [a.yaml]\n",
    })) {
      await mkdir(path.dirname(path.join(folder, file)), { recursive: true });
      await writeFile(path.join(folder, file), text);
    }
    await symlink("..", path.join(folder, "all/a/circle"));
  });
  afterAll(() => rm(folder, { recursive: true, force: true }));

  it("reads a folder recursively in name order", async () => {
    const found = await readManifestsAtPath(path.join(folder, "all"));
    expect(found.map(({ object, source }) => [object.metadata.name, path.relative(folder, source)])).toEqual([
      ["x", "all/a/x.yml"],
      ["b", "all/b.yaml"],
      ["c", "all/c.json"],
    ]);
  });
  it("reads a single file", async () =>
    expect(await readManifestsAtPath(path.join(folder, "all/b.yaml"))).toHaveLength(1));
  it("rejects a Helm chart or kustomization and suggests how to render it", async () => {
    await expect(readManifestsAtPath(path.join(folder, "chart"))).rejects.toThrow(
      `helm template ${folder}/chart > all.yaml`,
    );
    await expect(readManifestsAtPath(path.join(folder, "kustomize"))).rejects.toThrow(
      `kubectl kustomize ${folder}/kustomize/base > all.yaml`,
    );
  });
  it("rejects a missing path", async () =>
    expect(readManifestsAtPath(path.join(folder, "none"))).rejects.toThrow(/ENOENT/));
});
