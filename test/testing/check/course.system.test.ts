/** Rehearses harmful upgrades beside their harmless twins. judge-upgrade.test.ts has the rules one by one. */
import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import type { FileFinding } from "../../../testing/check/types.js";
import { claim, manifest } from "../../diagnosis/support.js";
import { hasTool } from "../../support/tools.js";
import { CHART_FILE, chart, createProject, named } from "./support.js";

interface App {
  readonly kind?: string;
  readonly spec?: object;
  readonly labels?: object;
  readonly annotations?: object;
  readonly podAnnotations?: object;
  readonly container?: object;
  readonly pod?: object;
}

const SLOW_START = { "simulate.mockube.dev/ready": "1s" };

function workload(name: string, { kind = "Deployment", spec, labels, annotations, ...template }: App = {}) {
  const container = { name: "main", image: "example.com/shop:1", ...template.container };
  const metadata = { labels: { app: name, ...labels }, annotations: template.podAnnotations ?? SLOW_START };
  const content = {
    ...(kind !== "DaemonSet" && { replicas: 3 }),
    selector: { matchLabels: { app: name } },
    template: { metadata, spec: { terminationGracePeriodSeconds: 1, containers: [container], ...template.pod } },
    ...spec,
  };
  return named(manifest("apps/v1", kind, name, { spec: content }), name, { annotations });
}

const serviceFor = (name: string, selector: object = { app: name }, spec: object = {}) =>
  manifest("v1", "Service", name, { spec: { selector, ports: [{ port: 80 }], ...spec } });

const autoscalerFor = (name: string, minReplicas: number) =>
  manifest("autoscaling/v2", "HorizontalPodAutoscaler", name, {
    spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name }, minReplicas, maxReplicas: 9 },
  });

/** Builds the objects of the old revision, or of the new one. */
type Change = (name: string, isNew: boolean) => object[];

const NEXT_IMAGE = { image: "example.com/shop:2" };
const REQUESTS = { resources: { requests: { cpu: "1" } } };

const rolled =
  (app: App = {}, newSpec: object = {}): Change =>
  (name, isNew) => {
    const next = { ...app, spec: { ...app.spec, ...newSpec }, container: { ...app.container, ...NEXT_IMAGE } };
    const isSet = app.kind === "StatefulSet";
    const current = isNew ? next : app;
    const spec = { ...current.spec, ...(isSet && { serviceName: name }) };
    return [workload(name, { ...current, spec }), serviceFor(name, { app: name }, isSet ? { clusterIP: "None" } : {})];
  };

const relabelled =
  (app: App = {}, selectsLabel = true): Change =>
  (name, isNew) => {
    const labels = isNew ? { tier: "web" } : {};
    return [workload(name, { ...app, labels }), serviceFor(name, { app: name, ...(selectsLabel && labels) })];
  };

const reconfigured =
  (app: (mode: string) => App = () => ({}), nameOf = (name: string, _mode: string) => name): Change =>
  (name, isNew) => {
    const mode = isNew ? "fast" : "slow";
    const container = { envFrom: [{ configMapRef: { name: nameOf(name, mode) } }] };
    return [
      manifest("v1", "ConfigMap", nameOf(name, mode), { data: { MODE: mode } }),
      workload(name, { spec: { replicas: 1 }, container, ...app(mode) }),
    ];
  };

const database =
  (
    images: readonly [string, string],
    mountPath: string,
    { isOnClaim = true, isOpaque = true, isMigrated = false } = {},
  ): Change =>
  (name, isNew) => {
    const password = isOpaque ? { valueFrom: { secretKeyRef: { name: "login", key: "password" } } } : { value: "tea" };
    const container = {
      image: images[Number(isNew)],
      env: [{ name: "POSTGRES_PASSWORD", ...password }],
      volumeMounts: [{ name: "data", mountPath }],
    };
    const volume = isOnClaim ? { persistentVolumeClaim: { claimName: name } } : { emptyDir: {} };
    const spec = { replicas: 1, strategy: { type: "Recreate" } };
    const server = workload(name, {
      spec,
      container,
      annotations: isMigrated && isNew ? { "mockube.dev/ignore-warnings": "IncompatibleData" } : {},
      podAnnotations: isMigrated && isNew ? { "simulate.mockube.dev/containers": "opaque" } : {},
      pod: { volumes: [{ name: "data", ...volume }] },
    });
    return isOnClaim ? [named(claim(), name), server] : [server];
  };

