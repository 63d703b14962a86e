import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ApiError } from "../../../../../server/errors.js";
import { createPipeline, type TestPipeline } from "../../test-pipeline.js";
import { type Hooks, hooksOf, patchOf } from "./hooks.js";

let pipeline: TestPipeline;
let hooks: Hooks;
beforeAll(async () => {
  pipeline = await createPipeline();
  hooks = await hooksOf(pipeline);
  await hooks.configure("mutating", "a", { path: "fail" }, { path: "ignore", failurePolicy: "Ignore" });
  await hooks.configure("validating", "b", { path: "validating" });
});
afterAll(async () => {
  await pipeline.server.stop();
  await hooks.stop();
  await pipeline.store.close();
});

const text = (patch: string) => ({ patchType: "JSONPatch", patch: Buffer.from(patch).toString("base64") });
const raw = (review: object | string) => ({ raw: review });
const UID = /[0-9a-f]{8}-[-0-9a-f]{27}/g;

let count = 0;
/** The result of a create when a webhook gives this response: the error's code and message, or the stored data. */
async function heard(path: string, answer: object): Promise<unknown> {
  for (const each of ["fail", "ignore", "validating"]) hooks.on(each, () => (each === path ? answer : {}));
  try {
    return (await pipeline.create(`configmaps/c${count++}`, { data: { a: "b" } })).data;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    return `${error.code} ${error.status.message?.replace(UID, "UID")}`;
  }
}

