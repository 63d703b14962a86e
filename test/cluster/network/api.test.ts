import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";

const ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";
const AS = `--cacert ${ACCOUNT}/ca.crt -H "Authorization: Bearer $(cat ${ACCOUNT}/token)"`;
const HOST = "https://kubernetes.default";
const AGNHOST = "registry.k8s.io/e2e-test-images/agnhost:2.57";
const UNTRUSTED =
  /^curl: \(60\) SSL certificate problem: self-signed certificate in certificate chain\nMore details here/;

const pod = (name: string, image: string, volume?: object) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name },
  spec: {
    containers: [
      { name, image, command: ["sleep", "infinity"], volumeMounts: volume && [{ name: "extra", mountPath: "/extra" }] },
    ],
    volumes: volume && [{ name: "extra", ...volume }],
  },
});
const binding = {
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "ClusterRoleBinding",
  metadata: { name: "viewers" },
  roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "view" },
  subjects: [{ kind: "ServiceAccount", name: "default", namespace: "default" }],
};

/** A token that the API server itself does not accept. */
const FOR_VAULT = { projected: { sources: [{ serviceAccountToken: { path: "token", audience: "vault" } }] } };

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster({ nodes: 1, environment: "kind" });
  await cluster.apply([
    binding,
    pod("netshoot", "nicolaka/netshoot"),
    pod("busybox", "busybox"),
    pod("alpine", "alpine"),
    pod("agnhost", AGNHOST, FOR_VAULT),
  ]);
  for (const name of ["netshoot", "busybox", "alpine", "agnhost"]) await cluster.wait(`pod/${name}`, "ready");
});
afterAll(() => cluster.stop());

const run = (name: string, script: string, at = cluster) => at.exec(`pod/${name}`, ["sh", "-c", script]);

