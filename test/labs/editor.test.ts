/** The routes of a lab's editor, on this machine's files and in a learner's simulated machine. */
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { type ClusterApi, connect } from "../../client/remote/cluster-api.js";
import { type Cluster, startCluster } from "../../cluster/index.js";
import { dryRun } from "../../labs/editor/dry-run.js";
import type { LabFolder } from "../../labs/editor/folder.js";
import { hostFolder } from "../../labs/editor/host-folder.js";
import { editorRoutes } from "../../labs/editor/routes.js";
import type { LabSession } from "../../labs/engine/session.js";
import { createLaptops, type Laptops } from "../../labs/laptop/laptops.js";
import type { LaptopOwner } from "../../labs/laptop/owner.js";
import { type FileList, MAX_FILE_BYTES, type SavedFile } from "../../ui/protocol/editor.js";

const SESSION = { lab: { name: "yaml" }, progress: { started: 1 } } as LabSession;

describe.runIf(process.platform !== "win32").each(["solo", "class"])("the editor's files, %s", (mode) => {
  let top: string;
  let home: string;
  let folder: LabFolder;
  let laptops: Laptops | undefined;
  const call = async (route: string, query: Record<string, string> = {}, text = "") =>
    editorRoutes(SESSION, async () => folder)[route](
      new URLSearchParams({ run: "yaml 1", ...query }),
      Buffer.from(text),
    );
  const list = () => call("GET lab/files") as Promise<FileList>;
  const read = (name: string) => call("GET lab/file", { name }) as Promise<SavedFile>;
  const save = (name: string, text: string, version = "") => call("POST lab/file", { name, version }, text);
  const at = (name: string): string => path.join(home, name);

  beforeEach(async () => {
    top = fs.mkdtempSync(path.join(os.tmpdir(), "editor-"));
    home = path.join(top, "homes/ana");
    fs.mkdirSync(at(".kube"), { recursive: true });
    fs.writeFileSync(at(".kube/config"), "");
    fs.writeFileSync(at("web.yaml"), "a: 1\n");
    fs.writeFileSync(path.join(top, "outside"), "private");
    if (mode === "solo") folder = hostFolder(home);
    else {
      laptops = createLaptops(path.join(top, "homes"), () => Promise.reject(new Error("kubectl is not needed")));
      const cluster = { url: "https://127.0.0.1:1", port: 1, ca: "", token: "" };
      folder = await laptops.open({ learner: { id: "ana" }, cluster, lab: { folder: top } } as LaptopOwner).folder();
    }
  });
  afterEach(async () => {
    await laptops?.close({ id: "ana", name: "Ana" });
    fs.rmSync(top, { recursive: true, force: true });
  });

  it("creates, lists and reads files, and leaves nothing else behind", async () => {
    expect(await save("new/앱.yaml", "")).toEqual({ refused: "ENOENT" });
    fs.mkdirSync(at("new"));
    expect(await read("new/앱.yaml")).toEqual({ text: "", version: "" });
    const saved = await save("new/앱.yaml", "\ufeffb: 2\r\n");
    expect(await read("new/앱.yaml")).toEqual(saved);
    expect(saved).toMatchObject({ text: "\ufeffb: 2\r\n" });
    expect(await list()).toEqual({ run: "yaml 1", names: ["web.yaml", "new/앱.yaml"], isPartial: false });
    expect(fs.readdirSync(at("new"))).toHaveLength(1);
  });
  it("keeps a file's mode, and refuses a read-only file", async () => {
    fs.chmodSync(at("web.yaml"), 0o770);
    await save("web.yaml", "b", (await read("web.yaml")).version);
    expect(folder.lstat("web.yaml").mode & 0o777).toBe(0o770);
    fs.writeFileSync(at("fixed"), "", { mode: 0o444 });
    expect(await save("fixed", "c", (await read("fixed")).version)).toMatchObject({ refused: "EACCES" });
  });
  it("does not overwrite a file that was changed, created or deleted since it was read", async () => {
    const { version } = await read("web.yaml");
    fs.writeFileSync(at("web.yaml"), "a: 2\n");
    expect(await save("web.yaml", "mine", version)).toEqual({ refused: "changed" });
    expect(await save("web.yaml", "mine")).toEqual({ refused: "changed" });
    expect(fs.readFileSync(at("web.yaml"), "utf8")).toBe("a: 2\n");
    fs.rmSync(at("web.yaml"));
    expect(await save("web.yaml", "mine", version)).toEqual({ refused: "changed" });
  });
  it("refuses a page of another run", async () => {
    expect(await call("POST lab/file", { name: "new", run: "yaml 0" }, "a")).toEqual({ refused: "run" });
  });
  it("reaches nothing outside the folder", async () => {
    fs.symlinkSync(path.join(top, "outside"), at("file-link"));
    fs.symlinkSync("../..", at("folder-link"));
    const names = ["../../outside", path.join(top, "outside"), "a/../../x", "..\\x", "a\0", "a/"];
    for (const name of [...names, "file-link", "folder-link/outside", "folder-link/new"]) {
      const refusal = { refused: names.includes(name) ? "name" : "link" };
      expect([await read(name), await save(name, "x")]).toEqual([refusal, refusal]);
    }
    expect((await list()).names).toEqual(["web.yaml"]);
  });
  it.runIf(process.platform === "linux")("stays inside if a folder becomes a link after its check", async () => {
    fs.symlinkSync(top, at("swapped"));
    const real = folder;
    expect(() => real.read("swapped/outside", 100)).toThrow();
    expect(() => real.write("swapped/new", Buffer.from("x"), { mode: 0o644 })).toThrow();
    expect(fs.existsSync(path.join(top, "new"))).toBe(false);
  });
  it("refuses binary, oversized and special files", async () => {
    fs.writeFileSync(at("zero"), "a\0b");
    fs.writeFileSync(at("latin1"), Buffer.from("caf\xe9", "latin1"));
    fs.writeFileSync(at("large"), "a".repeat(MAX_FILE_BYTES + 1));
    const refusals = { zero: "binary", latin1: "binary", large: "large", ".kube": "special" };
    for (const [name, refused] of Object.entries(refusals))
      expect([await read(name), await save(name, "x")]).toEqual([{ refused }, { refused }]);
    execFileSync("mkfifo", [at("pipe")]);
    // A simulated machine does not see special files, and cannot create any in its home folder.
    expect(await read("pipe")).toEqual(mode === "solo" ? { refused: "special" } : { text: "", version: "" });
    expect((await list()).names).not.toContain("pipe");
  });
  it("lists the top level first if there are too many files", async () => {
    fs.mkdirSync(at("many"));
    for (let i = 0; i < 600; i++) fs.writeFileSync(at(`many/${i}`), "");
    const { names, isPartial } = await list();
    expect([names[0], names.length < 600, isPartial]).toEqual(["web.yaml", true, true]);
  });
  it("keeps the old content if the disk is full", async () => {
    const real = folder;
    folder = Object.assign(Object.create(real), {
      write(name: string, data: Uint8Array, options: { mode: number }) {
        real.write(name, data.subarray(0, 1), options);
        throw Object.assign(new Error("full"), { code: "ENOSPC" });
      },
    });
    expect(await save("web.yaml", "longer", (await read("web.yaml")).version)).toEqual({ refused: "ENOSPC" });
    expect(fs.readFileSync(at("web.yaml"), "utf8")).toBe("a: 1\n");
    expect(fs.readdirSync(home).sort()).toEqual([".kube", "web.yaml"]);
  });
});