const set = (spec: object = {}): App => ({ kind: "StatefulSet", spec });
const PGDATA = "/var/lib/postgresql/data";
const OUTAGE = "error ServiceOutage";
const STATED = "note ServiceOutage";

/** The name of each application, its change, and its finding. */
const AVAILABILITY: [string, Change, string?][] = [
  ["selector", relabelled(), OUTAGE],
  ["selector-of-quick-pods", relabelled({ podAnnotations: {} }), OUTAGE],
  ["selector-of-daemons", relabelled({ kind: "DaemonSet" }), OUTAGE],
  ["shared-labels", relabelled({}, false)],
  ["selector-of-one", relabelled({ spec: { replicas: 1 } }), STATED],
  [
    "port-name",
    (name, isNew) => {
      const port = isNew ? "web" : "http";
      const container = { ports: [{ name: port, containerPort: 80 }] };
      return [workload(name, { container }), serviceFor(name, undefined, { ports: [{ port: 80, targetPort: port }] })];
    },
    OUTAGE,
  ],
  [
    "port-number",
    (name, isNew) => {
      const ports = [{ port: isNew ? 8080 : 80, targetPort: "http" }];
      const container = { ports: [{ name: "http", containerPort: isNew ? 81 : 80 }] };
      return [workload(name, { container, podAnnotations: {} }), serviceFor(name, undefined, { ports })];
    },
  ],
  ["rolling", rolled()],
  ["one-with-surge", rolled({ spec: { replicas: 1 } })],
  ["no-surge", rolled({ spec: { replicas: 2, strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } } } })],
  ["recreate", rolled({ spec: { strategy: { type: "Recreate" } } }), STATED],
  ["all-at-once", rolled({ spec: { strategy: { rollingUpdate: { maxUnavailable: "100%" } } } }), STATED],
  ["to-zero", rolled({}, { replicas: 0 }), STATED],
  ["fewer", rolled({ spec: { replicas: 6 } }, { replicas: 2 })],
  ["more", rolled({ spec: { replicas: 2 } }, { replicas: 8 })],
  ["more-patient", rolled({}, { minReadySeconds: 5 })],
  ["set", rolled(set())],
  ["set-of-one", rolled(set({ replicas: 1 })), STATED],
  ["parallel", rolled(set({ podManagementPolicy: "Parallel", replicas: 4 }), { replicas: 2 })],
  ["parallel-more", rolled(set({ podManagementPolicy: "Parallel", replicas: 2 }), { replicas: 4 })],
  ["on-delete", rolled(set({ updateStrategy: { type: "OnDelete" } }))],
  ["partition", rolled(set({ updateStrategy: { rollingUpdate: { partition: 2 } } }))],
  ["daemons", rolled({ kind: "DaemonSet" })],
  [
    "moved-daemons",
    (name, isNew) => [workload(name, { kind: "DaemonSet", pod: { nodeSelector: { pool: isNew ? "b" : "a" } } })],
  ],
  [
    "renamed",
    (name, isNew) => [
      workload(isNew ? `${name}-next` : name, { labels: { of: name } }),
      serviceFor(name, { of: name }),
    ],
    STATED,
  ],
  [
    "external",
    (name, isNew) => [
      workload(name),
      isNew
        ? manifest("v1", "Service", name, { spec: { type: "ExternalName", externalName: "example.com" } })
        : serviceFor(name),
    ],
  ],
  [
    "to-autoscaler",
    (name, isNew) => [
      workload(name, { spec: { replicas: isNew ? undefined : 4 }, container: REQUESTS }),
      ...(isNew ? [autoscalerFor(name, 4)] : []),
    ],
    "warning TooFewReadyPods",
  ],
  [
    "autoscaled",
    (name, isNew) => [
      ...rolled({ spec: { replicas: undefined }, container: REQUESTS })(name, isNew),
      autoscalerFor(name, 3),
    ],
  ],
];

