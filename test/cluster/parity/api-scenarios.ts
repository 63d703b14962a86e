import { expect } from "vitest";
import { generateCertificates } from "../../../server/auth/ca.js";
import { pollUntil } from "../../support/cluster.js";
import { mounting, type Scenario, serviceFor, startPod } from "./scenario.js";
import { CORE, type Credentials, must, sh, type Target } from "./target.js";

const certificates = await generateCertificates(["admission.default.svc", "conversion.default.svc"], [], Date.now());

/** Starts one of agnhost's webhook servers behind a Service. */
async function startWebhook(cluster: Target, name: string, command: string): Promise<void> {
  const { cert, key } = certificates.server;
  await cluster.apply([
    { apiVersion: "v1", kind: "Secret", metadata: { name }, stringData: { cert, key } },
    serviceFor(name, 443, 8444),
  ]);
  const args = [command, "--tls-cert-file=/tls/cert", "--tls-private-key-file=/tls/key", "--port=8444"];
  await startPod(
    cluster,
    name,
    mounting(
      { tls: { secret: { secretName: name } } },
      { name, image: "registry.k8s.io/e2e-test-images/agnhost:2.63.0", args },
    ),
  );
  await pollUntil(
    () => must(cluster, "GET", `${CORE}/endpoints/${name}`),
    ({ subsets }) => subsets?.[0].addresses,
  );
}

const clientConfig = (name: string, path: string) => ({
  service: { namespace: "default", name, path },
  caBundle: btoa(certificates.ca.cert),
});

const admission: Scenario = {
  name: "admission webhooks in a pod mutate and deny",
  async create(cluster) {
    await startWebhook(cluster, "admission", "webhook");
    const configuration = (type: string, path: string) => ({
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: `${type}WebhookConfiguration`,
      metadata: { name: "admission" },
      webhooks: [
        {
          name: "admission.example.com",
          clientConfig: clientConfig("admission", path),
          admissionReviewVersions: ["v1"],
          sideEffects: "None",
          objectSelector: { matchLabels: { reviewed: "yes" } },
          rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["configmaps"] }],
        },
      ],
    });
    await cluster.apply([
      configuration("Mutating", "/mutating-configmaps"),
      configuration("Validating", "/configmaps"),
    ]);
  },
  async check(cluster) {
    const post = (data: object) =>
      cluster.request("POST", `${CORE}/configmaps`, {
        body: { metadata: { generateName: "c-", labels: { reviewed: "yes" } }, data },
      });
    expect((await post({ "mutation-start": "yes" })).body).toMatchObject({ data: { "mutation-stage-1": "yes" } });
    expect((await post({ "webhook-e2e-test": "webhook-disallow" })).body.message).toContain(
      'admission webhook "admission.example.com" denied the request',
    );
  },
  damage: (cluster) =>
    must(cluster, "DELETE", "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/admission"),
};

const CRD = "crontabs.stable.example.com";
const crontabs = (version: string): string => `/apis/stable.example.com/${version}/namespaces/default/crontabs`;

const customResources: Scenario = {
  name: "custom resources are defaulted, validated and converted",
  async create(cluster) {
    await startWebhook(cluster, "conversion", "crd-conversion-webhook");
    const replicas = {
      type: "integer",
      default: 1,
      "x-kubernetes-validations": [{ rule: "self < 10", message: "too many replicas" }],
    };
    const schema = {
      openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true, properties: { replicas } },
    };
    await cluster.apply({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: CRD },
      spec: {
        group: "stable.example.com",
        scope: "Namespaced",
        names: { kind: "CronTab", plural: "crontabs" },
        versions: ["v1", "v2"].map((name) => ({ name, served: true, storage: name === "v1", schema })),
        conversion: {
          strategy: "Webhook",
          webhook: { conversionReviewVersions: ["v1"], clientConfig: clientConfig("conversion", "/crdconvert") },
        },
      },
    });
    await cluster.wait(`crd/${CRD}`, "condition=Established");
    await cluster.apply({
      apiVersion: "stable.example.com/v1",
      kind: "CronTab",
      metadata: { name: "nightly" },
      hostPort: "localhost:8080",
    });
  },
  async check(cluster) {
    expect(await must(cluster, "GET", `${crontabs("v2")}/nightly`)).toMatchObject({
      host: "localhost",
      port: "8080",
      replicas: 1,
    });
    const refused = await cluster.request("PATCH", `${crontabs("v1")}/nightly`, { body: { replicas: 10 } });
    expect(refused).toMatchObject({ code: 422, body: { message: expect.stringContaining("too many replicas") } });
    expect((await must(cluster, "GET", "/apis/stable.example.com/v1")).resources).toMatchObject([{ name: "crontabs" }]);
  },
  async damage(cluster) {
    await must(cluster, "DELETE", `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${CRD}`);
    await cluster.wait(`crd/${CRD}`, "deleted");
  },
};

/** Issued by the cluster that ran `create`. They must be valid in the clusters that are derived from it. */
let issued: readonly Credentials[] = [];

const rbac: Scenario = {
  name: "users and service accounts have the permissions of their roles",
  async create(cluster) {
    await cluster.apply(`
apiVersion: v1
kind: ServiceAccount
metadata: { name: reader }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: reader }
rules: [{ apiGroups: [""], resources: [pods], verbs: [get] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: reader }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader }
subjects: [{ kind: User, name: jane }, { kind: ServiceAccount, name: reader, namespace: default }]
`);
    await startPod(cluster, "reader", {
      serviceAccountName: "reader",
      containers: [{ name: "main", image: "curlimages/curl", command: ["sleep", "infinity"] }],
    });
    const { token } = (await must(cluster, "POST", `${CORE}/serviceaccounts/reader/token`, { spec: {} })).status;
    issued = [await cluster.user("jane"), { token }];
  },
  async check(cluster) {
    for (const as of issued) {
      expect((await cluster.request("GET", `${CORE}/pods/reader`, { as })).code).toBe(200);
      expect((await cluster.request("GET", `${CORE}/secrets`, { as })).code).toBe(403);
    }
    const curl =
      'cd /var/run/secrets/kubernetes.io/serviceaccount; curl -sS --cacert ca.crt -H "Authorization: Bearer $(cat token)"';
    expect(
      JSON.parse(await sh(cluster, "reader", `${curl} https://kubernetes.default.svc${CORE}/pods/reader`)).kind,
    ).toBe("Pod");
  },
  damage: (cluster) =>
    must(cluster, "DELETE", "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings/reader"),
};

export const API_SCENARIOS: readonly Scenario[] = [admission, customResources, rbac];
