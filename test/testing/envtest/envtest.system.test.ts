import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { generateCertificates } from "../../../server/auth/ca.js";
import { buildOnce, run } from "../../cli/mockube.js";
import { freePort, hasIpv6 } from "../../support/ports.js";
import { waitFor } from "../../support/wait-for.js";
import { request, type Suite, startSuite } from "./player.js";

let dir: string;
let assets: string;
let certificates: string;

beforeAll(async () => {
  dir = mkdtempSync(path.join(os.tmpdir(), "mockube envtest-"));
  assets = path.join(dir, "bin");
  execFileSync(path.join(buildOnce(), "mockube"), ["envtest-assets", assets]);
  certificates = path.join(dir, "certificates");
  mkdirSync(certificates);
  const { ca, server } = await generateCertificates(["localhost"], ["127.0.0.1"], Date.now());
  const files = {
    "apiserver.crt": server.cert,
    "apiserver.key": server.key,
    "client-cert-auth-ca.crt": ca.cert,
    "sa-signer.crt": ca.cert,
    "sa-signer.key": ca.key,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(certificates, name), text);
  writeFileSync(path.join(dir, "tokens"), 'secret,admin,1,"system:masters"\n');
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

/** Starts a suite with the test's folder as TMPDIR and an admin token. */
const suite = (flags: readonly string[] = [], env: NodeJS.ProcessEnv = {}): Promise<Suite> =>
  startSuite(assets, certificates, [`--token-auth-file=${dir}/tokens`, ...flags], { TMPDIR: dir, ...env });

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

describe("mockube envtest-assets", () => {
  it("prints the folder, and is idempotent", async () => {
    const { stdout, code } = await run(["envtest-assets", "some where"], { cwd: dir });
    expect([code, stdout]).toEqual([0, `${path.join(dir, "some where")}\n`]);
    expect(readdirSync(path.join(dir, "some where"))).toEqual(["etcd", "kube-apiserver", "kubectl"]);
    expect((await run(["envtest-assets", "some where"], { cwd: dir })).code).toBe(0);
  });
  it("delays reads but not writes with --latency", async () => {
    const slow = path.join(dir, "slow");
    expect((await run(["envtest-assets", slow, "--latency", "5"])).stderr).toContain("such as 5ms");
    await run(["envtest-assets", slow, "--latency", "5ms"]);
    const running = await startSuite(slow, certificates, [`--token-auth-file=${dir}/tokens`], { TMPDIR: dir });
    const hits = async (): Promise<number> => (await running.request("GET", "/mockube/faults")).body.faults[0].hits;
    const before = await hits();
    expect((await running.request("GET", CONFIG_MAPS)).code).toBe(200);
    expect((await running.request("POST", CONFIG_MAPS, { metadata: { name: "slow" } })).code).toBe(201);
    expect(await hits()).toBe(before + 1);
    await running.stop();
  });
  it("serves the faults that hold a write and lag a watch", async () => {
    const running = await suite();
    expect((await running.request("POST", "/mockube/faults?lag=2s")).code).toBe(200);
    const { id } = (await running.request("POST", "/mockube/faults?hold=true")).body;
    const response = running.request("POST", CONFIG_MAPS, { metadata: { name: "held" } });
    expect((await running.request("POST", `/mockube/faults/wait?id=${id}&within=1m`)).body).toEqual({ hits: 1 });
    expect((await running.request("GET", `${CONFIG_MAPS}/held`)).code).toBe(200);
    await running.request("DELETE", `/mockube/faults?id=${id}`);
    expect((await response).code).toBe(201);
    await running.stop();
  });
  it("rejects a path that is not a folder", async () => {
    writeFileSync(path.join(dir, "file"), "");
    expect((await run(["envtest-assets", "file"], { cwd: dir })).stderr).toMatch(/file is not a folder/);
  });
  it("does not overwrite real binaries", async () => {
    const kubectl = path.join(dir, "downloaded/kubectl");
    mkdirSync(path.dirname(kubectl));
    writeFileSync(kubectl, "real");
    const { code, stderr } = await run(["envtest-assets", "downloaded"], { cwd: dir });
    expect([code, stderr]).toEqual([
      1,
      `mockube: ${kubectl} already exists and was not created by mockube: choose another folder, or delete it first\n`,
    ]);
    expect([readdirSync(path.dirname(kubectl)), readFileSync(kubectl, "utf8")]).toEqual([["kubectl"], "real"]);
  });
  it.each([
    ["kube-apiserver", /^ {6}--secure-port/m],
    ["etcd", /^ +--data-dir/m],
  ])("writes a %s whose --help exits with 0", (name, shown) => {
    const help = execFileSync(path.join(assets, name), ["--help"], { encoding: "utf8" });
    expect(help).toMatch(shown);
    // envtest passes this flag if the help lists it
    expect(help).not.toMatch(/^\s*--insecure-port/m);
  });
  it("writes an etcd and a kube-apiserver that print upstream versions", () => {
    const versions = ["etcd", "kube-apiserver"].map((name) =>
      execFileSync(path.join(assets, name), ["--version"], { encoding: "utf8" }),
    );
    expect(versions).toEqual(["etcd Version: 3.6.5\n", "Kubernetes v1.36.3\n"]);
  });
  it("writes scripts that explain the fix when mockube has moved", () => {
    const moved = path.join(dir, "moved");
    const text = execFileSync("sed", ["s#^main=.*#main=/gone/main.js#", path.join(assets, "etcd")], {
      encoding: "utf8",
    });
    writeFileSync(moved, text, { mode: 0o755 });
    expect(() => execFileSync(moved, [], { env: { PATH: "/usr/bin:/bin" }, stdio: "pipe" })).toThrow(
      /mockube is no longer at .*run `mockube envtest-assets ".+"`/,
    );
  });
  it("writes a kubectl that runs the first real kubectl on the PATH", async () => {
    const places = ["other", "real"].map((name) => path.join(dir, name));
    await run(["envtest-assets", places[0]], { env: { PATH: process.env.PATH } });
    mkdirSync(places[1]);
    writeFileSync(path.join(places[1], "kubectl"), '#!/bin/sh\necho "real $*"\n', { mode: 0o755 });
    const PATH = `${assets}:${places.join(":")}:${process.env.PATH}`;
    await run(["envtest-assets", path.join(dir, "third")], { env: { PATH } });
    expect(execFileSync(path.join(dir, "third/kubectl"), ["get", "a b"], { encoding: "utf8" })).toBe("real get a b\n");
  });
});

describe("a control plane for envtest", () => {
  it("starts with envtest's flags, serves requests, and exits with 0", async () => {
    const there = await suite();
    expect((await there.request("GET", "/api/v1/namespaces/default/services/kubernetes")).body.spec.clusterIP).toBe(
      "10.0.0.1",
    );
    // pods need no ServiceAccount, and no controller creates one
    const pod = { metadata: { name: "web" }, spec: { containers: [{ name: "web", image: "web" }] } };
    expect((await there.request("POST", "/api/v1/namespaces/default/pods", pod)).code).toBe(201);
    expect((await there.request("GET", "/api/v1/nodes")).body.items).toEqual([]);
    expect(await there.stop()).toEqual([0, 0]);
    expect([there.stderr(), there.pids.filter(isAlive)]).toEqual(["", []]);
  });
  it("runs kube-apiserver's own loops", async () => {
    const running = await suite();
    const configMap = "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication";
    const { data } = (await running.request("GET", configMap)).body;
    expect((await running.request("DELETE", configMap)).code).toBe(200);
    await waitFor(async () => expect((await running.request("GET", configMap)).body.data).toEqual(data));
    await running.stop();
  });
  it("serves the --kubernetes-version of its assets", async () => {
    const older = path.join(dir, "older");
    expect((await run(["envtest-assets", older, "--kubernetes-version", "1.32"])).stderr).toContain(
      "supported versions: 1.33, 1.34, 1.35, 1.36",
    );
    await run(["envtest-assets", older, "--kubernetes-version", "1.33"]);
    const there = await startSuite(older, certificates, [`--token-auth-file=${dir}/tokens`], { TMPDIR: dir });
    expect((await there.request("GET", "/version")).body.minor).toBe("33");
    expect(await there.stop()).toEqual([0, 0]);
  });
  it("starts 1.38 with its own flags and admission plugins", async () => {
    const newer = path.join(dir, "1.38.0-linux-amd64");
    expect((await run(["envtest-assets", newer, "--kubernetes-version", "1.38"])).stderr).not.toContain("named after");
    const flags = [
      "--enable-endpoint-load-metrics=false",
      "--disable-admission-plugins=AuthorizationConditionsEnforcer",
    ];
    const there = await startSuite(newer, certificates, [`--token-auth-file=${dir}/tokens`, ...flags], { TMPDIR: dir });
    expect((await there.request("GET", "/version")).body.gitVersion).toBe("v1.38.0");
    expect(await there.stop()).toEqual([0, 0]);
  });
  it.each([
    ["1.37.0-linux-amd64", "1.37, but its API server is 1.36: pass --kubernetes-version 1.37"],
    ["envtest-1.31", "1.31, but its API server is 1.36: --kubernetes-version accepts 1.33 to"],
    ["1.36.0-linux-amd64", undefined],
    ["1.37/build-21.33", undefined],
  ])("compares the folder name %s with its version", async (name, warning) => {
    const folder = path.join(dir, name);
    const { stdout, stderr } = await run(["envtest-assets", folder]);
    expect(stdout.trim()).toBe(folder);
    expect(/named after Kubernetes (.*)/.exec(stderr)?.[1]).toEqual(warning && expect.stringContaining(warning));
  });
  it("keeps its objects after a restart with the same data directory", async () => {
    const env = { DATA_DIR: path.join(dir, "data") };
    const first = await suite([], env);
    await first.request("POST", CONFIG_MAPS, { metadata: { name: "kept" } });
    await first.stop();
    const second = await suite([], env);
    expect((await second.request("GET", `${CONFIG_MAPS}/kept`)).code).toBe(200);
    await second.stop();
  });
  it("signs tokens and writes an audit log as configured by flags", async () => {
    const policy = path.join(dir, "policy.yaml");
    writeFileSync(
      policy,
      "apiVersion: audit.k8s.io/v1\nkind: Policy\nomitStages: [RequestReceived]\nrules: [{level: Metadata, users: [admin]}]\n",
    );
    const there = await suite([`--audit-log-path=${dir}/audit.log`, `--audit-policy-file=${policy}`]);
    await there.request("GET", `${CONFIG_MAPS}/none`);
    await there.request("POST", "/api/v1/namespaces/default/serviceaccounts", { metadata: { name: "robot" } });
    const { body } = await there.request("POST", "/api/v1/namespaces/default/serviceaccounts/robot/token", {
      spec: {},
    });
    expect(JSON.parse(Buffer.from(body.status.token.split(".")[1], "base64url").toString()).iss).toBe(`${there.url}/`);
    await there.stop();
    const events = readFileSync(path.join(dir, "audit.log"), "utf8")
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    expect(events.map(({ verb, user }) => `${user.username} ${verb}`)).toEqual([
      "admin get",
      "admin create",
      "admin create",
    ]);
  });
  it("starts the controllers listed in MOCKUBE_CONTROLLERS", async () => {
    const there = await suite([], { MOCKUBE_CONTROLLERS: "gc, namespace" });
    await there.request("POST", "/api/v1/namespaces", { metadata: { name: "going" } });
    await there.request("DELETE", "/api/v1/namespaces/going");
    await expect.poll(async () => (await there.request("GET", "/api/v1/namespaces/going")).code).toBe(404);
    // these controllers need no nodes
    expect((await there.request("GET", "/api/v1/nodes")).body.items).toEqual([]);
    await there.stop();
  });
  it("runs pods with MOCKUBE_CONTROLLERS=all", async () => {
    const there = await suite([], { MOCKUBE_CONTROLLERS: "all" });
    const pod = { metadata: { name: "web" }, spec: { containers: [{ name: "web", image: "nginx" }] } };
    await there.request("POST", "/api/v1/namespaces/default/pods", pod);
    await expect
      .poll(async () => (await there.request("GET", "/api/v1/namespaces/default/pods/web")).body.status.phase)
      .toBe("Running");
    await there.stop();
  });
  it.each([
    ["an unknown flag", ["--insecure-port=0"], /^Error: unknown flag: --insecure-port\n$/],
    [
      "an unknown admission plugin",
      ["--disable-admission-plugins=Webhooks"],
      /"command failed" err="disable-admission-plugins plugin \\"Webhooks\\" is unknown"\n$/,
    ],
    [
      "an invalid service CIDR",
      ["--service-cluster-ip-range=here"],
      /err="service-cluster-ip-range\[0\] is not a valid cidr"\n$/,
    ],
  ])("rejects %s with kube-apiserver's message", async (_name, flags, expected) => {
    const there = (await suite(flags)) as unknown as { failed: string; code: number; stderr(): string; stop(): void };
    expect([there.failed, there.code]).toEqual(["kube-apiserver", 1]);
    expect(there.stderr()).toMatch(expected);
    there.stop();
  });
  it("cleans up its processes and envtest's folders when the suite is killed", async () => {
    const env = { DATA_DIR: path.join(dir, "own") };
    const killed = await Promise.all([suite(), suite(), suite([], env)]);
    for (const { pid } of killed) process.kill(pid, "SIGKILL");
    await expect.poll(() => killed.flatMap(({ pids }) => pids).filter(isAlive)).toEqual([]);
    expect(killed.flatMap(({ folders }) => folders).filter(existsSync)).toEqual([]);
    // envtest did not make this one
    expect(existsSync(env.DATA_DIR)).toBe(true);
  });
  it.each([
    ["etcd", 0],
    ["kube-apiserver", 1],
  ])("cleans up when %s is killed together with the suite", async (_name, which) => {
    const there = await suite();
    process.kill(there.pids[which], "SIGKILL");
    process.kill(there.pid, "SIGKILL");
    await expect.poll(() => there.pids.filter(isAlive)).toEqual([]);
    expect(there.folders.filter(existsSync)).toEqual([]);
  });
});

describe("the envtest launcher", () => {
  it("waits for an etcd that starts later, as kube-api-test needs", async () => {
    const [store, port] = [`http://127.0.0.1:${await freePort()}`, await freePort()];
    const flags = [`--etcd-servers=${store}`, "--bind-address=127.0.0.1", `--secure-port=${port}`];
    const server = spawn(path.join(assets, "kube-apiserver"), [...flags, `--cert-dir=${certificates}`]);
    const programs = [server];
    try {
      expect(String(await once(server.stderr, "data"))).toContain(`waiting for etcd at ${store}`);
      programs.push(spawn(path.join(assets, "etcd"), [`--listen-client-urls=${store}`, `--data-dir=${dir}/late`]));
      await expect.poll(async () => (await request(`https://127.0.0.1:${port}/api`, "GET")).code).toBe(401);
      if (hasIpv6) expect((await fetch(`http://[::1]:${new URL(store).port}/health`)).status).toBe(200);
    } finally {
      for (const program of programs) if (program.kill()) await once(program, "exit");
    }
  });
  it.each([
    [true, 200],
    [false, 401],
  ])("with --anonymous-auth=%s, answers an anonymous request for the version with %d", async (anonymous, code) => {
    const [store, port] = [`http://127.0.0.1:${await freePort()}`, await freePort()];
    const flags = [`--etcd-servers=${store}`, `--secure-port=${port}`, `--cert-dir=${certificates}`];
    const programs = [
      spawn(path.join(assets, "etcd"), [`--listen-client-urls=${store}`, `--data-dir=${dir}/anonymous-${anonymous}`]),
      spawn(path.join(assets, "kube-apiserver"), [
        ...flags,
        "--authorization-mode=RBAC",
        `--anonymous-auth=${anonymous}`,
      ]),
    ];
    onTestFinished(async () => {
      for (const program of programs.toReversed()) if (program.kill()) await once(program, "exit");
    });
    await expect
      .poll(async () => (await request(`https://127.0.0.1:${port}/version`, "GET", undefined, {})).code)
      .toBe(code);
  });
  it("applies the node port range, and warns about ignored flags on stderr and in the first response", async () => {
    const running = await suite([
      "--service-node-port-range=8000-8000",
      "--feature-gates=WatchList=true,MaxUnavailableStatefulSet=true,CrossNamespaceVolumeDataSource=true",
      "--service-cluster-ip-range=10.0.0.0/24,fd00::/108",
    ]);
    const create = (name: string, nodePort?: number) =>
      running.request("POST", "/api/v1/namespaces/default/services", {
        metadata: { name },
        spec: { type: "NodePort", ports: [{ port: 80, nodePort }] },
      });
    const [first, second] = [await create("first"), await create("second", 30000)];
    await running.stop();
    expect(first.body.spec.ports[0].nodePort).toBe(8000);
    expect(second.body.message).toContain("The range of valid ports is 8000-8000");
    const warnings = [
      "mockube ignores --service-cluster-ip-range=fd00::/108: dual-stack is not supported",
      "mockube ignores --feature-gates=CrossNamespaceVolumeDataSource=true",
    ];
    expect([first.warning, second.warning]).toEqual([warnings.map((text) => `299 - "${text}"`).join(", "), undefined]);
    expect(running.stderr().match(/mockube ignores[^"]*/g)).toEqual(warnings);
  });
});
