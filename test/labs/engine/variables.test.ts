import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { type ClusterApi, connect, requireSuccess } from "../../../client/remote/cluster-api.js";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import type { Lab, LabCheck } from "../../../labs/definition/format.js";
import { pollChecks } from "../../../labs/engine/check.js";
import { restartStep } from "../../../labs/engine/course.js";
import { describeFailures } from "../../../labs/engine/evidence.js";
import { initialProgress } from "../../../labs/engine/progress.js";
import type { LabSession } from "../../../labs/engine/session.js";
import { beginStep, scoreExam, waitForStep } from "../../../labs/engine/steps.js";
import { dailyTime } from "../../../labs/engine/variables/index.js";
import { addedPermissions } from "../../../labs/engine/variables/permissions.js";

let folder: string;
let cluster: Cluster;
let api: ClusterApi;

async function start(): Promise<void> {
  cluster = await startCluster({ state: folder, pace: "instant" });
  api = await connect(path.join(folder, "kubeconfig"), true);
}
beforeAll(() => {
  folder = mkdtempSync(path.join(os.tmpdir(), "variables-"));
  return start();
});
afterAll(async () => {
  await cluster.stop();
  rmSync(folder, { recursive: true, force: true });
});

function sessionFor(steps: readonly (readonly LabCheck[])[], exam?: Lab["exam"]): LabSession {
  const lab: Lab = {
    ...{
      name: "test",
      folder,
      level: "beginner",
      minutes: 1,
      texts: new Map([["en", { title: "", intro: "", steps: [] }]]),
      exam,
    },
    steps: steps.map((checks) => ({ checks, solution: "" })),
  };
  return { api, lab, commandEnvironment: { folder, env: {} }, progress: initialProgress(lab, folder, "en") };
}

async function passes(get: string, holds: string): Promise<boolean> {
  const session = sessionFor([[{ name: "test", get, holds }]]);
  return (await pollChecks(session.lab.steps[0], session, 0)).length === 0;
}
const eventually = (get: string, holds: string) =>
  expect.poll(() => passes(get, holds), { timeout: 20_000 }).toBe(true);
const create = (route: string, name: string, fields: object = {}) =>
  requireSuccess(api.request("POST", route, { metadata: { name }, ...fields }));
const patch = (route: string, body: object) =>
  requireSuccess(api.request("PATCH", route, body, "application/strategic-merge-patch+json"));

const CORE = "/api/v1/namespaces/default";
const APPS = "/apis/apps/v1/namespaces/default";
const workload = (app: string) => ({
  spec: {
    replicas: 2,
    selector: { matchLabels: { app } },
    template: {
      metadata: { labels: { app } },
      spec: { containers: [{ name: "main", image: "nginx:1.27", ports: [{ name: "http", containerPort: 80 }] }] },
    },
  },
});

it.each([
  ["30 3 * * *", "03:30"],
  ["30 3 * * ?", "03:30"],
  ["30 03 */1 JAN-DEC sun-sat", "03:30"],
  ["30 3 1-31 * 1", "03:30"],
  ["@midnight", "00:00"],
  ["30 3,15 * * *", ""],
  ["* 3 * * *", ""],
  ["30 3 * * 1-6", ""],
  ["30 3 1-30 * *", ""],
  ["30 3 31 2 *", ""],
])("maps the cron schedule '%s' to the daily time '%s'", (schedule, time) => {
  expect(dailyTime(schedule)).toBe(time);
});

it("sets `rolledOut` to false for a workload that is paused, has no replicas, or has an edited pod", async () => {
  await create(`${APPS}/deployments`, "shop", workload("shop"));
  await eventually("deployment/shop", "rolledOut && pods.size() == 2");
  await patch(`${APPS}/deployments/shop`, { spec: { paused: true } });
  await eventually("deployment/shop", "object.status.observedGeneration == 2 && !rolledOut");
  await patch(`${APPS}/deployments/shop`, { spec: { paused: false, replicas: 0 } });
  await eventually("deployment/shop", "pods.size() == 0 && !rolledOut");

  await create(`${APPS}/statefulsets`, "db", workload("db"));
  await eventually("statefulset/db", "rolledOut");
  await patch(`${CORE}/pods/db-0`, { spec: { containers: [{ name: "main", image: "nginx:1.28" }] } });
  await eventually("statefulset/db", "object.status.readyReplicas == 2 && !rolledOut");
});