const CONFIGURATION: [string, Change, string?][] = [
  ["variables", reconfigured(), "warning StaleVariables"],
  ["checksum", reconfigured((mode) => ({ podAnnotations: { "checksum/settings": mode } }))],
  ["hashed", reconfigured(undefined, (name, mode) => `${name}-${mode}`)],
  ["reloader", reconfigured(() => ({ annotations: { "reloader.stakater.com/auto": "true" } }))],
  ["unread", reconfigured(() => ({ container: {} }))],
  ["by-hand", reconfigured(() => set({ replicas: 1, updateStrategy: { type: "OnDelete" } }))],
  [
    "stand-in",
    (name, isNew) => {
      const env = [{ name: "A", valueFrom: { configMapKeyRef: { name, key: "a" } } }];
      const reader = workload(name, { spec: { replicas: 1 }, container: { env } });
      return isNew ? [manifest("v1", "ConfigMap", name, { data: { a: "real" } }), reader] : [reader];
    },
  ],
  ["postgres", database(["postgres:16", "postgres:17"], PGDATA), "error IncompatibleData"],
  ["postgres-minor", database(["postgres:16", "postgres:16.9"], PGDATA)],
  ["postgres-scratch", database(["postgres:16", "postgres:17"], PGDATA, { isOnClaim: false })],
  ["postgres-runs", database(["postgres:16", "postgres:17"], PGDATA, { isOpaque: false }), "error NotReady"],
  ["postgres-migrated", database(["postgres:16", "postgres:17"], PGDATA, { isOpaque: false, isMigrated: true })],
  ["pgvector", database(["pgvector/pgvector:pg16", "pgvector/pgvector:pg17"], PGDATA), "warning IncompatibleData"],
  ["mysql", database(["mysql:8.0", "mysql:8.4"], "/var/lib/mysql")],
];

/** Lists the errors and warnings, and the outages that are only stated. */
function listFindings(stdout: string): string[] {
  const { findings }: { findings: FileFinding[] } = JSON.parse(stdout);
  const listed = findings.filter(({ severity, code }) => severity !== "note" || code === "ServiceOutage");
  return listed.map(({ object, severity, code }) => `${object.name}: ${severity} ${code}`).sort();
}

const manifests = (objects: object[]) => ({ "app/all.yaml": objects });
const asChart = (objects: object[]) => chart(objects, "app");

