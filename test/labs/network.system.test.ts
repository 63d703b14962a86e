/** What a learner's terminal reaches, and the programs that its kubectl starts. */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { type Cluster, startCluster } from "../../cluster/index.js";
import { readLab } from "../../labs/definition/format.js";
import { clusterOptionsOf, LEARNER_LIMITS } from "../../labs/engine/cluster.js";
import { createLaptops, type Laptops } from "../../labs/laptop/laptops.js";
import type { OpenSandbox } from "../../labs/sandbox/types.js";
import { writeLabFiles } from "./course/own-labs.js";
import { describeSandboxed, SANDBOX } from "./laptop/sandbox.js";

const manifests = (owner: string): string =>
  [
    `apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec:
  nodeName: node-1
  containers: [{name: web, image: busybox, command: [sh, -c, "echo ${owner} >/tmp/index.html; httpd -f -h /tmp"]}]`,
    `apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: NodePort, clusterIP: 10.96.0.80, selector: {app: web}, ports: [{port: 80, nodePort: 30080}]}`,
    `apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec:
  rules:
  - host: shop.test
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}`,
    `apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
spec: {gatewayClassName: mockube, listeners: [{name: http, port: 80, protocol: HTTP}]}`,
    `apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web}
spec: {parentRefs: [{name: web}], rules: [{backendRefs: [{name: web, port: 80}]}]}`,
  ].join("\n---\n");

describeSandboxed("a learner's terminal", () => {
  const clusters: Record<string, Cluster> = {};
  const run: Record<string, (script: string) => Promise<string>> = {};
  let folder: string;
  let laptops: Laptops;

  beforeAll(async () => {
    folder = mkdtempSync(path.join(os.tmpdir(), "network-"));
    const definition = { sandbox: true, nodeNetwork: true, gatewayApi: true, steps: [{}] };
    const lab = await readLab(writeLabFiles(path.join(folder, "lab"), definition));
    laptops = createLaptops(path.join(folder, "homes"), SANDBOX as OpenSandbox);
    function open(id: string, cluster: Cluster, nodeNetwork: boolean): void {
      const owner = { learner: { id, name: id }, cluster, language: () => "en", resetStep: async () => {} };
      const { home } = laptops.open({ ...owner, lab: { ...lab, nodeNetwork } });
      run[id] = async (script) => (await home.runAsLearner(`set +e; exec 2>&1; ${script}`)).stdout;
    }
    for (const id of ["ana", "ben"]) {
      clusters[id] = await startCluster({ ...clusterOptionsOf(lab), ...LEARNER_LIMITS });
      await clusters[id].apply(manifests(id));
      await clusters[id].wait("pod/web", "ready");
      open(id, clusters[id], true);
      await run[id]("until curl -s 10.96.0.80; do sleep 0.1; done");
    }
    open("outsider", clusters.ana, false);
  });
  afterAll(async () => {
    await Promise.all(Object.keys(run).map((id) => laptops.close({ id, name: id })));
    await Promise.all(Object.values(clusters).map((cluster) => cluster.stop()));
    rmSync(folder, { recursive: true, force: true });
  });

  it.each([
    "$(kubectl get pod web -o jsonpath={.status.podIP})",
    "$(dig +short @10.96.0.10 web.default.svc.cluster.local)",
    "localhost:30080",
    "$(hostname):30080",
    "$(hostname -i):30080",
    "node-2:30080",
    "-H 'Host: shop.test' localhost",
    "-k -H 'Host: shop.test' https://node-1",
    "$(kubectl get gateway web -o 'jsonpath={.status.addresses[0].value}')",
  ])("reaches its own cluster from a node's network: curl %s", async (target) => {
    for (const id of ["ana", "ben"]) expect(await run[id](`curl -sS ${target}`)).toBe(`${id}\n`);
  });
  it("resolves no Service name on a node, and says so", async () => {
    expect(await run.ana("curl -sS web.default.svc.cluster.local")).toMatch(/knows no Service names.*not resolve/s);
  });
  it("reaches neither the host nor another learner", async () => {
    const onConnection = vi.fn();
    const server = createServer(onConnection).listen(0, "127.0.0.1");
    onTestFinished(() => void server.close());
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    const ben = (await run.ben("nc -lk 7000 >/dev/null 2>&1 & hostname -i")).trim();
    await expect.poll(() => run.ben(`nc -z ${ben} 7000; echo $?`)).toMatch(/^0$/m);

    const probes = `for host in localhost node-0 ${ben}; do for port in ${port} ${clusters.ben.port} 7000; do
      nc -z $host $port; echo -n $?; done; done`;
    expect(await run.ana(probes)).toBe("1".repeat(9));
    const throughIngress = `kubectl create service externalname out --external-name=localhost --tcp=${port}
      kubectl create ingress out --rule='out.test/*=out:${port}'; curl -si -H 'Host: out.test' localhost`;
    expect(await run.ana(throughIngress)).toMatch(/HTTP\/1.1 50[23]/);
    expect(onConnection).not.toHaveBeenCalled();
    expect(clusters.ana.ingress).toBeUndefined();
  });
  it.each(["curl -s 10.96.0.80", "wget -q web", "nc -z localhost 30080"])(
    "fails without the node's network, and names port-forward: %s",
    async (line) => expect(await run.outsider(`${line} || echo failed`)).toMatch(/kubectl port-forward.*failed\n$/s),
  );

  it("gets kubectl's own diff", async () => {
    await run.ana(`for name in a b; do echo ---
      kubectl create secret generic $name --from-literal=key=old --dry-run=client -o yaml
      done >two.yaml; kubectl apply -f two.yaml`);
    expect(await run.ana("kubectl -n default diff -f two.yaml; echo $?")).toBe("0\n");
    const change = `sed s/${btoa("old")}/${btoa("new")}/ two.yaml`;
    const changed = await run.ana(`${change} | kubectl -f=- diff; echo $?`);
    expect(changed).toMatch(/^diff -u -N \S+\/LIVE-\d+\/v1.Secret.default.a .*\n\+ {2}key: '\*{3} \(after\)'.*\n1\n$/s);
    expect(changed).not.toContain(`key: ${btoa("new")}`);
    const withProgram = (program: string) =>
      run.ana(`${change} | KUBECTL_EXTERNAL_DIFF='${program}' kubectl diff -f -; echo $?`);
    expect(await withProgram("diff -q")).toMatch(/^(Files .* differ\n){2}1\n$/);
    expect(await withProgram("nosuch")).toMatch(/nosuch: No such file.*\n2\n$/);
    expect(await run.ana("kubectl diff -f /etc/passwd 2>/dev/null; echo $?; ls .kube/tmp")).toBe("2\n");
  });
  it("runs diff and an editor although the current context is broken", async () => {
    const output = await run.ben(`kubectl create configmap cup --from-literal=size=small >/dev/null
      echo 'current-context: gone' >broken; export KUBECONFIG=broken
      k="kubectl --kubeconfig $HOME/.kube/config"
      $k get configmap cup -o yaml | $k diff -f -; echo $?
      KUBE_EDITOR='sed -i s/small/large/' $k edit configmap cup`);
    expect(output).toBe("0\nconfigmap/cup edited\n");
  });
  it("runs an editor command that has quotes", async () => {
    const output = await run.ben(`kubectl create configmap tea --from-literal=kind=green
      KUBE_EDITOR="sed -i 's/: green/: black/'" kubectl -n default edit configmap tea`);
    expect(output).toContain("configmap/tea edited");
  });
});
