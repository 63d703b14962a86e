/** Working setups, which mark each field that reaches a socket, a path, a timer or a pattern. */
import type { Cluster } from "../../../cluster/index.js";
import { generateCertificates } from "../../../server/auth/ca.js";
import { gateway, HTTP, manifest, route, service, to } from "../../controllers/gateway/objects.js";
import { HttpClient } from "../../support/http.js";
import { type Field, type FieldValue, HEADER_NAMES, NEAR_MATCH, PATTERNS } from "./values.js";

export interface Setup {
  readonly objects?: readonly object[];
  /** Makes the cluster use the fields. */
  use(cluster: Cluster): Promise<unknown>;
  /** A part of the result with the working values, which proves that `use` reaches the fields. */
  readonly expected: string;
  /** A fork has no Ingress port, so such a scenario runs in the original cluster. */
  readonly needsIngress?: boolean;
}

const AGNHOST = "registry.k8s.io/e2e-test-images/agnhost:2.63.0";
const CORE = "/api/v1/namespaces/default";
const certificates = await generateCertificates(["hook.default.svc"], [], Date.now());
const caBundle = btoa(certificates.ca.cert);

const pod = (name: string, container: object, spec: object = {}, annotations?: object) => ({
  ...manifest("Pod", name, { containers: [{ name: "main", image: "nginx", ...container }], ...spec }, "v1"),
  metadata: { name, labels: { app: name }, annotations },
});
const configMap = (name: string, data: object) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data });
const podWithFiles = (name: string, mountPath: string, files: object, container: object = {}) => [
  configMap(name, files),
  pod(name, { ...container, volumeMounts: [{ name, mountPath }] }, { volumes: [{ name, configMap: { name } }] }),
];
const clusterScoped = (apiVersion: string, kind: string, name: string, fields: object) => ({
  apiVersion,
  kind,
  metadata: { name },
  ...fields,
});

/** What all scenarios start with. */
export const BASE_OBJECTS = [
  pod("web", {}),
  service("web", 80),
  pod("tools", { image: "nicolaka/netshoot", command: ["sleep", "infinity"] }),
  ...podWithFiles("hook", "/tls", certificates.server, {
    image: AGNHOST,
    args: ["webhook", "--tls-cert-file=/tls/cert", "--tls-private-key-file=/tls/key", "--port=8444"],
  }),
  service("hook", 8444),
  gateway("front"),
];

async function callApi(cluster: Cluster, path: string): Promise<string> {
  const api = new HttpClient(cluster.url, cluster);
  return (await api.get(path).finally(() => api.close())).text;
}

/** Sends one request without a body, and one with. */
function getAndPost(send: (url: string, init: RequestInit) => Promise<Response>, url: string) {
  const requests = [{}, { method: "POST", body: "a=b" }].map(async (init) => {
    const response = await send(url, { ...init, redirect: "manual" });
    return `status ${response.status} ${await response.text()}`;
  });
  return Promise.allSettled(requests);
}

const visit = (url: string) => (cluster: Cluster) => getAndPost(cluster.fetch, url);
const execIn =
  (name: string, ...command: FieldValue[]) =>
  (cluster: Cluster) =>
    cluster.exec(`pod/${name}`, command.map(String));
const header = (field: Field) => ({
  name: field("header", "X-Note", HEADER_NAMES),
  value: field("value", "7", ["7\n"]),
});
const httpGet = (field: Field) => ({
  host: field("host", ""),
  port: field("port", 80),
  path: field("path", "/"),
  scheme: field("scheme", "HTTP", ["HTTPS"]),
  httpHeaders: [header(field)],
});

/** Runs a pod, looks into it, and deletes it. */
const podLifeCycle = (container: object, spec?: object, annotations?: object): Setup => ({
  objects: [pod("subject", container, spec, annotations)],
  async use(cluster) {
    await cluster
      .exec("pod/subject", ["sh", "-c", "echo a > /data/a; ls -R /data; cat /etc/hosts; curl web"])
      .catch(String);
    const { status } = await cluster.get("pod/subject");
    await cluster.delete("pod/subject");
    return status?.containerStatuses?.[0];
  },
  expected: "ready: true",
});
const withVolume = (volume: object, mount: object = {}): Setup =>
  podLifeCycle(
    { volumeMounts: [{ name: "data", mountPath: "/data", ...mount }] },
    { volumes: [{ name: "data", ...volume }] },
  );

const routeRule = (rule: object, expected = "status 200", path = ""): Setup => ({
  objects: [route("shop", [rule])],
  use: visit(`http://shop.example/${path}`),
  expected,
});

