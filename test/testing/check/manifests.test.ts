import { describe, expect, it } from "vitest";
import { normalize, readManifestFiles } from "../../../testing/check/manifests.js";
import type { RenderNotes } from "../../../testing/check/types.js";

const GOOD = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n";
const FLOW = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}";
const ALERT = `${GOOD}data:\n  rule: "{{ $labels.instance }} is down"\n`;
const BROKEN = "spec:\n  ports:\n  - port: 80\n   targetPort: 8080\n";

async function read(content: string | Buffer) {
  const notes: RenderNotes = { findings: [], needs: [], notChecked: [] };
  const objects = await readManifestFiles([["-", Buffer.from(content)]], "default", notes);
  return {
    objects,
    errors: notes.findings.map(({ message }) => message),
    skipped: notes.notChecked.map(({ what }) => what),
  };
}

describe("the manifests of a path", () => {
  it.each([
    [
      "a List's item without metadata",
      `apiVersion: v1\nkind: List\nitems: [${FLOW}, {apiVersion: v1, kind: Service}]`,
      /^items\[1\] .* no metadata/,
    ],
    ["a ConfigMap without metadata", "apiVersion: v1\nkind: ConfigMap\nmetdata: {name: a}\n", /has no metadata/],
    ["broken YAML after an alert", `${ALERT}---\n${GOOD}${BROKEN}`, /^yaml: line 1[23]: /],
    ["broken YAML in an alert's document", ALERT + BROKEN, /^yaml: line [89]: /],
    ["an array of objects", `[${FLOW}]`, /use kind: List/],
  ])("have an error for %s", async (_, text, error) => {
    expect((await read(text)).errors).toEqual([expect.stringMatching(error)]);
  });

  it.each([
    ["a List", `apiVersion: v1\nkind: List\nitems: [${FLOW}]`],
    ["a list whose items have no kind", "apiVersion: v1\nkind: ConfigMapList\nitems: [{metadata: {name: a}}]"],
    ["an alert", ALERT],
    ["a duplicate key", `${GOOD}metadata: {name: b}\n`],
  ])("include the object of %s", async (_, text) => {
    expect(await read(text)).toMatchObject({ objects: [{ object: { kind: "ConfigMap" } }], errors: [], skipped: [] });
  });

  it.each([
    ["a Helm template", `${GOOD}data:\n{{- toYaml .Values.data | nindent 2 }}\n`, "a template"],
    ["a Jinja template", `{% if a %}\n${GOOD}data: {b: {{ b }} }\n{% endif %}\n`, "a template"],
    ["a kubeconfig", "apiVersion: v1\nkind: Config\nclusters: []\n", "a document that is no manifest"],
    ["a binary file", Buffer.from([0, 255, 1, 2]), "a file that is no manifest"],
    ["a file of blank lines", `${"\n".repeat(300_000)}{}`, "a file that is no manifest"],
  ])("leave out %s, and say so", async (_, content, what) => {
    expect(await read(content)).toEqual({ objects: [], errors: [], skipped: [what] });
  });

  it("have the right line for each of thousands of errors", async () => {
    const { errors } = await read(`${GOOD}a: b: c\n---\n`.repeat(4000));
    expect(errors).toHaveLength(4000);
    expect(errors.at(-1)).toMatch(/^yaml: line 19999: /);
  });

  it("name the cause if a manifest has the wrong encoding", async () => {
    await expect(read(Buffer.from(`${GOOD}# caf\xe9\n`, "latin1"))).rejects.toThrow(/^line 4: this is not valid UTF-8/);
  });

  it("keep an empty item of a list for the API server", async () => {
    const [item] = (await read(`${GOOD}env: [null]\n`)).objects.map(normalize);
    expect(item).toMatchObject({ object: { env: [] }, written: { env: [null] } });
  });
});
