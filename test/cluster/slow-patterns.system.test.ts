import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../cluster/index.js";
import { gateway, manifest, route, service, to } from "../controllers/gateway/objects.js";

const LIMIT = "the pattern takes too long on this text";
const NEAR_MATCH = `${"a".repeat(50)}.png`;
const SITE = String.raw`server {
  location ~ ^/(?!x)(\w)\1$ { return 200 twice; }
  location ~ ^/([\w-]+/?)+$ { return 200 page; }
  location / { return 200 other; }
}`;
const COREFILE = `.:53 {
  errors
  rewrite name regex ^(a+)+$ example.org
  template ANY ANY example {
    rcode NXDOMAIN
  }
  kubernetes cluster.local
}`;
/** Go's matcher needs thousands of steps for each character of this. */
const WIDE_PATH = `/.*${"[a-z]{1000}".repeat(12)}b`;

const pod = (name: string, container: object, volumes?: object[]) => ({
  ...manifest("Pod", name, { containers: [{ name, ...container }], volumes }, "v1"),
  metadata: { name, labels: { app: name } },
});
const configMap = (metadata: object, data: object) => ({ apiVersion: "v1", kind: "ConfigMap", metadata, data });

let cluster: Cluster;
const dnsLog: string[] = [];
const bash = (script: string, text = NEAR_MATCH) => cluster.exec("pod/tools", ["bash", "-c", script, "bash", text]);

beforeAll(async () => {
  cluster = await startCluster({
    nodes: 1,
    clock: "manual",
    environment: "kind",
    gatewayApi: true,
    publishIngress: { port: 0 },
    dns: { print: (_, line) => dnsLog.push(line) },
  });
  const backend = { service: { name: "web", port: { number: 80 } } };
  const paths = [{ path: WIDE_PATH, pathType: "ImplementationSpecific", backend }];
  const ingress = manifest(
    "Ingress",
    "shop",
    { ingressClassName: "nginx", rules: [{ http: { paths } }] },
    "networking.k8s.io/v1",
  );
  ingress.metadata.annotations = { "nginx.ingress.kubernetes.io/use-regex": "true" };
  await cluster.apply([
    configMap({ name: "site" }, { "a.conf": SITE }),
    configMap({ namespace: "kube-system", name: "coredns" }, { Corefile: COREFILE }),
    pod("web", { image: "nginx", volumeMounts: [{ name: "site", mountPath: "/etc/nginx/conf.d" }] }, [
      { name: "site", configMap: { name: "site" } },
    ]),
    service("web", 80),
    pod("tools", { image: "nicolaka/netshoot", command: ["sleep", "infinity"] }),
    pod("cache", { image: "redis" }),
    gateway("front"),
    route("shop", [to("web", { matches: [{ path: { type: "RegularExpression", value: WIDE_PATH } }] })]),
    ingress,
  ]);
  await cluster.time.advance(60_000);
});
afterAll(() => cluster?.stop());

describe("a slow pattern", () => {
  it("fails one request to nginx, which logs the reason", async () => {
    expect((await cluster.fetch(`http://web/${NEAR_MATCH}`)).status).toBe(500);
    expect(await cluster.logs("pod/web")).toMatch(new RegExp(`\\[error\\].*${LIMIT}`));
    const bodies = ["aa", "xx", "a.png"].map(async (path) => (await cluster.fetch(`http://web/${path}`)).text());
    expect(await Promise.all(bodies)).toEqual(["twice", "page", "other"]);
  });

  it("fails a request to a Gateway or an Ingress, instead of skipping the rule", async () => {
    const path = "a".repeat(12_000);
    const responses = [
      await cluster.fetch(`http://shop.example/${path}`),
      await fetch(`http://127.0.0.1:${cluster.ingress?.port}/${path}`),
    ];
    for (const response of responses)
      expect([response.status, await response.text()]).toEqual([500, expect.stringContaining("takes too long")]);
  });

  it("lets other work run between concurrent requests to a Gateway", async () => {
    let timerCount = 0;
    const timer = setInterval(() => timerCount++);
    const requests = [1, 2, 3].map(() =>
      cluster.fetch(`http://shop.example/${"a".repeat(12_000)}`).then(() => timerCount),
    );
    const counts = await Promise.all(requests).finally(() => clearInterval(timer));
    expect(new Set(counts).size).toBeGreaterThan(1);
  });

  it("fails one DNS query", async () => {
    expect((await bash("dig $1; dig web.default.svc.cluster.local")).stdout).toMatch(/SERVFAIL.*NOERROR/s);
    expect(dnsLog.join("\n")).toContain(`plugin/rewrite: ${LIMIT}`);
  });

  it.each([
    [String.raw`echo $1 | grep -E '^(a*)*\1$'`, 2],
    [String.raw`echo $1 | sed -E 's/^(a*)*\1$/x/'`, 1],
    [`echo $1 | awk '{ split($0, parts, /a|a.*b/) }'`, 1],
    [`echo $1 | jq -R 'test("^(a+)+$")?'`, 5],
    [`shopt -s extglob; echo \${1//+(a)b/x}`, 1],
  ])("fails the command %s", async (script, code) => {
    expect(await bash(script, `${"a".repeat(50_000)}!`)).toMatchObject({
      code,
      stdout: "",
      stderr: expect.stringContaining(LIMIT),
    });
  });

  it("fails one command of Redis", async () => {
    const script = 'for i in 1 2 3 4; do redis-cli set $0$i 1; done; redis-cli keys "$1"; redis-cli ping';
    const { stdout } = await cluster.exec("pod/cache", [
      "sh",
      "-c",
      script,
      "a".repeat(50_000),
      `*${"?".repeat(25_000)}b*`,
    ]);
    expect(stdout).toMatch(new RegExp(`ERR ${LIMIT}.*PONG`, "s"));
  });

  it.each([
    [`echo $1 | jq -R 'test("^([a-z]+[.]?)+$")'`, "true\n"],
    [String.raw`echo $1 | grep -cE '^(a+)+\1[.]'`, "1\n"],
    [`echo aaaaaaaaaaaaaaaaa | grep -c '${"a*".repeat(40)}b'`, "0\n"],
    ["echo aaaaaaaaaaaaaaaaa | grep -cE '(a?){100}b'", "0\n"],
  ])("gives the real result of %s", async (script, stdout) => {
    expect(await bash(script)).toMatchObject({ stdout, stderr: "" });
  });
});
