import { describe, expect, it, onTestFinished } from "vitest";
import type { Cluster } from "../../cluster/index.js";
import { findServiceNames } from "../../diagnosis/containers/service-name-scanner.js";
import {
  check,
  claim,
  deployment,
  job,
  type Manifest,
  manifest,
  pod,
  problems,
  secretVariable,
  service,
  splitSide,
  start,
  statefulSet,
} from "./support.js";

const findingsOf = async (cluster: Cluster, code: string) =>
  (await check(cluster)).findings.filter((finding) => finding.code === code);

async function findingsFor(code: string, ...objects: Manifest[]) {
  const cluster = await start();
  await cluster.apply(objects);
  return findingsOf(cluster, code);
}

const mount = (name: string, rest = {}) => ({ volumeMounts: [{ name, mountPath: `/${name}`, ...rest }] });
const configMap = (data: object) => manifest("v1", "ConfigMap", "settings", { data });
const secret = (stringData: object) => manifest("v1", "Secret", "login", { stringData });
const SETTINGS_VOLUME = { volumes: [{ name: "settings", configMap: { name: "settings" } }] };
const HEADLESS = service({}, { clusterIP: "None" });

describe("unmounted volumes", () => {
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
  it.each<[string, Manifest[], string[]]>([
    ["warns about a claim template", [statefulSet({ volumeMounts: [] })], ["spec.volumeClaimTemplates[data]"]],
    ["warns about a claim", [claim(), deployment({}, { volumes })], ["spec.template.spec.volumes[data]"]],
    [
      "warns about a claim that a claim template replaces",
      [claim(), statefulSet(mount("data"), { volumes })],
      ["spec.template.spec.volumes[data]"],
    ],
    ["accepts a replaced volume whose claim does not exist", [statefulSet(mount("data"), { volumes })], []],
    ["accepts a mount", [statefulSet(mount("data"))], []],
    ["accepts a device", [pod("app", { volumeDevices: [{ name: "data", devicePath: "/dev/x" }] }, { volumes })], []],
    [
      "accepts an init container's mount",
      [pod("app", {}, { volumes, initContainers: [{ name: "init", image: "busybox", ...mount("data") }] })],
      [],
    ],
  ])("%s", async (_title, objects, fields) => {
    expect(await findingsFor("UnmountedClaim", ...objects)).toMatchObject(
      fields.map((field) => ({ severity: "warning", field: "", message: expect.stringContaining(field) })),
    );
  });

  it("gives only a note for a ConfigMap", async () => {
    expect(await findingsFor("UnmountedVolume", configMap({}), deployment({}, SETTINGS_VOLUME))).toMatchObject([
      { severity: "note" },
    ]);
  });
});

describe("names of Services", () => {
  const withPeer = (value: string) =>
    statefulSet({
      env: [
        { name: "NS", valueFrom: { fieldRef: { fieldPath: "metadata.namespace" } } },
        { name: "PEER", value },
      ],
    });

  it.each([
    ["shop-headless.default.svc", "shop.default.svc"],
    ["http://shpo.$(NS).svc.cluster.local:80/", "shop.default.svc.cluster.local"],
    ["shop.production.svc", "shop.default.svc"],
    ["shop-0.peers.default.svc,shop-1.peers.default.svc", "shop-0.shop.default.svc"],
    ["$(POD).prod-shop.default.svc.", "shop.default.svc"],
  ])("warns about %s, and accepts the suggested %s", async (name, nearest) => {
    const cluster = await start();
    await cluster.apply([HEADLESS, withPeer(name)]);
    expect(await findingsOf(cluster, "UnknownServiceName")).toMatchObject([
      {
        severity: "warning",
        field: "",
        message: expect.stringContaining(
          `\na similar name exists: ${nearest}\nfield to compare: spec.template.spec.containers[main].env[PEER]`,
        ),
      },
    ]);
    await cluster.apply(withPeer(nearest));
    expect(await findingsOf(cluster, "UnknownServiceName")).toEqual([]);
  });

  it("accepts names that can resolve, and those that it cannot judge", async () => {
    const names = `kubernetes.default.svc shop-7.shop.default.svc _http._tcp.shop.default.svc 10-0-0-1.shop.default.svc
      *.shop.default.svc .default.svc .svc.cluster.local $NAME.default.svc "$A"b.default.svc %s.default.svc
      $(A)-headless.default.svc x.NAMESPACE.svc other.default.svc.clusterset.local com.example.svc.Main a.b.svcs
      # old.default.svc`;
    const named = service({ name: "http" }, { clusterIP: "None" });
    expect(await findingsFor("UnknownServiceName", named, withPeer(names))).toEqual([]);
  });

  it("warns about cluster.local in a cluster with another domain", async () => {
    const cluster = await start({ clusterDomain: "corp.test" });
    await cluster.apply([HEADLESS, withPeer("shop.default.svc.cluster.local shop-0.shop.default.svc.corp.test")]);
    expect(await problems(cluster)).toMatchObject([{ message: expect.stringContaining("shop.default.svc.corp.test") }]);
  });

  it("gives a note for a dependency that is installed separately", async () => {
    const app = deployment({ args: ["--traces=collector.monitoring.svc:4317", "--cache=redis.default.svc"] });
    expect(await findingsFor("UnknownServiceName", service(), app)).toMatchObject([
      { severity: "note" },
      { severity: "note" },
    ]);
  });

  it("searches the mounted keys of a ConfigMap, but no Secret", async () => {
    const files = configMap({ used: 'peer: "shop-a.default.svc"', unused: "shop-b.default.svc" });
    const container = {
      ...mount("settings", { subPath: "used" }),
      ...secretVariable("login", "url"),
      args: ["$(TOKEN)"],
    };
    const objects = [service(), files, secret({ url: "shop-c.default.svc" }), deployment(container, SETTINGS_VOLUME)];
    expect(await findingsFor("UnknownServiceName", ...objects)).toMatchObject([
      { message: expect.stringContaining("shop-a.default.svc (ConfigMap settings, key used)") },
    ]);
  });

  it("limits the findings for huge input", async () => {
    expect([...findServiceNames("a.svc.".repeat(200_000))]).toEqual([]);
    const names = Array.from({ length: 30_000 }, (_, i) => `host${i}.other.svc`).join("\n");
    expect(
      await findingsFor("UnknownServiceName", configMap({ names }), deployment(mount("settings"), SETTINGS_VOLUME)),
    ).toHaveLength(10);
  });
});

