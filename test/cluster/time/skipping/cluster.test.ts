import { mkdtemp, rm } from "node:fs/promises";
import https from "node:https";
import os from "node:os";
import path from "node:path";
import { PassThrough } from "node:stream";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { SkippingClock } from "../../../../cluster/time/skipping/clock.js";
import { STOPPED_ANNOTATION } from "../../../../kubelet/node/status.js";
import { pollUntil, startTestServer, type TestServer } from "../../../support/cluster.js";
import type { Json } from "../../../support/http.js";

/** Times in objects are whole seconds. */
const SECOND = 1000;
const HOUR = 3_600_000;
const YEAR = 365 * 24 * HOUR;
const PODS = "/api/v1/namespaces/default/pods";
const JOBS = "/apis/batch/v1/namespaces/default/jobs";
const CRON_JOBS = "/apis/batch/v1/namespaces/default/cronjobs";

let server: TestServer;
beforeEach(async () => {
  server = await startTestServer({ clock: "skipping", nodes: 2 });
});
afterEach(() => server.stop());

const now = (): number => server.cluster.clock.now();
const make = async (url: string, body: object): Promise<Json> => {
  const answer = await server.api.request("POST", url, { body });
  expect(answer.code).toBe(201);
  return answer.body;
};
const read = async (url: string): Promise<Json> => (await server.api.get(url)).body;
const pod = (command: readonly string[], restartPolicy = "Never"): Json => ({
  spec: { restartPolicy, containers: [{ name: "a", image: "busybox", command }] },
});
const condition = ({ status }: Json, type: string): string | undefined =>
  status?.conditions?.find((c: Json) => c.type === type)?.status;

