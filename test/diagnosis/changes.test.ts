import { describe, expect, it } from "vitest";
import type { Cluster } from "../../cluster/index.js";
import { listChangedFields } from "../../diagnosis/changes/fields.js";
import { intersect, NOW, subtract, unite } from "../../diagnosis/changes/spans.js";
import { policy, server } from "./network-support.js";
import { deployment, jobSpec, manifest, pod, script, secretVariable, service, start } from "./support.js";

const SECOND = 1000;
const POLL = "while true; do wget -T 1 -qO /dev/null http://shop; sleep 2; done";
const secret = (stringData: object) => manifest("v1", "Secret", "keys", { stringData });
const settings = (MODE: string) => manifest("v1", "ConfigMap", "settings", { data: { MODE } });
const PICKY = {
  ...script('[ "$MODE" = ok ] || exit 1; sleep 99999'),
  envFrom: [{ configMapRef: { name: "settings" } }],
};
const bulk = (letter: string) => [settings(letter.repeat(1_000_000))];
const BAD_IMAGE = server({ image: "nginx:NOPE!" });

function caller(text = POLL, annotations = {}) {
  const labels = { app: "caller" };
  const spec = { terminationGracePeriodSeconds: 0, containers: [{ name: "main", ...script(text) }] };
  return manifest("apps/v1", "Deployment", "caller", {
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels, annotations }, spec } },
  });
}

/** Applies objects, or runs a function, and lets ten seconds pass after each step. */
type Step = readonly object[] | ((cluster: Cluster) => Promise<unknown>);

async function play(cluster: Cluster, ...steps: Step[]): Promise<Cluster> {
  for (const step of steps) {
    await (typeof step === "function" ? step(cluster) : cluster.apply(step as never));
    await cluster.settle();
    await cluster.time?.advance(10 * SECOND);
  }
  return cluster;
}

const remove = (object: string) => (cluster: Cluster) => cluster.delete(object, { wait: false });
const pass = (seconds: number) => async (cluster: Cluster) => cluster.time?.advance(seconds * SECOND);
async function deletePods(cluster: Cluster): Promise<void> {
  for (const { metadata } of await cluster.list("pods"))
    await cluster.client
      .resource({ group: "", version: "v1", resource: "pods" })
      .delete("default", metadata.name ?? "", { gracePeriodSeconds: 0 });
}