const DEPLOYMENT = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 2
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
      - name: first
        image: nginx
      - name: second
        image: nginx
        ports:
        - containerPort: 80
`;
const inShop = (text: string): string => text.replace("name: web", "name: web\n  namespace: shop");
const NAMESPACE = "apiVersion: v1\nkind: Namespace\nmetadata: {name: shop}\n---\n";
const pod = (spec = ""): string =>
  `apiVersion: v1\nkind: Pod\nmetadata: {name: p}\nspec:\n  containers: [{name: c, image: nginx}]\n${spec}`;

describe("the editor's dry run", () => {
  let cluster: Cluster;
  let api: ClusterApi;
  let state: string;
  beforeAll(async () => {
    state = fs.mkdtempSync(path.join(os.tmpdir(), "editor-"));
    cluster = await startCluster({ state });
    api = await connect(path.join(state, "kubeconfig"), true);
  });
  afterAll(async () => {
    await cluster?.stop();
    fs.rmSync(state, { recursive: true, force: true });
  });
  const problemsIn = async (text: string): Promise<string[]> =>
    (await dryRun(api, text)).problems.map(({ line, message }) => `${line}: ${message}`);

  it("accepts a manifest without creating anything", async () => {
    const text = `\ufeff${NAMESPACE}${inShop(DEPLOYMENT)}---\n${DEPLOYMENT}`.replaceAll("\n", "\r\n");
    expect(await dryRun(api, text)).toEqual({ problems: [], isPartial: false });
    expect((await api.request("GET", "/apis/apps/v1/namespaces/default/deployments")).body.items).toEqual([]);
    expect((await api.request("GET", "/api/v1/namespaces/shop")).code).toBe(404);
  });
  it.each([
    ["an unknown field", "replicas", "replica", /^6: unknown field "spec.replica"/],
    ["a wrong type", "replicas: 2", "replicas: two", /^6: .*cannot unmarshal string/],
    ["a wrong type in a list", "Port: 80", "Port: http", /^19: .*cannot unmarshal string/],
    ["an invalid value", "Port: 80", "Port: 80000", /^19: spec.template.spec.containers\[1\].ports\[0\]/],
    ["a missing field", "second\n        image: nginx", "second", /^16: .*image: Required value/],
    ["other labels", "labels: {app: web}", "labels: {app: db}", /^11: .*does not match/],
    ["a wrong version", "apps/v1", "v1", /^2: .*no matches for kind "Deployment" in version "v1"/],
    ["a wrong kind", "Deployment", "Deploymnet", /^2: .*no matches for kind/],
    ["a missing kind", "kind: Deployment\n", "", /^undefined: kind not set/],
    ["a capitalized field", "apiVersion: apps/v1\nkind", "ApiVersion: apps/v1\nKind", /^2: kind not set/],
    ["a missing space", "  name: web", "  name:web", /^3: .*cannot unmarshal string/],
    ["a missing namespace", "name: web", "name: web\n  namespace: shop", /^5: namespaces "shop" not found/],
    ["a syntax error", "  selector:", "    selector:", /^7: yaml: line 7: mapping values/],
    ["a path as the version", "apps/v1", "../version", /^1: .*no matches/],
    ["a path as the namespace", "name: web", "name: web\n  namespace: ..", /^5: .*invalid namespace/],
    ["a path as the name", "name: web", "name: ../x?y#", /^4: metadata.name: Invalid/],
  ])("finds the line of %s", async (_name, from, to, expected) => {
    expect((await problemsIn(DEPLOYMENT.replace(from, to)))[0]).toMatch(expected);
  });
  it("counts lines in later documents and below keys with dots", async () => {
    const wrong = inShop(DEPLOYMENT).replace("replicas: 2", "replicas: -1");
    expect(await problemsIn(`# shop\n${NAMESPACE}${wrong}`)).toEqual([expect.stringMatching(/^12: spec.replicas/)]);
    const settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  a: b\n  a.b c: d\n";
    expect(await problemsIn(settings)).toEqual([expect.stringMatching(/^6: data/)]);
  });
  it("does not blame what the same file defines", async () => {
    const read = (name: string): string => fs.readFileSync(`labs/lessons/custom-resources/files/${name}.yaml`, "utf8");
    expect(await problemsIn(read("website"))).toHaveLength(1);
    const both = await dryRun(api, `${read("definition")}---\n${read("website")}`);
    expect(both).toEqual({ problems: [], isPartial: true });
    const user = pod("  serviceAccountName: robot\n");
    expect(await problemsIn(user)).toHaveLength(1);
    expect(await problemsIn(`apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: robot}\n---\n${user}`)).toEqual([]);
  });
  it("checks an existing object as an update", async () => {
    const service = (spec: object) => ({ apiVersion: "v1", kind: "Service", metadata: { name: "s" }, spec });
    const old = service({ type: "NodePort", externalTrafficPolicy: "Local", ports: [{ port: 80, nodePort: 30080 }] });
    const annotations = { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify(old) };
    await api.request("POST", "/api/v1/namespaces/default/services", { ...old, metadata: { name: "s", annotations } });
    for (const same of [old, service({ ports: [{ port: 8080 }] })])
      expect(await problemsIn(JSON.stringify(same))).toEqual([]);
    expect((await api.request("GET", "/api/v1/namespaces/default/services/s")).body.spec.type).toBe("NodePort");

    const spec = { containers: [{ name: "c", image: "nginx" }] };
    await api.request("POST", "/api/v1/namespaces/default/pods", { metadata: { name: "p" }, spec });
    expect(await problemsIn(pod())).toEqual([]);
    expect(await problemsIn(pod("  restartPolicy: Never\n"))).toEqual([expect.stringMatching(/^4: Pod \S+, spec$/)]);
    await api.request("DELETE", "/api/v1/namespaces/default/pods/p?gracePeriodSeconds=0");
  });
  it.each(["", "replicas: 2", "- a", "kind:Pod", "kind: Kustomization"])("does not claim to check %j", async (text) => {
    expect(await dryRun(api, text)).toEqual({ problems: [], isPartial: true });
  });
  it("checks the items of a list", async () => {
    const item = (name: string): string => `- apiVersion: v1\n  kind: ConfigMap\n  metadata: {name: ${name}}\n`;
    const list = `apiVersion: v1\nkind: List\nitems:\n${item("a")}`;
    expect(await dryRun(api, list)).toEqual({ problems: [], isPartial: false });
    expect(await problemsIn(list + item("B"))).toEqual([expect.stringMatching(/^9: metadata.name: /)]);
  });
  it("limits its work for hostile text", async () => {
    const aliases = Array.from({ length: 30 }, (_, i) => `a${i + 1}: &a${i + 1} [*a${i}, *a${i}]`).join("\n");
    expect(await problemsIn(`kind: Pod\na0: &a0 x\n${aliases}`)).toEqual([
      expect.stringContaining("excessive aliasing"),
    ]);
    expect(await dryRun(api, `${pod()}  x: ${"[".repeat(9000)}${"]".repeat(9000)}`)).not.toEqual({
      problems: [],
      isPartial: false,
    });
    expect(await dryRun(api, NAMESPACE.repeat(60))).toEqual({ problems: [], isPartial: true });
  });
});
