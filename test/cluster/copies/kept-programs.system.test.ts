import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { removeTree } from "../../../host/files/remove-tree.js";
import { mockube, run } from "../../cli/mockube.js";
import { exitOf, ONCE, pod, start, startPod, statusOf } from "../../runtimes/fixtures.js";

const SECRET = "only-in-the-environment";
/** It leaves a line in the file `starts`, so that a test sees whether it ran. */
const PROGRAM = [process.execPath, "shop.cjs"];
const SOURCE = `require("fs").appendFileSync("starts", "started\\n");
console.log("sold " + process.pid);
if (process.env.CRASH) process.exit(3);
setInterval(() => {}, 1000);`;

let home: string;
beforeEach(() => {
  home = fs.mkdtempSync(path.join(os.tmpdir(), "kept-"));
  onTestFinished(() => removeTree(home));
  fs.writeFileSync(path.join(home, "shop.cjs"), SOURCE);
  vi.stubEnv("HOME", home).stubEnv("MOCKUBE_KEEP_ON_FAILURE", "1").stubEnv("SHOP_TOKEN", SECRET);
});
afterEach(() => void vi.unstubAllEnvs());

const countStarts = (): number => fs.readFileSync(path.join(home, "starts"), "utf8").split("\n").length - 1;

/** Fails a test whose pod `shop` runs a local program, and whose pod `crashed` has exited. */
async function keep() {
  const { cluster } = await start({ network: "host", command: PROGRAM, cwd: path.relative("", home) });
  await startPod(cluster, "shop", {}, ONCE);
  await cluster.apply(pod("crashed", { env: [{ name: "CRASH", value: "1" }] }, ONCE));
  await exitOf(cluster, "crashed");
  await expect.poll(() => cluster.logs("pod/shop")).toContain("sold");
  const log = await cluster.logs("pod/shop");
  const report = await cluster.diagnose({ failure: "expected 1 to be 2" });
  await cluster.stop();
  const [withPrograms, without] = [...report.matchAll(/mockube up --config (\S+)/g)].map(([, file]) => file);
  return { report, log, withPrograms, without, folder: path.dirname(withPrograms) };
}

async function open(state: string, config?: string) {
  const notices: string[] = [];
  const cluster = await startCluster({ config, state, onNotice: (notice) => notices.push(notice) });
  onTestFinished(() => cluster.stop());
  return { cluster, notices };
}

async function expectHeld(cluster: Cluster, name: string): Promise<void> {
  await expect.poll(async () => (await cluster.why(`pod/${name}`)).text).toContain("local program");
  expect(await statusOf(cluster, name)).toMatchObject({ ready: false, restartCount: 0 });
}

describe.skipIf(process.platform === "win32")("a kept cluster with local programs", () => {
  it("runs them again with the first command of the report, and has the test's logs", async () => {
    const { report, log, withPrograms, folder } = await keep();
    expect(report).toContain("To open this test's cluster and start its local programs again, run: mockube up");
    expect(fs.readFileSync(path.join(folder, "test-logs/default_shop_main.0.log"), "utf8")).toBe(log);
    const files = fs.readdirSync(folder, { recursive: true, withFileTypes: true }).filter((file) => file.isFile());
    expect(files.filter(({ parentPath, name }) => fs.readFileSync(`${parentPath}/${name}`).includes(SECRET))).toEqual(
      [],
    );

    const { cluster, notices } = await open(folder, withPrograms);
    await cluster.wait("pod/shop", "ready");
    await expect.poll(countStarts).toBe(3);
    expect(await cluster.logs("pod/shop")).toContain(log);
    expect(notices.join()).not.toContain("not started");
  });

  it.each(["the second command", "no config file"])("starts nothing in their place with %s", async (way) => {
    const { log, withPrograms, without, folder } = await keep();
    const { cluster, notices } = await open(folder, way === "no config file" ? undefined : without);
    expect((await statusOf(cluster, "shop"))?.ready).toBe(false);
    expect(notices).toContainEqual(expect.stringContaining(`--config ${withPrograms}`));
    await expectHeld(cluster, "shop");
    expect(await cluster.logs("pod/shop")).toContain(log);
    expect((await exitOf(cluster, "crashed"))?.exitCode).toBe(3);

    await cluster.apply(pod("new"));
    await expectHeld(cluster, "new");
    await expectHeld(await cluster.fork(), "shop");
    await cluster.delete("pod/new");
    await cluster.wait("pod/new", "deleted");
    await cluster.stop({ graceful: true });
    expect(countStarts()).toBe(2);

    // The pod cannot restart, so it runs only if nothing has ended its container.
    await (await open(folder, withPrograms)).cluster.wait("pod/shop", "ready");
  });

  it("is also kept with them by exec --keep-on-failure", async () => {
    const config = path.join(home, "shop.yaml");
    fs.writeFileSync(config, JSON.stringify({ run: [{ image: "app", command: PROGRAM, network: "host" }], nodes: 1 }));
    const env = { HOME: home, TMPDIR: home };
    const { stderr } = await run(["exec", "--config", config, "--keep-on-failure", "--", "false"], { env });
    const [, folder = "", words = ""] =
      /is in (\S+); to open it and start its local programs again: mockube (.*)/.exec(stderr) ?? [];
    expect(words, stderr).not.toBe("");

    const again = mockube(words.split(" "), { env });
    onTestFinished(() => void again.kill("SIGTERM"));
    await again.shows(/export KUBECONFIG/);
    again.kill("SIGTERM");
    const { stdout } = await again.ended;
    expect(stdout).toContain("app is mapped to");
    expect(stdout).not.toContain("tutorials");
    expect((await open(folder)).notices).toContainEqual(expect.stringContaining("image app"));
  });
});
