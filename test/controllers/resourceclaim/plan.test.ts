import { describe, expect, it } from "vitest";
import type { Pod } from "../../../client/api.js";
import {
  podClaimNames,
  type ResourceClaim,
  type ResourceClaimTemplate,
  resolvePodClaim,
} from "../../../client/helpers/resource-claims.js";
import {
  buildClaim,
  buildReservation,
  DELETE_PROTECTION_FINALIZER,
  isDone,
  planClaim,
} from "../../../controllers/resourceclaim/plan.js";

const pod = (more: object = {}, meta: object = {}): Pod =>
  ({
    metadata: { name: "p", namespace: "n", uid: "u1", ...meta },
    spec: { containers: [] },
    ...more,
  }) as unknown as Pod;
const NODE = { spec: { containers: [], nodeName: "node-0" } };
const me = { resource: "pods", name: "p", uid: "u1" };
const allocation = { devices: { results: [] } };
const claim = (status: object, meta: object = {}): ResourceClaim =>
  ({ metadata: { name: "c", namespace: "n", ...meta }, spec: {}, status }) as ResourceClaim;
const owned = (uid = "u1") => ({
  ownerReferences: [{ apiVersion: "v1", kind: "Pod", name: "p", uid, controller: true }],
});
const DELETED = { deletionTimestamp: "2026-01-01T00:00:00Z" };

describe("resolving a pod's ResourceClaims", () => {
  const status = (resourceClaimStatuses: object[]) => pod({ status: { resourceClaimStatuses } });
  it.each([
    [
      "resolves resourceClaimName",
      pod(),
      { name: "gpu", resourceClaimName: "mine" },
      { name: "mine", isGenerated: false },
    ],
    ["reports a claim not yet generated as missing", pod(), { name: "gpu", resourceClaimTemplateName: "t" }, "missing"],
    [
      "finds a generated claim in the pod's status",
      status([{ name: "gpu", resourceClaimName: "p-gpu-x" }]),
      { name: "gpu", resourceClaimTemplateName: "t" },
      { name: "p-gpu-x", isGenerated: true },
    ],
    [
      "reports a status entry without a claim name as unneeded",
      status([{ name: "gpu" }]),
      { name: "gpu", resourceClaimTemplateName: "t" },
      "unneeded",
    ],
  ])("%s", (_, of, entry, reference) => {
    expect(resolvePodClaim(of, entry)).toEqual(reference);
  });

  it("lists only the claim names that are already resolved", () => {
    const spec = {
      containers: [],
      resourceClaims: [
        { name: "a", resourceClaimName: "x" },
        { name: "b", resourceClaimTemplateName: "t" },
      ],
    };
    expect(podClaimNames(pod({ spec }))).toEqual(["x"]);
  });
});

describe("a ResourceClaim generated from a template", () => {
  const template = {
    spec: { metadata: { labels: { a: "b" }, annotations: { c: "d" } }, spec: { devices: { requests: [] } } },
  } as unknown as ResourceClaimTemplate;
  it("has the template's metadata and spec, and the pod as its owner", () => {
    expect(buildClaim(template, pod(), { name: "gpu" })).toEqual({
      apiVersion: "resource.k8s.io/v1",
      kind: "ResourceClaim",
      metadata: {
        generateName: "p-gpu-",
        namespace: "n",
        labels: { a: "b" },
        annotations: { c: "d", "resource.kubernetes.io/pod-claim-name": "gpu" },
        ...owned(),
      },
      spec: { devices: { requests: [] } },
    });
  });
  it("truncates long pod and claim names proportionally in generateName", () => {
    const { metadata } = buildClaim(template, pod({}, { name: "p".repeat(60) }), { name: "g".repeat(30) });
    expect(metadata.generateName).toBe(`${"p".repeat(37)}-${"g".repeat(18)}`);
  });
});

describe("ResourceClaim reservations", () => {
  it.each([
    ["reserves an allocated claim for a scheduled pod", pod(NODE), { allocation }, me],
    ["skips an unallocated claim", pod(NODE), {}, undefined],
    ["skips an unscheduled pod", pod(), { allocation }, undefined],
    ["skips an existing reservation", pod(NODE), { allocation, reservedFor: [me] }, undefined],
    [
      "skips a claim with 256 reservations",
      pod(NODE),
      { allocation, reservedFor: Array.from({ length: 256 }, (_, i) => ({ ...me, uid: `x${i}` })) },
      undefined,
    ],
  ])("%s", (_, of, status, consumer) => {
    expect(buildReservation(of, claim(status))).toEqual(consumer);
  });

  it.each([
    ["a new pod as not done", pod(), false],
    ["a Succeeded pod as done", pod({ status: { phase: "Succeeded" } }), true],
    ["a Failed pod as done", pod({ status: { phase: "Failed" } }), true],
    ["an unscheduled terminating pod as done", pod({}, DELETED), true],
    ["a scheduled terminating pod as not done", pod(NODE, DELETED), false],
  ])("treats %s", (_title, of, done) => {
    expect(isDone(of)).toBe(done);
  });
});

describe("ResourceClaim cleanup", () => {
  const other = { apiGroup: "example.com", resource: "jobs", name: "j", uid: "u9" };
  const guarded = { finalizers: [DELETE_PROTECTION_FINALIZER, "example.com/x"] };
  const running = pod(NODE);
  const done = pod({ status: { phase: "Succeeded" } });
  it.each<[string, ResourceClaim, Pod | undefined, object]>([
    ["keeps a claim reserved for a running pod", claim({ allocation, reservedFor: [me] }, guarded), running, {}],
    ["keeps an allocated claim that was never reserved", claim({ allocation }, guarded), undefined, {}],
    [
      "deallocates when the last pod has finished",
      claim({ allocation, reservedFor: [me] }, guarded),
      done,
      { status: {}, shouldRemoveFinalizer: true },
    ],
    [
      "deallocates when the last pod is deleted",
      claim({ allocation, reservedFor: [me] }, guarded),
      undefined,
      { status: {}, shouldRemoveFinalizer: true },
    ],
    [
      "deallocates when the pod was recreated with another UID",
      claim({ allocation, reservedFor: [{ ...me, uid: "u0" }] }, guarded),
      running,
      { status: {}, shouldRemoveFinalizer: true },
    ],
    [
      "keeps the reservation of an unknown consumer",
      claim({ allocation, reservedFor: [me, other] }, guarded),
      undefined,
      { status: { allocation, reservedFor: [other] } },
    ],
    [
      "keeps an allocation made without the finalizer",
      claim({ allocation, reservedFor: [me] }),
      undefined,
      { status: { allocation } },
    ],
    [
      "deallocates an unused terminating claim",
      claim({ allocation }, { ...guarded, ...DELETED }),
      undefined,
      { status: {}, shouldRemoveFinalizer: true },
    ],
    [
      "keeps a terminating claim that is in use",
      claim({ allocation, reservedFor: [me] }, { ...guarded, ...DELETED }),
      running,
      {},
    ],
    ["deletes the generated claim of a finished pod", claim({}, owned()), done, { shouldDelete: true }],
    ["deletes the generated claim of a replaced pod", claim({}, owned("u0")), running, { shouldDelete: true }],
    ["leaves a deleted pod's claim to the garbage collector", claim({}, owned()), undefined, {}],
    ["keeps the generated claim of a running pod", claim({}, owned()), running, {}],
  ])("%s", (_, of, user, plan) => {
    expect(planClaim(of, (name) => (name === "p" ? user : undefined))).toEqual(plan);
  });
});