describe("the last change before a failure", () => {
  it.each<[string, string, Step[], RegExp]>([
    [
      "a rollout whose old pods still serve, and not what came afterwards",
      "deployment/shop",
      [[server()], [BAD_IMAGE], [deployment({ image: "nginx:NOPE!" }, {}, 2), settings("x")]],
      /the failure: deployment\/shop was changed 20 s ago \(\d\d:\d\d:\d\d UTC\) by mockube: spec.template.spec.containers\[main\].image from nginx to nginx:NOPE!$/,
    ],
    [
      "a ConfigMap that a pod read only after several compactions, and not the deletion of that pod",
      "deployment/shop",
      [[settings("ok"), deployment(PICKY)], [settings("bad")], pass(1200), deletePods],
      /configmap\/settings was changed 20 min 30 s ago .*: data.MODE$/,
    ],
    [
      "a deleted Secret",
      "deployment/shop",
      [[secret({ a: "b" }), server(secretVariable("keys", "a"))], remove("secret/keys"), deletePods],
      /secret\/keys was deleted 20 s ago \(\S+ UTC\)$/,
    ],
    [
      "a selector, to whoever asks about the Service",
      "service/shop",
      [[server(), service()], [service({}, { selector: { app: "shoq" } })]],
      /service\/shop was changed .*: spec.selector.app from shop to shoq$/,
    ],
    [
      "a target port",
      "service/shop",
      [[server(), service()], [service({ targetPort: 81 })]],
      /spec.ports\[0\].targetPort from 80 to 81$/,
    ],
    [
      "a NetworkPolicy, to whoever asks about a ready client",
      "deployment/caller",
      [[server(), service()], [caller()], pass(1), [policy("deny", "shop", "Ingress")]],
      /requests began to fail: networkpolicy\/deny was created/,
    ],
    [
      "the server's workload, to whoever asks about its client",
      "deployment/caller",
      [[server(), service()], [caller()], pass(1), [deployment({ image: "nginx" }, {}, 0)]],
      /deployment\/shop was changed .*: spec.replicas from 1 to 0$/,
    ],
    [
      "a deleted Service that has ended a program",
      "deployment/caller",
      [
        [server(), service()],
        [caller("while wget -qO- http://shop; do sleep 2; done; exit 1")],
        remove("service/shop"),
        pass(30),
      ],
      /service\/shop was deleted/,
    ],
    [
      "the change that a restart has brought to the pods",
      "deployment/caller",
      [
        [caller("sleep 99999")],
        [manifest("v1", "ResourceQuota", "few", { spec: { hard: { pods: "1" } } })],
        [caller("sleep 99999", { restartedAt: "now" })],
      ],
      /annotations.restartedAt added; before that, resourcequota\/few was created 20 s ago/,
    ],
    [
      "the template of a CronJob",
      "cronjob/report",
      ["true", "false"].flatMap((command) => [
        [
          manifest("batch/v1", "CronJob", "report", {
            spec: { schedule: "* * * * *", jobTemplate: { spec: jobSpec(script(command)) } },
          }),
        ],
        pass(60),
      ]),
      /cronjob\/report was changed .*containers\[main\].command\[2\]$/,
    ],
  ])("names %s", async (_title, object, steps, expected) => {
    const cluster = await play(await start({ dnsPort: 0 }), ...steps);
    const { text } = await cluster.why(object);
    expect(text.split("\n")[1], text).toMatch(expected);
  });

  it.each<[string, string, Step[]]>([
    ["has never been ready", "deployment/shop", [[BAD_IMAGE], [server({ image: "nginx:NO!" })]]],
    [
      "has only been ready between its crashes",
      "deployment/caller",
      [[caller("sleep 4; exit 1")], pass(30), [caller("sleep 4; exit 2")], pass(30)],
    ],
    ["was refused before its restart too", "deployment/caller", [[caller()], [caller(POLL, { restartedAt: "now" })]]],
    [
      "has never had the right port",
      "service/shop",
      [[server(), service({ targetPort: 81 })], [service({ targetPort: 82 })]],
    ],
    ["works again", "deployment/shop", [[server()], [BAD_IMAGE], [server()]]],
    [
      "failed before the history that is left",
      "deployment/shop",
      [[server()], [BAD_IMAGE], ...["a", "b", "c"].map(bulk), pass(700), [deployment({ image: "nginx:NOPE!" }, {}, 2)]],
    ],
  ])("is not named for an object that %s", async (_title, object, steps) => {
    const cluster = await play(await start({ dnsPort: 0 }), ...steps);
    const { text, lastChange } = await cluster.why(object);
    expect(lastChange).toBeUndefined();
    expect(text).not.toContain("last change");
  });

  it("names the keys of a Secret as data and in Korean, but never a value", async () => {
    const steps = [[secret({ a: "first-value" }), server(secretVariable("keys", "a"))]];
    const rename = (cluster: Cluster) => cluster.patch("secret/keys", { data: { a: null, b: btoa("second-value") } });
    const cluster = await play(await start(), ...steps, rename, deletePods);
    const answer = await cluster.why("deployment/shop", { language: "ko" });

    expect(answer.lastChange).toEqual({
      object: { kind: "Secret", namespace: "default", name: "keys" },
      action: "updated",
      fields: [
        { field: "data.a", change: "removed" },
        { field: "data.b", change: "added" },
      ],
      manager: "mockube",
      time: new Date((cluster.time?.now() ?? 0) - 20 * SECOND).toISOString(),
    });
    expect(answer.text.split("\n")[1]).toContain("실패하기 전의 마지막 변경: secret/keys");
    for (const value of ["first-value", "second-value"].flatMap((text) => [text, btoa(text)]))
      expect(JSON.stringify(answer)).not.toContain(value);
  });

  it.each([
    ["helm", { release: "shop", revision: 2 }],
    ["kubectl-edit", undefined],
  ])("attributes a write of %s during an upgrade to %j", async (manager, helm) => {
    const annotations = { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "default" };
    const labels = { owner: "helm", name: "shop", version: "2", status: "pending-upgrade" };
    const record = { apiVersion: "v1", kind: "Secret", metadata: { name: "sh.helm.release.v1.shop.v2", labels } };
    const upgrade = ({ client }: Cluster) =>
      client
        .resource({ group: "apps", version: "v1", resource: "deployments" })
        .patch("default", "shop", "application/merge-patch+json", BAD_IMAGE, { fieldManager: manager });
    const cluster = await play(
      await start(),
      [{ ...server(), metadata: { name: "shop", annotations } }],
      [record],
      upgrade,
    );
    const { lastChange } = await cluster.why("deployment/shop");
    expect({ manager: lastChange?.manager, helm: lastChange?.helm }).toEqual({ manager, helm });
  });

  it("names a change in a fork to what worked in its origin", async () => {
    const origin = await play(await start(), [server()]);
    await using fork = await origin.fork();
    await play(fork, [BAD_IMAGE]);
    expect((await fork.why("deployment/shop")).lastChange?.fields).toMatchObject([{ to: "nginx:NOPE!" }]);
  });

  it("does not take the writes of a restore for a change", async () => {
    const cluster = await play(await start(), [BAD_IMAGE]);
    const snapshot = await cluster.snapshot();
    await play(cluster, [server()], () => cluster.restore(snapshot));
    const { causes, lastChange } = await cluster.why("deployment/shop");
    expect({ isFailure: causes?.[0].isFailure, lastChange }).toEqual({ isFailure: true, lastChange: undefined });
  });

  it("is in the error of a failed wait", async () => {
    const cluster = await play(await start(), [server()], [BAD_IMAGE]);
    await expect(cluster.wait("deployment/shop", "ready", { timeoutMs: 5 * SECOND })).rejects.toThrow(
      "last change before the failure: deployment/shop",
    );
  });
});