describe("Ingress backends", () => {
  it.each<[string, object, string[]]>([
    ["shop", { number: 80 }, []],
    ["shop", { name: "http" }, []],
    ["redirect", { name: "use-annotation" }, []],
    ["shop", { number: 8080 }, ["Service shop has no port 8080\nits ports are: 80 (http)"]],
    ["shop", { name: "admin" }, ["Service shop has no port admin\nits ports are: 80 (http)"]],
    ["prod-shop", { number: 80 }, ["Service prod-shop does not exist\na similar name exists: shop"]],
  ])("checks Service %s with port %j", async (name, port, messages) => {
    const backend = { service: { name, port } };
    const spec = {
      defaultBackend: backend,
      rules: [{}, { http: { paths: [{ path: "/", pathType: "Prefix", backend }] } }],
    };
    const ingress = manifest("networking.k8s.io/v1", "Ingress", "site", { spec });
    const findings = await findingsFor("UnknownIngressBackend", service({ name: "http", targetPort: 8080 }), ingress);
    expect(findings.map((found) => [found.severity, splitSide(found).text])).toEqual(
      messages.map((message) => ["warning", message]),
    );
  });
});

describe("a changed Secret", () => {
  async function startAndChange(container: object, spec?: object): Promise<Cluster> {
    const cluster = await start();
    await cluster.apply([secret({ password: "first-value", user: "shop" }), deployment(container, spec, 2)]);
    await cluster.wait("deployment/shop", "ready");
    await cluster.apply(secret({ password: "second-value", user: "shop" }));
    return cluster;
  }

  it.each([secretVariable("login", "password"), { image: "nginx", envFrom: [{ secretRef: { name: "login" } }] }])(
    "is reported without its value until the pods restart: %j",
    async (container) => {
      const cluster = await startAndChange(container);
      const findings = await problems(cluster);
      expect(findings).toMatchObject([{ code: "StaleSecret", message: expect.stringContaining("(keys: password)") }]);
      expect(JSON.stringify(findings)).not.toMatch(/-value|Zmlyc3Q|c2Vjb25k/);
      await cluster.delete("pods", { labels: {} });
      expect(await problems(cluster)).toEqual([]);
    },
  );

  it("is no longer reported once the old value is restored", async () => {
    const cluster = await startAndChange(secretVariable("login", "password"));
    await cluster.apply(secret({ password: "first-value" }));
    expect(await problems(cluster)).toEqual([]);
  });

  it("is not reported for another key, an overridden variable or a volume", async () => {
    const container = {
      envFrom: [{ secretRef: { name: "login" } }],
      env: [{ name: "password", value: "x" }],
      ...mount("login"),
    };
    const cluster = await startAndChange(container, { volumes: [{ name: "login", secret: { secretName: "login" } }] });
    expect(await problems(cluster)).toEqual([]);
  });

  it("is reported in a fork, whose containers keep the old value", async () => {
    const fork = await (await startAndChange(secretVariable("login", "password"))).fork();
    onTestFinished(() => fork.stop());
    expect(await problems(fork)).toMatchObject([{ code: "StaleSecret" }]);
  });
});

