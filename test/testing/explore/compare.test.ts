import { hash } from "node:crypto";
import { describe, expect, it } from "vitest";
import type { AuditEvent, KubeObject } from "../../../cluster/index.js";
import { compareRuns, confirmDifferences, findUnfinishedWork } from "../../../testing/explore/compare.js";
import { compileIgnored } from "../../../testing/explore/fields.js";
import { learnNames, NO_NAMES } from "../../../testing/explore/names.js";
import { findFault, findGaps, planFaults } from "../../../testing/explore/plan.js";
import { OPERATOR_USER, RunTrace } from "../../../testing/explore/trace.js";

type Version = Partial<KubeObject> | undefined;
const [T1, T2, T3] = [1, 2, 3].map((second) => `2030-01-01T00:00:0${second}Z`);

function beginRun(ignore: string[] = [], existing = {}, names = NO_NAMES): RunTrace {
  const run = new RunTrace({
    isIgnored: compileIgnored(ignore),
    names,
    existing: { Secret: [], ConfigMap: [], Pod: [], ...existing },
    keepsInput: true,
  });
  run.beginStep();
  return run;
}

/** Traces a run in which one object goes through these versions. The operator writes them, unless `users` says otherwise. */
function trace(
  kind: string,
  versions: Version[],
  { ignore = [] as string[], users = [] as string[], run = beginRun(ignore) } = {},
): RunTrace {
  const objects = versions.map((version) => version && { ...version, metadata: { name: "a", ...version.metadata } });
  const type = { group: "", resource: `${kind.toLowerCase()}s`, kind, isCustom: kind === "Cache" };
  for (const [i, after] of objects.slice(1).entries())
    run.addWrite({ ...type, user: users[i] ?? OPERATOR_USER, before: objects[i], after });
  return run;
}

function request(run: RunTrace, verb: string, code: number, command?: string): RunTrace {
  const objectRef = { resource: "pods", name: "a", subresource: command && "exec" };
  run.addRequest({ verb, objectRef, requestURI: `/?command=${command}`, responseStatus: { code } } as AuditEvent);
  return run;
}

const compare = (clean: RunTrace[], run: RunTrace) =>
  compareRuns(
    clean.map((other) => other.outcome()),
    run.outcome(),
  );
function created(kind: string, ...objects: Version[]): RunTrace {
  const run = beginRun();
  for (const object of objects) trace(kind, [undefined, object], { run });
  return run;
}
const targetsOf = (...clean: RunTrace[]) =>
  planFaults(clean).flatMap(({ type, write }) => (type === "error" && write ? write : []));
const writesOf = (...clean: RunTrace[]): string[] => targetsOf(...clean).map(({ name }) => name);
const template = (annotations: object) => ({ spec: { template: { metadata: { annotations } } } });
const observed = (generation: number, observedGeneration: number) => ({
  metadata: { generation },
  status: { observedGeneration },
});
const condition = (status: string, reason: string) => ({ status: { conditions: [{ type: "Ready", status, reason }] } });

