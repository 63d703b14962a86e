import { afterAll, beforeAll, expect, it } from "vitest";
import { startTestServer, type TestServer } from "../../support/cluster.js";

type TestRequest = readonly [
  method: "get" | "post" | "put" | "patch" | "delete",
  path: string,
  body?: object | string,
  headers?: Record<string, string>,
];

const CORE = "/api/v1/namespaces/default";
const APPS = "/apis/apps/v1/namespaces/default";
const AUTOSCALERS = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers";
const BUDGETS = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";
const STORAGE = "/apis/storage.k8s.io/v1";
const DRA = "/apis/resource.k8s.io/v1";
const CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";
const APPLY = { "content-type": "application/apply-patch+yaml" };
const UNSAFE = { ignoreStoreReadErrorWithClusterBreakingPotential: true, dryRun: ["All"] };

const create = (path: string, name: string, object = {}): TestRequest => [
  "post",
  path,
  { metadata: { name }, ...object },
];
const tryCreate = (path: string, object: object): TestRequest => create(`${path}?dryRun=All`, "new", object);
const patch = (path: string, body: object | string): TestRequest => [
  "patch",
  path,
  body,
  { "content-type": "application/merge-patch+json" },
];
const tryPatch = (path: string, body: object | string): TestRequest => patch(`${path}?dryRun=All`, body);
const table = (path: string): TestRequest => [
  "get",
  path,
  undefined,
  { accept: "application/json;as=Table;g=meta.k8s.io;v=v1" },
];

