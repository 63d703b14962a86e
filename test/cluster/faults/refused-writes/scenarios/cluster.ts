import { certificateRequest } from "../../../../support/pki.js";
import type { Scenario, Step } from "../player.js";
import { advance, create, define, inTurn, LATEST, patch, pod, remove, simulate } from "../steps.js";

const RBAC = "rbac.authorization.k8s.io/v1";

const approve: Step = (cluster) =>
  cluster.client
    .resource({ group: "certificates.k8s.io", version: "v1", resource: "certificatesigningrequests" })
    .patch(
      "",
      "alice",
      "application/merge-patch+json",
      { status: { conditions: [{ type: "Approved", status: "True" }] } },
      { subresource: "approval" },
    );

export const CLUSTER_SCENARIOS: readonly Scenario[] = [
  {
    name: "a namespace",
    components: ["namespace-controller", "service-account-controller", "root-ca-certificate-publisher-controller"],
    steps: {
      create: create("v1 Namespace team"),
      "overwrite the CA": patch("configmap/kube-root-ca.crt", "data: {ca.crt: null}"),
      delete: remove("namespace/team"),
    },
  },
  {
    name: "tokens and roles",
    components: ["service-account-token-controller", "token-cleaner", "clusterrole-aggregation-controller"],
    setup: [create("v1 ServiceAccount robot")],
    steps: {
      issue: create(
        "v1 Secret robot",
        "type: kubernetes.io/service-account-token",
        "annotations: {kubernetes.io/service-account.name: robot}",
      ),
      revoke: remove("serviceaccount/robot"),
      expire: create(
        "v1 Secret bootstrap-token-abcdef",
        "type: bootstrap.kubernetes.io/token, stringData: {expiration: '2020-01-01T00:00:00Z'}",
        "namespace: kube-system",
      ),
      aggregate: create(
        `${RBAC} ClusterRole widgets`,
        "rules: [{apiGroups: [example.com], resources: [widgets], verbs: [get]}]",
        "labels: {rbac.authorization.k8s.io/aggregate-to-admin: 'true'}",
      ),
    },
  },
  {
    name: "certificates",
    components: ["certificate-controller", "kube-apiserver-serving-clustertrustbundle-publisher"],
    options: LATEST,
    setup: [
      create(
        "certificates.k8s.io/v1 CertificateSigningRequest alice",
        `spec: {signerName: kubernetes.io/kube-apiserver-client, usages: [client auth],
          request: ${certificateRequest("CN=alice").request}}`,
      ),
    ],
    steps: {
      sign: approve,
      expire: advance(3 * 3_600_000),
      "delete the trust bundle": remove("clustertrustbundles", { labels: {} }),
    },
  },
  {
    name: "API extensions",
    components: [
      "customresourcedefinition-controller",
      "storage-version-migrator-controller",
      "apiservice-availability-controller",
      "validatingadmissionpolicy-status-controller",
    ],
    options: LATEST,
    steps: {
      define: define("example.com", "Widget", "widgets", "Namespaced"),
      migrate: inTurn(
        create("example.com/v1 Widget first"),
        create(
          "storagemigration.k8s.io/v1 StorageVersionMigration widgets",
          "spec: {resource: {group: example.com, resource: widgets}}",
        ),
      ),
      delete: remove("crd/widgets.example.com"),
      "check a policy": create(
        "admissionregistration.k8s.io/v1 ValidatingAdmissionPolicy pods",
        `spec: {validations: [{expression: 'true'}], matchConstraints: {resourceRules: [
          {apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}}`,
      ),
      aggregate: create(
        "apiregistration.k8s.io/v1 APIService v1.example.org",
        `spec: {group: example.org, version: v1, groupPriorityMinimum: 1, versionPriority: 1,
          service: {namespace: default, name: missing}}`,
      ),
    },
  },
  {
    name: "the API server's own objects",
    components: [
      "api-priority-and-fairness",
      "ipallocator-repair-controller",
      "service-cidr-controller",
      "kubernetes-service-cidr-controller",
      "system-objects-controller",
      "identity-lease-garbage-collector",
    ],
    options: { serviceClusterIPRange: "10.96.0.0/16" },
    steps: {
      "delete a FlowSchema": inTurn(remove("flowschema/probes"), advance(60_000)),
      "delete an address": inTurn(remove("ipaddress/10.96.0.1"), advance(180_000)),
      "add a range": create("networking.k8s.io/v1 ServiceCIDR wide", "spec: {cidrs: [10.96.0.0/15]}"),
      "delete the default range": inTurn(remove("servicecidr/kubernetes"), advance(15_000)),
      "delete the Service": remove("service/kubernetes"),
      "leave an identity Lease behind": inTurn(
        create(
          "coordination.k8s.io/v1 Lease apiserver-other",
          "",
          "namespace: kube-system, labels: {apiserver.kubernetes.io/identity: kube-apiserver}",
        ),
        advance(3_600_000),
      ),
    },
  },
  {
    name: "cert-manager",
    components: ["cert-manager"],
    options: { certManager: true },
    steps: {
      issuer: create("cert-manager.io/v1 Issuer own", "spec: {selfSigned: {}}"),
      issue: create(
        "networking.k8s.io/v1 Ingress web",
        "spec: {tls: [{secretName: web, hosts: [web.test]}], rules: [{host: web.test}]}",
        "annotations: {cert-manager.io/issuer: own, cert-manager.io/private-key-algorithm: ECDSA}",
      ),
      inject: create(
        "admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration web",
        `webhooks: [{name: web.example.com, sideEffects: None, admissionReviewVersions: [v1],
          clientConfig: {service: {namespace: default, name: web}}}]`,
        "annotations: {cert-manager.io/inject-ca-from: default/web}",
      ),
    },
  },
  {
    name: "a Gateway",
    components: ["gateway-controller"],
    options: { gatewayApi: true },
    steps: {
      create: create(
        "gateway.networking.k8s.io/v1 Gateway web",
        "spec: {gatewayClassName: mockube, listeners: [{name: http, port: 80, protocol: HTTP}]}",
      ),
      route: create("gateway.networking.k8s.io/v1 HTTPRoute web", "spec: {parentRefs: [{name: web}]}"),
    },
  },
  {
    name: "a placeholder Secret",
    components: ["placeholder-secret-controller"],
    options: { placeholderSecrets: true },
    setup: [
      create(
        `${RBAC} RoleBinding admin`,
        "roleRef: {kind: ClusterRole, name: admin}, subjects: [{kind: ServiceAccount, name: default}]",
      ),
      pod("creator", { metadata: simulate("containers", "opaque") }),
    ],
    steps: {
      need: pod("web", { container: "env: [{name: KEY, valueFrom: {secretKeyRef: {name: keys, key: first}}}]" }),
    },
  },
];
