import { describe, expect, it } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { manifest, service, start } from "../support.js";

const FAILING = { type: "Ready", status: "False", reason: "NoDisk", message: "the disk\nis gone" };
const QUOTE = "it reports Ready=False (NoDisk): the disk is gone";

async function startWith(status: unknown, kind = "Widget"): Promise<Cluster> {
  const cluster = await start();
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const versions = [{ name: "v1", served: true, storage: true, schema }];
  await cluster.apply([
    manifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", `${plural}.example.com`, {
      spec: { group: "example.com", scope: "Namespaced", names: { kind, plural }, versions },
    }),
    manifest("example.com/v1", kind, "shop", { status }),
  ]);
  return cluster;
}

const event = (reason: string, type: string, involved: object = {}) =>
  manifest("v1", "Event", reason.toLowerCase(), {
    involvedObject: { kind: "Widget", namespace: "default", name: "shop", ...involved },
    message: "details",
    reason,
    type,
  });
const findingsOf = async (cluster: Cluster) => (await cluster.check({ timeoutMs: 0 })).findings;

describe("an object's own status", () => {
  it("is quoted with its Warning Events by why, check and a failed test's report", async () => {
    const cluster = await startWith({ conditions: [FAILING] });
    await cluster.apply([event("Lost", "Warning"), event("Fine", "Normal"), event("Old", "Warning", { uid: "other" })]);
    const message = expect.stringMatching(/^it reports .*\nWarning Event Lost, \d s ago: details$/);
    expect(await findingsOf(cluster)).toMatchObject([{ severity: "note", code: "ReportsFailure", message }]);
    expect((await cluster.why("widget/shop")).text.split("\n")[0]).toContain(QUOTE);
    expect((await cluster.why("widget/shop", { language: "ko" })).text).toContain("보고한 상태: Ready=False");
    expect(await cluster.diagnose()).toContain(QUOTE);
    expect((await cluster.check({ timeoutMs: 0, namespace: "kube-public" })).findings).toEqual([]);
  });

  it("quotes a condition unless its type shows that it is good", async () => {
    const conditions = [
      "NotReady=True",
      "NoError=True",
      "DiskReady=True",
      "Degraded=False",
      "Archiving=False",
      "DiskNotReady=True",
    ]
      .map((text) => text.split("="))
      .map(([type, status]) => ({ type, status }));
    expect(await findingsOf(await startWith({ conditions }))).toMatchObject([
      { severity: "note", code: "ReportsFailure", message: "it reports NotReady=True" },
      {
        severity: "note",
        code: "UnknownCondition",
        message: expect.stringMatching(/trouble\nArchiving=False\nDiskNotReady=True$/),
      },
    ]);
  });

  it("counts Stalled=True until the spec changes", async () => {
    const status = { observedGeneration: 1, conditions: [{ type: "Stalled", status: "True", message: {} }] };
    const cluster = await startWith(status);
    expect(await findingsOf(cluster)).toMatchObject([{ message: "it reports Stalled=True" }]);
    await cluster.apply(manifest("example.com/v1", "Widget", "shop", { spec: { size: 2 }, status }));
    expect(await findingsOf(cluster)).toEqual([]);
  });

  it.each(["text", { conditions: "text" }, { conditions: [null, 1] }])("gives no verdict on %j", async (status) => {
    const cluster = await startWith(status);
    await cluster.apply(event("Lost", "Warning"));
    expect((await cluster.why("widget/shop")).text).toMatch(
      /^note: .*Event Lost.*\nmockube has no rules for the kind Widget/,
    );
  });

  it("is not confused with that of a built-in kind of the same name", async () => {
    const cluster = await startWith({}, "Service");
    await cluster.apply(service());
    expect((await cluster.why("services.example.com/shop")).text).toMatch(/^mockube has no rules[^\n]*$/);
  });

  it("is a warning if mockube wrote it, unless the feature is not simulated", async () => {
    const cluster = await start({ certManager: true });
    await cluster.apply([
      manifest("cert-manager.io/v1", "ClusterIssuer", "house", { spec: { ca: { secretName: "root" } } }),
      manifest("cert-manager.io/v1", "Issuer", "public", {
        spec: { acme: { server: "https://acme.example", privateKeySecretRef: { name: "key" } } },
      }),
    ]);
    await expect
      .poll(() => findingsOf(cluster))
      .toMatchObject([
        { severity: "warning", message: expect.stringContaining("cert-manager/root does not exist") },
        { severity: "note", message: expect.stringContaining("NotSimulated") },
      ]);
  });
});

describe("why, for an Ingress that asks for a certificate", () => {
  const ingress = (name: string, annotations: object) =>
    manifest("networking.k8s.io/v1", "Ingress", name, {
      metadata: { name, annotations: { "cert-manager.io/issuer": name, ...annotations } },
      spec: { rules: [{ host: `${name}.test` }], tls: [{ hosts: [`${name}.test`], secretName: `${name}-tls` }] },
    });

  it("shows what keeps its own certificate from being issued, until that is fixed", async () => {
    const cluster = await start({ certManager: true });
    const why = async () => (await cluster.why("ingress/shop")).text;
    await cluster.apply([ingress("blog", {}), ingress("shop", { "cert-manager.io/duration": "soon" })]);
    await expect.poll(why).toContain("Warning Event BadConfig");

    await cluster.apply(ingress("shop", {}));
    await expect.poll(why).toMatch(/certificate\/shop-tls.*Issuer shop does not exist in namespace default/);
    expect(await why()).not.toMatch(/blog|BadConfig/);

    await cluster.apply(manifest("cert-manager.io/v1", "Issuer", "shop", { spec: { selfSigned: {} } }));
    await expect.poll(why).not.toContain("certificate/");
  });
});
