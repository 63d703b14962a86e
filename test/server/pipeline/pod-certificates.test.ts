import { beforeAll, beforeEach, describe, expect, it } from "vitest";
import type { PodCertificateRequestSpec } from "../../../api/kinds/schema/api/certificates.v1.js";
import { formatTime } from "../../../api/kinds/time.js";
import { generateKeyAndProof } from "../../../kubelet/certificates/keys.js";
import { EC, RSA512, turned } from "../../api/kinds/certificates/samples.js";
import { CA, issuedStatus, LEAF, MINUTE, SIGNER, statusWithCondition } from "../../support/pod-signer.js";
import { createPipeline, START, type TestPipeline } from "./test-pipeline.js";

const MERGE = "application/merge-patch+json";
const AS_JANE = { user: { name: "jane", groups: [] } };
const DRY_RUN = { dryRun: true };
const SPEC: PodCertificateRequestSpec = {
  signerName: SIGNER,
  podName: "web",
  podUID: "1",
  serviceAccountName: "default",
  serviceAccountUID: "2",
  nodeName: "node-1",
  nodeUID: "3",
  maxExpirationSeconds: 7200,
  stubPKCS10Request: EC,
};

let pipeline: TestPipeline;
beforeAll(async () => {
  pipeline = await createPipeline({ kubernetesVersion: "1.37" });
});

async function grantToJane(verb: string, signer: string): Promise<void> {
  const metadata = { name: verb };
  const rules = [
    { apiGroups: ["certificates.k8s.io"], resources: ["signers"], resourceNames: [signer], verbs: [verb] },
  ];
  await pipeline.create("clusterroles", { metadata, rules });
  await pipeline.create("clusterrolebindings", {
    metadata,
    roleRef: { kind: "ClusterRole", name: verb },
    subjects: [{ kind: "User", name: "jane" }],
  });
}

describe("ClusterTrustBundle", () => {
  it.each([
    ["at least one trust anchor must be provided", { trustBundle: "text" }],
    ["entry 1 does not have the CA bit set", { trustBundle: CA.cert + LEAF.cert }],
    ["entry 0 has bad block type", { trustBundle: CA.key }],
    ["duplicate trust anchor (indices [0 1])", { trustBundle: CA.cert + CA.cert }],
    ["must be named with prefix example.com:pods:", { trustBundle: CA.cert, signerName: SIGNER }],
  ])("reports %j", async (message, spec) => {
    await expect(pipeline.create("clustertrustbundles", { metadata: { name: "a" }, spec })).rejects.toThrow(message);
  });

  it("requires the attest verb on the signer", async () => {
    const create = () =>
      pipeline.create(
        "clustertrustbundles",
        { metadata: { name: "example.com:pods:a" }, spec: { signerName: SIGNER, trustBundle: CA.cert } },
        AS_JANE,
      );
    await expect(create()).rejects.toThrow(`user not permitted to attest for signerName "${SIGNER}"`);
    await grantToJane("attest", "example.com/*");
    expect((await create()).spec.signerName).toBe(SIGNER);
  });
});

describe("PodCertificateRequest", () => {
  const create = (spec: object) =>
    pipeline.create("podcertificaterequests", { metadata: { generateName: "req-" }, spec: { ...SPEC, ...spec } });
  let statusPath: string;
  beforeEach(async () => {
    statusPath = `podcertificaterequests/${(await create({})).metadata.name}/status`;
  });

  it.each(["ECDSAP256", "ECDSAP384", "ECDSAP521", "ED25519"])("accepts the kubelet's %s key", async (type) => {
    const { stubPKCS10Request } = await generateKeyAndProof(type);
    expect((await create({ stubPKCS10Request, maxExpirationSeconds: undefined })).spec.maxExpirationSeconds).toBe(
      86400,
    );
  });

  it.each([
    ["RSA keys must have modulus size 3072 or 4096", { stubPKCS10Request: RSA512 }],
    ["invalid signature", { stubPKCS10Request: turned(EC, Buffer.from(EC, "base64").length - 1).toString("base64") }],
    ["must be in the range [3600, 86400]", { signerName: "kubernetes.io/a", maxExpirationSeconds: 86401 }],
    ["must be a domain-prefixed key", { unverifiedUserAnnotations: { plain: "" } }],
  ])("rejects a spec with %j", async (message, spec) => {
    await expect(create(spec)).rejects.toThrow(message);
  });

  const issued = issuedStatus(SPEC, START);
  it.each([
    ["not issued to the requested public key", { ...issued, certificateChain: LEAF.cert }],
    ["within 5 minutes of kube-apiserver's current time", issuedStatus(SPEC, START - 5 * MINUTE)],
    ["lifetime must be >= 1 hour", issuedStatus(SPEC, START, { seconds: 3599 })],
    ["lifetime must be <= spec.maxExpirationSeconds (7200)", issuedStatus(SPEC, START, { seconds: 7201 })],
    ["DNSName should not contain '..'", issuedStatus(SPEC, START, { dnsName: "a..b" })],
    ["10 minutes before status.notAfter", { ...issued, beginRefreshAt: formatTime(START + 51 * MINUTE) }],
    ["non-condition status fields must be empty", { ...issued, ...statusWithCondition("Denied") }],
    ["status is immutable unless transitioning", { ...issued, conditions: [] }],
  ])("rejects a status with %j", async (message, status) => {
    await expect(pipeline.patch(statusPath, { status })).rejects.toThrow(message);
  });

  it("can be issued only once, and only with the sign verb", async () => {
    const issue = () => pipeline.patch(statusPath, { status: issued }, MERGE, AS_JANE);
    await expect(issue()).rejects.toThrow(`User "jane" is not permitted to "sign" for signer "${SIGNER}"`);
    await grantToJane("sign", SIGNER);
    expect((await issue()).status).toEqual(issued);
    await expect(pipeline.patch(statusPath, { status: statusWithCondition("Failed") }, MERGE)).rejects.toThrow(
      "immutable after",
    );
  });
});

describe("certificate sources of a projected volume", () => {
  const podCertificate = { signerName: SIGNER, keyType: "ED25519", keyPath: "a" };
  it.each([
    ["either name or signerName must be specified", { clusterTrustBundle: { path: "b" } }],
    ["labelSelector must be unset", { clusterTrustBundle: { name: "a", labelSelector: {}, path: "b" } }],
    ["conflicting duplicate paths", { clusterTrustBundle: { name: "a", path: "a" } }],
    ["specify at least one of", { podCertificate: { ...podCertificate, keyPath: "" } }],
    ['Unsupported value: "DSA"', { podCertificate: { ...podCertificate, keyType: "DSA" } }],
  ])("reports %j", async (message, source) => {
    const spec = {
      containers: [{ name: "c", image: "i" }],
      volumes: [{ name: "v", projected: { sources: [{ podCertificate }, source] } }],
    };
    await expect(pipeline.create("pods", { metadata: { name: "a" }, spec }, DRY_RUN)).rejects.toThrow(message);
  });
});