it("sets `backend` only if the Service would also select replacement pods", async () => {
  await create(`${APPS}/statefulsets`, "web", workload("web"));
  await create(`${CORE}/services`, "web", {
    spec: { selector: { app: "web" }, ports: [{ port: 81, targetPort: "http" }] },
  });
  await eventually(
    "service/web",
    'backend == "StatefulSet/web" && routes.map(r, [r.port, r.targetPort]) == [[81, 80]]',
  );
  for (const pod of ["web-0", "web-1"]) await patch(`${CORE}/pods/${pod}`, { metadata: { labels: { by: "hand" } } });
  await patch(`${CORE}/services/web`, { spec: { selector: { by: "hand" } } });
  expect(await passes("service/web", 'pods.size() == 2 && backend == ""')).toBe(true);
});

it("includes in `ingress` the clients that a NetworkPolicy would admit, even if they do not exist", async () => {
  const policies = "/apis/networking.k8s.io/v1/namespaces/default/networkpolicies";
  await create(`${APPS}/deployments`, "vault", workload("vault"));
  await eventually("deployment/vault", 'rolledOut && ingress.exists(from, from.namespace == "")');
  await create(policies, "vault", { spec: { podSelector: { matchLabels: { app: "vault" } } } });
  expect(await passes("deployment/vault", "ingress.size() == 0 && egress.size() > 0")).toBe(true);
  const onlyFriends = 'ingress.size() > 0 && ingress.all(c, c.namespace == "default" && c.labels.app == "friend")';
  const app = (operator: string, ...values: string[]) => ({ matchExpressions: [{ key: "app", operator, values }] });
  for (const [peer, isExact] of [
    [{ podSelector: { matchLabels: { app: "friend" } } }, true],
    [{ podSelector: app("In", "friend") }, true],
    [{ podSelector: app("In", "friend", "foe") }, false],
    [{ podSelector: app("NotIn", "foe") }, false],
    [{ podSelector: app("In", "friend"), namespaceSelector: {} }, false],
    [{ ipBlock: { cidr: "192.0.2.0/24" } }, false],
  ] as const) {
    await patch(`${policies}/vault`, { spec: { ingress: [{ from: [peer] }] } });
    expect([peer, await passes("deployment/vault", onlyFriends)]).toEqual([peer, isExact]);
  }
});

it("lists in `permissions` what was added to the default RBAC policy, also through a default binding", async () => {
  const rbac = "/apis/rbac.authorization.k8s.io/v1";
  expect(await passes("namespace/default", "permissions.size() == 0")).toBe(true);
  await create(`${rbac}/clusterroles`, "reader", {
    rules: [{ apiGroups: ["apps"], resources: ["deployments"], verbs: ["get", "list"] }],
  });
  await create(`${rbac}/namespaces/default/rolebindings`, "reader", {
    roleRef: { kind: "ClusterRole", name: "reader" },
    subjects: [{ kind: "ServiceAccount", name: "robot" }],
  });
  await patch(`${rbac}/clusterrolebindings/cluster-admin`, {
    subjects: ["system:masters", "staff"].map((name) => ({ kind: "Group", name })),
  });
  const expected = [
    "system:serviceaccount:default:robot default get deployments.apps,list deployments.apps",
    "group:staff * * *.*,* *",
  ];
  const grants = 'permissions.map(p, p.subject + " " + p.namespace + " " + p.actions.join(","))';
  expect(await passes("namespace/default", `${grants} == ${JSON.stringify(expected)}`)).toBe(true);
});

it("addedPermissions reports one wildcard for a role with too many verb, group and resource combinations", () => {
  const texts = Array.from({ length: 1000 }, (_, i) => `word${i}`);
  const role = {
    kind: "ClusterRole",
    metadata: { name: "big" },
    rules: [{ verbs: texts, apiGroups: texts, resources: texts }],
  };
  const binding = {
    metadata: { name: "big" },
    roleRef: { kind: "ClusterRole", name: "big" },
    subjects: [{ kind: "User", name: "jane" }],
  };
  expect(addedPermissions([role, binding] as unknown as KubeObject[])).toMatchObject([
    { subject: "jane", actions: ["* *.*"] },
  ]);
});