const nginx = (directives: string, expected: string, path = ""): Setup => ({
  objects: [
    ...podWithFiles("site", "/etc/nginx/conf.d", { "a.conf": `server { ${directives} }` }),
    service("site", 80),
  ],
  use: visit(`http://site/${path}`),
  expected,
});

const webhook = (clientConfig: object, expected: string, timeoutSeconds: FieldValue = 2): Setup => ({
  objects: [
    clusterScoped("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "notes", {
      webhooks: [
        {
          name: "notes.shop.example",
          sideEffects: "None",
          admissionReviewVersions: ["v1"],
          rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["configmaps"] }],
          clientConfig: { caBundle, ...clientConfig },
          timeoutSeconds,
        },
      ],
    }),
  ],
  use: (cluster) => cluster.apply(configMap("note", {})),
  expected,
});
const hookService = (field: Field) => ({
  namespace: field("namespace", "default"),
  name: field("name", "hook"),
  port: field("port", 80),
});
/** The test resolves no host name, so this URL reaches no server with any value. */
const hookUrl = (field: Field) =>
  `https://h${field("host", "ook")}.invalid:${field("port", 443)}/${field("path", "check")}`;

/** Runs a filter on `NEAR_MATCH`. `$0` is the pattern. */
const filter =
  (command: string, name = "tools") =>
  (field: Field): Setup => ({
    use: execIn(name, "bash", "-c", `echo ${NEAR_MATCH} | ${command}`, field("pattern", "png", PATTERNS)),
    expected: NEAR_MATCH,
  });

