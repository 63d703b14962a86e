import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { quoteForHostShell } from "../../../testing/process/shell-quote.js";
import { buildOnce, mockube, run, type Started } from "../mockube.js";

const MINE = `apiVersion: v1
clusters:
- cluster:
    server: https://192.0.2.1
  name: prod
contexts:
- context:
    cluster: prod
    user: me
  name: prod
current-context: prod
kind: Config
preferences: {}
users:
- name: me
  user:
    token: secret
`;

let home: string;
const running: Started[] = [];
beforeAll(() => {
  buildOnce();
  home = mkdtempSync(path.join(os.tmpdir(), "mockube 집 "));
  mkdirSync(path.join(home, ".kube"));
});
afterAll(async () => {
  for (const started of running) {
    started.kill("SIGKILL");
    await started.ended;
  }
  rmSync(home, { recursive: true, force: true });
});
const here = (file: string): string => path.join(home, file);
/** Runs a script in sh and returns its output. */
const shell = (script: string): string => execFileSync("sh", ["-c", script], { encoding: "utf8" });

async function up(...args: string[]): Promise<Started> {
  const started = mockube(["up", "--port", "0", "--dns-port", "0", ...args], { env: { HOME: home } });
  running.push(started);
  await started.shows(/export KUBECONFIG=.*\n/);
  return started;
}

describe("mockube up --kubeconfig ~/.kube/config", () => {
  it.each([
    ["mockube-2", /config cannot be read as a kubeconfig/],
    ['"jane@mockube"', /config cannot be read as a kubeconfig/],
    ["prod", /^mockube: no kubeconfig in .*\.mockube: /],
    ["not-mockube", /^mockube: no kubeconfig in .*\.mockube: /],
  ])("uses kubectl's current context only if it is mockube's: %s", async (context, message) => {
    const other = here(`of ${context}`);
    mkdirSync(path.join(other, ".kube"), { recursive: true });
    writeFileSync(path.join(other, ".kube/config"), `kind: Config\ncurrent-context: ${context}\n`);
    expect((await run(["clock", "now"], { env: { HOME: other } })).stderr).toMatch(message);
  });
  it("merges the cluster into the file, and `kubeconfig --remove` restores it", async () => {
    const file = here(".kube/config");
    writeFileSync(file, MINE);
    const started = await up("--kubeconfig", file);
    expect(started.output()).toContain("  context     mockube (prod before)\n");
    expect(parse(readFileSync(file, "utf8"))).toMatchObject({
      "current-context": "mockube",
      users: [{ name: "me" }, { name: "mockube-admin" }],
    });
    // the lines below the empty one are for a shell
    const [exported, back] = started.output().split("\n\n")[1].split("\n");
    expect(shell(`${exported}; printf %s "$KUBECONFIG"`)).toBe(file);
    // commands find the cluster through the state folder's own kubeconfig
    expect((await run(["clock", "now"], { env: { HOME: home } })).stdout).toMatch(/the clock is real/);
    expect(
      (
        await run(["clock", "now"], {
          env: { HOME: home, KUBECONFIG: [here("missing"), "", file].join(path.delimiter) },
        })
      ).code,
    ).toBe(0);

    // the state folder's kubeconfig is never removed
    const own = here(".mockube/kubeconfig");
    const text = readFileSync(own, "utf8");
    expect((await run(["kubeconfig", "--remove", "--kubeconfig", own])).stderr).toBe(
      `mockube: ${own} belongs to the cluster itself; to delete both, and the cluster's data, run \`mockube down --delete --state '${here(".mockube")}'\`\n`,
    );
    expect((await run(["kubeconfig", "--remove"], { env: { HOME: here("empty"), KUBECONFIG: own } })).stdout).toMatch(
      /^no mockube cluster in .*empty/,
    );
    expect(readFileSync(own, "utf8")).toBe(text);

    const words = shell(`for word in ${back.replace("mockube ", "")}\ndo printf '%s\\n' "$word"; done`)
      .trim()
      .split("\n");
    expect(await run(words)).toEqual({
      code: 0,
      stdout: `removed mockube from ${file}; the current context is prod\n`,
      stderr: "",
    });
    expect(readFileSync(file, "utf8")).toBe(MINE);
    expect((await run(["kubeconfig", "--remove"], { env: { HOME: home } })).stdout).toBe(
      `no mockube cluster in ${file}\n`,
    );
  });
  it("reports an invalid kubeconfig and leaves it unchanged", async () => {
    const file = here("broken");
    writeFileSync(file, "clusters: [\n");
    const end = await run(["up", "--memory", "--port", "0", "--dns-port", "0", "--kubeconfig", file]);
    expect(end.stderr).toMatch(
      /^mockube: .*broken was left unchanged because it cannot be read as a kubeconfig: .*\n$/,
    );
    expect([end.code, readFileSync(file, "utf8")]).toEqual([1, "clusters: [\n"]);
  });
  it.each([
    ["/home/you/.kube/config", "/home/you/.kube/config"],
    ["/a b/한글", "'/a b/한글'"],
    ["it's $HOME", "'it'\\''s $HOME'"],
    ["", "''"],
  ])("quotes '%s' for a shell", (word, quoted) => {
    expect(quoteForHostShell(word)).toBe(quoted);
    expect(shell(`printf %s ${quoted}`)).toBe(word);
  });
});
