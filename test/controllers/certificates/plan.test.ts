import { describe, expect, it } from "vitest";
import { isDueForDeletion, planApproval, planSigning } from "../../../controllers/certificates/plan.js";
import { CERTIFICATE, EC, NODE, pem, SERVING } from "../../api/kinds/certificates/samples.js";
import type { Fixture } from "../../support/fixture.js";

const NOW = Date.parse("2026-01-02T03:04:05Z");
const ago = (hours: number): string => new Date(NOW - hours * 3600_000).toISOString();
const CLIENT = "kubernetes.io/kube-apiserver-client";
const KUBELET = "kubernetes.io/kube-apiserver-client-kubelet";
const SERVER = "kubernetes.io/kubelet-serving";
const approved = { type: "Approved", status: "True" };
const AS_NODE = ["digital signature", "client auth"];

const request = (spec: object, status: object = {}, created = ago(0)): Fixture => ({
  metadata: { name: "c", creationTimestamp: created },
  spec: { request: pem(EC), signerName: CLIENT, usages: ["client auth"], ...spec },
  status,
});

describe("CSR auto-approval", () => {
  const node = { request: pem(NODE), signerName: KUBELET, usages: AS_NODE, username: "bootstrap" };
  it.each<[what: string, spec: object, status: object, subresources: string[]]>([
    ["checks nodeclient for a node's bootstrap CSR", node, {}, ["nodeclient"]],
    [
      "checks selfnodeclient first for a node's renewal",
      { ...node, username: "system:node:n1" },
      {},
      ["selfnodeclient", "nodeclient"],
    ],
    ["allows the key encipherment usage", { ...node, usages: [...AS_NODE, "key encipherment"] }, {}, ["nodeclient"]],
    ["ignores a CSR with other usages", { ...node, usages: ["client auth"] }, {}, []],
    ["ignores a CSR for another signer", { ...node, signerName: CLIENT }, {}, []],
    ["ignores a CSR whose subject is not a node", { ...node, request: pem(EC) }, {}, []],
    ["ignores a CSR with subjectAltNames", { ...node, request: pem(SERVING) }, {}, []],
    ["ignores a denied CSR", node, { conditions: [{ type: "Denied", status: "True" }] }, []],
    ["ignores an issued CSR", node, { certificate: "x" }, []],
  ])("%s", (_what, spec, status, subresources) => {
    expect(planApproval(request(spec, status)).map((a) => a.subresource)).toEqual(subresources);
  });
});

describe("CSR signing", () => {
  const YEAR = 365 * 24 * 3600;
  it.each<[what: string, spec: object, status: object, plan: object | undefined]>([
    ["signs an approved CSR for one year", {}, { conditions: [approved] }, { durationSeconds: YEAR }],
    ["honours expirationSeconds", { expirationSeconds: 3600 }, { conditions: [approved] }, { durationSeconds: 3600 }],
    [
      "caps expirationSeconds at one year",
      { expirationSeconds: YEAR * 2 },
      { conditions: [approved] },
      { durationSeconds: YEAR },
    ],
    ["skips a pending CSR", {}, {}, undefined],
    ["skips a denied CSR", {}, { conditions: [{ type: "Denied", status: "True" }] }, undefined],
    ["skips a failed CSR", {}, { conditions: [approved, { type: "Failed", status: "True" }] }, undefined],
    ["skips an issued CSR", {}, { conditions: [approved], certificate: "x" }, undefined],
    ["skips a CSR for a custom signer", { signerName: "example.com/x" }, { conditions: [approved] }, undefined],
    [
      "rejects a client CSR with server auth",
      { usages: ["client auth", "server auth"] },
      { conditions: [approved] },
      { fault: "invalid usage for client certificate: server auth" },
    ],
    [
      "rejects a client CSR without client auth",
      { usages: ["digital signature"] },
      { conditions: [approved] },
      { fault: "missing required usage for client certificate: client auth" },
    ],
    [
      "rejects a kubelet CSR outside system:nodes",
      { signerName: KUBELET, usages: AS_NODE },
      { conditions: [approved] },
      { fault: "subject organization is not system:nodes" },
    ],
    [
      "rejects a kubelet client CSR with subjectAltNames",
      { signerName: KUBELET, request: pem(SERVING), usages: AS_NODE },
      { conditions: [approved] },
      { fault: "DNS subjectAltNames are not allowed" },
    ],
    [
      "signs a kubelet serving CSR",
      { signerName: SERVER, request: pem(SERVING), usages: ["digital signature", "server auth"] },
      { conditions: [approved] },
      { durationSeconds: YEAR },
    ],
    [
      "rejects a kubelet serving CSR without subjectAltNames",
      { signerName: SERVER, request: pem(NODE), usages: ["digital signature", "server auth"] },
      { conditions: [approved] },
      { fault: "DNS or IP subjectAltName is required" },
    ],
    [
      "rejects a kubelet serving CSR with client usages",
      { signerName: SERVER, request: pem(SERVING), usages: AS_NODE },
      { conditions: [approved] },
      { fault: "usages did not match [digital signature key encipherment server auth]" },
    ],
  ])("%s", (_what, spec, status, plan) => {
    expect(planSigning(request(spec, status))).toEqual(plan);
  });
});

describe("CSR cleaner", () => {
  const since = (type: string, hours: number) => ({ type, status: "True", lastUpdateTime: ago(hours) });
  const issued = pem(CERTIFICATE, "CERTIFICATE");
  it.each<[what: string, status: object, created: string, overdue: boolean]>([
    ["deletes a CSR pending for over a day", {}, ago(25), true],
    ["keeps a CSR pending for under a day", {}, ago(23), false],
    ["deletes a CSR denied over an hour ago", { conditions: [since("Denied", 2)] }, ago(99), true],
    ["keeps a recently denied CSR", { conditions: [since("Denied", 0.5)] }, ago(99), false],
    [
      "deletes a CSR that failed over an hour ago",
      { conditions: [since("Approved", 2), since("Failed", 2)] },
      ago(99),
      true,
    ],
    ["keeps a recently approved, unissued CSR", { conditions: [since("Approved", 2)] }, ago(99), false],
    ["deletes an approved CSR unissued for over a day", { conditions: [since("Approved", 25)] }, ago(99), true],
    [
      "deletes a CSR issued over an hour ago",
      { conditions: [since("Approved", 2)], certificate: issued },
      ago(99),
      true,
    ],
    ["keeps a CSR with only a custom condition", { conditions: [since("Own", 99)] }, ago(99), false],
  ])("%s", (_what, status, created, overdue) => {
    expect(isDueForDeletion(request({}, status, created), NOW)).toBe(overdue);
  });

  it("deletes a CSR whose certificate has expired", () => {
    const far = Date.parse("2100-01-01T00:00:00Z");
    const status = {
      conditions: [{ type: "Approved", status: "True", lastUpdateTime: new Date(far).toISOString() }],
      certificate: issued,
    };
    expect([
      isDueForDeletion(request({}, status), far),
      isDueForDeletion(request({}, { ...status, certificate: "x" }), far),
    ]).toEqual([true, false]);
  });
});
