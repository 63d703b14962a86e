import { execFile } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import request from "supertest";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ClusterStatus } from "../../../../cli/selection/status.js";
import { readContexts } from "../../../../client/kubeconfig/contexts.js";
import { connect, requireSuccess } from "../../../../client/remote/cluster-api.js";
import { ASSUMED_JOB, ASSUMED_LINE } from "../../../support/assumed-job.js";
import { hasTool } from "../../../support/tools.js";
import { type Ended, run } from "../../mockube.js";
import { packArchive } from "./support.js";

const REAL_KIND_KUBECONFIG = `apiVersion: v1
kind: Config
clusters:
- name: kind-real
  cluster:
    server: https://real.invalid
users:
- name: kind-real
  user:
    token: secret
contexts:
- name: kind-real
  context:
    cluster: kind-real
    user: kind-real
current-context: kind-real
`;

let home: string;
const inHome = (name: string): string => path.join(home, name);
const read = (name: string): string => fs.readFileSync(inHome(name), "utf8");
const mockube = (line: string): Promise<Ended> => run(line.split(" "), { cwd: home, env: { HOME: home } });

/** Resolves only when the command's pipes have closed, so a cluster that kept them open would fail the test. */
const kind = (line: string, env: NodeJS.ProcessEnv = {}, input?: string | Uint8Array): Promise<Ended> =>
  new Promise((resolve) => {
    const options = { cwd: home, env: { PATH: process.env.PATH, HOME: home, ...env } };
    execFile(inHome("bin/kind"), line.split(" "), options, (error, stdout, stderr) =>
      resolve({ code: error ? (error.code ?? null) : 0, stdout, stderr }),
    ).stdin?.end(input);
  });

async function output(command: Promise<Ended>): Promise<string> {
  const { code, stdout, stderr } = await command;
  expect(code, stderr).toBe(0);
  return stdout;
}
const failure = (message: string) => ({ code: 1, stdout: "", stderr: expect.stringContaining(message) });

async function get(kubeconfig: string, url: string): Promise<unknown> {
  const api = await connect([inHome(kubeconfig)]);
  return requireSuccess(api.request("GET", url));
}

async function killClusters(): Promise<void> {
  const clusters: ClusterStatus[] = JSON.parse(await output(mockube("list --json")));
  for (const { pid } of clusters) if (pid) process.kill(pid, "SIGKILL");
}

beforeEach(async () => {
  home = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), "kind-")));
  fs.mkdirSync(inHome(".kube"));
  fs.writeFileSync(inHome(".kube/config"), REAL_KIND_KUBECONFIG);
  expect(await output(mockube("kind-assets bin"))).toBe(`${inHome("bin")}\n`);
});
afterEach(async () => {
  await killClusters();
  fs.rmSync(home, { recursive: true, force: true, maxRetries: 3 });
});

describe.runIf(hasTool("kubectl"))("a success that was assumed", () => {
  const CHECK =
    "kubectl create -f job.json && kubectl wait job/verify --for=condition=Complete && kubectl delete -f job.json";
  const check = () =>
    promisify(execFile)("sh", ["-c", CHECK], { cwd: home, env: { PATH: process.env.PATH, HOME: home } });
  beforeEach(() => fs.writeFileSync(inHome("job.json"), JSON.stringify(ASSUMED_JOB)));

  it("is named by kind delete and by down, which still succeed", async () => {
    await output(kind("create cluster"));
    await check();
    const down = await mockube("down --name kind");
    await output(mockube("up --detach --name kind"));
    await check();
    for (const { code, stderr } of [down, await kind("delete cluster")]) {
      expect([code, stderr]).toEqual([0, expect.stringContaining(ASSUMED_LINE)]);
      expect(stderr).toContain("`failOnAssumption: true` in the file that MOCKUBE_KIND_CONFIG names");
    }
  });

  it("is named by exec, which keeps the command's exit code", async () => {
    const exec = ["exec", "--nodes", "1", "--", "sh", "-c", `${CHECK}; exit 7`];
    const { code, stderr } = await run(exec, { cwd: home, env: { HOME: home } });
    expect([code, stderr]).toEqual([7, expect.stringContaining(ASSUMED_LINE)]);
  });
});