describe("the comparison of runs", () => {
  it.each<[string, string, Version, Version]>([
    ["new times", "Cache", { spec: { at: T1 } }, { spec: { at: T2 } }],
    ["an annotation with only a time", "Cache", { metadata: { annotations: { at: T1 } } }, {}],
    [
      "the order of named items",
      "Cache",
      { spec: [{ name: "x" }, { name: "y" }] },
      { spec: [{ name: "y" }, { name: "x" }] },
    ],
    ["a condition's reason", "Cache", condition("True", "Made"), condition("True", "Found")],
    ["the number of generations", "Cache", observed(1, 1), observed(2, 2)],
    ["allocated addresses", "Service", { spec: { clusterIP: "10.0.0.1" } }, { spec: { clusterIP: "10.0.0.2" } }],
    [
      "a token volume's name",
      "Pod",
      { spec: { volumes: [{ name: "kube-api-access-bcdfg" }] } },
      { spec: { volumes: [{ name: "kube-api-access-hjklm" }] } },
    ],
  ])("ignores %s", (_, kind, clean, faulty) => {
    expect(compare([created(kind, clean)], created(kind, faulty))).toEqual([]);
  });

  it.each<[string, string, Version, Version, string]>([
    ["a condition's status", "Cache", condition("True", ""), condition("False", ""), "health"],
    ["a resource that never becomes ready", "Cache", condition("True", ""), {}, "health"],
    ["another phase", "Cache", { status: { phase: "All is well" } }, { status: { phase: "Joining" } }, "health"],
    ["a task that never ends", "Cache", { status: { phase: "Completed" } }, { status: { phase: "Running" } }, "health"],
    ["a lasting error", "Cache", {}, { status: { error: "exists" } }, "health"],
    ["a past error", "Cache", { status: { ready: true } }, { status: { ready: true, lastError: "500" } }, "status"],
    ["a counter", "Cache", { status: { attempts: 1 } }, { status: { attempts: 2 } }, "status"],
    [
      "a pod's image",
      "Pod",
      { spec: { containers: [{ image: "x" }] } },
      { spec: { containers: [{ image: "y" }] } },
      "state",
    ],
    ["a claim's annotation", "PersistentVolumeClaim", { metadata: { annotations: { keep: "yes" } } }, {}, "metadata"],
    ["an outdated observedGeneration", "Cache", observed(1, 1), observed(2, 1), "health"],
    [
      "a Service that is not headless",
      "Service",
      { spec: { clusterIP: "None" } },
      { spec: { clusterIP: "10.0.0.2" } },
      "state",
    ],
    ["a missing empty rule", "NetworkPolicy", { spec: { ingress: [{}] } }, {}, "state"],
  ])("reports %s", (_, kind, clean, faulty, weight) => {
    expect(compare([created(kind, clean)], created(kind, faulty))).toMatchObject([{ weight }]);
  });

  it.each([
    ["restartedAt", [T1, T2, T3]],
    ["configResourceVersion", ["1", "2", "3"]],
  ])("reports a pod template whose %s is not renewed", (key, values) => {
    const [old, renewed, other] = values.map((value) => template({ [key]: value }));
    const clean = [trace("Deployment", [old, renewed])];
    expect(compare(clean, trace("Deployment", [old]))).toHaveLength(1);
    expect(compare(clean, trace("Deployment", [old, other]))).toEqual([]);
  });

  it("compares only the presence of a random value, and hides a Secret's data", () => {
    const [x, y, z] = ["eA==", "eQ==", "eg=="].map((key) => created("Secret", { data: { key } }));
    expect(compare([x, y], z)).toEqual([]);
    expect(compare([x, y], created("Secret", {}))).toMatchObject([{ expected: "a new value", actual: "absent" }]);
    expect(compare([x], z)).toMatchObject([{ expected: "a new value", actual: "another value" }]);
  });

  it("reports a missing command with its password masked, but not an extra one", () => {
    const withSecret = (): RunTrace => created("Secret", { data: { key: btoa("hunter22") } });
    const login = request(withSecret(), "create", 101, "login+hunter22");
    expect(compare([login], withSecret())).toMatchObject([{ subject: "the operator runs `login ***` in Pod a" }]);
    expect(compare([withSecret()], login)).toEqual([]);
  });

  it("reports a skipped Job that the clean runs have removed again", () => {
    expect(compare([trace("Job", [undefined, {}, undefined])], trace("Job", []))).toHaveLength(1);
  });

  it.each([
    ["Pod", (value: string) => ({ spec: { nodeName: value } })],
    ["Service", (value: string) => ({ status: { loadBalancer: { ingress: [{ hostname: value }] } } })],
  ])("compares what Kubernetes maintains in a %s only if the operator writes it", (kind, version) => {
    const countWith = (user: string): number => {
      const [x, y] = ["x", "y"].map((value) => trace(kind, [{}, version(value)], { users: [user] }));
      return compare([x], y).length;
    };
    expect([countWith("system:controller"), countWith(OPERATOR_USER)]).toEqual([0, 1]);
  });

  it("compares the label that the operator puts on any pod of a Deployment", () => {
    const ownerReferences = [{ apiVersion: "apps/v1", kind: "ReplicaSet", name: "web", uid: "1", controller: true }];
    const labelled = (name: string): RunTrace => {
      const metadata = { name, generateName: "web-", ownerReferences };
      return trace("Pod", [{ metadata }, { metadata: { ...metadata, labels: { role: "leader" } } }]);
    };
    expect(compare([labelled("web-x")], labelled("web-y"))).toEqual([]);
    expect(compare([labelled("web-x")], beginRun())).toMatchObject([
      { field: "metadata.labels.role", actual: "absent" },
    ]);
  });

  it.each([
    [{ envFrom: [{ configMapRef: { name: "a" } }] }, 1],
    [{ volumeMounts: [{ name: "config" }] }, 1],
    [{ volumeMounts: [{ name: "config", subPath: "other" }] }, 0],
    [{ env: [{ name: "X", valueFrom: { configMapKeyRef: { name: "a", key: "other" } } }] }, 0],
  ])("finds in a container with %j that started too early %d outdated keys", (container, count) => {
    const [old, renewed] = ["1", "2"].map((size) => ({ metadata: { name: "a" }, data: { size, other: "" } }));
    const spec = {
      containers: [{ name: "db", ...container }],
      volumes: [{ name: "config", configMap: { name: "a" } }],
    };
    const status = { containerStatuses: [{ name: "db", containerID: "1" }] };
    const start = (run: RunTrace) => trace("Pod", [undefined, { spec, status }], { run });
    const configure = (run: RunTrace) => trace("ConfigMap", [old, renewed], { run });
    const inOrder = start(configure(beginRun([], { ConfigMap: [old] })));
    const early = configure(start(beginRun([], { ConfigMap: [old] })));
    const subject = "the container db of Pod a started with an outdated size from ConfigMap a";
    expect(compare([inOrder], early)).toMatchObject(Array(count).fill({ subject }));
    expect(compare([early], inOrder)).toEqual([]);
  });

  it.each([
    ["passwords", (n: number) => `secret${n}`, 1],
    ["UUIDs", (n: number) => `abcdef0${n}-0000-4000-8000-000000000000`, 1],
    ["times", (n: number) => `2030-01-01T00:00:0${n}Z`, 0],
    ["Unix times", (n: number) => `190000000${n}`, 0],
  ])("compares whether two generated %s are equal only if they are no times", (_, generate, count) => {
    const pair = (first: number, second = first): RunTrace =>
      created(
        "Secret",
        { data: { key: btoa(generate(first)) } },
        { metadata: { name: "b" }, data: { url: btoa(`db://admin:${generate(second)}@db`) } },
      );
    const mismatch = { subject: "Secret b", expected: "the same generated value as Secret a: data.key" };
    expect(compare([pair(1), pair(2)], pair(3, 4))).toMatchObject(Array(count).fill(mismatch));
    expect(compare([pair(1), pair(2)], pair(3))).toEqual([]);
    expect(compare([pair(1), pair(2, 5)], pair(3, 4))).toEqual([]);
  });

  const secret = (name: string, key: string) => ({ metadata: { name }, data: { key: btoa(key) } });
  const random = (seed: number): string => hash("md5", String(seed));

  it.each(["", "undefined"])("does not take %j for a random value", (value) => {
    const clean = [1, 2].map((seed) => created("Secret", secret("a", random(seed))));
    expect(compare(clean, created("Secret", secret("a", random(3).slice(4))))).toEqual([]);
    expect(compare(clean, created("Secret", secret("a", value)))).toMatchObject([{ actual: "a much shorter value" }]);
  });

  it.each(["hex", "base64"] as const)("notices the %s hash of another password", (encoding) => {
    const pair = (seed: number, hashed = seed) =>
      created("Secret", secret("a", random(seed)), secret("b", hash("sha256", random(hashed), encoding)));
    expect(compare([pair(1), pair(2)], pair(3))).toEqual([]);
    expect(compare([pair(1), pair(2)], pair(3, 4))).toMatchObject([{ subject: "Secret b" }]);
  });

  it("matches generated objects by their labels and content", () => {
    const shard = (name: string, id: string, size = "1") => ({
      metadata: { name, generateName: "db-", labels: { id } },
      data: { size },
    });
    const clean = [created("ConfigMap", shard("db-b", "x"), shard("db-c", "y", "2"))];
    expect(compare(clean, created("ConfigMap", shard("db-d", "y", "2"), shard("db-f", "x")))).toEqual([]);
    expect(compare(clean, created("ConfigMap", shard("db-d", "y")))).toMatchObject([
      { subject: "ConfigMap db-*", actual: "absent" },
      { subject: "ConfigMap db-* #2", field: "data.size" },
    ]);
  });

  it("lists lost objects first, then specs, then statuses", () => {
    const run = (value: string) =>
      trace("Deployment", [{}, { spec: { value } }], { run: created("Cache", condition(value, "")) });
    const clean = trace("Service", [undefined, {}], { run: run("True") });
    expect(compare([clean], run("False")).map(({ subject }) => subject)).toEqual([
      "Service a",
      "Deployment a",
      "Cache a",
    ]);
  });

  it("needs no repeat for a resource that stays unhealthy", () => {
    const unhealthy = compare([created("Cache", condition("True", ""))], created("Cache", condition("False", "")));
    expect(confirmDifferences([[], unhealthy, []])).toHaveLength(1);
  });

  it("needs repeats, except for an incident", () => {
    const users = ["admin"];
    const clean = [trace("Cache", [{}, undefined], { users })];
    const revived = compare(clean, trace("Cache", [{}, undefined, {}], { users }));
    const kept = compare(clean, trace("Cache", [{}]));
    expect(confirmDifferences([[], revived, []])[0].subject).toContain("again after the user has deleted it");
    expect(confirmDifferences([kept, kept, []])).toEqual([]);
    expect(confirmDifferences([kept, kept, kept])).toMatchObject([{ expected: "removed", actual: "kept" }]);
  });

  it.each([
    ["Cache", 0],
    ["Cache:spec", 0],
    ["spec.size", 0],
    ["spec.siz", 1],
    ["Pod:spec", 1],
  ])("leaves, with %s ignored, %d differences", (pattern, count) => {
    const [x, y] = [1, 2].map((size) => trace("Cache", [{}, { spec: { size } }], { ignore: [pattern] }));
    expect(compare([x], y)).toHaveLength(count);
  });
});