describe("the check variable `before`", () => {
  const kept = (name: string): LabCheck[] => [
    { name: "kept", get: `configmap/${name}`, holds: "object.metadata.uid in before" },
  ];
  async function recreate(name: string): Promise<void> {
    await api.request("DELETE", `${CORE}/configmaps/${name}`);
    await create(`${CORE}/configmaps`, name);
  }

  it("tells a recreated object from the original, after a restart and a reset too", async () => {
    await recreate("a");
    const begun = await beginStep(sessionFor([kept("a")]), 0);
    expect(await waitForStep(begun, 0)).toEqual([]);
    await recreate("a");
    await cluster.stop();
    await start();
    const session = { ...begun, api };
    expect(await waitForStep(session, 0)).toHaveLength(1);
    expect(await waitForStep(await restartStep(session), 0)).toEqual([]);
  });
  it("is recorded once for each task of an exam", async () => {
    for (const name of ["b", "c"]) await recreate(name);
    let session = await beginStep(sessionFor([kept("b"), kept("c")], { pass: 50 }), 1);
    await recreate("c");
    session = await beginStep(await beginStep(session, 0), 1);
    expect(await scoreExam(session)).toEqual([[], [0]]);
  });
  it("is recorded anew if it is missing, and the learner is asked to repeat the action", async () => {
    await recreate("d");
    const session = sessionFor([[{ name: "new", get: "configmap/d", holds: "!(object.metadata.uid in before)" }]]);
    const [{ text }] = await describeFailures(session, await waitForStep(session, 0));
    expect(text).toContain("Repeat the step's action");
    expect(await waitForStep(session, 0)).toHaveLength(1);
    await recreate("d");
    expect(await waitForStep(session, 0)).toEqual([]);
  });
});

it("reports checks with the same name once", async () => {
  const check = { name: "never", get: "namespace/default", holds: "false" };
  expect(await waitForStep(sessionFor([[check, { ...check }]]), 0)).toHaveLength(1);
});

describe("the evidence of a failed check", () => {
  const check = { name: "version", run: "the script", prints: "1.10" };
  const error = "Defaulted container a\nfirst\nsecond\n";

  it("has three short lines, however long the output is", async () => {
    const [{ found }] = await describeFailures(sessionFor([[check]]), [
      { check, output: "y\n".repeat(100_000), error },
    ]);
    expect(found).toMatch(/^Expected: 1\.10\nFound: y ⏎ y.{1,500}…\nfirst$/);
  });
  it("is only the error for a quiet check, and is not repeated", async () => {
    const failure = { check: { ...check, quiet: true }, output: "1.1", error };
    const messages = await describeFailures(sessionFor([[check]]), [failure, failure]);
    expect(messages.map(({ found }) => found)).toEqual(["first", undefined]);
  });
  it("says what an object waits for, without suggesting a remedy", async () => {
    const spec = { selector: { app: "nobody" }, ports: [{ port: 80 }] };
    await api.request("POST", `${CORE}/services`, { metadata: { name: "lonely" }, spec });
    const session = sessionFor([[{ name: "pods", get: "service/lonely", holds: "false" }]]);
    const why = async () => (await describeFailures(session, await waitForStep(session, 0)))[0].why;
    await expect.poll(why).toMatch(/^service lonely .*app=nobody.*$/);
  });
});

it("forgets on a reset what the learner's objects were waiting for", async () => {
  const session = await beginStep(sessionFor([[{ name: "bound", get: "pvc/stale", holds: "false" }]]), 0);
  const evidence = async () => (await describeFailures(session, await waitForStep(session, 0)))[0];
  const spec = {
    storageClassName: "none",
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
  };
  await api.request("POST", `${CORE}/persistentvolumeclaims`, { metadata: { name: "stale" }, spec });
  await expect.poll(evidence).toHaveProperty("why");
  await restartStep(session);
  expect(await evidence()).toEqual({
    text: "The check for this step did not pass.",
    found: expect.stringContaining('"stale" not found'),
  });
});