describe.runIf(hasTool("kubectl"))("a Helm test that did not run", () => {
  const RUN = `kubectl wait serviceaccount/default --for=create &&
    kubectl run suite --image=example.com/shop:2 --restart=Never --annotations=helm.sh/hook=test &&
    kubectl wait pod/suite --for='jsonpath={.status.containerStatuses[0].state.terminated.reason}' &&
    kubectl get pod/suite -o 'jsonpath={.status.containerStatuses[0].state.terminated}'`;

  it("succeeds with the flag that its message advises", async () => {
    const exec = (...flags: string[]) =>
      output(run(["exec", "--nodes", "1", ...flags, "--", "sh", "-c", RUN], { cwd: home, env: { HOME: home } }));
    const [, flag = ""] = /containers succeed, use (\S+)/.exec(await exec()) ?? [];
    expect(await exec(flag)).toContain('"exitCode":0');
  });

  it("succeeds with the setting that its message advises in mockube's `kind` command", async () => {
    const runInKind = async (env: NodeJS.ProcessEnv): Promise<string> => {
      await output(kind("create cluster", env));
      const options = { cwd: home, env: { PATH: process.env.PATH, HOME: home } };
      const { stdout } = await promisify(execFile)("sh", ["-c", RUN], options);
      await output(kind("delete cluster"));
      return stdout;
    };
    const [, setting = ""] = /succeed, use `(.+)` in the file that MOCKUBE_KIND_CONFIG/.exec(await runInKind({})) ?? [];
    fs.writeFileSync(inHome("mockube.yaml"), setting);
    expect(await runInKind({ MOCKUBE_KIND_CONFIG: "mockube.yaml" })).toContain('"exitCode":0');
  });
});

