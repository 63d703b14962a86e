import fs, {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { parse } from "yaml";
import { addUser, cleanKubeconfig, renderKubeconfig, writeKubeconfig } from "../../../client/kubeconfig/index.js";
import { readKubeconfig } from "../../../client/kubeconfig/server-access.js";
import { generateCertificates } from "../../../server/auth/ca.js";

const MINE = `# clusters of mine
apiVersion: v1
kind: Config
clusters:
- cluster:
    certificate-authority-data: QUJD
    server: https://192.0.2.1 # production
  name: prod
- cluster:
    server: https://192.0.2.2
  name: staging
contexts:
- context:
    cluster: prod
    user: me
  name: prod
- context:
    cluster: staging
    namespace: "012"
    user: me
  name: staging
current-context: prod
preferences: {}
users:
# a plugin
- name: me
  user:
    exec:
      args:
      - --region
      - ap-northeast-2
      command: aws
      env: null
      provideClusterInfo: false
      timeout: 010
`;

let dir: string;
let ca: string;
let otherCa: string;
beforeAll(async () => {
  dir = mkdtempSync(path.join(os.tmpdir(), "mockube-kubeconfig-"));
  [ca, otherCa] = (
    await Promise.all([
      generateCertificates([], ["127.0.0.1"], Date.now()),
      generateCertificates([], ["127.0.0.1"], Date.now()),
    ])
  ).map((c) => c.ca.cert);
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

let count = 0;
/** A file of its own, in a folder of its own. */
function file(text?: string | Buffer): string {
  const folder = path.join(dir, `${count++}`);
  mkdirSync(folder);
  const name = path.join(folder, "config");
  if (text !== undefined) writeFileSync(name, text);
  return name;
}
/** A folder that holds a cluster. */
function state(): string {
  const folder = mkdtempSync(path.join(dir, "state-"));
  writeFileSync(path.join(folder, "store.db"), "");
  return folder;
}
const at = (port: number, its = ca) => ({ server: `https://127.0.0.1:${port}`, ca: its, token: "token" });
const text = (name: string): string => readFileSync(name, "utf8");
const config = (name: string) => parse(text(name));
const contexts = (name: string): string[] => config(name).contexts.map((context: { name: string }) => context.name);

describe("merging into an existing kubeconfig", () => {
  it("preserves every line, and restores the original on cleanup", async () => {
    const name = file(MINE);
    expect(await writeKubeconfig(name, at(1), state())).toEqual({ context: "mockube", previous: "prod" });
    const lines = text(name).split("\n");
    expect(MINE.split("\n").filter((line) => !lines.includes(line))).toEqual(["current-context: prod"]);
    expect(contexts(name)).toEqual(["prod", "staging", "mockube"]);
    expect(await readKubeconfig(name)).toMatchObject({
      url: "https://127.0.0.1:1",
      token: "token",
      ca: Buffer.from(ca),
    });
    expect(await cleanKubeconfig(name)).toEqual({ contexts: ["mockube"], current: "prod" });
    expect(text(name)).toBe(MINE);
    expect(await cleanKubeconfig(name)).toEqual({ contexts: [], current: "prod" });
  });
  it("reuses a state folder's entry, keeping its namespace and previous context", async () => {
    const name = file(MINE);
    const folder = state();
    await writeKubeconfig(name, at(1), folder);
    writeFileSync(name, text(name).replace("    cluster: mockube\n", "    cluster: mockube\n    namespace: shop\n"));
    expect(await writeKubeconfig(name, at(2), folder)).toEqual({ context: "mockube", previous: "prod" });
    expect(contexts(name)).toEqual(["prod", "staging", "mockube"]);
    expect(await readKubeconfig(name)).toMatchObject({ url: "https://127.0.0.1:2", namespace: "shop" });
    // the folder was deleted and made anew: another cluster, without that namespace
    await writeKubeconfig(name, at(2, otherCa), folder);
    expect((await readKubeconfig(name)).namespace).toBeUndefined();
    expect(contexts(name)).toEqual(["prod", "staging", "mockube"]);
  });
  it("gives each state folder its own context, and restores the previous one as each is removed", async () => {
    const name = file(MINE);
    const [a, b, c] = [state(), state(), state()];
    expect(await writeKubeconfig(name, at(1), a)).toEqual({ context: "mockube", previous: "prod" });
    expect(await writeKubeconfig(name, at(2, otherCa), b)).toEqual({ context: "mockube-2", previous: "mockube" });
    expect(await writeKubeconfig(name, at(3, otherCa), c)).toEqual({ context: "mockube-3", previous: "mockube-2" });
    expect(config(name).clusters.map((entry: { cluster: { server: string } }) => entry.cluster.server.at(-1))).toEqual([
      "1",
      "2",
      "1",
      "2",
      "3",
    ]);
    expect(await cleanKubeconfig(name, b)).toEqual({ contexts: ["mockube-2"], current: "mockube-3" });
    expect(await cleanKubeconfig(name, c)).toEqual({ contexts: ["mockube-3"], current: "mockube" });
    expect(await cleanKubeconfig(name, a)).toEqual({ contexts: ["mockube"], current: "prod" });
    expect(text(name)).toBe(MINE);
  });
  it("reuses the context name of a deleted cluster", async () => {
    const name = file(MINE);
    const folder = state();
    await writeKubeconfig(name, at(1), folder);
    rmSync(folder, { recursive: true });
    expect(await writeKubeconfig(name, at(2, otherCa), state())).toEqual({ context: "mockube", previous: "prod" });
  });
  it("takes over the entries of an earlier release", async () => {
    const name = file(renderKubeconfig(at(1, otherCa)));
    expect(await writeKubeconfig(name, at(2), state())).toEqual({ context: "mockube", previous: undefined });
    expect(contexts(name)).toEqual(["mockube"]);
    writeFileSync(name, renderKubeconfig(at(1)));
    expect(await cleanKubeconfig(name)).toEqual({ contexts: ["mockube"], current: "" });
    expect(config(name)).toMatchObject({ clusters: [], users: [], contexts: [], "current-context": "" });
  });
  it.each([
    ["a cluster", "clusters:\n- name: mockube\n  cluster:\n    server: https://192.0.2.1\n"],
    ["a user", "users:\n- name: mockube-admin\n  user:\n    username: me\n"],
    ["a context", "contexts:\n- name: mockube\n  context:\n    cluster: prod\n    user: me\n"],
  ])("picks another name if %s of the user has ours", async (_what, own) => {
    const name = file(own);
    expect((await writeKubeconfig(name, at(1), state())).context).toBe("mockube-2");
    expect(text(name)).toContain(own);
  });
  it("keeps using a context that the user has renamed", async () => {
    const name = file(MINE);
    const folder = state();
    await writeKubeconfig(name, at(1), folder);
    writeFileSync(
      name,
      text(name)
        .replace("- name: mockube\n  context:", "- name: play\n  context:")
        .replace("current-context: mockube", "current-context: play"),
    );
    expect(await writeKubeconfig(name, at(2), folder)).toEqual({ context: "play", previous: "prod" });
    expect((await readKubeconfig(name)).url).toBe("https://127.0.0.1:2");
  });
});

describe("kubeconfig file formats", () => {
  const utf16 = (swap: boolean): Buffer => {
    const bytes = Buffer.from(`\ufeff${MINE}`, "utf16le");
    return swap ? bytes.swap16() : bytes;
  };
  it.each([
    ["with a byte order mark", `\ufeff${MINE}`],
    ["in UTF-16", utf16(false)],
    ["in big-endian UTF-16", utf16(true)],
  ])("updates a file %s", async (_what, bytes) => {
    const name = file(bytes);
    expect(await readKubeconfig(file(renderKubeconfig(at(1))))).toMatchObject({ url: "https://127.0.0.1:1" });
    expect((await writeKubeconfig(name, at(1), state())).previous).toBe("prod");
    await cleanKubeconfig(name);
    expect(text(name)).toBe(MINE);
  });
  it("preserves CRLF line endings", async () => {
    const name = file(MINE.replaceAll("\n", "\r\n"));
    await writeKubeconfig(name, at(1), state());
    expect(text(name)).not.toMatch(/[^\r]\n/);
    await cleanKubeconfig(name);
    expect(text(name)).toBe(MINE.replaceAll("\n", "\r\n"));
  });
  it("preserves list indentation", async () => {
    const own = "clusters:\n  - name: prod\n    cluster:\n      server: https://192.0.2.1\ncurrent-context: prod\n";
    const name = file(own);
    await writeKubeconfig(name, at(1), state());
    expect(text(name)).toContain(
      "clusters:\n  - name: prod\n    cluster:\n      server: https://192.0.2.1\n  - name: mockube\n",
    );
  });
  it("keeps a JSON file as JSON", async () => {
    const own = {
      kind: "Config",
      apiVersion: "v1",
      clusters: [{ name: "prod", cluster: { server: "https://x", "insecure-skip-tls-verify": true } }],
      users: null,
      n: 12,
    };
    const name = file(JSON.stringify(own, undefined, 4));
    await writeKubeconfig(name, at(1), state());
    const now = JSON.parse(text(name));
    expect(now).toMatchObject({ n: 12, "current-context": "mockube", contexts: [{ name: "mockube" }] });
    expect(now.clusters[0]).toEqual(own.clusters[0]);
  });
  it.each([
    ["no content", ""],
    ["only NUL bytes", "\0\0\0\0"],
    ["only a comment", "# nothing yet\n"],
    ["empty lists", "clusters: []\nusers: null\ncontexts:\n"],
  ])("adds the cluster to a file with %s", async (_what, bytes) => {
    const name = file(bytes);
    expect(await writeKubeconfig(name, at(1), state())).toEqual({ context: "mockube", previous: undefined });
    expect(await readKubeconfig(name)).toMatchObject({ url: "https://127.0.0.1:1", token: "token" });
  });
  it.each([
    ["malformed YAML", "a: b: c", /Nested mappings/],
    ["an undefined alias", "clusters:\n- name: a\n  cluster: *there\n", /there/],
    ["a scalar", "hello", /it is not a YAML mapping/],
    ["another kind", "apiVersion: v1\nkind: Pod\n", /it contains an object of kind Pod/],
    ["a clusters field that is not a list", "clusters: prod\n", /clusters is not a list/],
    ["several documents", "a: 1\n---\nb: 2\n", /multiple documents/],
    ["invalid UTF-8", Buffer.from("# caf\xe9\n", "latin1"), /not UTF-8/],
  ])("fails without changing a file with %s", async (_title, bytes, reason) => {
    const name = file(bytes);
    const refused = writeKubeconfig(name, at(1), state());
    await expect(refused).rejects.toThrow(`${name} was left unchanged`);
    await expect(refused).rejects.toThrow(reason);
    expect(readFileSync(name)).toEqual(Buffer.from(bytes));
    expect(readdirSync(path.dirname(name))).toEqual(["config"]);
  });
});

describe("writeKubeconfig", () => {
  it("creates the file with mode 0600, and preserves an existing mode", async () => {
    const name = file();
    await writeKubeconfig(name, at(1), state());
    expect(statSync(name).mode & 0o777).toBe(0o600);
    chmodSync(name, 0o640);
    await writeKubeconfig(name, at(2), state());
    expect(statSync(name).mode & 0o777).toBe(0o640);
  });
  it.each([true, false])("writes through a chain of symlinks (target exists: %s)", async (there) => {
    const name = file(there ? MINE : undefined);
    const folder = path.join(path.dirname(name), "kube");
    mkdirSync(folder);
    symlinkSync("../config", path.join(folder, "second"));
    symlinkSync(path.join(folder, "second"), path.join(folder, "first"));
    await writeKubeconfig(path.join(folder, "first"), at(1), state());
    expect(
      lstatSync(path.join(folder, "first")).isSymbolicLink() && lstatSync(path.join(folder, "second")).isSymbolicLink(),
    ).toBe(true);
    expect(contexts(name)).toContain("mockube");
    expect(readdirSync(folder)).toEqual(["first", "second"]);
  });
  it("does not replace a device such as /dev/null", async () => {
    await writeKubeconfig("/dev/null", at(1), state());
    expect(statSync("/dev/null").isCharacterDevice()).toBe(true);
  });
  it("writes in place when the file cannot be replaced, as with a bind mount", async () => {
    const name = file(MINE);
    const inode = statSync(name).ino;
    const busy = vi.spyOn(fs, "renameSync").mockImplementation(() => {
      throw Object.assign(new Error("EBUSY"), { code: "EBUSY" });
    });
    try {
      await writeKubeconfig(name, at(1), state());
    } finally {
      busy.mockRestore();
    }
    expect(contexts(name)).toEqual(["prod", "staging", "mockube"]);
    expect([statSync(name).ino, readdirSync(path.dirname(name))]).toEqual([inode, ["config"]]);
  });
  it("succeeds if the folder is removed right after the file appears", async () => {
    const name = file();
    const rename = fs.renameSync;
    const quick = vi.spyOn(fs, "renameSync").mockImplementation((from, to) => {
      rename(from, to);
      rmSync(path.dirname(name), { recursive: true });
    });
    try {
      await expect(writeKubeconfig(name, at(1), state())).resolves.toMatchObject({ context: "mockube" });
    } finally {
      quick.mockRestore();
    }
  });
  it("waits for kubectl's lock file, and keeps its changes", async () => {
    const name = file(MINE);
    writeFileSync(`${name}.lock`, "");
    let done = false;
    const written = writeKubeconfig(name, at(1), state()).then(() => {
      done = true;
    });
    while (readdirSync(path.dirname(name)).length < 3) await new Promise((resolve) => setImmediate(resolve));
    expect([done, text(name)]).toEqual([false, MINE]);
    // what kubectl writes meanwhile is not lost
    writeFileSync(name, MINE.replace("name: staging", "name: test"));
    rmSync(`${name}.lock`);
    await written;
    expect(text(name)).toContain("name: test");
    expect(readdirSync(path.dirname(name))).toEqual(["config"]);
  });
  it("names a stale lock file in its timeout error", async () => {
    const name = file(MINE);
    writeFileSync(`${name}.lock`, "");
    let now = Date.now();
    const clock = vi.spyOn(Date, "now").mockImplementation(() => (now += 6000));
    try {
      await expect(writeKubeconfig(name, at(1), state())).rejects.toThrow(`if there is none, delete ${name}.lock`);
    } finally {
      clock.mockRestore();
    }
    expect(text(name)).toBe(MINE);
    expect(existsSync(`${name}.lock`)).toBe(true);
  });
  it("loses no cluster among concurrent writes", async () => {
    const name = file(MINE);
    const placed = await Promise.all(
      [1, 2, 3, 4, 5, 6].map((port) => writeKubeconfig(name, at(port), port % 2 ? state() : undefined)),
    );
    expect(new Set(placed.map(({ context }) => context)).size).toBe(6);
    expect(contexts(name)).toHaveLength(8);
    expect(await cleanKubeconfig(name)).toMatchObject({ current: "prod" });
    expect(text(name)).toBe(MINE);
  });
});

describe("merging several kubeconfigs", () => {
  it("takes each name and current-context from the first file that has it, skipping missing files", async () => {
    const first = file("clusters:\n- name: a\n  cluster: {server: https://one, certificate-authority: ca.pem}\n");
    writeFileSync(path.join(path.dirname(first), "ca.pem"), "first");
    const second = file(
      "current-context: c\nclusters:\n- name: a\n  cluster: {server: https://two}\ncontexts:\n- name: c\n  context: {cluster: a, user: u}\nusers:\n- name: u\n  user: {tokenFile: t}\n",
    );
    writeFileSync(path.join(path.dirname(second), "t"), "secret\n");
    const third = file("current-context: d\n");
    expect(await readKubeconfig([path.join(dir, "missing"), first, second, third])).toMatchObject({
      url: "https://one",
      ca: Buffer.from("first"),
      token: "secret",
    });
    await expect(readKubeconfig([first])).rejects.toThrow("no current context");
    await expect(readKubeconfig(path.join(dir, "missing"))).rejects.toThrow("ENOENT");
  });
});

describe("a user added to a kubeconfig", () => {
  const jane = { name: "jane", cert: "certificate", key: "key" };
  it("gets its own context, and is removed with its cluster", async () => {
    const name = file(MINE);
    const folder = state();
    await writeKubeconfig(name, at(1), folder);
    expect(await addUser([path.join(dir, "missing"), name], jane, "shop")).toBe("jane@mockube");
    await addUser([name], { ...jane, key: "new" });
    const { users, "current-context": current } = config(name);
    expect([current, contexts(name)]).toEqual(["mockube", ["prod", "staging", "mockube", "jane@mockube"]]);
    expect(users.at(-1)).toEqual({
      name: "jane@mockube",
      user: {
        "client-certificate-data": Buffer.from("certificate").toString("base64"),
        "client-key-data": Buffer.from("new").toString("base64"),
      },
    });
    // the same cluster at another port still knows them
    await writeKubeconfig(name, at(2), folder);
    expect(contexts(name)).toContain("jane@mockube");
    writeFileSync(name, text(name).replace("current-context: mockube", "current-context: jane@mockube"));
    expect(await cleanKubeconfig(name, folder)).toEqual({ contexts: ["mockube", "jane@mockube"], current: "prod" });
    expect(text(name)).toBe(MINE);
  });
  it("is removed when its cluster is recreated", async () => {
    const name = file();
    const folder = state();
    await writeKubeconfig(name, at(1), folder);
    await addUser([name], jane);
    await writeKubeconfig(name, at(1, otherCa), folder);
    expect([contexts(name), config(name).users.map((user: { name: string }) => user.name)]).toEqual([
      ["mockube"],
      ["mockube-admin"],
    ]);
  });
});
