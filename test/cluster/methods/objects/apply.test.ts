import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Cluster } from "../../../../cluster/index.js";
import { freshCluster } from "../../../support/fresh-cluster.js";

const SET = `# the database
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: db
spec:
  replicas: 2
  serviceName: db
  selector:
    matchLabels: { app: db }
  template:
    metadata:
      labels: { app: db }
    spec:
      containers:
        - name: db
          image: nginx:1.27
`;
const config = (name: string, more = ""): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n${more}`;
const DEFINITION = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: widgets.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { plural: widgets, singular: widget, kind: Widget }
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: { type: object, properties: { colour: { type: string } } }
`;
const widget = (field: string): string =>
  `apiVersion: example.com/v1\nkind: Widget\nmetadata: { name: one, namespace: shop }\nspec: { ${field}: red }\n`;

let folder: string;
let cluster: Cluster;
const file = (name: string, content: string | Uint8Array): string => {
  const place = path.join(folder, name);
  mkdirSync(path.dirname(place), { recursive: true });
  writeFileSync(place, content);
  return place;
};
beforeEach(async () => {
  folder = mkdtempSync(path.join(os.tmpdir(), "mockube-apply-"));
  cluster = await freshCluster({ dnsPort: false, nodes: 1 });
});
afterEach(async () => {
  await cluster.stop();
  rmSync(folder, { recursive: true, force: true });
});

