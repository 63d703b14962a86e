import { describe, expect, it, onTestFinished } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { hasNamespaces } from "../../support/tools.js";
import { exitOf, ONCE, pod, start, startPod } from "../fixtures.js";

const node = (code: string) => ({ command: [process.execPath, "-e", code] });
const PROBED = { readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 1, timeoutSeconds: 10 } };
const SECRET = { apiVersion: "v1", kind: "Secret", metadata: { name: "db" }, stringData: { KEY: "open-sesame" } };
const WITH_SECRET = { envFrom: [{ secretRef: { name: "db" } }] };

async function reportsOf(cluster: Cluster): Promise<string[]> {
  return [
    (await cluster.why("pod/app")).text,
    (await cluster.check({ timeoutMs: 1 })).text,
    await cluster.diagnose({ failure: "failed" }),
  ];
}

describe.skipIf(!hasNamespaces())("the reports about a local program", () => {
  it("quote the message of a crash, however much precedes and follows it", async () => {
    const { cluster } = await start(
      node(`const letters = [..."abcdefghijklmnopqrstuvwxyz"];
        for (const letter of letters) console.error("failed to load plugin " + letter);
        throw Object.assign(new TypeError("no table " + process.env.KEY), ...letters.map((key) => ({ [key]: "ERROR" })));`),
    );
    await cluster.apply([SECRET, pod("app", WITH_SECRET, ONCE)]);
    await exitOf(cluster, "app");
    for (const report of await reportsOf(cluster)) expect(report.split("| TypeError: no table ***\n")).toHaveLength(2);
  });

  it("quote the last lines of one that is not ready", async () => {
    const { cluster } = await start(
      node(
        `console.log("cache is \\x1b[34;1m" + "cold\\x1b[0m"); http.createServer((_, r) => r.writeHead(503).end()).listen(8080)`,
      ),
    );
    await cluster.apply(pod("app", PROBED));
    await expect.poll(async () => (await cluster.why("pod/app")).text).toContain("503");
    for (const report of await reportsOf(cluster)) expect(report).toContain("| cache is cold");
  });

  it("name the port on which it listens if a Service forwards to another", async () => {
    const { cluster } = await start(node(`http.createServer((_, r) => r.end()).listen(4000, () => console.log("up"))`));
    const service = (port: number) => ({
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: `to-${port}` },
      spec: { selector: { app: "app" }, ports: [{ port }] },
    });
    await cluster.apply([service(80), service(4000)]);
    await startPod(cluster, "app");
    await expect.poll(() => cluster.logs("pod/app")).toContain("up");

    await expect(cluster.fetch("http://to-80")).rejects.toThrow(/port 80\n.*app listens on 4000/);
    const closed = "app does not listen on port 80, only on 4000";
    expect((await cluster.why("service/to-80")).text).toContain(closed);
    expect(await cluster.diagnose({ failure: "failed" })).toContain(closed);
    // The port may be open only on localhost, so no fix points the Service at it.
    const { findings } = await cluster.check({ timeoutMs: 1 });
    expect(findings.filter(({ code }) => code === "ClosedTargetPort")).toMatchObject([
      { severity: "warning", object: { name: "to-80" }, hasFix: false },
    ]);
  });

  it("have what a ready one wrote during a failed test", async () => {
    const { cluster } = await start(
      node(
        `http.createServer(({ url }, r) => r.end(void (url !== "/" && console.log(url, process.env.KEY)))).listen(8080)`,
      ),
    );
    await cluster.apply(SECRET);
    const address = await startPod(cluster, "app", { ...PROBED, ...WITH_SECRET });
    await cluster.fetch(`http://${address}:8080/before`);
    await expect.poll(() => cluster.logs("pod/app")).toContain("/before");
    const fork = await cluster.fork();
    onTestFinished(() => fork.stop());
    await fork.fetch(`http://${address}:8080/during`);
    await expect.poll(() => fork.logs("pod/app")).toContain("/during");

    const report = await fork.diagnose({ failure: "expected 1 to be 2" });
    expect(report).toContain("Output of local programs:\n  container main of pod default/app:\n    | /during ***");
    expect(report).not.toContain("/before");
    expect(await fork.diagnose()).toBe("");
  });
});

describe.skipIf(!hasNamespaces()).each([
  { image: "postgres:16", port: 5432, hello: "00000014000300007573657200706f7374670000" },
  { image: "mysql:8.4", port: 3306, hello: "" },
  { image: "mongo:8", port: 27017, hello: "1a0000000100000000000000dd07000000000000000500000000" },
])("a driver that the simulated $image has refused", ({ image, port, hello }) => {
  const CAUSE = "db is a simulated database, and has refused the driver of container main";
  const connect = `(then) => net.connect(${port}, process.env.DB).on("error", then).on("data", then).write("${hello}", "hex")`;

  async function startClient(code: string, fields: object, spec: object = {}): Promise<Cluster> {
    const { cluster } = await start(node(`const connect = ${connect}; ${code}`));
    const env = ["POSTGRES_PASSWORD", "MYSQL_ROOT_PASSWORD"].map((name) => ({ name, value: "secret" }));
    const address = await startPod(cluster, "db", {
      image,
      env,
      ports: [{ containerPort: port }],
      readinessProbe: { tcpSocket: { port } },
    });
    await cluster.apply(pod("app", { env: [{ name: "DB", value: address }], ...fields }, spec));
    return cluster;
  }

  it("is the cause of a crash", async () => {
    const cluster = await startClient("connect(() => process.exit(1))", {}, ONCE);
    await exitOf(cluster, "app");
    expect((await cluster.why("pod/app")).causes?.[0].message.split("\n")[0]).toBe(CAUSE);
    for (const report of await reportsOf(cluster)) {
      expect(report.split(CAUSE)).toHaveLength(2);
      expect(report).toContain(`add { image: ${image.split(":")[0]} } to the run option`);
    }
  });

  it("is the cause of a failed probe", async () => {
    const cluster = await startClient(
      "connect(() => http.createServer((_, r) => r.writeHead(503).end()).listen(8080))",
      PROBED,
    );
    await expect.poll(async () => (await cluster.why("pod/app")).causes?.[0].message.split("\n")[0]).toBe(CAUSE);
  });

  it("is in a failed test's report if the program is ready, but one attempt is no warning", async () => {
    const cluster = await startClient("connect(() => http.createServer((_, r) => r.end()).listen(8080))", PROBED);
    await cluster.wait("pod/app", "ready");
    const report = await cluster.diagnose({ failure: "failed" });
    expect(report).toMatch(/^Refused in pods and proxies:\n {2}pod\/app: once/);
    expect(report.split(CAUSE)).toHaveLength(2);
    expect((await cluster.check({ timeoutMs: 1 })).text).not.toContain(CAUSE);
  });
});