describe("mockube's `kind` command", () => {
  it("creates a cluster from both config files, loads an image, and deletes the cluster", async () => {
    fs.writeFileSync(inHome("mockube.yaml"), "kubernetesVersion: 1.34");
    const env = { MOCKUBE_KIND_CONFIG: "mockube.yaml", KIND_CLUSTER_NAME: "e2e" };
    const config =
      "\ufeffkind: Cluster\r\napiVersion: kind.x-k8s.io/v1alpha4\r\nname: x\r\nnodes: [{}, { role: worker }]\r\n";
    expect(await output(kind("create cluster --config - --wait 1m -v=3 --retain=true", env, config))).toBe("");
    expect(await get(".kube/config", "/api/v1/nodes/e2e-control-plane")).toMatchObject({
      metadata: { labels: { "node-role.kubernetes.io/control-plane": "" } },
      status: { conditions: expect.arrayContaining([expect.objectContaining({ type: "Ready", status: "True" })]) },
    });
    const worker = JSON.stringify(await get(".kube/config", "/api/v1/nodes/e2e-worker"));
    expect(worker).toContain('"providerID":"kind://docker/e2e/e2e-worker"');
    expect(worker).not.toMatch(/kubernetes\.io\/(zone|region|instance-type)/);
    expect(await get(".kube/config", "/version")).toMatchObject({ minor: "34" });
    expect(readContexts(inHome(".kube/config")).current).toBe("kind-e2e");
    expect(await output(kind("get clusters"))).toBe("e2e\n");
    expect(await output(kind("get nodes -n=e2e"))).toBe("e2e-control-plane\ne2e-worker\n");
    expect(await output(kind("get kubeconfig", env))).toContain("cluster: kind-e2e\n    user: kind-e2e\n");

    expect(await output(kind("load docker-image shop:dev --nodes e2e-worker", env))).toBe("");
    expect(await output(mockube("image list"))).toMatch(/shop:dev +e2e-worker\n/);

    const archive = await packArchive({ "manifest.json": [{ RepoTags: ["cart:dev"] }] });
    await output(kind("load --name e2e image-archive /dev/stdin", {}, archive));
    expect(await output(mockube("image list"))).toMatch(/cart:dev +2 nodes\n/);

    // Like kind, it reads the node's files, and needs no kubelet.
    await output(mockube("fault add node=e2e-control-plane"));
    expect(await output(kind("export logs out", env))).toBe("out\n");
    const pods = "out/e2e-control-plane/pods";
    const etcd = fs.readdirSync(inHome(pods)).find((name) => name.startsWith("kube-system_etcd-e2e-control-plane_"));
    expect(read(`${pods}/${etcd}/etcd/0.log`)).toMatch(/Z std(out|err) F .*This pod is a placeholder/);

    fs.writeFileSync(inHome("second"), "");
    await output(kind("export kubeconfig", { ...env, KUBECONFIG: "first:second:third" }));
    expect(readContexts(inHome("second")).current).toBe("kind-e2e");

    expect(await output(kind("delete cluster --name e2e"))).toBe("");
    expect(read(".kube/config")).toBe(REAL_KIND_KUBECONFIG);
    expect(read("second")).not.toContain("kind-e2e");
    expect(fs.existsSync(inHome(".mockube/clusters/e2e"))).toBe(false);
  });

  it("lets one of two concurrent creations succeed, and keeps the cluster after kill -9", async () => {
    const results = await Promise.all([kind("create cluster -q"), kind("create cluster -q")]);
    expect(results).toContainEqual({ code: 0, stdout: "", stderr: "" });
    expect(results).toContainEqual(failure('node(s) already exist for a cluster with the name "kind"'));

    await killClusters();
    expect(await kind("load docker-image shop")).toEqual(failure("mockube up --detach --name kind"));
    await output(mockube("up --detach --name kind"));
    expect(await get(".kube/config", "/api/v1/nodes/kind-control-plane")).toMatchObject({ kind: "Node" });

    await killClusters();
    await output(kind("delete clusters --all"));
    expect(read(".kube/config")).toBe(REAL_KIND_KUBECONFIG);
  });

  it("resumes with the translated settings, and deletes the audit log with the cluster", async () => {
    fs.writeFileSync(inHome("policy"), "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{ level: Metadata }]");
    const config = `kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
networking: { disableDefaultCNI: true }
nodes:
  - extraMounts: [{ hostPath: policy, containerPath: /policy }]
    extraPortMappings: [{ containerPort: 30080 }]
kubeadmConfigPatches:
  - "{ kind: ClusterConfiguration, apiServer: { extraArgs: { audit-policy-file: /policy, audit-log-path: ${inHome("log")} } } }"
`;
    expect(await kind("create cluster --config -", {}, config)).toEqual(failure("MOCKUBE_KIND_IGNORE_UNSUPPORTED=1"));
    await output(kind("create cluster --config -", { MOCKUBE_KIND_IGNORE_UNSUPPORTED: "1" }, config));
    await killClusters();
    expect((await mockube("up --detach --name kind")).stderr).toContain("port 30080/TCP of kind-control-plane is open");
    await get(".kube/config", "/api/v1/namespaces/resumed/pods");
    await output(mockube("down --name kind"));

    await output(kind("export logs out"));
    expect(read("out/kind-audit/audit.log")).toContain("/namespaces/resumed/pods");
    await output(kind("delete cluster"));
    expect(["log", ".mockube/clusters/kind"].filter((name) => fs.existsSync(inHome(name)))).toEqual([]);
  });

  it("leaves a cluster of `mockube up` alone, even in the folder of a killed creation", async () => {
    fs.mkdirSync(inHome(".mockube/clusters/mine"), { recursive: true });
    fs.writeFileSync(inHome(".mockube/clusters/mine/created-by-kind"), "");
    await output(mockube("up --detach --name mine"));
    expect(await kind("create cluster --name mine")).toEqual(failure("`mockube up` has already created"));
    expect(await kind("get clusters")).toEqual({ code: 0, stdout: "", stderr: "No kind clusters found.\n" });
    await output(kind("delete cluster --name mine"));
    expect(await output(mockube("list"))).toMatch(/mine +running/);
  });

  it("leaves the real kind and its contexts alone", async () => {
    expect(await kind("create cluster --name real")).toEqual(failure("already uses the name kind-real"));
    expect(fs.existsSync(inHome(".mockube/clusters/real"))).toBe(false);
    await output(kind("create cluster --name real --kubeconfig other"));
    expect(await mockube("image list")).toEqual(failure("no kubeconfig in"));
    await output(kind("delete cluster --name real"));
    expect(read(".kube/config")).toBe(REAL_KIND_KUBECONFIG);

    fs.writeFileSync(inHome("kind"), "the real kind");
    expect(await mockube("kind-assets .")).toEqual(failure("was not created by mockube"));
  });

  it("prints a version that scripts can parse, and names what it does not support", async () => {
    expect(await output(kind("version"))).toMatch(/^kind v\d+\.\d+\.\d+ mockube\S+ \w+\/\w+\n$/);
    expect(await kind("export logs out --name e2e")).toEqual(failure('unknown cluster "e2e"'));
    expect(await kind("build node-image")).toEqual(failure("`kind build` is not supported"));
    expect(await kind("get kubeconfig --internal")).toEqual(failure("--internal is not supported"));
  });
});

it("refuses anonymous clients under a patch with AlwaysAllow, even one that asks to admit them", async () => {
  const extraArgs = { "authorization-mode": "Node,AlwaysAllow", "anonymous-auth": "true" };
  const kubeadmConfigPatches = [JSON.stringify({ kind: "ClusterConfiguration", apiServer: { extraArgs } })];
  const config = { apiVersion: "kind.x-k8s.io/v1alpha4", kind: "Cluster", kubeadmConfigPatches };
  const created = await kind("create cluster --wait 1m --config -", {}, JSON.stringify(config));
  expect(created).toMatchObject({ code: 0, stderr: expect.stringContaining("turns anonymous access off") });
  const { url } = JSON.parse(await output(mockube("status --name kind --json")));
  await request(url).get("/api/v1/secrets").disableTLSCerts().expect(401);
  expect(await get(".kube/config", "/api/v1/secrets")).toHaveProperty("items");
  await output(kind("delete cluster"));
});
