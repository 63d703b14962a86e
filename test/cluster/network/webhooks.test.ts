import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { generateCertificates } from "../../../server/auth/ca.js";

const IMAGE = "registry.k8s.io/e2e-test-images/agnhost:2.63.0";
const FOLDER = "/certificates";

const encoded = (text: string): string => Buffer.from(text).toString("base64");
const labelled = (name: string) => ({ name, labels: { app: name } });

/** A pod and its service. */
const behind = (name: string, container: object) => [
  {
    apiVersion: "v1",
    kind: "Pod",
    metadata: labelled(name),
    spec: {
      containers: [{ name: "hook", image: IMAGE, volumeMounts: [{ name: "tls", mountPath: FOLDER }], ...container }],
      volumes: [{ name: "tls", secret: { secretName: "tls" } }],
    },
  },
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name },
    spec: { selector: { app: name }, ports: [{ port: 443, targetPort: 8444 }] },
  },
];
const serving = (command: string) => ({
  args: [
    command,
    `--tls-cert-file=${FOLDER}/tls.crt`,
    `--tls-private-key-file=${FOLDER}/tls.key`,
    "--port=8444",
    "-v=4",
  ],
});

const version = (name: string, storage: boolean) => ({
  name,
  served: true,
  storage,
  schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
});

let cluster: Cluster;
let caBundle: string;

/** Asks the service about config maps with the label `ask: NAME`. */
const configuration = (kind: string, name: string, service: string, path: string, failurePolicy = "Fail") => ({
  apiVersion: "admissionregistration.k8s.io/v1",
  kind: `${kind}WebhookConfiguration`,
  metadata: { name },
  webhooks: [
    {
      name: `${name}.example.com`,
      clientConfig: { service: { namespace: "default", name: service, path }, caBundle },
      failurePolicy,
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
      objectSelector: { matchLabels: { ask: name } },
      rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["configmaps"] }],
    },
  ],
});
const map = (name: string, request: string, data = {}) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name, labels: { ask: request } },
  data,
});

beforeAll(async () => {
  const names = ["hook", "convert", "shop", "plain"].map((name) => `${name}.default.svc`);
  const { ca, server } = await generateCertificates(names, [], Date.now());
  caBundle = encoded(ca.cert);
  cluster = await startCluster({ nodes: 1, environment: "kind" });
  await cluster.apply([
    {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: "tls" },
      type: "kubernetes.io/tls",
      data: { "tls.crt": encoded(server.cert), "tls.key": encoded(server.key) },
    },
    ...behind("hook", serving("webhook")),
    ...behind("convert", serving("crd-conversion-webhook")),
    ...behind("shop", { image: "example.com/shop:2" }),
    ...behind("plain", { args: ["netexec", "--http-port=8444"] }),
  ]);
  for (const name of ["hook", "convert", "shop", "plain"]) await cluster.wait(`pod/${name}`, "ready");
  await cluster.settle();
  await cluster.apply([
    configuration("Validating", "guard", "hook", "/configmaps"),
    configuration("Mutating", "stages", "hook", "/mutating-configmaps"),
    configuration("Validating", "simulated", "shop", "/x"),
    configuration("Validating", "plain", "plain", "/x"),
  ]);
});
afterAll(() => cluster.stop());

describe("webhooks in pods", () => {
  it("allows, denies and mutates requests", async () => {
    await cluster.apply(map("good", "guard"));
    await expect(cluster.apply(map("bad", "guard", { "webhook-e2e-test": "webhook-disallow" }))).rejects.toThrow(
      'admission webhook "guard.example.com" denied the request: the configmap contains unwanted key and value',
    );
    await cluster.apply(map("staged", "stages", { "mutation-start": "yes" }));
    expect((await cluster.get("configmap/staged")).data).toEqual({
      "mutation-start": "yes",
      "mutation-stage-1": "yes",
    });
    expect(await cluster.logs("pod/hook")).toMatch(/main\.go:108\] handling request: \{"kind":"AdmissionReview"/);
  });

  it("admits requests if the webhook's image is only simulated", async () => {
    await cluster.apply(map("free", "simulated"));
    expect((await cluster.get("configmap/free")).metadata.name).toBe("free");
  });

  it("reports a backend without TLS with Go's message", async () => {
    await expect(cluster.apply(map("plain", "plain"))).rejects.toThrow(
      'failed calling webhook "plain.example.com": failed to call webhook: Post "https://plain.default.svc:443/x?timeout=10s": http: server gave HTTP response to HTTPS client',
    );
  });

  it("converts custom resources", async () => {
    const service = { namespace: "default", name: "convert", path: "/crdconvert" };
    await cluster.apply({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: "crontabs.stable.example.com" },
      spec: {
        group: "stable.example.com",
        scope: "Namespaced",
        names: { kind: "CronTab", plural: "crontabs", singular: "crontab" },
        versions: [version("v1", true), version("v2", false)],
        conversion: {
          strategy: "Webhook",
          webhook: { conversionReviewVersions: ["v1"], clientConfig: { service, caBundle } },
        },
      },
    });
    await cluster.wait("crd/crontabs.stable.example.com", "condition=Established");
    await cluster.apply({
      apiVersion: "stable.example.com/v1",
      kind: "CronTab",
      metadata: { name: "a" },
      hostPort: "localhost:8080",
    });
    const found = await cluster.get("crontabs.v2.stable.example.com/a");
    expect(found).toMatchObject({ apiVersion: "stable.example.com/v2", host: "localhost", port: "8080" });
  });

  it("calls a fork's own webhook pods", async () => {
    const fork = await cluster.fork();
    try {
      await fork.client.resource({ group: "", version: "v1", resource: "pods" }).delete("default", "hook");
      await expect(fork.apply(map("forked", "guard"))).rejects.toThrow(
        /dial tcp 10\.96\.\d+\.\d+:443: connect: connection refused/,
      );
      await cluster.apply(map("forked", "guard"));
    } finally {
      await fork.stop();
    }
  });

  it("calls webhooks for pods that a new fork's controllers create", async () => {
    await cluster.apply({
      ...configuration("Mutating", "label", "hook", "/add-label"),
      webhooks: [
        {
          ...configuration("Mutating", "label", "hook", "/add-label").webhooks[0],
          objectSelector: { matchLabels: { app: "web" } },
          rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
        },
      ],
    });
    const fork = await cluster.fork();
    try {
      const template = {
        metadata: { labels: { app: "web" } },
        spec: { containers: [{ name: "web", image: "nginx" }] },
      };
      await fork.apply({
        apiVersion: "apps/v1",
        kind: "Deployment",
        metadata: { name: "web" },
        spec: { replicas: 2, selector: { matchLabels: { app: "web" } }, template },
      });
      await fork.wait("deployment/web", "available");
      const pods = await fork.list("pods", { labels: "app=web" });
      expect(pods.map(({ metadata }) => metadata.labels?.["added-label"])).toEqual(["yes", "yes"]);
    } finally {
      await fork.stop();
    }
  });
});
