import { execFileSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ClusterStatus } from "../../cli/selection/status.js";
import { readContexts, useContext } from "../../client/kubeconfig/contexts.js";
import { readKubeconfig } from "../../client/kubeconfig/server-access.js";
import { connect, requireSuccess } from "../../client/remote/cluster-api.js";
import { startCluster } from "../../cluster/index.js";
import { buildOnce } from "../support/build.js";
import { type Ended, run } from "./mockube.js";

const FREE_PORTS = "--port 0 --dns-port 0 --no-page";

let home: string;
beforeEach(() => {
  home = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), "named-")));
});
afterEach(async () => {
  const clusters = fs.existsSync(inHome(".mockube")) ? await list() : [];
  for (const { pid } of clusters) if (pid) process.kill(pid, "SIGKILL");
  fs.rmSync(home, { recursive: true, force: true, maxRetries: 3 });
});

const inHome = (name: string): string => path.join(home, name);
const cli = (line: string, input?: string): Promise<Ended> =>
  run(line.split(" "), { cwd: home, env: { HOME: home, TMPDIR: home }, input });

async function succeed(line: string, input?: string): Promise<string> {
  const { code, stdout, stderr } = await cli(line, input);
  expect(code, stderr).toBe(0);
  return stdout;
}
const list = async (): Promise<ClusterStatus[]> => JSON.parse(await succeed("list --json"));
const up = async (flags: string, input?: string): Promise<Required<ClusterStatus>> =>
  JSON.parse(await succeed(`up --detach --json ${flags}`, input));

describe("named clusters", () => {
  it("run side by side from config files, resume with their options, and are deleted", async () => {
    const kubeconfig = inHome(".kube/config");
    fs.writeFileSync(inHome("b.yaml"), "name: b\nkubeconfig: ~/.kube/config");
    await up(
      "--name a --config - --kubeconfig .kube/config",
      "kubernetesVersion: 1.34\nfeatureGates: { MaxUnavailableStatefulSet: true }\npage: false",
    );
    expect(await up("--config b.yaml")).toMatchObject({ name: "b", context: "mockube-b" });
    await succeed("down --name a");
    expect(await succeed("list")).toMatch(/^NAME.*\na +stopped +1\.34 .*\nb +running /);
    // found through kubectl's current context
    await succeed("snapshot list");

    const resumed = await up("--name a");
    expect(resumed).not.toHaveProperty("page");
    expect(fs.readFileSync(path.join(resumed.state, "kubernetes-version"), "utf8")).toBe(
      "1.34\nMaxUnavailableStatefulSet=true\n",
    );
    expect((await readKubeconfig(kubeconfig, "mockube-a")).url).toBe(resumed.url);
    expect(readContexts(kubeconfig).current).toBe("mockube-b");

    expect((await cli("down --name a --delete")).stderr).toContain("mockube-b, points to another cluster");
    expect((await cli("down --name b --delete")).stderr).not.toContain("another cluster");
    await succeed("down --name a --delete --yes");
    await succeed("down --config b.yaml --delete --yes");
    expect(fs.readdirSync(inHome(".mockube/clusters"))).toEqual([]);
    expect(fs.readFileSync(kubeconfig, "utf8")).not.toContain("mockube");
  });

  it("start once with --if-not-running, even from concurrent commands", async () => {
    const flags = "--name a --if-not-running --kubeconfig k";
    const [first, second] = await Promise.all([up(flags), up(flags)]);
    expect(second.pid).toBe(first.pid);
    await useContext(inHome("k"), "work");
    expect(await cli(`up ${flags} --strict`)).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("started without --strict"),
    });
    await requireSuccess((await connect(inHome("k"))).request("GET", "/api/v1/nodes"));
  });

  it("log internal errors in the background", async () => {
    const { state, log } = await up("--name a --no-page");
    fs.writeFileSync(path.join(state, "snapshots"), "");
    expect((await cli("snapshot list --name a")).code).toBe(1);
    await expect.poll(() => fs.readFileSync(log, "utf8")).toMatch(/ENOTDIR.*internal error/);
  });

  it.each([
    ["up --name a --state s", "cannot be used with"],
    ["down --name a --state s", "cannot be used with"],
    ["down --name .. --delete --yes", "lowercase letters"],
    ["snapshot list --name a", "there is no cluster named a"],
    ["create cluster --name a", "mockube up --detach"],
    ["start", "mockube up --detach"],
    ["stop", "mockube down. For"],
    ["delete cluster", "mockube down --delete"],
  ])("refuse mockube %s", async (line, message) => {
    expect(await cli(line)).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
  });
});

