import { describe, expect, it, onTestFinished } from "vitest";
import { summarizeReasons } from "../../../ui/model/reasons.js";
import { en } from "../../../ui/texts/en.js";
import { ControlClient } from "../../support/control.js";
import {
  check,
  deployment,
  job,
  jobSpec,
  type Manifest,
  manifest,
  pod,
  problems,
  script,
  service,
  start,
  statefulSet,
} from "../support.js";

const asHook = (hook: string, object: Manifest) => ({
  ...object,
  metadata: { ...object.metadata, annotations: { "helm.sh/hook": hook } },
});

describe("check", () => {
  it.each([
    ["default options", {}],
    ["the eks environment", { environment: "eks" }],
    ["no controllers", { controllers: false }],
  ] as const)("finds nothing in a new cluster with %s", async (_, options) => {
    expect(await check(await start(options))).toMatchObject({ workloads: 0, findings: [] });
  });

  it("is served over gRPC", async () => {
    const cluster = await start({ control: { port: 0 } });
    const control = new ControlClient(`127.0.0.1:${cluster.controlPort}`, cluster.ca, cluster.token);
    onTestFinished(() => control.close());
    await cluster.apply(job("migrate", script("sleep 5; exit 1")));
    const findings = [{ code: "Failed", object: { kind: "Job", name: "migrate" } }];
    expect(await control.call("Check", { within: "20s", minUptime: "1s" })).toMatchObject({ workloads: 1, findings });
    expect(await control.call("Why", { object: "job/migrate" })).toMatchObject({ findings });
  });

  it("covers all namespaces unless given one, which must exist", async () => {
    const cluster = await start();
    await cluster.apply(job("migrate", script("echo no such table; exit 1")), { namespace: "kube-public" });
    expect(await problems(cluster)).toMatchObject([{ code: "Failed", log: ["no such table"] }]);
    expect(await problems(cluster, "namespace=default")).toEqual([]);
    await expect(check(cluster, "namespace=defualt")).rejects.toThrow('namespaces "defualt" not found');
  });

  it("reports a ready pod that keeps restarting, as do why and diagnose", async () => {
    const cluster = await start();
    await cluster.apply(pod("shop", script("sleep 30; echo lost; exit 1")));
    await cluster.time?.advance(80_000);
    expect(await problems(cluster, "within=0")).toMatchObject([{ code: "Restarting", log: ["lost"] }]);
    expect((await cluster.why("pod/shop")).text).toMatch(/^error: pod\/shop: .*\n {2}it keeps restarting/);
    expect((await cluster.why("pod/shop", { language: "ko" })).text).toContain("계속 재시작됩니다");
    expect(await cluster.diagnose()).toContain("keeps restarting");
  });

  it("accepts a container that has recovered from early crashes", async () => {
    const cluster = await start();
    const container = {
      ...script("echo >>/v/runs; [ $(wc -l </v/runs) -gt 2 ] && sleep 9999"),
      volumeMounts: [{ name: "v", mountPath: "/v" }],
    };
    await cluster.apply(pod("shop", container, { volumes: [{ name: "v", emptyDir: {} }] }));
    expect(await problems(cluster, "within=60s&minUptime=3s")).toEqual([]);
    expect((await cluster.get("pod/shop")).status?.containerStatuses?.[0].restartCount).toBe(2);
  });

  it.each([
    ["exits after a moment", script("sleep 2; exit 1")],
    ["fails its liveness probe", { image: "nginx", livenessProbe: { httpGet: { port: 80, path: "/missing" } } }],
    [
      "ignores the signal after its liveness probe has failed",
      { ...script("sleep 9999"), livenessProbe: { exec: { command: ["false"] } } },
    ],
  ])("does not pass a container that is ready at first, but %s", async (_, container) => {
    const cluster = await start({ pace: "real" });
    await cluster.apply(deployment(container));
    expect(await problems(cluster, "within=60s&minUptime=3s")).toContainEqual(
      expect.objectContaining({ severity: "error" }),
    );
  });

  it("shares a failing liveness probe with why, for the affected workload only", async () => {
    const cluster = await start();
    const probed = (command: string) => ({
      ...script("sleep 9999"),
      livenessProbe: { exec: { command: [command] }, failureThreshold: 10 },
    });
    await cluster.apply([deployment(probed("false")), pod("healthy", probed("true"))]);
    const findings = await problems(cluster, "within=15s&minUptime=15s");
    expect(findings).toMatchObject([{ code: "LivenessProbeFails" }]);
    expect((await cluster.why("deployment/shop")).findings).toEqual(findings);
    expect((await cluster.why("pod/healthy")).findings).toBeUndefined();
  });

  it("judges a CronJob by its latest Job", async () => {
    const cluster = await start();
    const cronJob = (command: string) =>
      manifest("batch/v1", "CronJob", "report", {
        spec: { schedule: "* * * * *", jobTemplate: { spec: jobSpec(script(command)) } },
      });
    await cluster.apply(cronJob("false"));
    await cluster.time?.advance(61_000);
    expect(await problems(cluster)).toMatchObject([{ code: "Failed", field: "" }]);
    await cluster.apply(cronJob("true"));
    await cluster.time?.advance(61_000);
    expect(await problems(cluster)).toEqual([]);
  });

  it("gives the command for a default StorageClass, which unblocks waiting claims", async () => {
    const cluster = await start({ environment: "eks" });
    await cluster.apply([statefulSet(), service()]);
    const fix = expect.stringContaining(
      "kubectl annotate --overwrite storageclass gp2 storageclass.kubernetes.io/is-default-class=true",
    );
    expect(await problems(cluster)).toMatchObject([
      { field: "", fix },
      { code: "UnboundClaim", fix },
    ]);
    expect((await cluster.why("sts/shop")).text).toEqual(fix);
    expect(summarizeReasons(await cluster.why("sts/shop"), en), "in the web UI").toEqual(fix);
    await cluster.patch("sc/gp2", {
      metadata: { annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
    });
    expect(await problems(cluster)).toEqual([]);
  });

  it.each([
    ["pod", (container: object) => pod("smoke", container, { restartPolicy: "Never" })],
    ["job", (container: object) => job("smoke", container)],
  ])("warns about a skipped Helm test %s, even a deleted one, until it really runs", async (kind, create) => {
    const cluster = await start({ assumeSuccess: true });
    const codes = async () => (await check(cluster)).findings.map(({ code, object }) => `${code} ${object.name}`);
    await cluster.apply(asHook("post-install, test", create({})));
    expect(await codes()).toEqual(["HelmTestNotRun smoke", "NotRun smoke"]);
    await cluster.delete(`${kind}/smoke`);
    expect(await codes()).toEqual(["HelmTestNotRun smoke", "NotRun smoke"]);
    await cluster.apply(asHook("test", create(script("true"))));
    await cluster.wait(`${kind}/smoke`, "complete");
    await cluster.delete(`${kind}/smoke`);
    expect(await codes()).toEqual([]);
  });

  it("notes the settings that a server has ignored", async () => {
    const cluster = await start();
    await cluster.apply(pod("cache", { image: "redis:7", args: ["--io-threads", "2", "--port", "7000"] }));
    const message = expect.stringMatching(/of pod cache ignored what mockube does not simulate: io-threads$/);
    expect((await check(cluster)).findings).toMatchObject([{ severity: "note", code: "NotRun", message }]);
  });

  it("notes a binding for a ServiceAccount that does not exist", async () => {
    const cluster = await start();
    await cluster.apply(
      manifest("rbac.authorization.k8s.io/v1", "RoleBinding", "view", {
        roleRef: { kind: "ClusterRole", name: "view" },
        subjects: ["default", "other"].map((name) => ({ kind: "ServiceAccount", name })),
      }),
    );
    expect((await check(cluster)).findings).toMatchObject([{ severity: "note", field: "subjects[other]" }]);
  });
});