const labels = { app: "a" };
const container = { name: "a", image: "nginx", resources: { limits: { cpu: "1", memory: "1Gi" } } };
const pod = (spec = {}) => ({ spec: { containers: [container], ...spec } });
const workload = (spec = {}) => ({
  spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, ...pod(spec) } },
});
const defaultClass = (name: string): TestRequest =>
  create(`${STORAGE}/storageclasses`, name, {
    metadata: { name, annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
    provisioner: "example.com/a",
  });
const slice = (device: object): TestRequest =>
  tryCreate(`${DRA}/resourceslices`, {
    spec: {
      driver: "example.com",
      allNodes: true,
      pool: { name: "a", resourceSliceCount: 1 },
      devices: [{ name: "a", ...device }],
    },
  });
const capacity = (requestPolicy: object): TestRequest =>
  slice({ allowMultipleAllocations: true, capacity: { a: { value: "10", requestPolicy } } });
const crd = (schema: object): TestRequest =>
  tryCreate(CRDS, {
    metadata: { name: "things.example.com" },
    spec: {
      group: "example.com",
      scope: "Cluster",
      names: { plural: "things", kind: "Thing" },
      versions: [
        { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object", ...schema } } },
      ],
    },
  });
const bind = (node: string, annotations = {}): TestRequest =>
  tryCreate(`${CORE}/pods/a/binding`, { metadata: { name: "a", annotations }, target: { name: node } });
const reviewWebhook = {
  webhooks: [
    {
      name: "a.example.com",
      sideEffects: "None",
      admissionReviewVersions: ["v1"],
      clientConfig: { service: { namespace: "default", name: "missing" } },
      rules: [
        {
          operations: ["CREATE"],
          apiGroups: ["authentication.k8s.io"],
          apiVersions: ["v1"],
          resources: ["selfsubjectreviews"],
        },
      ],
    },
  ],
};
const deviceRequest = { name: "a", exactly: { deviceClassName: "a" } };

const SETUP: readonly TestRequest[] = [
  create(`${CORE}/serviceaccounts`, "default"),
  create(`${CORE}/serviceaccounts/default/token`, "default"),
  create("/api/v1/namespaces", "baseline", {
    metadata: { name: "baseline", labels: { "pod-security.kubernetes.io/enforce": "baseline" } },
  }),
  create("/api/v1/namespaces/baseline/serviceaccounts", "default"),
  create(
    `${CORE}/pods`,
    "a",
    pod({ resources: container.resources, resourceClaims: [{ name: "a", resourceClaimName: "a" }] }),
  ),
  patch(`${CORE}/pods/a/status`, {
    status: {
      phase: "Running",
      conditions: [{ type: "Ready", status: "True" }],
      resourceClaimStatuses: [{ name: "a" }],
    },
  }),
  create(BUDGETS, "a", { spec: { selector: {}, minAvailable: 1 } }),
  patch(`${BUDGETS}/a/status`, {
    status: {
      observedGeneration: 1,
      disruptedPods: Object.fromEntries(Array.from({ length: 2001 }, (_, i) => [i, "2026-01-01T00:00:00Z"])),
    },
  }),
  create(`${APPS}/statefulsets`, "a", workload()),
  create(AUTOSCALERS, "a", {
    spec: {
      maxReplicas: 2,
      scaleTargetRef: { apiVersion: "apps/v1", kind: "StatefulSet", name: "a" },
      metrics: [{ type: "External", external: { metric: { name: "a" }, target: { type: "Value", value: "1" } } }],
    },
  }),
  create(`${STORAGE}/csinodes`, "a"),
  create("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", "a", {
    roleRef: { kind: "ClusterRole", name: "missing" },
    subjects: [{ kind: "User", name: "a" }],
  }),
  defaultClass("b"),
  defaultClass("a"),
  create(`${CORE}/services`, "a", { spec: { clusterIP: "None" } }),
  create(`${CORE}/endpoints`, "a"),
  ["delete", `${CORE}/services/a`],
];

/** Each pattern matches the response of only its own version, 1.36 or 1.37. */
const CASES: Readonly<Record<string, readonly [TestRequest, before: RegExp, after: RegExp]>> = {
  "immutable fields of a StatefulSet": [
    tryPatch(`${APPS}/statefulsets/a`, { spec: { serviceName: "b", podManagementPolicy: "Parallel" } }),
    /spec: Forbidden: updates to statefulset spec/,
    /spec.serviceName: Invalid value: "b": field is immutable, spec.podManagementPolicy: Invalid value: "Parallel"/,
  ],
  "an image volume without a reference": [
    tryCreate(`${APPS}/deployments`, workload({ volumes: [{ name: "a", image: {} }] })),
    /^201/,
    /image.reference: Required value/,
  ],
  "an incomplete owner reference": [
    tryPatch(`${CORE}/pods/a`, { metadata: { ownerReferences: [{ apiVersion: "v1", kind: "Node", uid: "a" }] } }),
    /ownerReferences.name: Invalid value/,
    /ownerReferences\[0\].name: Required value/,
  ],
  "a condition without a status": [
    tryPatch(`${BUDGETS}/a/status`, { status: { conditions: [{ type: "A" }] } }),
    /status: Unsupported value/,
    /status: Required value/,
  ],
  "the internal type in a pod's diff": [
    tryPatch(`${CORE}/pods/a`, { spec: { serviceAccountName: "b" } }),
    /^422(?!.*DeprecatedServiceAccount)/,
    /\+ "DeprecatedServiceAccount": "b"/,
  ],
  "the file owner of a volume's second source": [
    tryPatch(`${CORE}/pods/a`, {
      spec: { volumes: [{ name: "a", secret: { defaultUser: 1 }, configMap: { defaultUser: 2 } }] },
    }),
    /^422(?!.*DefaultUser)/,
    /"DefaultUser": null.*"DefaultUser": 2/,
  ],
  "a user whose role is missing": [
    ["get", `${CORE}/pods`, undefined, { "impersonate-user": "a" }],
    /"default": RBAC: clusterrole/,
    /"default": rbac: RBAC: clusterrole/,
  ],
  "pod-level limits": [
    tryCreate(`${CORE}/pods`, pod({ resources: { requests: { cpu: "2" } } })),
    /"resources":{"requests":{"cpu":"2"}}.*Burstable/,
    /"limits":{"cpu":"2","memory":"1Gi"}.*Guaranteed/,
  ],
  "the QoS class with empty pod-level resources": [
    tryCreate(`${CORE}/pods`, pod({ resources: {} })),
    /BestEffort/,
    /Guaranteed/,
  ],
  "a resize without the pod-level resources": [
    tryPatch(`${CORE}/pods/a/resize`, { spec: { resources: null } }),
    /cannot be removed/,
    /^200/,
  ],
  "SELinux mount options": [
    tryCreate(`${CORE}/pods`, pod({ securityContext: { seLinuxChangePolicy: "MountOption" } })),
    /Unsupported value/,
    /^201/,
  ],
  "a status without the claims": [
    tryPatch(`${CORE}/pods/a/status`, { status: { resourceClaimStatuses: null } }),
    /^200(?!.*"resourceClaimStatuses)/,
    /"resourceClaimStatuses":\[/,
  ],
  "a new safe sysctl": [
    tryCreate(
      "/api/v1/namespaces/baseline/pods",
      pod({ securityContext: { sysctls: [{ name: "net.ipv4.tcp_notsent_lowat", value: "1" }] } }),
    ),
    /forbidden sysctls/,
    /^201/,
  ],
  "a Binding's node name": [bind("A"), /^201/, /^500.*target.name: Invalid value: "A"/],
  "a Binding's annotations": [
    bind("a", { "kubernetes.io/config.mirror": "a" }),
    /^201/,
    /^422.*may not add mirror pod annotation/,
  ],
  "a forbidden eviction": [
    create(`${CORE}/pods/a/eviction`, "a", { apiVersion: "policy/v1", kind: "Eviction" }),
    /^403(?!.*causes)/,
    /^403.*too many pending evictions/,
  ],
  "declarative immutability": [
    tryPatch(`${STORAGE}/storageclasses/a`, { provisioner: "example.com/b" }),
    /Invalid value: "example.com\/b"/,
    /Invalid value: null: field is immutable/,
  ],
  "a declarative union": [
    slice({ attributes: { a: { int: 1, bool: true } } }),
    /exactly one value must be/,
    /"{int, bool}": must specify exactly one of/,
  ],
  "declarative uniqueness": [
    tryCreate(`${DRA}/namespaces/default/resourceclaims`, {
      spec: { devices: { requests: [deviceRequest, deviceRequest] } },
    }),
    /Duplicate value: "a"/,
    /Duplicate value: {"name":"a","exactly":{"deviceClassName":"a","allocationMode"/,
  ],
  "a fractional step, with its gate": [
    capacity({ default: "300m", validRange: { min: "0", step: "200m" } }),
    /^201/,
    /not a multiple of a given step/,
  ],
  "fractional options, with their gate": [
    capacity({ default: "100m", validValues: ["100m", "200m", "200m"] }),
    /Duplicate value: "1"/,
    /invalid: \S+\[2\]: Duplicate value: "0.200"/,
  ],
  "the pool selector": [["get", `${DRA}/resourceslices?fieldSelector=spec.pool.name=a`], /^400/, /^200/],
  "scaling to zero": [tryPatch(`${AUTOSCALERS}/a`, { spec: { minReplicas: 0 } }), /^422/, /^200.*"generation":2/],
  "the status of a CSINode": [["get", `${STORAGE}/csinodes/a/status`], /^404/, /"status":{}/],
  "the defaults of a CSIDriver": [
    tryCreate(`${STORAGE}/csidrivers`, {}),
    /^201(?!.*preventPod)/,
    /"preventPodSchedulingIfMissing":false/,
  ],
  "two default StorageClasses": [
    table(`${STORAGE}/storageclasses`),
    /"b \(default\)"/,
    /"a \(default\)".*"cells":\["b",/,
  ],
  "the columns of CRDs": [table(CRDS), /^200(?!.*Served versions)/, /Served versions/],
  "a column's description": [
    table(`${STORAGE}/volumeattributesclasses`),
    /"Name of the CSI driver/,
    /"driverName is the name of the CSI driver/,
  ],
  "a set of lists in a CRD": [
    crd({
      properties: {
        a: { type: "array", "x-kubernetes-list-type": "set", items: { type: "array", items: { type: "string" } } },
      },
    }),
    /^201 {2}/,
    /^201 299.*set for items of type "array"/,
  ],
  "the cost of a rule on names": [
    crd({ "x-kubernetes-validations": [{ rule: "self.metadata.name.contains(self.metadata.generateName)" }] }),
    /exceeds budget/,
    /^201/,
  ],
  "attestations in a TokenRequest": [
    create(`${CORE}/serviceaccounts/default/token`, "default", { spec: { attestations: { a: ["b"] } } }),
    /^201/,
    /may only be specified with a webhook/,
  ],
  "a token for a webhook": [
    create(`${CORE}/serviceaccounts/default/token`, "default", {
      spec: {
        attestations: { admissionReviewAPIGroups: ["*"] },
        boundObjectRef: { apiVersion: "admissionregistration.k8s.io/v1", kind: "MutatingWebhookConfiguration" },
      },
    }),
    /Configuration"/,
    /APIServerWebhookAuthenticationToken is disabled/,
  ],
  "the Endpoints of a deleted Service": [["get", `${CORE}/endpoints/a`], /^404/, /^200/],
  "a malformed patch": [tryPatch(`${CORE}/pods/missing`, "{"), /^404/, /^400.*invalid JSON patch/],
  "malformed YAML": [
    ["patch", `${CORE}/pods/a?fieldManager=a`, "a: [", APPLY],
    /error decoding YAML/,
    /error encoding patch: yaml/,
  ],
  "system fields in an apply that creates": [
    [
      "patch",
      `${CORE}/configmaps/a?fieldManager=a&dryRun=All`,
      "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, deletionGracePeriodSeconds: 5}}",
      APPLY,
    ],
    /"deletionGracePeriodSeconds":5/,
    /^201(?!.*"deletionGrace)/,
  ],
  "an unsafe deletion": [["delete", `${CORE}/pods/a`, UNSAFE], /^200/, /^409.*unsafe deletion is not allowed/],
  "an unsafe deletion of a collection": [
    ["delete", `${CORE}/secrets`, UNSAFE],
    /^200/,
    /^422.*not allowed with DELETECOLLECTION/,
  ],
  "a reserved name": [create(`${WEBHOOKS}?dryRun=All`, "a.static.k8s.io"), /^201.*are reserved/, /^422.*are reserved/],
  "a webhook for reviews": [tryCreate(WEBHOOKS, reviewWebhook), /^201 {2}/, /^201 299.*this rule will have no effect/],
};

/** Returns the status code, the warnings and the body, without escapes. */
async function send({ request }: TestServer, [method, path, body, headers = {}]: TestRequest): Promise<string> {
  const response = await request(method, path).set(headers).send(body);
  return `${response.status} ${response.headers.warning ?? ""} ${JSON.stringify(response.body)}`.replaceAll("\\", "");
}

let clusters: TestServer[];
beforeAll(async () => {
  clusters = await Promise.all(
    ["1.36", "1.37"].map((kubernetesVersion) =>
      startTestServer({
        kubernetesVersion,
        nodes: 0,
        controllers: [],
        featureGates: { DRAFractionalCapacityRange: kubernetesVersion === "1.37" },
      }),
    ),
  );
  for (const cluster of clusters) for (const request of SETUP) expect(await send(cluster, request)).toMatch(/^20/);
});
afterAll(() => Promise.all(clusters.map((cluster) => cluster.stop())));

it.each(Object.entries(CASES))("responds by version to %s", async (_, [request, before, after]) => {
  // 1.37 goes first, so that a cached validation of its pods would show in 1.36
  const newer = await send(clusters[1], request);
  const older = await send(clusters[0], request);
  expect(older).toMatch(before);
  expect(older).not.toMatch(after);
  expect(newer).toMatch(after);
  expect(newer).not.toMatch(before);
});

it("calls no webhook for a review since 1.37", async () => {
  for (const cluster of clusters) await send(cluster, create(WEBHOOKS, "a", reviewWebhook));
  const review: TestRequest = ["post", "/apis/authentication.k8s.io/v1/selfsubjectreviews", {}];
  expect(await send(clusters[0], review)).toMatch(/failed calling webhook/);
  expect(await send(clusters[1], review)).toMatch(/^201/);
});