describe("unnamed clusters", () => {
  it("resume with their options after kill -9, until a config file replaces them", async () => {
    const { pid } = await up(`${FREE_PORTS} --environment kind --pace real --publish-ingress 0`);
    process.kill(pid, "SIGKILL");
    await expect.poll(list).toMatchObject([{ status: "stopped" }]);
    const summary = await succeed("up --detach --port 0 --dns-port 0");
    expect(summary).toMatch(/--pace real\)\n.*with its saved options: .*--environment kind/);
    expect(summary).toContain("not in effect: --publish-ingress 0");
    expect(await cli("up --if-not-running --port 0 --dns-port 0")).toMatchObject({ code: 0, stderr: "" });
    await succeed("down");
    await up(`${FREE_PORTS} --config -`, "{}");
    await succeed("down");
    expect(await succeed(`up --detach ${FREE_PORTS}`)).not.toContain("saved options");
  });

  it("do not start with other options if their record is damaged", async () => {
    await up(`--state s ${FREE_PORTS} --environment kind`);
    await succeed("down --state s");
    fs.writeFileSync(inHome("s/up-options.json"), "");
    expect(await cli(`up --detach --state s ${FREE_PORTS}`)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("fix or delete that file"),
    });
    fs.rmSync(inHome("s/up-options.json"));
    await up(`--state s ${FREE_PORTS}`);
  });

  it("write an internal kubeconfig on request, and report dropped options on a restart", async () => {
    const { url } = await up(`--state s ${FREE_PORTS} --san mockube --internal-kubeconfig shared/k`);
    expect((await readKubeconfig(inHome("shared/k"))).url).toBe(url.replace("127.0.0.1", "mockube"));
    expect(await succeed("kubeconfig --state s --internal")).toBe(fs.readFileSync(inHome("shared/k"), "utf8"));
    await succeed("down --state s");
    expect(await list()).toMatchObject([{ state: inHome("s"), status: "stopped" }]);
    const summary = await succeed(`up --detach --state s ${FREE_PORTS}`);
    expect(summary).toContain("not in effect: --internal-kubeconfig");
    expect(summary).not.toContain("as it was");
    const refused = await cli(`up --memory ${FREE_PORTS} --san mockube --internal-kubeconfig s/kubeconfig`);
    expect(refused.stderr).toContain("would overwrite s/kubeconfig");
  });

  it("stay reachable when two in memory share a kubeconfig", async () => {
    const flags = `--memory --kubeconfig k ${FREE_PORTS}`;
    const { pid } = await up(flags);
    expect((await cli(`up --detach ${flags}`)).stderr).toContain("context mockube is still running");
    expect(await list()).toHaveLength(2);
    expect(await succeed("down --kubeconfig k")).toContain("switched to context mockube,");
    expect(await up(`${flags} --if-not-running`)).toMatchObject({ pid });
    await succeed("down --kubeconfig k");
    expect(await list()).toEqual([]);
  });
});

describe("a copied state folder", () => {
  const refusal = expect.stringContaining("is not the cluster in");

  it("does not lead commands to the original", async () => {
    await up(`--state live ${FREE_PORTS}`);
    fs.symlinkSync("live", inHome("link"));
    await succeed("snapshot save a --state link");
    fs.cpSync(inHome("live"), inHome("copy"), { recursive: true });
    expect(await cli("snapshot remove a --state copy")).toMatchObject({ code: 1, stderr: refusal });
    expect(await cli("kubeconfig --state copy --path")).toMatchObject({ code: 0, stderr: refusal });

    await up(`--state copy ${FREE_PORTS}`);
    for (const flag of ["--state copy", "--name absent"])
      expect(await cli(`snapshot remove a ${flag} --kubeconfig live/kubeconfig`)).toMatchObject({
        code: 1,
        stderr: refusal,
      });
    await succeed("snapshot list --state link --kubeconfig live/kubeconfig");
    await succeed("snapshot remove a --state copy");
    fs.copyFileSync(inHome("live/kubeconfig"), inHome("copy/kubeconfig"));
    expect(await cli("snapshot remove a --state copy")).toMatchObject({ code: 1, stderr: refusal });
    expect(JSON.parse(await succeed("snapshot list --state live -o json"))).toMatchObject([{ name: "a" }]);
  });

  it("is recognized even if the server does not report its folder", async () => {
    const cluster = await startCluster({ state: inHome("live"), nodes: 0 });
    try {
      fs.cpSync(inHome("live"), inHome("copy"), { recursive: true });
      await succeed("snapshot list --state live");
      expect(await cli("snapshot list --state copy")).toMatchObject({ code: 1, stderr: refusal });
    } finally {
      await cluster.stop();
    }
  });
});

