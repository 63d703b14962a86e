import { beforeEach, describe, expect, it } from "vitest";
import type { UserInfo } from "../../../server/auth/user.js";
import { attribute, requestFor, stringValue } from "../../api/kinds/certificates/build.js";
import { CERTIFICATE, EC, MASTERS, pem } from "../../api/kinds/certificates/samples.js";
import { createPipeline, rejectionStatus, type TestPipeline } from "./test-pipeline.js";

let pipeline: TestPipeline;
beforeEach(async () => {
  pipeline = await createPipeline();
});

const CSR = "certificatesigningrequests";
const jane: UserInfo = { name: "jane", uid: "7", groups: ["dev"], extra: { k: ["v"] } };
const createRequest = (signerName = "example.com/x", request = pem(EC)) =>
  pipeline.create(
    CSR,
    { metadata: { name: "c" }, spec: { request, signerName, usages: ["client auth"] } },
    { user: jane },
  );
const grant = async (name: string, verb: string, signer: string) => {
  await pipeline.create("clusterroles", {
    metadata: { name },
    rules: [{ apiGroups: ["certificates.k8s.io"], resources: ["signers"], verbs: [verb], resourceNames: [signer] }],
  });
  await pipeline.create("clusterrolebindings", {
    metadata: { name },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name },
    subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "jane" }],
  });
};
const message = async (promise: Promise<unknown>): Promise<string> => (await rejectionStatus(promise)).message ?? "";
const FORBIDDEN = 'certificatesigningrequests.certificates.k8s.io "c" is forbidden: ';

describe("CertificateSigningRequest admission", () => {
  it("records the requesting user in the spec", async () => {
    expect((await createRequest()).spec).toMatchObject({
      username: "jane",
      uid: "7",
      groups: ["dev"],
      extra: { k: ["v"] },
    });
  });

  it.each(["example.com/x", "example.com/*"])(
    "allows approval only with the approve verb on signer %s",
    async (signer) => {
      const decided = { ...(await createRequest()), status: { conditions: [{ type: "Approved", status: "True" }] } };
      const approve = () => pipeline.put(`${CSR}/c/approval`, decided, { user: jane });
      expect(await message(approve())).toBe(
        `${FORBIDDEN}user not permitted to approve requests with signerName "example.com/x"`,
      );
      await grant("s", "sign", signer);
      expect((await rejectionStatus(approve())).code).toBe(403);
      await grant("a", "approve", signer);
      expect((await approve()).status.conditions[0].type).toBe("Approved");
    },
  );

  it("requires the sign verb to set the certificate, but not for an unchanged status", async () => {
    const asked = await createRequest();
    const sign = () =>
      pipeline.put(
        `${CSR}/c/status`,
        { ...asked, status: { certificate: pem(CERTIFICATE, "CERTIFICATE") } },
        { user: jane },
      );
    expect(await message(sign())).toBe(
      `${FORBIDDEN}user not permitted to sign requests with signerName "example.com/x"`,
    );
    await pipeline.put(
      `${CSR}/c/status`,
      { ...asked, metadata: { ...asked.metadata, labels: { a: "b" } } },
      { user: jane },
    );
    await grant("s", "sign", "example.com/x");
    expect(await message(sign())).toMatch(/the object has been modified/);
    const patched = await pipeline.patch(
      `${CSR}/c/status`,
      { status: { certificate: pem(CERTIFICATE, "CERTIFICATE") } },
      undefined,
      { user: jane },
    );
    expect(patched.status.certificate).toBe(pem(CERTIFICATE, "CERTIFICATE"));
  });

  it.each(["BMPString", "TeletexString", "IA5String"] as const)(
    "rejects system:masters encoded as %s",
    async (type) => {
      const request = requestFor([
        [attribute("2.5.4.3", stringValue("UTF8String", "me"))],
        [attribute("2.5.4.10", stringValue(type, "system:masters"))],
      ]);
      expect(await message(createRequest("kubernetes.io/kube-apiserver-client", request))).toMatch(
        /with system:masters group is not allowed$/,
      );
    },
  );

  it("rejects system:masters only for the kube-apiserver-client signer", async () => {
    const signer = "kubernetes.io/kube-apiserver-client";
    expect(await message(createRequest(signer, pem(MASTERS)))).toBe(
      `${FORBIDDEN}use of ${signer} signer with system:masters group is not allowed`,
    );
    await createRequest(signer);
    await pipeline.remove(`${CSR}/c`);
    await createRequest("example.com/x", pem(MASTERS));
  });
});
