import { createPrivateKey, X509Certificate } from "node:crypto";
import { describe, expect, it } from "vitest";
import type { Cluster, ClusterOptions } from "../../../../cluster/index.js";
import { check, job, manifest, pod, secretVariable, start } from "../../../diagnosis/support.js";

const RBAC = "rbac.authorization.k8s.io/v1";
const WEBHOOKS = manifest("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "hook", {
  webhooks: [
    {
      name: "hook.example.com",
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
      failurePolicy: "Ignore",
      clientConfig: { service: { namespace: "default", name: "hook" } },
    },
  ],
});
const CREATE = ["create", "--host=hook.default.svc,192.0.2.1", "--key-name=tls.key"];
const PATCH = ["patch", "--webhook-name=hook", "--patch-mutating=false", "--patch-failure-policy=Fail"];

async function startWithRole(options: ClusterOptions = {}): Promise<Cluster> {
  const cluster = await start({ clock: "real", ...options });
  const rules = [
    { apiGroups: [""], resources: ["secrets"], verbs: ["get", "create"] },
    { apiGroups: ["*"], resources: ["validatingwebhookconfigurations"], verbs: ["get", "update"] },
  ];
  const subjects = [{ kind: "ServiceAccount", namespace: "default", name: "default" }];
  await cluster.apply(manifest(RBAC, "ClusterRole", "hook", { rules }));
  await cluster.apply(
    manifest(RBAC, "ClusterRoleBinding", "hook", { roleRef: { kind: "ClusterRole", name: "hook" }, subjects }),
  );
  await cluster.apply(WEBHOOKS);
  return cluster;
}

async function runJob(cluster: Cluster, name: string, args: string[], end: "complete" | "failed" = "complete") {
  const container = {
    image: "registry.k8s.io/ingress-nginx/kube-webhook-certgen:v1.6.9",
    args: [...args, "--namespace=$(NAMESPACE)", "--secret-name=tls"],
    env: [{ name: "NAMESPACE", value: "default" }],
    securityContext: { runAsNonRoot: true, readOnlyRootFilesystem: true },
  };
  await cluster.apply(job(name, container));
  await cluster.wait(`job/${name}`, end, { timeoutMs: 30_000 });
}

describe("kube-webhook-certgen", () => {
  it("creates a certificate once, and gives its CA to the webhooks that it may update", async () => {
    const cluster = await startWithRole();
    await Promise.all([runJob(cluster, "patch", PATCH), runJob(cluster, "create", CREATE)]);
    const { data = {} } = await cluster.get("secret/tls");
    const [ca, cert] = [data.ca, data.cert].map((pem) => new X509Certificate(atob(pem)));
    expect(cert.subjectAltName).toBe("DNS:hook.default.svc, IP Address:192.0.2.1");
    expect([ca.ca, cert.checkIssued(ca), cert.verify(ca.publicKey)]).toEqual([true, true, true]);
    expect(cert.checkPrivateKey(createPrivateKey(atob(data["tls.key"])))).toBe(true);
    expect(await cluster.get(WEBHOOKS)).toMatchObject({
      webhooks: [{ failurePolicy: "Fail", clientConfig: { caBundle: data.ca } }],
    });

    await runJob(cluster, "again", CREATE);
    expect((await cluster.get("secret/tls")).data).toEqual(data);
    await runJob(cluster, "denied", ["patch", "--webhook-name=hook"], "failed");
    expect(await cluster.logs("job/denied")).toContain('cannot get resource "mutatingwebhookconfigurations"');
  });

  it("is skipped for an unknown flag and for a Secret without a CA, so that placeholders work", async () => {
    const cluster = await startWithRole({ placeholderSecrets: true });
    await cluster.apply(pod("app", secretVariable("tls", "ca")));
    await runJob(cluster, "unknown", [...CREATE, "--secret-type=Opaque"]);
    await cluster.wait("pod/app", "ready");
    await Promise.all([runJob(cluster, "patch", PATCH), runJob(cluster, "create", CREATE)]);
    await cluster.delete("pod/app");

    const skipped = (await check(cluster)).findings.filter(({ code }) => code === "NotRun");
    expect(skipped.map(({ object }) => object.name).sort()).toEqual(["create", "patch", "unknown"]);
    expect((await cluster.get("secret/tls")).data).toEqual({ ca: btoa("placeholder") });
    expect(JSON.stringify(await cluster.get(WEBHOOKS))).not.toContain("caBundle");
  });
});
