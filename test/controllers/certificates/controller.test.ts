import { afterEach, describe, expect, it } from "vitest";
import { createCertificatesController } from "../../../controllers/certificates/index.js";
import { CERTIFICATE, EC, NODE, pem } from "../../api/kinds/certificates/samples.js";
import { type ControllerHarness, startControllers } from "../support/harness.js";

const CSR = "certificatesigningrequests";
const ISSUED = pem(CERTIFICATE, "CERTIFICATE");

describe("CSR controller", () => {
  let pipeline: ControllerHarness;
  afterEach(() => pipeline.stop());
  const signed: unknown[] = [];
  const start = async () => {
    signed.length = 0;
    pipeline = await startControllers(
      createCertificatesController({
        sign: async (request, terms) => {
          signed.push([request, terms]);
          return ISSUED;
        },
      }),
    );
  };
  const createRequest = (name: string, spec: object, changes = {}) =>
    pipeline.create(
      `${CSR}/${name}`,
      {
        spec: { request: pem(EC), signerName: "kubernetes.io/kube-apiserver-client", usages: ["client auth"], ...spec },
      },
      changes,
    );
  const approve = (name: string) =>
    pipeline.put(`${CSR}/${name}/approval`, {
      ...pipeline.get(`${CSR}/${name}`),
      status: { conditions: [{ type: "Approved", status: "True" }] },
    });
  const types = (name: string): string[] =>
    (pipeline.get(`${CSR}/${name}`).status.conditions ?? []).map((c: { type: string }) => c.type);

  it("signs a CSR once, after it is approved", async () => {
    await start();
    await createRequest("c", { expirationSeconds: 3600 });
    await pipeline.settle();
    expect(pipeline.get(`${CSR}/c`).status).toEqual({});
    await approve("c");
    await pipeline.settle();
    expect(pipeline.get(`${CSR}/c`).status.certificate).toBe(ISSUED);
    expect(signed).toEqual([[pem(EC), { usages: ["client auth"], durationSeconds: 3600, now: pipeline.clock.now() }]]);
  });

  it("marks an invalid CSR as Failed, and ignores custom signers", async () => {
    await start();
    await createRequest("c", { usages: ["server auth"] });
    await createRequest("d", { signerName: "example.com/x" });
    await approve("c");
    await approve("d");
    await pipeline.settle();
    expect([types("c"), types("d"), signed]).toEqual([["Approved", "Failed"], ["Approved"], []]);
    expect(pipeline.get(`${CSR}/c`).status.conditions[1]).toMatchObject({
      reason: "SignerValidationFailure",
      message: "invalid usage for client certificate: server auth",
    });
  });

  it("auto-approves and signs CSRs from authorized nodes", async () => {
    await start();
    const rules = [{ apiGroups: ["certificates.k8s.io"], resources: [`${CSR}/nodeclient`], verbs: ["create"] }];
    await pipeline.create("clusterroles/nodes", { rules });
    const spec = {
      request: pem(NODE),
      signerName: "kubernetes.io/kube-apiserver-client-kubelet",
      usages: ["digital signature", "client auth"],
    };
    const user = { name: "kubelet-bootstrap", groups: ["system:bootstrappers"] };
    await createRequest("before", spec, { user });
    await pipeline.settle();
    expect(types("before")).toEqual([]);
    await pipeline.create("clusterrolebindings/nodes", {
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "nodes" },
      subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "Group", name: "system:bootstrappers" }],
    });
    await createRequest("after", spec, { user });
    await pipeline.settle();
    const { status } = pipeline.get(`${CSR}/after`);
    expect(status.conditions).toMatchObject([
      {
        type: "Approved",
        reason: "AutoApproved",
        message: "Auto approving kubelet client certificate after SubjectAccessReview.",
      },
    ]);
    expect(status.certificate).toBe(ISSUED);
  });

  it("deletes a pending CSR after a day", async () => {
    await start();
    await createRequest("c", {});
    await pipeline.settle();
    for (let hour = 0; hour < 26; hour++) {
      pipeline.clock.advance(3600_000);
      await pipeline.settle();
    }
    expect(pipeline.has(`${CSR}/c`)).toBe(false);
  });
});