describe("cluster.apply", () => {
  it("creates an object and then updates it", async () => {
    const [db] = await cluster.apply(SET);
    expect(db).toMatchObject({
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata: { name: "db", namespace: "default" },
      spec: { replicas: 2 },
    });
    await cluster.wait("sts/db", "ready");
    const [changed] = await cluster.apply(SET.replace("replicas: 2", "replicas: 1"));
    expect(changed).toMatchObject({ metadata: { uid: db.metadata.uid }, spec: { replicas: 1 } });
  });
  it("accepts a fetched object and prunes omitted fields", async () => {
    await cluster.apply(config("kept", "data: { a: one, b: two }\n"));
    const kept = await cluster.get("cm/kept");
    kept.data = { a: "three" };
    const [written] = await cluster.apply(kept);
    expect(written.data).toEqual({ a: "three" });
  });
  it("returns objects that other methods accept as references", async () => {
    const applied = await cluster.apply([
      SET,
      config("beside"),
      "apiVersion: v1\nkind: Namespace\nmetadata: { name: beside }\n",
    ]);
    for (const object of applied) await cluster.wait(object, "ready");
    expect((await cluster.get(applied[0])).status.readyReplicas).toBe(2);
    expect((await cluster.exec(applied[0], ["true"])).code).toBe(0);
    await expect(cluster.get({ kind: "StatefulSet", metadata: { name: "db" } })).rejects.toThrow("have an apiVersion");
  });
  it("takes over fields owned by other managers", async () => {
    await cluster.apply(SET);
    const sets = cluster.client.as("jane", "hers").resource({ group: "apps", version: "v1", resource: "statefulsets" });
    await sets.patch("default", "db", "application/merge-patch+json", { spec: { replicas: 5 } });
    expect((await cluster.apply(SET))[0].spec.replicas).toBe(2);
  });
  it("reads files with a BOM, CRLF, UTF-16 or a JSON List", async () => {
    const text = `${config("first")}---\n${config("second")}`;
    const utf16 = Buffer.from(`\ufeff${text}`, "utf16le");
    const list = {
      apiVersion: "v1",
      kind: "List",
      items: [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "first" } }],
    };
    const forms: [string, string | Uint8Array, string[]][] = [
      ["plain.yaml", text, ["first", "second"]],
      ["bom.yml", `\ufeff${text}`, ["first", "second"]],
      ["windows.yaml", text.replaceAll("\n", "\r\n"), ["first", "second"]],
      ["powershell.yaml", utf16, ["first", "second"]],
      ["list.json", JSON.stringify(list, null, "\t"), ["first"]],
    ];
    for (const [name, content, names] of forms) {
      const applied = await cluster.apply(file(name, content));
      expect(
        applied.map(({ metadata }) => metadata.name),
        name,
      ).toEqual(names);
    }
  });
  it("applies a folder in dependency order and returns objects in file order", async () => {
    file("shop/a-widget.yaml", widget("colour"));
    file(
      "shop/b-pod.yaml",
      "apiVersion: v1\nkind: Pod\nmetadata: { name: web, namespace: shop }\nspec: { containers: [{ name: web, image: nginx:1.27 }] }\n",
    );
    file("shop/c-definition.yaml", DEFINITION);
    file("shop/d-namespace.yaml", "apiVersion: v1\nkind: Namespace\nmetadata: { name: shop }\n");
    const applied = await cluster.apply(pathToFileURL(path.join(folder, "shop")));
    expect(applied.map(({ kind }) => kind)).toEqual(["Widget", "Pod", "CustomResourceDefinition", "Namespace"]);
    expect(await cluster.get("widget/one", { namespace: "shop" })).toMatchObject({ spec: { colour: "red" } });
  });
  it("accepts nested arrays of objects, text and files, with a default namespace", async () => {
    const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "object" }, data: undefined };
    const applied = await cluster.apply([object, config("text"), [file("third.yaml", config("file"))]], {
      namespace: "kube-system",
    });
    expect(applied.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`)).toEqual([
      "kube-system/object",
      "kube-system/text",
      "kube-system/file",
    ]);
  });
  it("creates a new object each time for generateName", async () => {
    const [first, second] = await cluster.apply([
      config("x").replace("name: x", "generateName: run-"),
      config("x").replace("name: x", "generateName: run-"),
    ]);
    expect(first.metadata.name).toMatch(/^run-\w{5}$/);
    expect(second.metadata.name).not.toBe(first.metadata.name);
  });
});

describe("cluster.apply errors", () => {
  const fileWithTypo = () => file("typo.yaml", `${config("untouched")}---\n${SET.replace("replicas", "replcas")}`);
  const cases: [string, () => string | object, string | RegExp][] = [
    [
      "a misspelt field",
      fileWithTypo,
      /typo\.yaml, line 7: StatefulSet in version "v1" cannot be handled as a StatefulSet: strict decoding error: unknown field "spec\.replcas"\. Did you mean "replicas"\?$/,
    ],
    [
      "a misspelt field in a list",
      () => SET.replace("image:", "imge:"),
      'unknown field "spec.template.spec.containers[0].imge". Did you mean "image"?',
    ],
    [
      "a value of the wrong type",
      () => SET.replace("replicas: 2", "replicas: two"),
      "cannot unmarshal string into Go struct field StatefulSetSpec.spec.replicas of type int32",
    ],
    [
      "a kind in the wrong apiVersion",
      () => SET.replace("apps/v1", "v1"),
      'no matches for kind "StatefulSet" in version "v1". It is in apps/v1.',
    ],
    ["a misspelt kind", () => SET.replace("StatefulSet", "StatefullSet"), 'Did you mean "StatefulSet"?'],
    [
      "an unrendered template",
      () => file("chart.yaml", SET.replace("name: db", "name: {{ .Release.Name }}")),
      /chart\.yaml, line 5: this is a template: it contains \{\{/,
    ],
    [
      "an invalid object",
      () => SET.replaceAll("app: db }", "app: -db }"),
      /^the text.*: StatefulSet\.apps "db" is invalid/,
    ],
    ["a missing file", () => "no/such/file.yaml", 'there is no file or folder "no/such/file.yaml"'],
    ["input without objects", () => "# only a comment\n", "no objects passed to apply"],
    [
      "a folder without manifests",
      () => path.dirname(file("notes/read.me", "hello")),
      /no objects passed to apply: there are none in .*notes$/,
    ],
    ["a remote URL", () => "https://example.com/app.yaml", "is not a local path"],
    ["a number as argument", () => 7 as unknown as string, "apply takes text, files, folders and objects, not number"],
  ];
  it("explains a misspelt field of a custom kind", async () => {
    await cluster.apply([DEFINITION, "apiVersion: v1\nkind: Namespace\nmetadata: { name: shop }\n"]);
    await expect(cluster.apply(widget("color"))).rejects.toThrow('unknown field "spec.color". Did you mean "colour"?');
  });
  it.each(cases)("explains %s", async (_name, given, message) => {
    await expect(cluster.apply(given())).rejects.toThrow(message);
  });
  it("applies nothing from a file with a misspelt field", async () => {
    await expect(cluster.apply(fileWithTypo())).rejects.toThrow("replcas");
    await expect(cluster.get("cm/untouched")).rejects.toMatchObject({ code: 404 });
  });
});