describe("API server access from pods", () => {
  it.each([
    [
      "authenticates with the service account token",
      `curl -s ${AS} ${HOST}.svc/api/v1/namespaces/default/pods/busybox | grep '"name": "busybox"' | head -1`,
      0,
      /"busybox"/,
    ],
    [
      "connects through KUBERNETES_SERVICE_HOST",
      `curl -s --cacert ${ACCOUNT}/ca.crt https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT/livez`,
      0,
      /^ok$/,
    ],
    [
      "is anonymous without a token",
      `curl -s --cacert ${ACCOUNT}/ca.crt ${HOST}/api/v1/pods`,
      0,
      /User \\"system:anonymous\\" cannot list/,
    ],
    ["skips verification with -k", `curl -sk ${HOST}.svc.cluster.local/livez`, 0, /^ok$/],
    ["distrusts the server without --cacert", `curl -sS ${HOST}/livez`, 60, UNTRUSTED],
    [
      "rejects a host name that is not in the certificate",
      `curl -sS --cacert ${ACCOUNT}/ca.crt https://10-96-0-1.default.pod.cluster.local`,
      60,
      /\(60\) SSL: no alt/,
    ],
    [
      "fails with a missing CA file",
      "curl -sS --cacert /nothing https://kubernetes.default",
      77,
      /^curl: \(77\) error adding trust anchors from file: \/nothing\n$/,
    ],
    [
      "gets an error over plain HTTP",
      "curl -s http://kubernetes.default:443",
      0,
      /^Client sent an HTTP request to an HTTPS server.\n$/,
    ],
  ])("curl %s", async (_what, script, code, output) => {
    const result = await run("netshoot", script);
    expect(result.stdout + result.stderr).toMatch(output);
    expect(result.code).toBe(code);
  });

  it.each([
    [
      "sends a token with BusyBox wget",
      "busybox",
      `wget -qO- --header "Authorization: Bearer $(cat ${ACCOUNT}/token)" ${HOST}/api/v1/nodes`,
      1,
      /validation not implemented\n.*403 Forbidden/,
    ],
    [
      "warns that BusyBox wget does not verify certificates",
      "busybox",
      `wget -qO- ${HOST}/livez`,
      0,
      /^okwget: note: TLS certificate validation not implemented\n$/,
    ],
    [
      "silences that warning with --no-check-certificate",
      "busybox",
      `wget -qO- --no-check-certificate ${HOST}/livez`,
      0,
      /^ok$/,
    ],
    [
      "verifies certificates in Alpine's wget",
      "alpine",
      `wget -qO- ${HOST}/livez`,
      1,
      /certificate verify failed.*\nssl_client: SSL_connect\nwget: error getting response: Connection reset by peer\n$/,
    ],
    [
      "honours SSL_CERT_FILE in Alpine's wget",
      "alpine",
      `SSL_CERT_FILE=${ACCOUNT}/ca.crt wget -qO- ${HOST}/livez`,
      0,
      /^ok$/,
    ],
  ])("%s", async (_name, name, script, code, output) => {
    const result = await run(name, script);
    expect(result.stdout + result.stderr).toMatch(output);
    expect(result.code).toBe(code);
  });

  it("serves at the endpoint address, on the API port only", async () => {
    const address = "172.18.0.1";
    const at = (port: number) =>
      run("netshoot", `curl -sS --cacert ${ACCOUNT}/ca.crt https://${address}:${port}/livez`);
    expect(await at(cluster.port)).toMatchObject({ stdout: "ok", code: 0 });
    expect(await at(cluster.port === 6443 ? 6444 : 6443)).toMatchObject({ stdout: "", code: 7 });
  });

  it("supports agnhost test-service-account-issuer-discovery", async () => {
    const check = (audience: string, folder = ACCOUNT) =>
      run(
        "agnhost",
        `/agnhost test-service-account-issuer-discovery --token-path=${folder}/token --audience=${audience}`,
      );
    expect(await check("https://kubernetes.default.svc.cluster.local")).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("OK: Got valid claims from token!"),
    });
    expect(await check("vault", "/extra")).toMatchObject({ code: 0 });
    expect(await check("others")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('oidc: expected audience "others"'),
    });
  });
  it("counts writes per source in agnhost nettest", async () => {
    const script = `/agnhost nettest --port=8099 & until curl -s localhost:8099/read | grep -q endpoints; do :; done
      for body in '{"Source": "tea"}' '{"Source": "tea"}' '{}'; do curl -s -d "$body" localhost:8099/write; done
      curl -s localhost:8099/read; curl -s localhost:8099/quit; wait`;
    const { stdout } = await run("agnhost", script);
    expect(stdout.split("\n").slice(0, 3)).toEqual(Array(3).fill('{"Hostname":"agnhost"}'));
    const { Received, Errors, Log } = JSON.parse(stdout.split("\n").slice(3).join("\n"));
    expect([Received, Errors]).toEqual([{ tea: 2 }, ["agnhost: Got request with no source"]]);
    expect(Log[0]).toContain('endpoints "nettest" not found');
  });
  it("contacts each endpoint of its Service in agnhost nettest", async () => {
    const ip = (await run("agnhost", "hostname -i")).stdout.trim();
    const ports = [
      { name: "closed", port: 8097 },
      { name: "open", port: 8098 },
    ];
    const subsets = [{ addresses: [{ ip }], ports }];
    await cluster.apply({ apiVersion: "v1", kind: "Endpoints", metadata: { name: "peers" }, subsets });
    const script = `/agnhost nettest --port=8098 --service=peers --peers=1 &
      until curl -s localhost:8098/status | grep -q pass; do :; done
      curl -s localhost:8098/read; curl -s localhost:8098/quit; wait`;
    const { Sent, Log } = JSON.parse((await run("agnhost", script)).stdout);
    expect(Object.keys(Sent)).toEqual(["agnhost"]);
    expect(Log.slice(0, 3)).toEqual([
      `Attempting to contact http://${ip}:8097`,
      expect.stringContaining(`Warning: unable to contact the endpoint "http://${ip}:8097": `),
      `Attempting to contact http://${ip}:8098`,
    ]);
  });
  it("polls /healthz in agnhost inclusterclient", async () => {
    const { stdout } = await run("agnhost", "/agnhost inclusterclient --poll-interval=0 2>&1 | head -5");
    expect(stdout.match(/(?<=\] ).*?(?==|$)/gm)).toEqual([
      "started",
      "calling /healthz",
      "authz_header",
      "calling /healthz",
      "authz_header",
    ]);
  });

  it("connects each fork's pods to that fork's API server", async () => {
    const forks = await Promise.all([cluster.fork(), cluster.fork()]);
    try {
      const maps = "/api/v1/namespaces/default/configmaps";
      for (const [i, fork] of forks.entries())
        await fork.apply({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: `fork-${i}` } });
      const names = async (at: Cluster): Promise<readonly string[]> =>
        (await run("netshoot", `curl -s ${AS} ${HOST}${maps}`, at)).stdout.match(/fork-\d/g) ?? [];
      const all = await Promise.all([...forks, cluster].map(names));
      expect(all.map((found) => [...new Set(found)])).toEqual([["fork-0"], ["fork-1"], []]);
    } finally {
      for (const fork of forks) await fork.stop();
    }
  });
});