describe.runIf(hasTool("kubectl") && hasTool("helm"))("the course of an upgrade", () => {
  it.each([
    ["the availability of a chart", asChart, AVAILABILITY],
    ["the availability of manifests", manifests, AVAILABILITY.slice(0, 4)],
    ["the configuration and the databases of a chart", asChart, CONFIGURATION],
  ])("is judged for %s", async (_, toFiles, cases) => {
    const [old, current] = [false, true].map((isNew) => cases.flatMap(([name, change]) => change(name, isNew)));
    const project = createProject(toFiles(old)).commitAndChange(toFiles(current));
    const { stdout } = await project.check("app --against HEAD --json");
    const expected = cases.flatMap(([name, , finding]) => (finding ? `${name}: ${finding}` : []));
    expect(listFindings(stdout)).toEqual(expected.sort());
  });

  it("has no verdict if a claim binds in neither revision, until the path has its volume", async () => {
    const pod = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };
    const container = { volumeMounts: [{ name: "data", mountPath: "/data" }] };
    const objects = [claim({ storageClassName: "" }), workload("shop", { spec: { replicas: 1 }, container, pod })];
    const project = createProject(manifests(objects)).commitAndChange({});
    const { code, stdout } = await project.check("app --against HEAD --all");
    expect(stdout).toMatch(/^no verdict: app: claim data binds in neither revision, so deployment\/shop never ran/);
    expect(code).toBe(2);

    const spec = { accessModes: ["ReadWriteOnce"], capacity: { storage: "1Gi" }, nfs: { server: "files", path: "/" } };
    project.write(manifests([...objects, manifest("v1", "PersistentVolume", "files", { spec })]));
    expect(await project.check("app --against HEAD")).toMatchObject({ code: 0 });
  });

  it("advises nothing that only fits the temporary cluster", async () => {
    const volumeMounts = [
      { name: "data", mountPath: "/data" },
      { name: "tmp", mountPath: "/tmp" },
    ];
    const scratch = { name: "tmp", emptyDir: {} };
    const mounting = (name: string, claimName: string) =>
      workload(name, {
        spec: { replicas: 1 },
        container: { volumeMounts },
        pod: { volumes: [scratch, { name: "data", persistentVolumeClaim: { claimName } }] },
      });
    const growing = (storage: string) => {
      const { spec } = named(claim({ resources: { requests: { storage } } }), "data") as { spec?: object };
      const volumeClaimTemplates = [{ metadata: { name: "data" }, spec }];
      const app = set({ replicas: 1, volumeClaimTemplates });
      return workload("db", { ...app, container: { volumeMounts }, pod: { volumes: [scratch] } });
    };
    const claims = (...names: string[]) => names.map((name) => named(claim(), name));
    const project = createProject({
      "grows.yaml": growing("1Gi"),
      "loses.yaml": [...claims("a", "b"), mounting("erases", "a"), mounting("strands", "b")],
    }).commitAndChange({
      "grows.yaml": growing("2Gi"),
      "loses.yaml": [...claims("b", "c", "d"), mounting("erases", "c"), mounting("strands", "d")],
    });
    const { stdout } = await project.check("grows.yaml loses.yaml --against HEAD");
    expect(stdout).toMatch(/your cluster must let volumes grow.*mockube help enlarge-volumes/s);
    expect(stdout).toMatch(/--allow-removal pvc\/a,/);
    expect(stdout).toMatch(/--allow-removal pvc\/b,/);
    expect(stdout).not.toMatch(/cannot grow|temporary volumes|ignore-warnings|backup/);
  });

  it("warns of the Secrets that every upgrade generates, and prints none of their values", async () => {
    const secret = (name: string, values: string, annotations = "") =>
      `apiVersion: v1\nkind: Secret\nmetadata: {name: ${name}, annotations: {${annotations}}}\nstringData: {${values}}\n`;
    const random = 'value: "hidden-{{ randAlphaNum 20 }}"';
    const hook = "helm.sh/hook: 'pre-install,pre-upgrade'";
    const secrets = [
      secret("cookie", random),
      secret("hook-of-jobs", random, hook),
      secret("hook-of-pods", random, hook),
      secret("silenced", random, "mockube.dev/ignore-warnings: RegeneratedSecret"),
      secret("versioned", 'value: "{{ .Chart.Version }}"'),
      secret("bcrypt", 'value: "{{ bcrypt "tea" }}"'),
      secret("htpasswd", 'auth: "{{ htpasswd "ops" "tea" }}"'),
      secret("embedded", 'config: "users: [{hash: {{ bcrypt "tea" }}}]"'),
      `{{ $ca := genCA "shop" 1 }}\n${secret("pair", "public: {{ toJson $ca.Cert }}, private: {{ toJson $ca.Key }}")}`,
      `{{ $old := lookup "v1" "Secret" "default" "kept" }}\n${secret("kept", 'value: "{{ if $old }}{{ b64dec $old.data.value }}{{ else }}{{ randAlphaNum 20 }}{{ end }}"')}`,
      secret("password", random),
      stringify(workload("mounts", { pod: { volumes: [{ name: "a", secret: { secretName: "hook-of-pods" } }] } })),
      stringify(workload("reads", { container: { envFrom: [{ secretRef: { name: "password" } }] } })),
    ];
    const { stdout } = await createProject(chart(secrets.join("---\n"))).check("chart --json");
    expect(listFindings(stdout)).toEqual([
      "cookie: warning RegeneratedSecret",
      "hook-of-pods: warning RegeneratedSecret",
      "reads: error StaleSecret",
    ]);
    expect(stdout).not.toContain("hidden-");
  });

  it.each([
    [
      "a Deployment's selector",
      { "app.kubernetes.io/version": "{{ .Chart.AppVersion }}" },
      {},
      ["shop: error RefusedUpdate"],
    ],
    ["a Service's selector", {}, { "app.kubernetes.io/version": "{{ .Chart.AppVersion }}" }, [`shop: ${OUTAGE}`]],
    ["only the labels of pods", {}, {}, []],
  ])("judges an appVersion in %s", async (_, ofWorkload, ofService, expected) => {
    const labels = { "app.kubernetes.io/version": "{{ .Chart.AppVersion }}" };
    const spec = { selector: { matchLabels: { app: "shop", ...ofWorkload } } };
    const objects = [workload("shop", { labels, spec }), serviceFor("shop", { app: "shop", ...ofService })];
    const project = createProject({ ...chart(objects), "chart/Chart.yaml": { ...CHART_FILE, appVersion: "2.10.0" } });
    expect(listFindings((await project.check("chart --json")).stdout)).toEqual(expected);
  });
});