describe("admission webhook responses", () => {
  const NO_ANSWER = '500 Internal error occurred: failed calling webhook "fail.example.com": ';
  it.each<[string, object, string]>([
    ["a mismatched UID", { uid: "x" }, 'received invalid webhook response: expected response.uid="UID", got "x"'],
    [
      "a missing response",
      raw({ apiVersion: "admission.k8s.io/v1", kind: "AdmissionReview" }),
      "received invalid webhook response: webhook response was absent",
    ],
    [
      "the wrong kind",
      raw({ apiVersion: "v1", kind: "Pod" }),
      'failed to call webhook: no kind "Pod" is registered for version "v1" in scheme "pkg/runtime/scheme.go:111"',
    ],
    [
      "the wrong version",
      raw({ apiVersion: "admission.k8s.io/v1beta1", kind: "AdmissionReview" }),
      "failed to call webhook: converting (v1beta1.AdmissionReview) to (v1.AdmissionReview): unknown conversion",
    ],
    [
      "a non-boolean allowed field",
      { allowed: "yes" },
      "failed to call webhook: json: cannot unmarshal string into Go struct field AdmissionResponse.response.allowed of type bool",
    ],
    [
      "a patch without patchType",
      { patch: "W10=" },
      "received invalid webhook response: webhook returned response.patch but not response.patchType",
    ],
    [
      "a patchType without a patch",
      { patchType: "JSONPatch" },
      "received invalid webhook response: webhook returned response.patchType but not response.patch",
    ],
    ["an unsupported patchType", { ...patchOf({}), patchType: "Merge" }, 'unsupported patch type "Merge"'],
    [
      "a patch that is not JSON",
      text("hello"),
      "received undecodable patch in webhook response: invalid character 'h' looking for beginning of value",
    ],
    [
      "a patch that is not an array",
      text("{}"),
      "received undecodable patch in webhook response: json: cannot unmarshal object into Go value of type jsonpatch.Patch",
    ],
    [
      "a patch with non-object operations",
      text("[1]"),
      "received undecodable patch in webhook response: json: cannot unmarshal number into Go value of type jsonpatch.Operation",
    ],
  ])("treats %s as a call failure, subject to failurePolicy", async (_, answer, message) => {
    expect(await heard("fail", answer)).toBe(NO_ANSWER + message);
    expect(await heard("ignore", answer)).toEqual({ a: "b" });
  });

  it.each<[string, object, string]>([
    [
      "a denial without a reason",
      { allowed: false },
      '400 admission webhook "ignore.example.com" denied the request without explanation',
    ],
    [
      "a denial with a reason",
      { allowed: false, status: { reason: "Because" } },
      '400 admission webhook "ignore.example.com" denied the request: Because',
    ],
    [
      "a denial with code 200",
      { allowed: false, status: { code: 200, message: "m" } },
      '400 admission webhook "ignore.example.com" denied the request: m',
    ],
    [
      "a patch that adds below a missing path",
      patchOf({ op: "add", path: "/metadata/labels/a", value: "b" }),
      '500 Internal error occurred: add operation does not apply: doc is missing path: "/metadata/labels/a": missing value',
    ],
    [
      "a patch that removes a missing key",
      patchOf({ op: "remove", path: "/data/z" }),
      "500 Internal error occurred: error in remove for path: '/data/z': Unable to remove nonexistent key: z: missing value",
    ],
    [
      "a patch whose test fails",
      patchOf({ op: "test", path: "/data/a", value: "z" }),
      "500 Internal error occurred: testing value /data/a failed: test failed",
    ],
    ["an unknown patch operation", patchOf({ op: "spell" }), "500 Internal error occurred: Unexpected kind: spell"],
    [
      "a patch that sets the wrong type",
      patchOf({ op: "replace", path: "/data/a", value: 5 }),
      "500 Internal error occurred: json: cannot unmarshal number into Go struct field ConfigMap.data of type string",
    ],
    [
      "a patch that changes the kind",
      patchOf({ op: "replace", path: "/kind", value: "Endpoints" }),
      "500 converting (v1.Endpoints) to (core.ConfigMap): unknown conversion",
    ],
    [
      "a patch that changes the namespace",
      patchOf({ op: "replace", path: "/metadata/namespace", value: "kube-system" }),
      "400 the namespace of the provided object does not match the namespace sent on the request",
    ],
  ])("rejects the request on %s, even with failurePolicy Ignore", async (_, answer, message) => {
    expect(await heard("ignore", answer)).toBe(message);
  });

  it.each<[string, object, object]>([
    ["accepts a null patch", text("null"), { a: "b" }],
    [
      "drops unknown fields added by a patch",
      patchOf({ op: "add", path: "/data/b", value: "c" }, { op: "add", path: "/odd", value: 1 }),
      { a: "b", b: "c" },
    ],
    [
      "accepts a patch that sets invalid managedFields",
      patchOf({ op: "add", path: "/metadata/managedFields", value: [{ operation: "Odd" }] }),
      { a: "b" },
    ],
  ])("%s", async (_, answer, data) => {
    expect(await heard("fail", answer)).toEqual(data);
  });

  it("rejects a patch from a validating webhook", async () => {
    expect(await heard("validating", patchOf({ op: "remove", path: "/data" }))).toBe(
      '500 Internal error occurred: failed calling webhook "validating.example.com": received invalid webhook response: validating webhook may not return response.patch',
    );
  });

  it("passes on warnings and audit annotations, even from a denial", async () => {
    const notes: [string, string, string?][] = [];
    hooks.on("fail", () => patchOf({ op: "add", path: "/data/x", value: "y" }));
    hooks.on("ignore", () => ({ uid: "bad" }));
    hooks.on("validating", () => ({
      allowed: false,
      warnings: ["careful"],
      auditAnnotations: { why: "because", "a b": "no key" },
    }));
    await expect(
      pipeline.create("configmaps/noted", { data: { a: "b" } }, { annotate: (...note) => void notes.push(note) }),
    ).rejects.toThrow("denied");
    expect(pipeline.warnings).toContain("careful");
    const place = { configuration: "a", webhook: "fail.example.com" };
    expect(new Map(notes.map(([key, ...rest]) => [key, rest]))).toEqual(
      new Map([
        [
          "patch.webhook.admission.k8s.io/round_0_index_0",
          [
            JSON.stringify({ ...place, patch: [{ op: "add", path: "/data/x", value: "y" }], patchType: "JSONPatch" }),
            "Request",
          ],
        ],
        ["mutation.webhook.admission.k8s.io/round_0_index_0", [JSON.stringify({ ...place, mutated: true }), undefined]],
        [
          "mutation.webhook.admission.k8s.io/round_0_index_1",
          [JSON.stringify({ configuration: "a", webhook: "ignore.example.com", mutated: false }), undefined],
        ],
        ["failed-open.mutation.webhook.admission.k8s.io/round_0_index_1", ["ignore.example.com", undefined]],
        ["validating.example.com/why", ["because", undefined]],
      ]),
    );
  });
});