describe("clean runs", () => {
  const gapsOf = (...runs: RunTrace[]): string[] =>
    findGaps(runs.map((run) => ({ ...run, outcome: run.outcome(), longestPauseMs: 0 })));

  it("name a write by its fields and occurrence, and count a heartbeat once", () => {
    const versions = [
      [1, T1],
      [2, T1],
      [3, T2],
      [3, T3],
      [3, T1],
    ].map(([size, at]) => ({ size, at }));
    const run = trace("Cache", versions);
    expect(writesOf(run)).toEqual(["update Cache a (size)", "update Cache a (size) #2", "update Cache a (at)"]);
    expect(run.activity).toBe(3);
  });

  it.each([
    [{ spec: { replicas: 2 }, status: { readyReplicas: 1 } }, "is not ready"],
    [{ metadata: { deletionTimestamp: T1 } }, "is still terminating"],
  ])("are no reference if they end with %j", (set, problem) => {
    expect(findUnfinishedWork(created("StatefulSet", set).outcome())).toBe(`StatefulSet a ${problem}`);
  });

  it.each([
    [{}, "db-*"],
    [{ "statefulset.kubernetes.io/pod-name": "db-0" }, "db-0"],
  ])("name a pod without an owner and with the labels %j %s", (labels, name) => {
    const run = created("Pod", { metadata: { name: "db-0", generateName: "db-", labels } });
    expect(writesOf(run)).toEqual([`create Pod ${name}`]);
  });

  it.each([
    condition("False", "Unreachable"),
    condition("Unknown", ""),
    observed(2, 1),
    { status: { phase: "Pending", ready: false } },
    { status: { conditions: [{ type: "DatabaseReady", status: "False" }] } },
  ])("are no reference with the custom resource %j, unless the advised fields are ignored", (cache) => {
    const problem = findUnfinishedWork(created("Cache", cache).outcome()) ?? "";
    expect(problem).toContain("Cache a ends unhealthy");
    const ignore = [...problem.matchAll(/--ignore '(.*?)'/g)].map(([, field]) => field);
    expect(findUnfinishedWork(trace("Cache", [undefined, cache], { ignore }).outcome())).toBeUndefined();
  });

  it("reveal the names that the operator makes up, also to the next step", () => {
    const runs = ["k3x", "p9q", "z7w"].map((suffix) =>
      created(
        "ConfigMap",
        { metadata: { name: `db-${suffix}` } },
        { metadata: { name: "db-index" }, data: { [`db-${suffix}`]: "" } },
      ),
    );
    const names = learnNames([runs[0].created, runs[1].created], NO_NAMES);
    const [x, y, z] = runs.map((run) => run.withNames(names));
    expect(writesOf(x, y)).toEqual(["create ConfigMap db-*", "create ConfigMap db-index"]);
    expect([gapsOf(x, y), compare([x, y], z)]).toEqual([[], []]);
    const run = beginRun([], {}, { ...NO_NAMES, inherited: x.generated });
    expect(writesOf(trace("ConfigMap", [{ metadata: { name: "db-k3x" } }, undefined], { run }))).toEqual([
      "delete ConfigMap db-*",
    ]);
  });

  it("identify a write however its fields are combined", () => {
    const together = trace("Cache", [{}, { x: 1, y: 1 }]);
    const apart = trace("Cache", [{}, { x: 1 }, { x: 1, y: 1, z: 1 }]);
    expect(writesOf(together, apart)).toEqual(["update Cache a (x)", "update Cache a (y)"]);
    expect(targetsOf(together)[0].isLast(apart.writes.slice(0, 1))).toBe(true);
    for (const { id, type } of planFaults([together, apart])) expect(findFault([together], id)?.type).toBe(type);
  });

  it("give a fault to a write whose fields differ in every run", () => {
    const [x, y, z] = ["x", "y", "z"].map((key) => trace("Cache", [{}, { [key]: 1 }]));
    expect(writesOf(x, y)).toEqual(["update Cache (name or fields vary)"]);
    expect(targetsOf(x, y)[0].isLast(z.writes)).toBe(true);
  });

  it("leave a gap if they end with different objects", () => {
    expect(gapsOf(created("ConfigMap", {}), created("Secret", {}))).toEqual([
      "the clean runs have no write in common",
      "only some clean runs end with these objects: ConfigMap a, Secret a",
    ]);
  });

  it("leave a gap while a write stays refused", () => {
    const run = request(created("ConfigMap", {}), "create", 422);
    expect(gapsOf(run)).toEqual(["the API server refuses the operator's last write of pods a"]);
    expect(gapsOf(request(run, "create", 201))).toEqual([]);
  });

  it("leave a gap if the operator had not started before the step", () => {
    const run = trace("Pod", [undefined, {}, { spec: { size: 1 } }], { users: ["admin"] });
    expect(gapsOf(request(run, "watch", 200))).toEqual([expect.stringContaining("only after the step")]);
  });
});
