import { describe, expect, it, onTestFinished } from "vitest";
import { AssumedSuccesses } from "../../cluster/evidence/assumed-successes.js";
import { describeAllAssumptions } from "../../cluster/evidence/assumption-report.js";
import { ReadyPlaceholders } from "../../cluster/evidence/ready-placeholders.js";
import type { Cluster } from "../../cluster/index.js";
import {
  ANSWERED,
  type Command,
  CURL,
  container,
  runJob,
  SHOP,
  SKIPPED,
  start,
  takeReport,
} from "./assumed-support.js";
import { libraryTarget, must } from "./parity/target.js";

const STOCK_LINE = "1 container was Ready, although mockube did not run its image: pod/stock (example.com/stock:1)";

describe.each([false, true])("a Job, if failOnAssumption is %s", (failOnAssumption) => {
  it.each<[Command, string, string]>([
    [["curl", "-f", "http://stock/missing"], CURL, ANSWERED],
    ["if curl -s stock | grep -q error; then exit 1; fi", CURL, ANSWERED],
    ["psql -h stock -p 80 -U shop -c 'select 1'", "postgres:16", ANSWERED],
    ["redis-cli -h stock -p 80 ping | grep PONG", "redis:7", "port 80"],
    ["shop status | grep ok", SHOP, SKIPPED],
    ["until shop ping; do sleep 1; done", SHOP, SKIPPED],
    ["if shop ping; then echo up; fi", SHOP, SKIPPED],
    ["shop verify || exit 1; exec shop report", SHOP, SKIPPED],
    ["set -u; echo $SEED", SHOP, "it needs $SEED, which only the real container may have"],
  ])("is reported or fails for %j", async (command, image, reason) => {
    const cluster = await start({ failOnAssumption });
    const phase = await runJob(cluster, { containers: [container(image, command)] });
    const report = takeReport(cluster);
    expect(phase).toBe(failOnAssumption ? "Failed" : "Succeeded");
    expect(failOnAssumption ? await cluster.logs("job/verify") : report).toContain(reason);
    expect(report === undefined).toBe(failOnAssumption);
  });

  it.each<[Command, string]>([
    [undefined, SHOP],
    [["shop", "migrate"], SHOP],
    [["sh", "/app/migrate.sh"], SHOP],
    ["shop migrate", SHOP],
    ["echo starting; shop migrate && shop seed; shop clean || true; echo finished", SHOP],
    ["nc -z stock 80", "busybox:1.36"],
    ["echo ok | grep ok", "busybox:1.36"],
  ])("succeeds without a report for %j", async (command, image) => {
    const cluster = await start({ failOnAssumption });
    expect(await runJob(cluster, { containers: [container(image, command)] })).toBe("Succeeded");
    expect(takeReport(cluster)).toBeUndefined();
  });

  it("succeeds without a report if its init container only waits for a placeholder", async () => {
    const cluster = await start({ failOnAssumption });
    const initContainers = [container(CURL, "until curl -fs stock; do sleep 1; done", "wait")];
    expect(await runJob(cluster, { initContainers, containers: [container(SHOP, undefined)] })).toBe("Succeeded");
    expect(takeReport(cluster)).toBeUndefined();
  });

  it("succeeds without a report if it is opaque", async () => {
    const cluster = await start({ failOnAssumption, containers: "opaque" });
    expect(await runJob(cluster, { containers: [container(CURL, "curl -s stock | grep x")] })).toBe("Succeeded");
    expect(takeReport(cluster)).toBeUndefined();
  });

  it("keeps a real failure, which is not reported", async () => {
    const cluster = await start({ failOnAssumption });
    expect(await runJob(cluster, { containers: [container(CURL, "curl -s stock; exit 3")] })).toBe("Failed");
    expect(await cluster.logs("job/verify")).not.toContain("instead of assuming");
    expect(takeReport(cluster)).toBeUndefined();
  });
});

describe("a Job that has reached a placeholder", () => {
  const NOTE = "container c succeeded, but a placeholder answered it on port 80";
  const notesOf = async (cluster: Cluster) =>
    (await cluster.check({ timeoutMs: 0 })).findings.filter(({ code }) => code === "Assumed");

  it.each(["wget -qO- stock/missing", "nc -z stock 80"])("gets a note from check and why for %j", async (command) => {
    const cluster = await start();
    expect(await runJob(cluster, { containers: [container("busybox:1.36", command)] })).toBe("Succeeded");
    const expected = [{ severity: "note", object: { name: "verify" }, message: expect.stringContaining(NOTE) }];
    expect(await notesOf(cluster)).toMatchObject(expected);
    expect((await cluster.why("job/verify")).text).toContain(NOTE);
    const fork = await cluster.fork();
    onTestFinished(() => fork.stop());
    expect(await notesOf(fork)).toMatchObject(expected);
  });

  it.each([
    ["it has failed", { containers: [container(CURL, "curl -s stock; exit 3")] }],
    [
      "only its init container has waited for it",
      { initContainers: [container(CURL, "curl -s stock", "wait")], containers: [container(CURL, "true")] },
    ],
  ])("gets no such note if %s", async (_, podSpec) => {
    const cluster = await start();
    await runJob(cluster, podSpec);
    expect(await notesOf(cluster)).toEqual([]);
  });
});

