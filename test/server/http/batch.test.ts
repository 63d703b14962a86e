import { describe, expect, it } from "vitest";
import { CORE_DEFAULT, failure, MERGE, useTestServer } from "./support.js";

const BATCH = "/apis/batch/v1/namespaces/default";
const BUDGETS = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";
const { request } = useTestServer();

const job = (name: string) => ({
  apiVersion: "batch/v1",
  kind: "Job",
  metadata: { name },
  spec: { suspend: true, template: { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "i:1" }] } } },
});
const WARNING =
  '299 - "child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set propagationPolicy=Orphan to suppress this warning"';

describe("Jobs over HTTP", () => {
  it("orphans pods and warns when deleted without a propagationPolicy", async () => {
    await request("post", `${BATCH}/jobs`, { body: job("a") });
    const { body, headers } = await request("delete", `${BATCH}/jobs/a`);
    expect([body.kind, body.metadata.finalizers, headers.warning]).toEqual(["Job", ["orphan"], WARNING]);
    await request("post", `${BATCH}/jobs`, { body: job("b") });
    const asked = await request("delete", `${BATCH}/jobs/b?propagationPolicy=Background`);
    expect([asked.body.kind, asked.headers.warning]).toEqual(["Status", undefined]);
    expect((await request("delete", `${BATCH}/jobs/none`)).headers.warning).toBe(WARNING);
    expect((await request("delete", `${BATCH}/jobs`)).headers.warning).toBe(WARNING);
  });
  it("supports the field selector status.successful but not spec.suspend", async () => {
    await request("post", `${BATCH}/jobs`, { body: job("c") });
    const names = async (selector: string) =>
      (await request("get", `${BATCH}/jobs?fieldSelector=${selector}`)).body.items?.map(
        (o: { metadata: { name: string } }) => o.metadata.name,
      );
    expect(await names("status.successful=0,metadata.name=c")).toEqual(["c"]);
    expect(await names("status.successful=1,metadata.name=c")).toEqual([]);
    const { code, body } = await request("get", `${BATCH}/jobs?fieldSelector=spec.suspend=true`);
    expect([code, body.message]).toEqual([400, 'field label "spec.suspend" not supported for Job']);
  });
  it("rejects an empty onExitCodes.values", async () => {
    const body = { ...job("d") };
    const podFailurePolicy = { rules: [{ action: "FailJob", onExitCodes: { operator: "In", values: [] } }] };
    const answer = await request("post", `${BATCH}/jobs`, {
      body: { ...body, spec: { ...body.spec, podFailurePolicy } },
    });
    expect(answer.body.message).toBe(
      'Job.batch "d" is invalid: spec.podFailurePolicy.rules[0].onExitCodes.values: Invalid value: []: at least one value is required',
    );
  });
});

describe("evictions over HTTP", () => {
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "p", labels: { app: "x" } },
    spec: { nodeName: "n", containers: [{ name: "c", image: "i:1" }] },
  };
  const eviction = (apiVersion: string) => ({ apiVersion, kind: "Eviction", metadata: { name: "p" } });
  it("accepts v1 and v1beta1, and returns 429 with Retry-After when a PodDisruptionBudget blocks", async () => {
    await request("post", `${CORE_DEFAULT}/serviceaccounts`, {
      body: { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "default" } },
    });
    expect((await request("post", `${CORE_DEFAULT}/pods`, { body: pod })).code).toBe(201);
    await request("patch", `${CORE_DEFAULT}/pods/p/status`, {
      body: { status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] } },
      type: MERGE,
    });
    await request("post", BUDGETS, {
      body: {
        apiVersion: "policy/v1",
        kind: "PodDisruptionBudget",
        metadata: { name: "b" },
        spec: { minAvailable: 1, selector: {} },
      },
    });
    const { code, body, headers } = await request("post", `${CORE_DEFAULT}/pods/p/eviction`, {
      body: eviction("policy/v1"),
    });
    expect([code, headers["retry-after"]]).toEqual([429, "10"]);
    expect(body).toEqual(
      failure(429, "TooManyRequests", "Cannot evict pod as it would violate the pod's disruption budget.", {
        causes: [
          { reason: "DisruptionBudget", message: "The disruption budget b is still being processed by the server." },
        ],
        retryAfterSeconds: 10,
      }),
    );
    await request("delete", `${BUDGETS}/b`);
    expect(
      (await request("post", `${CORE_DEFAULT}/pods/p/eviction?dryRun=All`, { body: eviction("policy/v1beta1") })).code,
    ).toBe(201);
    const odd = await request("post", `${CORE_DEFAULT}/pods/p/eviction`, { body: eviction("policy/v2") });
    expect([odd.code, odd.body.message]).toEqual([
      400,
      'Eviction in version "v2" cannot be handled as a Eviction: no kind "Eviction" is registered for version "policy/v2" in scheme "pkg/api/legacyscheme/scheme.go:30"',
    ]);
  });
});

describe("PodDisruptionBudgets over HTTP", () => {
  it("accepts any name that is a valid path segment", async () => {
    const budget = (name: string, spec: object = {}) => ({
      apiVersion: "policy/v1",
      kind: "PodDisruptionBudget",
      metadata: { name },
      spec,
    });
    expect((await request("post", `${BUDGETS}?dryRun=All`, { body: budget("Not_A-Label") })).code).toBe(201);
    const slash = await request("post", `${BUDGETS}?dryRun=All`, { body: budget("a/b") });
    expect(slash.body.message).toBe(
      'PodDisruptionBudget.policy "a/b" is invalid: metadata.name: Invalid value: "a/b": may not contain \'/\'',
    );
    const both = await request("post", `${BUDGETS}?dryRun=All`, { body: budget("a/b", { minAvailable: -1 }) });
    expect(both.body.details.causes.map((c: { field: string }) => c.field)).toEqual(["spec.minAvailable"]);
  });
});
