import { describe, expect, it } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { deployment, type Manifest, manifest, pod, start, statefulSet } from "../../diagnosis/support.js";

const service = (name: string, app: string, targetPort = 80) =>
  manifest("v1", "Service", name, { spec: { selector: { app }, ports: [{ port: 80, targetPort }] } });
const WEB = deployment({ image: "nginx" });
const POSTGRES = { image: "postgres:15", env: [{ name: "POSTGRES_HOST_AUTH_METHOD", value: "trust" }] };

async function startWith(objects: Manifest[]): Promise<Cluster> {
  const cluster = await start();
  await cluster.apply(objects);
  await cluster.check({ timeoutMs: 20_000 });
  return cluster;
}
const reportOf = (cluster: Cluster, failure = "failed"): Promise<string> => cluster.diagnose({ failure });

describe("the findings in a failed test's report", () => {
  it.each<[code: string, objects: Manifest[]]>([
    ["DataNotOnClaim", [statefulSet(POSTGRES)]],
    ["ClosedTargetPort", [WEB, service("shop", "shop", 8080)]],
    ["MisspeltSelector", [WEB, service("shop", "shpo")]],
    ["UnmatchedSelector", [service("shop", "elsewhere")]],
  ])("have %s once, in the words of check, and only after a failure", async (code, objects) => {
    const cluster = await startWith(objects);
    const { text } = await cluster.check({ timeoutMs: 0 });
    const headline = text.split("\n").find((line) => line.endsWith(`[${code}]`)) ?? code;
    expect((await reportOf(cluster)).split(`\n  ${headline}\n`)).toHaveLength(2);
    expect(await cluster.diagnose()).toBe("");
  });

  it("do not repeat what the explanation of an unready workload has", async () => {
    const cluster = await startWith([statefulSet({ image: "postgres:15" })]);
    const report = await reportOf(cluster);
    expect(report.split("[DataNotOnClaim]")).toHaveLength(2);
    expect(report).not.toContain("Other problems");
  });

  it("do not repeat the cause of a failed fetch", async () => {
    const cluster = await startWith([WEB, service("shop", "shop", 8080)]);
    await expect(cluster.fetch("http://shop")).rejects.toThrow();
    expect((await reportOf(cluster)).split("does not listen on port 8080, only on 80")).toHaveLength(2);
  });

  it("leave out the notes on what was assumed or may be intended", async () => {
    const unused = { volumes: [{ name: "extra", configMap: { name: "kube-root-ca.crt" } }] };
    const cluster = await startWith([deployment({ image: "nginx" }, unused)]);
    expect((await cluster.check({ timeoutMs: 0 })).text).toContain("[UnmountedVolume]");
    expect(await reportOf(cluster)).toMatch(/^To open this test's cluster/);
  });

  it("are limited, and begin with the object that the test's error names", async () => {
    const ports = [8081, 8082, 8083, 8084, 8085, 8086, 8087];
    const cluster = await startWith([WEB, ...ports.map((port) => service(`to-${port}`, "shop", port))]);
    const report = await reportOf(cluster, "no answer from to-8087");
    expect(report).toMatch(/^Other problems:\n {2}warning: service\/to-8087: /);
    expect(report).toContain("\n  and 2 more\n");
  });

  it("have a single refused login of a ready container, without its password", async () => {
    const redis = deployment({ image: "redis:7", args: ["--requirepass", "right"] });
    const secret = manifest("v1", "Secret", "login", { stringData: { PASSWORD: "open-sesame" } });
    const cluster = await startWith([redis, service("shop", "shop", 6379), secret]);
    const command = ["sh", "-c", 'redis-cli -h "$SHOP_SERVICE_HOST" -p 80 -a "$PASSWORD" get a; sleep 9999'];
    await cluster.apply(pod("app", { image: "redis:7", command, envFrom: [{ secretRef: { name: "login" } }] }));
    await cluster.check({ timeoutMs: 20_000 });
    const report = await reportOf(cluster);
    expect(report).toMatch(/^ {2}pod\/app: once, .*WRONGPASS/m);
    expect(report).not.toContain("open-sesame");
  });
});