describe("the report of assumed successes", () => {
  it("outlasts the namespace and the fork, and names the server's image", async () => {
    const origin = await start({ assumeSuccess: true });
    const fork = await origin.fork();
    await fork.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: "case-1" } });
    await runJob(fork, { containers: [container(CURL, "curl -s stock.default | grep x-y")] }, "case-1");
    await fork.delete("namespace/case-1");
    await fork.stop();
    const report = `this container succeeded, but mockube assumed the result:
  job/verify in namespace case-1, container c: ${ANSWERED}, and its script did not succeed with that
For a real result, start a new cluster with --real-images example.com/stock (needs Linux and Podman).
To make such a container fail, use --fail-on-assumption.`;
    const take = () => must(libraryTarget(origin), "POST", "/mockube/assumptions");
    expect([await take(), await take()]).toEqual([{ text: report }, { text: "" }]);
    expect(describeAllAssumptions(origin)).toBe(`${report}\n${STOCK_LINE}`);
  });

  it("masks the value of a Secret", async () => {
    const cluster = await start();
    await cluster.apply({
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: "key" },
      stringData: { KEY: "hunter2hunter2" },
    });
    const containers = [{ ...container(SHOP, "cat /keys/$KEY && true"), envFrom: [{ secretRef: { name: "key" } }] }];
    await runJob(cluster, { containers });
    expect(takeReport(cluster)).toMatch(/it needs \/keys\/(?!hunter)/);
  });

  it("stays short, and lists a repeated assumption once", () => {
    const record = new AssumedSuccesses();
    const images = { real: [], placeholders: [SHOP], databases: [] };
    for (let i = 0; i < 3000; i++) record.add(`job/${i >> 1}`, () => images);
    const lines = record.describeAll("kind")?.split("\n");
    expect(lines).toHaveLength(9);
    expect(lines?.[6]).toBe("  and at least 995 more");
    expect(lines?.[7]).toContain('`realImages: ["example.com/shop"]` in the file that MOCKUBE_KIND_CONFIG names');
  });
});

describe("the line about placeholders", () => {
  const pod = (name: string, spec: object, namespace = "default") => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace },
    spec: { containers: [container(SHOP, undefined)], ...spec },
  });

  it("counts a workload once, even after its fork has stopped", async () => {
    const origin = await start();
    const fork = await origin.fork();
    const template = { metadata: { labels: { app: "shop" } }, spec: { containers: [container(SHOP, undefined)] } };
    const spec = { replicas: 3, selector: { matchLabels: { app: "shop" } }, template };
    await fork.apply({ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "shop" }, spec });
    await fork.time.advance(30_000);
    await fork.apply(pod("late", { containers: [container(SHOP, "sleep 10; shop serve")] }));
    await fork.time.advance(30_000);
    await fork.stop();
    const names = `deployment/shop (${SHOP}), pod/late (${SHOP})`;
    const line = "containers were Ready, although mockube did not run their images";
    expect([takeReport(origin), takeReport(origin)]).toEqual([`2 more ${line}: ${names}`, undefined]);
    expect(describeAllAssumptions(origin)).toBe(`3 ${line}: pod/stock (example.com/stock:1), ${names}`);
  });

  it("leaves out built-in programs, init containers, Jobs, kube-system and pods that were never Ready", async () => {
    const cluster = await start({ environment: "kind-full" });
    await cluster.apply([
      pod("web", { initContainers: [container(SHOP, undefined, "init")], containers: [container("nginx", undefined)] }),
      pod("agent", {}, "kube-system"),
      pod("gated", { readinessGates: [{ conditionType: "example.com/never" }] }),
    ]);
    expect(await runJob(cluster, { containers: [container(SHOP, undefined)] })).toBe("Succeeded");
    expect(describeAllAssumptions(cluster)).toBe(STOCK_LINE);
  });

  it("is absent if the user has asked for opaque containers", async () => {
    expect(describeAllAssumptions(await start({ containers: "opaque" }))).toBeUndefined();
  });

  it("stays short", () => {
    const record = new ReadyPlaceholders();
    for (let i = 0; i < 3000; i++) record.add(`pod/${i}`, "a");
    expect(record.describeAll()).toMatch(/^at least 1000 containers .*: pod\/0 \(a\), pod\/1 \(a\), pod\/2 \(a\), …$/);
  });
});
