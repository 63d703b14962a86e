/** The facts that mockube has, and that the message of Kubernetes or of a program leaves out. */
import { describe, expect, it } from "vitest";
import type { Cluster } from "../../cluster/index.js";
import { NGINX, server } from "./network-support.js";
import {
  claim,
  deployment,
  jobSpec,
  type Manifest,
  manifest,
  pod,
  problems,
  script,
  service,
  start,
  statefulSet,
} from "./support.js";

async function apply(cluster: Cluster, ...objects: Manifest[]) {
  await cluster.apply(objects);
  await cluster.time?.advance(20_000);
  return problems(cluster, "within=0");
}
const saying = (text: string, rest: object = {}) => ({ message: expect.stringContaining(text), ...rest });
const mounting = (mountPath = "/data") => ({ volumeMounts: [{ name: "data", mountPath }] });
const CLAIMED = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };

describe("a finding about storage", () => {
  it.each([
    ["mysql:5.7", "MYSQL_ROOT_PASSWORD", "/var/lib/mysql"],
    ["postgres:17", "POSTGRES_PASSWORD", "/var/lib/postgresql/data"],
  ])("lists the files that keep %s from initializing its directory", async (image, name, path) => {
    const database = pod("db", { image, env: [{ name, value: "sesame" }], ...mounting(path) }, CLAIMED);
    const [finding] = await apply(await start({ environment: "gke" }), claim(), database);
    expect(finding).toMatchObject(saying("Directory not empty (it contains lost+found)"));
  });

  it("names the access mode that a driver refused", async () => {
    const objects = [claim({ accessModes: ["ReadWriteMany"] }), pod("web", mounting(), CLAIMED)];
    const [finding] = await apply(await start({ environment: "gke" }), ...objects);
    expect(finding).toMatchObject(saying("ReadWriteMany"));
  });

  it("names the strategy that keeps the holder of a ReadWriteOncePod claim", async () => {
    const cluster = await start({ nodes: 2 });
    await apply(cluster, claim({ accessModes: ["ReadWriteOncePod"] }), deployment(mounting(), CLAIMED));
    expect(await apply(cluster, deployment(mounting("/new"), CLAIMED))).toMatchObject([
      saying("strategy is RollingUpdate", { field: "spec.strategy" }),
    ]);
  });

  it("points at an older claim, and not at the template", async () => {
    const old = { ...claim({ storageClassName: "gone" }), metadata: { name: "data-shop-0" } };
    expect(await apply(await start(), old, statefulSet())).toMatchObject([
      { code: "NotReady", field: "" },
      { code: "UnboundClaim", field: "spec.storageClassName" },
    ]);
  });
});

describe("a finding about scheduling", () => {
  it("says that mockube adds no control-plane label, unless a node has it", async () => {
    const label = "node-role.kubernetes.io/control-plane";
    const cluster = await start();
    const findings = await apply(cluster, pod("web", NGINX, { nodeSelector: { [label]: "" } }));
    expect(findings).toMatchObject([saying("mockube gives no node the control-plane label", { field: "" })]);
    const node = { ...manifest("v1", "Node", "node-0"), metadata: { name: "node-0", labels: { [label]: "true" } } };
    expect((await apply(cluster, node))[0].message).not.toContain("mockube");
  });

  it("gives that label the value that the pod asks for, as on k3s", async () => {
    const nodeSelector = { "node-role.kubernetes.io/control-plane": "true" };
    expect(await apply(await start(), pod("web", NGINX, { nodeSelector }))).toMatchObject([
      saying("kubectl label node node-0 node-role.kubernetes.io/control-plane=true"),
    ]);
  });

  it("quotes the anti-affinity term that matches", async () => {
    const terms = ["absent", "shop"].map((app) => ({
      labelSelector: { matchLabels: { app } },
      topologyKey: "kubernetes.io/hostname",
    }));
    const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } };
    const cluster = await start();
    await apply(cluster, server());
    expect(await apply(cluster, pod("web", NGINX, { affinity }))).toMatchObject([saying("podAntiAffinity app=shop")]);
  });
});

describe("a variable that is defined too late", () => {
  const env = [
    { name: "FILE", value: "$(ZONE) $$(ESCAPED) $(UNKNOWN) $(FILE)" },
    { name: "ZONE", value: "a" },
    { name: "ESCAPED", value: "$(ZONE)" },
  ];

  it.each([
    ["sleep 999", "DanglingReference"],
    ['test -f "$FILE"', "NotReady"],
  ])("is reported once for the command %s", async (text, code) => {
    const findings = await apply(await start(), deployment({ ...script(text), env }));
    expect(findings).toMatchObject([saying("ZONE is defined after it", { code })]);
  });
});

describe("a headless Service", () => {
  it("gets a warning for a server on localhost, but not for a port that nothing uses", async () => {
    const ports = [6379, 9000].map((port) => ({ name: `p${port}`, port }));
    const redis = deployment({ image: "redis:7", args: ["--bind", "127.0.0.1"] });
    expect(await apply(await start(), redis, service({}, { clusterIP: "None", ports }))).toMatchObject([
      saying("only on localhost:6379", { code: "ClosedTargetPort", field: "" }),
    ]);
  });
});

describe("a CronJob whose schedule counts from a time in the future", () => {
  it("is explained by that time", async () => {
    const cluster = await start();
    const spec = { schedule: "* * * * *", jobTemplate: { spec: jobSpec() } };
    await cluster.apply(manifest("batch/v1", "CronJob", "tick", { spec }));
    await cluster.patch(
      "cronjob/tick",
      { status: { lastScheduleTime: "2999-01-01T00:00:00Z" } },
      { subresource: "status" },
    );
    expect((await cluster.why("cronjob/tick")).reasons).toMatchObject([
      { because: expect.stringContaining("in the future"), next: { at: "2999-01-01T00:01:00.000Z" } },
    ]);
  });
});

describe("a pg_isready probe with an unknown role", () => {
  it("is no problem, but `why` shows the refused login", async () => {
    const cluster = await start();
    const env = [{ name: "POSTGRES_PASSWORD", value: "sesame" }];
    const readinessProbe = { exec: { command: ["pg_isready", "-U", "absent"] } };
    expect(await apply(cluster, pod("db", { image: "postgres:17", env, readinessProbe }))).toEqual([]);
    expect((await cluster.why("pod/db")).text).toMatch(/readinessProbe.*role "absent" does not exist/);
  });
});