describe("listChangedFields", () => {
  it.each([
    ["a variable", { env: [{ name: "A", value: "old" }] }, { env: [{ name: "A", value: "new" }] }],
    [
      "a variable named like a field",
      { env: [{ name: "a.labels.b", value: "old" }] },
      { env: [{ name: "a.labels.b", value: "new" }] },
    ],
    ["an argument", { args: ["old"] }, { args: ["new"] }],
  ])("hides the value of %s", (_title, before, after) => {
    expect(listChangedFields("Pod", true, pod("a", before), pod("a", after))).toEqual([
      { field: expect.any(String), change: "changed" },
    ]);
  });
});

describe("sets of revisions", () => {
  const spans = (...pairs: [number, number][]) => pairs.map(([from, to]) => ({ from, to }));
  it("unites spans that touch, and drops empty ones", () => {
    expect(unite(spans([5, 7], [9, 9], [1, 5]))).toEqual(spans([1, 7]));
  });
  it("intersects and subtracts open spans", () => {
    expect(intersect(spans([0, 4], [6, NOW]), spans([2, NOW]))).toEqual(spans([2, 4], [6, NOW]));
    expect(subtract(spans([0, NOW]), spans([2, 4]))).toEqual(spans([0, 2], [4, NOW]));
  });
});

describe("mockube why", () => {
  it("names ndots if musl has skipped the search path", async () => {
    const dnsConfig = { options: [{ name: "ndots", value: "1" }] };
    const app = pod("app", { ...script("wget -qO- http://shop.default"), image: "alpine:3.20" }, { dnsConfig });
    const cluster = await play(await start({ dnsPort: 0 }), [server(), service()], [app]);
    const { text } = await cluster.why("pod/app");
    expect(text.split("\n")[0]).toContain("the pod has ndots 1");
    expect(text).not.toContain("has gone");
  });

  it("names the selector that has replaced hand-written Endpoints, and not the target port", async () => {
    const annotations = { "meta.helm.sh/release-name": "shop" };
    const subsets = [{ addresses: [{ ip: "10.1.2.3" }], ports: [{ port: 5432 }] }];
    const endpoints = { apiVersion: "v1", kind: "Endpoints", metadata: { name: "shop", annotations }, subsets };
    const cluster = await play(await start(), [endpoints, service({ port: 5432 }), server()]);
    const { findings = [] } = await cluster.why("service/shop");
    expect(findings.map(({ code }) => code)).toEqual(["ReplacedEndpoints"]);
  });

  it.each([
    ["a budget", ["one"], "poddisruptionbudget one allows no evictions: 1 of its 1 pods is healthy, and 1 must be"],
    ["two budgets", ["one", "two"], "the budgets one, two all select it"],
  ])("says that a node is cordoned, and that %s can keep a pod there", async (_title, names, expected) => {
    const spec = { minAvailable: 1, selector: { matchLabels: { app: "shop" } } };
    const budgets = names.map((name) => manifest("policy/v1", "PodDisruptionBudget", name, { spec }));
    const cordon = (cluster: Cluster) => cluster.patch("node/node-0", { spec: { unschedulable: true } });
    const cluster = await play(await start(), [server(), ...budgets], cordon);
    const [first, second] = (await cluster.why("node/node-0")).text.split("\n");
    expect(first).toBe("node node-0 is ready, but cordoned, so it gets no new pods");
    expect(second).toContain(expected);
  });
});

describe("a harmless rollout after a harmful change to a ConfigMap", () => {
  const harmless = deployment({ ...PICKY, resources: { requests: { cpu: "10m" } } });
  const steps: Step[] = [[settings("ok"), deployment(PICKY)], [settings("bad")], [harmless], pass(30)];

  it("gets no rollback, which would only keep the old pod", async () => {
    const cluster = await play(await start(), ...steps);
    const { causes, text } = await cluster.why("deployment/shop");
    expect(causes?.[0].fix).toBeUndefined();
    expect(text).toContain("revision 1 was ready, but ConfigMap settings has changed since its pods started");
  });

  it("still has that change after a rollback has hidden it for a while", async () => {
    const cluster = await play(await start(), ...steps, [deployment(PICKY)], deletePods, pass(30));
    expect((await cluster.why("deployment/shop")).text).toContain("configmap/settings was changed");
  });
});