describe("an undeclared port", () => {
  const ports = [{ containerPort: 9000 }];
  it.each<[string, object]>([
    ["note", { args: ["--health=:8081"] }],
    ["note", { env: [{ name: "PORT", value: "8081" }] }],
    ["note", mount("settings")],
    ["warning", { args: ["--port=18081", "--size=8081Mi", "--peer=http://db:8081"] }],
  ])("is a %s with %j", async (severity, settings) => {
    const config = configMap({ "app.conf": "listen 8081;" });
    const app = (rest = {}) => deployment({ ports, ...settings, ...rest }, SETTINGS_VOLUME);
    const probed = app({ readinessProbe: { tcpSocket: { port: 8081 } } });
    expect(await findingsFor("UndeclaredProbePort", config, probed)).toMatchObject([{ severity }]);
    expect(await findingsFor("UndeclaredTargetPort", config, app(), service({ targetPort: 8081 }))).toMatchObject([
      { severity },
    ]);
  });

  it("is a note if a simulated server has passed a probe on it", async () => {
    const cluster = await start();
    await cluster.apply([service(), deployment({ image: "nginx", ports, readinessProbe: { httpGet: { port: 80 } } })]);
    expect((await check(cluster)).findings).toMatchObject([{ severity: "note" }, { severity: "note" }]);
  });
});

describe("deliberate configuration", () => {
  it("includes a governing Service without a selector", async () => {
    expect(await findingsFor("NoPodDNSNames", statefulSet(), service({}, { selector: undefined }))).toEqual([]);
  });

  it("stays silenced after a Helm hook is deleted", async () => {
    const cluster = await start({ assumeSuccess: true });
    const annotations = { "helm.sh/hook": "test", "mockube.dev/ignore-warnings": "HelmTestNotRun" };
    await cluster.apply({ ...job("smoke"), metadata: { name: "smoke", annotations } });
    await cluster.wait("job/smoke", "complete");
    await cluster.delete("job/smoke", { cascade: "foreground" });
    expect((await check(cluster)).findings).toMatchObject([{ code: "NotRun" }]);
  });

  it("is marked with an annotation, which silences only the listed warnings", async () => {
    const cluster = await start();
    await cluster.apply(statefulSet({ volumeMounts: [], ...secretVariable("missing", "key") }));
    const annotations = { "mockube.dev/ignore-warnings": "NotReady, UnmountedClaim" };
    await cluster.patch("statefulset/shop", { metadata: { annotations } });
    const found = (await check(cluster)).findings.map(({ severity, code }) => `${severity} ${code}`);
    expect(found).toEqual(["error NotReady", "note NoPodDNSNames"]);
    expect((await cluster.why("pod/shop-0")).findings).toMatchObject([{ code: "NotReady" }]);
  });
});

describe("InvalidCorefile", () => {
  it("reports a rejected Corefile until it is corrected", async () => {
    const cluster = await start({ dnsPort: 0 });
    const inSystem = { namespace: "kube-system" };
    const setCorefile = (plugin: string) =>
      cluster.apply(manifest("v1", "ConfigMap", "coredns", { data: { Corefile: `.:53 {\n${plugin}\n}\n` } }), inSystem);

    await setCorefile("kubernets cluster.local");
    await expect
      .poll(() => problems(cluster))
      .toMatchObject([
        { code: "InvalidCorefile", object: { name: "coredns" }, message: expect.stringContaining("kubernets") },
      ]);
    expect((await cluster.why("configmap/coredns", inSystem)).text).toMatch(/^warning: .*kubernets/);
    expect(await problems(cluster, "namespace=default")).toEqual([]);

    await setCorefile("kubernetes cluster.local");
    await expect.poll(() => problems(cluster)).toEqual([]);
  });

  const coredns = (data: object) => manifest("v1", "ConfigMap", "coredns", { data });
  const inSystem = { namespace: "kube-system" };
  it.each<[string, (cluster: Awaited<ReturnType<typeof start>>) => Promise<unknown>]>([
    ["it is corrected", (cluster) => cluster.apply(coredns({ Corefile: ".:53 {\nerrors\n}\n" }), inSystem)],
    ["its key is removed", (cluster) => cluster.apply(coredns({ other: "" }), inSystem)],
    ["its ConfigMap is deleted", (cluster) => cluster.delete("configmap/coredns", inSystem)],
  ])("has a Warning Event for a rejected Corefile until %s", async (_, repair) => {
    const cluster = await start({ dnsPort: 0 });
    const events = () => cluster.events("configmap/coredns", inSystem);
    for (let round = 0; round < 2; round++) {
      await cluster.apply(coredns({ Corefile: ".:53 {\nerrors\n" }), inSystem);
      await expect.poll(events).toMatchObject([{ type: "Warning", reason: "InvalidCorefile" }]);
      await repair(cluster);
      await expect.poll(events).toEqual([]);
      expect(await problems(cluster)).toEqual([]);
    }
  });
});