describe("a cluster with a skipping clock", () => {
  it("completes an hour-long Job and deletes it after its TTL", async () => {
    const from = now();
    await make(JOBS, {
      metadata: { name: "long" },
      spec: { ttlSecondsAfterFinished: 86_400, template: pod(["sleep", "3600"]) },
    });
    await pollUntil(
      () => server.api.get(`${JOBS}/long`),
      ({ code }) => code === 404,
    );
    expect(now() - from).toBeGreaterThan(25 * HOUR - SECOND);
  });
  it("skips time during cluster.wait", async () => {
    await server.cluster.apply({
      apiVersion: "batch/v1",
      kind: "Job",
      metadata: { name: "here" },
      spec: { template: pod(["sleep", "7200"]) },
    });
    const { status } = await server.cluster.wait("job/here", "complete");
    expect(Date.parse(status?.completionTime ?? "") - Date.parse(status?.startTime ?? "")).toBeGreaterThanOrEqual(
      2 * HOUR,
    );
  });
  it.each<[string, () => Promise<unknown>]>([
    ["wait", () => server.cluster.wait("job/late", "failed", { timeoutMs: 15 * SECOND })],
    ["check", () => server.cluster.check({ timeoutMs: 15 * SECOND })],
  ])("keeps skipping for as long as a %s lasts", async (_name, call) => {
    // Each round of the loop needs a skip of its own.
    const template = pod(["sh", "-c", "until [ -e /tmp/go ]; do sleep 1; done"]);
    await make(JOBS, { metadata: { name: "late" }, spec: { activeDeadlineSeconds: 300, template } });
    // No time is skipped while a connection to a pod is open, so the call is past its first second when skips begin.
    const connection = new PassThrough();
    (server.cluster.clock as SkippingClock).clientTracker.observeStream(connection);
    setTimeout(() => connection.destroy(), 1.5 * SECOND);
    await call();
    expect((await read(`${JOBS}/late`)).status.conditions?.at(-1)?.reason).toBe("DeadlineExceeded");
  });
  it("skips to a new HorizontalPodAutoscaler's first sync", async () => {
    const { spec } = pod(["sleep", "infinity"], "Always");
    await server.cluster.apply([
      {
        apiVersion: "apps/v1",
        kind: "Deployment",
        metadata: { name: "few" },
        spec: { selector: { matchLabels: { app: "few" } }, template: { metadata: { labels: { app: "few" } }, spec } },
      },
      {
        apiVersion: "autoscaling/v2",
        kind: "HorizontalPodAutoscaler",
        metadata: { name: "few" },
        spec: {
          minReplicas: 3,
          maxReplicas: 5,
          scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "few" },
        },
      },
    ]);
    await server.cluster.wait("deployment/few", ({ status }) => status?.availableReplicas === 3);
    await server.cluster.client
      .resource({ group: "apps", version: "v1", resource: "deployments" })
      .delete("default", "few");
  });
  it("skips the back-off of a crashing container", async () => {
    await make(PODS, { metadata: { name: "crash" }, ...pod(["false"], "Always") });
    await pollUntil(
      () => read(`${PODS}/crash`),
      ({ status }) => status.containerStatuses?.[0].restartCount >= 5,
    );
    await server.api.request("DELETE", `${PODS}/crash`);
  });
  it("evicts pods from an unreachable node", async () => {
    const { metadata } = await make(PODS, { metadata: { name: "lost" }, ...pod(["sleep", "infinity"]) });
    const { spec } = await pollUntil(
      () => read(`${PODS}/lost`),
      (found) => condition(found, "Ready") === "True",
    );
    const node = `/api/v1/nodes/${spec.nodeName}`;
    const annotate = (value: string | null) =>
      server.api.request("PATCH", node, {
        body: { metadata: { annotations: { [STOPPED_ANNOTATION]: value } } },
        type: "application/merge-patch+json",
      });
    await annotate("true");
    await pollUntil(
      () => read(node),
      (found) => condition(found, "Ready") === "Unknown",
    );
    const ending = await pollUntil(
      () => read(`${PODS}/lost`),
      (found) => found.metadata.deletionTimestamp !== undefined,
    );
    expect(ending.metadata.uid).toBe(metadata.uid);
    await annotate(null);
  });
  it("skips to a distant CronJob run without expiring credentials or Events", async () => {
    await make(PODS, { metadata: { name: "early" }, ...pod(["true"]) });
    await server.cluster.wait("pod/early", "complete");
    const user = server.cluster.user({ name: "jane", seconds: 3600 });
    const request = { apiVersion: "authentication.k8s.io/v1", kind: "TokenRequest", spec: { expirationSeconds: 600 } };
    const { status } = await make("/api/v1/namespaces/default/serviceaccounts/default/token", request);
    const from = now();
    const month = new Date(from + YEAR / 2).toISOString().slice(0, 7);
    await make(CRON_JOBS, {
      metadata: { name: "distant" },
      spec: { schedule: `0 0 15 ${Number(month.slice(-2))} *`, jobTemplate: { spec: { template: pod(["true"]) } } },
    });
    const job = await pollUntil(
      async () => (await read(JOBS)).items.find(({ metadata }: Json) => metadata.name.startsWith("distant")),
      (found) => condition(found ?? {}, "Complete") === "True",
    );
    expect(job.metadata.creationTimestamp).toMatch(`${month}-15T00:00:0`);
    expect(now() - from).toBeGreaterThan(YEAR / 12);
    const asked = (headers: Record<string, string>, more: https.RequestOptions = {}): Promise<number | undefined> =>
      new Promise((resolve, reject) => {
        https
          .get(`${server.cluster.url}/api`, { ca: server.cluster.ca, agent: false, headers, ...more }, (answer) =>
            resolve(answer.resume().statusCode),
          )
          .on("error", reject);
      });
    expect(await asked({ authorization: `Bearer ${status.token}` })).toBe(200);
    expect(await asked({}, { cert: user.cert, key: user.key })).toBe(200);
    const events = await read("/api/v1/namespaces/default/events");
    expect(events.items.map(({ involvedObject, reason }: Json) => `${involvedObject.name} ${reason}`)).toContain(
      "early Scheduled",
    );
  });
  it("resumes from the advanced time after a restart", async () => {
    const state = await mkdtemp(path.join(os.tmpdir(), "skipping-"));
    const ended: number[] = [];
    for (const name of ["first", "second"]) {
      const { api, cluster, stop } = await startTestServer({ clock: "skipping", nodes: 1, state });
      await api.request("POST", JOBS, { body: { metadata: { name }, spec: { template: pod(["sleep", "3600"]) } } });
      await pollUntil(
        async () => (await api.get(`${JOBS}/${name}`)).body,
        (job) => condition(job, "Complete") === "True",
      );
      ended.push(cluster.clock.now());
      await stop();
    }
    await expect(startTestServer({ state })).rejects.toThrow("its clock was advanced");
    await rm(state, { recursive: true });
    expect((ended[1] as number) - (ended[0] as number)).toBeGreaterThan(HOUR - SECOND);
  });
});