describe("--if-not-running with --memory", () => {
  it("starts one cluster for concurrent commands, and reports differences", async () => {
    const flags = `--if-not-running --memory --kubeconfig k ${FREE_PORTS}`;
    const clusters = await Promise.all([1, 2, 3].map(() => up(`${flags} --strict`)));
    expect(new Set(clusters.map(({ pid }) => pid)).size).toBe(1);
    expect((await cli(`up ${flags}`)).stderr).toContain("started with --strict, which this command omits");
  });
});

describe("a config file", () => {
  it("selects its cluster, whatever kubectl's current context is", async () => {
    const { kubeconfig } = await up("--name a --kubeconfig .kube/config --no-page");
    expect(JSON.parse(await succeed("dns query kubernetes --json --config -", "name: a"))).toHaveProperty("answers");
    expect(await succeed("kubeconfig --path --config -", "name: a")).toContain("clusters/a/kubeconfig");

    const stderr = expect.stringContaining("Existing clusters: --name a\n");
    expect(await cli("snapshot list --config -", "nodes: 1")).toMatchObject({ code: 1, stderr });
    expect(await cli("status --config -", "name: b")).toMatchObject({ code: 3, stderr });
    expect(await cli("down --config -", "name: b")).toMatchObject({ code: 0, stderr });
    expect(await cli("down --config -", JSON.stringify({ memory: true, kubeconfig }))).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("mockube-a, points to another cluster"),
    });
  });

  it("reaches a background cluster even if it is larger than an environment variable", async () => {
    const labels = Object.fromEntries(Array.from({ length: 2000 }, (_, i) => [`example.com/l${i}`, "v".repeat(60)]));
    const config = JSON.stringify({ name: "a", page: false, nodePools: [{ name: "p", labels }] });
    const api = await connect((await up("--config -", config)).kubeconfig);
    expect(await requireSuccess(api.request("GET", "/api/v1/nodes"))).toMatchObject({
      items: [{ metadata: { labels } }],
    });
    expect(await cli("up --if-not-running --config -", config)).toMatchObject({ code: 0, stderr: "" });
  });

  it("applies to exec, but only if it is named", async () => {
    fs.writeFileSync(inHome("mockube.yaml"), "name: a\nexportOnExit: out");
    await succeed("exec -- true");
    expect(fs.existsSync(inHome("out"))).toBe(false);
    expect((await cli("exec --config mockube.yaml -- true")).stderr).toContain(
      "ignores these keys of mockube.yaml: name",
    );
    expect(fs.existsSync(inHome("out"))).toBe(true);
  });

  it("applies to a cluster in a thread, with its programs and audit log", () => {
    fs.writeFileSync(inHome("job.mjs"), "export default () => 7;");
    fs.writeFileSync(inHome("c.yaml"), "program: { job: job.mjs }\nkubeconfig: k\nauditLogPath: audit.log");
    const script = `
      require(process.argv[2]).startClusterInThread({ config: "c.yaml" }).then(async (cluster) => {
        const spec = { restartPolicy: "Never", containers: [{ name: "a", image: "job" }] };
        await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "a" }, spec });
        await cluster.wait("pod/a", (pod) => pod.status.containerStatuses?.[0].state.terminated?.exitCode === 7);
        require("child_process").execFileSync(process.argv[3], ["snapshot", "list", "--kubeconfig", "k"]);
        console.log(cluster.kubeconfigFile);
        await cluster.stop();
      });`;
    fs.writeFileSync(inHome("test.cjs"), script);
    const built = ["dist/cluster/index.cjs", "bin/mockube"].map((file) => path.join(buildOnce(), file));
    const output = execFileSync(process.execPath, ["test.cjs", ...built], {
      cwd: home,
      encoding: "utf8",
      stdio: "pipe",
    });
    expect(output.trim()).toBe(inHome("k"));
    expect(readContexts(inHome("k")).contexts).toHaveLength(1);
    expect(fs.readFileSync(inHome("audit.log"), "utf8")).toContain("audit.k8s.io");
  });
});