export const SCENARIOS: Record<string, (field: Field) => Setup> = {
  "an HTTP probe": (field) => podLifeCycle({ readinessProbe: { httpGet: httpGet(field) } }),
  "a TCP probe": (field) =>
    podLifeCycle({
      livenessProbe: {
        tcpSocket: { host: field("host", ""), port: field("port", 80) },
        initialDelaySeconds: field("delay", 1),
        periodSeconds: field("period", 5),
        timeoutSeconds: field("timeout", 1),
      },
    }),
  "a gRPC probe": (field) =>
    podLifeCycle({
      image: AGNHOST,
      args: ["grpc-health-checking"],
      readinessProbe: { grpc: { port: field("port", 5000), service: field("service", "") }, periodSeconds: 3 },
    }),
  "HTTP hooks": (field) =>
    podLifeCycle({ lifecycle: { postStart: { httpGet: httpGet(field) }, preStop: { httpGet: httpGet(field) } } }),
  "a pod's deadlines": (field) =>
    podLifeCycle(
      { lifecycle: { preStop: { sleep: { seconds: field("sleep", 1) } } } },
      { terminationGracePeriodSeconds: field("grace", 5), activeDeadlineSeconds: field("deadline", 600) },
      { "simulate.mockube.dev/ready": `${field("ready", 1)}s` },
    ),
  "a container's paths": (field) =>
    podLifeCycle({
      command: [field("command", "sleep"), `${field("seconds", 600)}`],
      workingDir: field("workingDir", "/tmp"),
      terminationMessagePath: field("terminationMessagePath", "/tmp/last"),
      env: [{ name: "HOME", value: field("HOME", "/root") }],
    }),
  "a pod's resolver": (field) =>
    podLifeCycle({}, { dnsConfig: { options: [{ name: field("option", "timeout"), value: `${field("value", 1)}` }] } }),
  "a mount": (field) =>
    withVolume({ emptyDir: {} }, { mountPath: field("mountPath", "/data"), subPath: field("subPath", "part") }),
  "a hostPath": (field) => withVolume({ hostPath: { path: field("path", "/srv/data"), type: "DirectoryOrCreate" } }),
  "a projected volume": (field) =>
    withVolume({
      projected: {
        sources: [
          { configMap: { name: field("name", "hook"), items: [{ key: "cert", path: field("item", "cert") }] } },
          { serviceAccountToken: { path: field("token", "token"), expirationSeconds: field("expiry", 600) } },
        ],
      },
    }),
  "a PersistentVolume"(field) {
    const setup = withVolume({ persistentVolumeClaim: { claimName: "data" } });
    const [common, size] = [{ accessModes: ["ReadWriteOnce"], storageClassName: "" }, { storage: "1Gi" }];
    const spec = { ...common, capacity: size, hostPath: { path: field("path", "/srv/data") } };
    const claim = manifest("PersistentVolumeClaim", "data", { ...common, resources: { requests: size } }, "v1");
    return {
      ...setup,
      objects: [clusterScoped("v1", "PersistentVolume", "data", { spec }), claim, ...(setup.objects ?? [])],
    };
  },
  "workloads' timers"(field) {
    const task = { spec: pod("task", { command: ["true"] }, { restartPolicy: "Never" }).spec };
    const job = {
      template: task,
      activeDeadlineSeconds: field("deadline", 60),
      ttlSecondsAfterFinished: field("ttl", 30),
    };
    const cronJob = {
      schedule: field("schedule", "* * * * *", ["0 0 30 2 *", "@every 1ns"]),
      timeZone: field("timeZone", "UTC"),
      startingDeadlineSeconds: field("startingDeadline", 30),
      jobTemplate: { spec: job },
    };
    const { metadata, spec } = pod("app", {});
    const deployment = {
      selector: { matchLabels: metadata.labels },
      template: { metadata, spec },
      minReadySeconds: field("minReady", 1),
      progressDeadlineSeconds: field("progressDeadline", 3_000_000),
    };
    return {
      objects: [
        manifest("Job", "task", job, "batch/v1"),
        manifest("CronJob", "task", cronJob, "batch/v1"),
        manifest("Deployment", "app", deployment, "apps/v1"),
      ],
      use: async (cluster) => (await cluster.get("job/task")).status,
      expected: "succeeded: 1",
    };
  },

  "a listener": (field) => ({
    objects: [gateway("front", [{ ...HTTP, port: field("port", 80) }]), route("shop", [to("web")])],
    use: visit("http://shop.example/"),
    expected: "status 200",
  }),
  "a request header filter": (field) =>
    routeRule(
      to("web", { filters: [{ type: "RequestHeaderModifier", requestHeaderModifier: { set: [header(field)] } }] }),
    ),
  "a response header filter": (field) =>
    routeRule(
      to("web", { filters: [{ type: "ResponseHeaderModifier", responseHeaderModifier: { add: [header(field)] } }] }),
    ),
  "a rewrite"(field) {
    const path = { type: "ReplacePrefixMatch", replacePrefixMatch: field("path", "/") };
    const timeouts = { request: `${field("timeout", 1)}h` };
    return routeRule(to("web", { timeouts, filters: [{ type: "URLRewrite", urlRewrite: { path } }] }));
  },
  "a redirect"(field) {
    const requestRedirect = {
      port: field("port", 81),
      path: { type: "ReplaceFullPath", replaceFullPath: field("path", "/new") },
    };
    return routeRule({ filters: [{ type: "RequestRedirect", requestRedirect }] }, "status 302");
  },
  "a route's pattern"(field) {
    const path = { type: "RegularExpression", value: field("pattern", "/.*", PATTERNS) };
    return routeRule(to("web", { matches: [{ path }] }), "nginx", NEAR_MATCH);
  },
  "an Ingress"(field) {
    const backend = { service: { name: "web", port: { number: field("port", 80) } } };
    const paths = [{ path: `/${field("path", "a", PATTERNS)}`, pathType: "ImplementationSpecific", backend }];
    const ingress = manifest(
      "Ingress",
      "shop",
      { ingressClassName: "nginx", rules: [{ http: { paths } }] },
      "networking.k8s.io/v1",
    );
    ingress.metadata.annotations = {
      "nginx.ingress.kubernetes.io/rewrite-target": field("rewrite-target", "/"),
      "nginx.ingress.kubernetes.io/proxy-body-size": field("proxy-body-size", "1m"),
    };
    const use = (cluster: Cluster) => getAndPost(fetch, `http://127.0.0.1:${cluster.ingress?.port}/${NEAR_MATCH}`);
    return { objects: [ingress], use, expected: "status 200", needsIngress: true };
  },

  "nginx's response"(field) {
    const { name, value } = header(field);
    const response = `return ${field("status", 302, [100, 101, 204, 999])} "${field("location", "/new")}";`;
    return nginx(`listen ${field("port", 80)}; add_header "${name}" "${value}"; ${response}`, "status 302");
  },
  "nginx's files": (field) =>
    nginx(
      `root "${field("root", "/usr/share/nginx/html")}"; index "${field("index", "index.html")}"; access_log "${field("log", "/tmp/log")}";`,
      "status 200",
    ),
  "nginx's proxy"(field) {
    const { name, value } = header(field);
    const target = `http://${field("host", "web")}:${field("port", 80)}${field("path", "/")}`;
    return nginx(
      `location / { proxy_set_header "${name}" "${value}"; proxy_read_timeout ${field("timeout", 5)}; proxy_pass "${target}"; }`,
      "status 200",
    );
  },
  "nginx's location": (field) =>
    nginx(`location ~ "${field("pattern", "png", PATTERNS)}" { return 200; }`, "status 200", NEAR_MATCH),

  "a webhook's Service": (field) =>
    webhook(
      { service: { ...hookService(field), path: field("path", "/always-deny") } },
      "denied the request",
      field("timeout", 2),
    ),
  "a webhook's URL": (field) => webhook({ url: hookUrl(field) }, "failed calling webhook"),
  "a conversion webhook"(field) {
    const version = (name: string) => ({
      name,
      served: true,
      storage: name === "v1",
      schema: { openAPIV3Schema: { type: "object" } },
    });
    const spec = {
      group: "shop.example",
      scope: "Cluster",
      names: { kind: "Order", plural: "orders" },
      versions: [version("v1"), version("v2")],
      conversion: {
        strategy: "Webhook",
        webhook: { conversionReviewVersions: ["v1"], clientConfig: { url: hookUrl(field) } },
      },
    };
    return {
      objects: [clusterScoped("apiextensions.k8s.io/v1", "CustomResourceDefinition", "orders.shop.example", { spec })],
      use: (cluster) => cluster.apply(clusterScoped("shop.example/v2", "Order", "first", {})),
      expected: "conversion webhook",
    };
  },
  "an APIService"(field) {
    const spec = {
      group: "shop.example",
      version: "v1",
      groupPriorityMinimum: 1,
      versionPriority: 1,
      caBundle,
      service: hookService(field),
    };
    return {
      objects: [clusterScoped("apiregistration.k8s.io/v1", "APIService", "v1.shop.example", { spec })],
      use: async (cluster) => [
        await callApi(cluster, "/apis/shop.example/v1"),
        (await cluster.get("apiservice/v1.shop.example")).status,
      ],
      expected: "bad status",
    };
  },
  "the API's proxies"(field) {
    const target = `web:${field("port", 80)}/proxy/${encodeURIComponent(field("path", "index.html"))}`;
    return {
      use: (cluster) => Promise.all(["pods", "services"].map((kind) => callApi(cluster, `${CORE}/${kind}/${target}`))),
      expected: "Welcome to nginx",
    };
  },
  curl(field) {
    const { name, value } = header(field);
    const url = `http://${field("host", "web")}:${field("port", 80)}${field("path", "/")}`;
    const options = ["-X", field("method", "GET", ["CONNECT"]), "-H", `${name}: ${value}`, "-m", field("timeout", 5)];
    return { use: execIn("tools", "curl", ...options, url), expected: "Welcome to nginx" };
  },

  "the Corefile"(field) {
    const Corefile = `cluster.local:53 {
      kubernetes
    }
    .:53 {
      cache ${field("ttl", 30)}
      rewrite name regex "${field("rewrite", "png", PATTERNS)}" "${field("name", `${NEAR_MATCH}.example.`)}"
      template IN A {
        match "${field("match", "example", PATTERNS)}"
        answer "${field("answer", "{{ .Name }} 60 IN A 192.0.2.7")}"
      }
    }`;
    return {
      objects: [{ ...configMap("coredns", { Corefile }), metadata: { namespace: "kube-system", name: "coredns" } }],
      use: execIn("tools", "dig", NEAR_MATCH),
      expected: "192.0.2.7",
    };
  },
  "grep -E": filter('grep -E "$0"'),
  "grep -P": filter('grep -P "$0"', "web"),
  sed: filter('sed -nE "s,$0,&,p"'),
  awk: filter(`awk -v p="$0" '$0 ~ p'`),
  jq: filter(`jq -R --arg p "$0" 'select(test($p))'`),
  MongoDB(field) {
    const pattern = JSON.stringify(field("pattern", "png", PATTERNS));
    const script = `db.files.insertOne({ name: "${NEAR_MATCH}" }); db.files.findOne({ name: { $regex: ${pattern} } })`;
    return {
      objects: [pod("db", { image: "mongo" })],
      use: execIn("db", "mongosh", "--quiet", "--eval", script),
      expected: "$regex is not simulated",
    };
  },
  SQL: (field) => ({
    objects: [
      pod("db", {
        image: "postgres",
        env: [
          { name: "POSTGRES_PASSWORD", value: "a" },
          { name: "PGDATA", value: field("PGDATA", "/tmp/data") },
        ],
      }),
    ],
    use: execIn(
      "db",
      "psql",
      "-U",
      "postgres",
      "-c",
      `select 1 where '${NEAR_MATCH}' like '${field("pattern", "%png", [`${"%a".repeat(20)}%b`])}'`,
    ),
    expected: "1 row",
  }),
};
