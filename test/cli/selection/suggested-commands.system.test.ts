/** Pastes commands into a shell whose kubectl does not use the cluster that they are about. */
import { execFile } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { kubeconfigParameter } from "../../../cli/selection/suggested-commands.js";
import type { ClusterApi } from "../../../client/remote/cluster-api.js";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { deployment, pod, statefulSet } from "../../diagnosis/support.js";
import { hasTool } from "../../support/tools.js";
import { buildOnce } from "../mockube.js";

describe.skipIf(!hasTool("kubectl"))("suggested commands", () => {
  let home: string;
  let cluster: Cluster;
  beforeAll(async () => {
    home = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), "it's advised ")));
    fs.writeFileSync(path.join(home, "own"), "{ apiVersion: v1, kind: Config, current-context: none }");
    const kubeconfig = path.join(home, "demo");
    cluster = await startCluster({ kubeconfig, environment: "kind", dnsPort: false, clock: "manual" });
  });
  afterAll(async () => {
    await cluster.stop();
    fs.rmSync(home, { recursive: true, force: true });
  });

  async function paste(line = ""): Promise<string> {
    const PATH = `${buildOnce()}${path.delimiter}${process.env.PATH}`;
    const env = { ...process.env, PATH, HOME: home, KUBECONFIG: path.join(home, "own"), MOCKUBE_LANGUAGE: "en" };
    const { stdout } = await promisify(execFile)("sh", ["-c", line], { cwd: home, env });
    return stdout;
  }

  it("lower Pod Security in the cluster of the report, and name none that kubectl uses anyway", async () => {
    const labels = { "pod-security.kubernetes.io/enforce": "baseline" };
    await cluster.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: "agent", labels } });
    await cluster.apply(deployment({}, { hostNetwork: true }), { namespace: "agent" });
    await cluster.settle();
    expect(await paste("KUBECONFIG=demo mockube why deployment/shop -n agent")).toContain(" kubectl label ");
    const { causes } = JSON.parse(await paste("mockube why deployment/shop -n agent --kubeconfig demo -o json"));
    await paste(/`(kubectl [^`]+)`/.exec(causes[0].fix)?.[1]);
    expect(Object.values((await cluster.get("namespace/agent")).metadata.labels ?? {})).toContain("privileged");
  });

  it("name a kubeconfig that was set for one command, if the user has another cluster", async () => {
    const user = "HOME=$PWD/user MOCKUBE_OWN_CLUSTER= KUBECONFIG=demo";
    await paste("mkdir -p user/.kube; echo 'server: https://work.example' >user/.kube/config");
    expect(await paste(`${user} mockube user add kim`)).toMatch(/kubectl --kubeconfig \S.* create rolebinding/);
  });

  it("are not taken from a cluster that cannot name a kubeconfig", async () => {
    const serving = (...paths: string[]) =>
      ({ request: async (_: string, path: string) => ({ code: paths.includes(path) ? 200 : 404 }) }) as ClusterApi;
    await expect(kubeconfigParameter(serving("/mockube/clock"), ["/demo"])).rejects.toThrow("an older mockube");
    expect(await kubeconfigParameter(serving(), ["/demo"])).toBe("/demo");
  });

  it("leave a container's output alone", async () => {
    const line = "try `kubectl delete pod x` or mockube node add";
    await cluster.apply(pod("loud", { image: "busybox", command: ["sh", "-c", `echo '${line}'; exit 1`] }));
    await cluster.time?.advance(5000);
    expect(await paste("mockube why pod/loud --kubeconfig demo")).toContain(`${line}\n`);
  });

  it("grant a role", async () => {
    await paste(/To grant some: (.*)/.exec(await paste("mockube user add jane --kubeconfig demo"))?.[1]);
    expect(await cluster.get("rolebinding/jane")).toMatchObject({ roleRef: { name: "edit" } });
  });

  it("follow a recipe", async () => {
    await cluster.apply(statefulSet());
    await cluster.wait("statefulset/shop", "ready");
    await paste(/^ *for pv in .*?^ *done$/ms.exec(await paste("mockube help protect-volumes --kubeconfig demo"))?.[0]);
    expect(await cluster.list("pv")).toMatchObject([{ spec: { persistentVolumeReclaimPolicy: "Retain" } }]);
  });

  it("name the kubeconfig of `mockube exec`, which the user's shell does not have", async () => {
    const script = "kubectl create cronjob c --image=busybox --schedule=@yearly && mockube why cronjob/c";
    expect(await paste(`mockube exec -- sh -c '${script}'`)).toMatch(/kubectl --kubeconfig \S.* create job /);
  });
});
