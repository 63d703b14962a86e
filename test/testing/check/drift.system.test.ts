/** Compares the rehearsal from a recording with the real upgrade of the recorded cluster. */
import { gunzipSync, gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { edited } from "../../diagnosis/data/support.js";
import { claim, deployment, manifest } from "../../diagnosis/support.js";
import { hasTool } from "../../support/tools.js";
import { type Production, startProduction } from "./production.js";
import { chart, named } from "./support.js";

const app = (tag: number, replicas = 2) => deployment({ image: `example.com/shop:${tag}` }, {}, replicas);
const withoutReplicas = (tag: number) => edited(app(tag), ({ spec }) => Reflect.deleteProperty(spec, "replicas"));
const settings = (tea: string) => manifest("v1", "ConfigMap", "settings", { data: { tea } });
const storage = (size: string) => claim({ storageClassName: "fast", resources: { requests: { storage: size } } });
const mounting = (tag: number) =>
  deployment(
    { image: `example.com/shop:${tag}`, volumeMounts: [{ name: "data", mountPath: "/data" }] },
    { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] },
  );
const FAST = manifest("storage.k8s.io/v1", "StorageClass", "fast", {
  provisioner: "nfs.csi.k8s.io",
  parameters: { server: "files.example.com", share: "/shop" },
  allowVolumeExpansion: true,
});
const TEAS = manifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", "teas.example.com", {
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { kind: "Tea", plural: "teas" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        schema: {
          openAPIV3Schema: {
            type: "object",
            properties: { spec: { type: "object", properties: { colour: { type: "string" } } } },
          },
        },
      },
    ],
  },
});
const tea = (spec: object) => manifest("example.com/v1", "Tea", "sencha", { spec });
const neighbour = JSON.parse(JSON.stringify(app(1, 3)).replaceAll('"shop"', '"blog"'));

interface Drift {
  readonly name: string;
  readonly tool: "helm" | "kubectl";
  /** What the cluster has before the installation. */
  readonly platform?: readonly object[];
  readonly old: readonly object[];
  readonly current: readonly object[];
  cause(production: Production): Promise<unknown>;
  /** What the report says if the upgrade fails. */
  readonly error?: RegExp;
}

const DRIFTS: readonly Drift[] = [
  {
    name: "kubectl scale",
    tool: "helm",
    old: [app(1)],
    current: [app(2)],
    cause: ({ must }) => must("kubectl scale deployment/shop --replicas=3"),
    error: /conflict with "kubectl[^"]*" with subresource "scale".*\.spec\.replicas/,
  },
  {
    name: "kubectl set image",
    tool: "helm",
    old: [app(1)],
    current: [app(2)],
    cause: ({ must }) => must("kubectl set image deployment/shop main=example.com/shop:hotfix"),
    error: /conflict with "kubectl-set"/,
  },
  {
    name: "an autoscaler, and a chart without replicas",
    tool: "helm",
    old: [withoutReplicas(1)],
    current: [withoutReplicas(2)],
    cause: ({ must }) => must("kubectl autoscale deployment/shop --min=3 --max=5"),
  },
  {
    name: "a resized claim",
    tool: "kubectl",
    platform: [FAST],
    old: [storage("1Gi"), mounting(1)],
    current: [storage("1Gi"), mounting(2)],
    cause: ({ must }) => must('kubectl patch pvc/data -p {"spec":{"resources":{"requests":{"storage":"5Gi"}}}}'),
    error: /spec\.resources\.requests\.storage/,
  },
  {
    name: "a hand-made object of the same name",
    tool: "helm",
    old: [app(1)],
    current: [app(1), settings("green")],
    cause: ({ must }) => must("kubectl create configmap settings"),
    error: /invalid ownership metadata/,
  },
  {
    name: "an older CRD",
    tool: "helm",
    platform: [TEAS],
    old: [app(1), tea({ colour: "green" })],
    current: [app(1), tea({ colour: "green", minutes: 2 })],
    cause: async () => {},
    error: /spec\.minutes/,
  },
  {
    name: "a deleted object",
    tool: "helm",
    old: [app(1), settings("green")],
    current: [app(2), settings("black")],
    cause: ({ must }) => must("kubectl delete configmap settings"),
  },
  {
    name: "a quota that another workload has used up",
    tool: "helm",
    platform: [neighbour],
    old: [app(1)],
    current: [app(2)],
    cause: ({ must }) => must("kubectl create quota team --hard=pods=5"),
    error: /quota/,
  },
  {
    name: "a pending release",
    tool: "helm",
    old: [app(1)],
    current: [app(2)],
    cause: async ({ cluster }) => {
      const { data } = await cluster.get("secret/sh.helm.release.v1.shop.v1");
      const release = JSON.parse(gunzipSync(Buffer.from(atob(data?.release ?? ""), "base64")).toString());
      const pending = { ...release, version: 2, info: { ...release.info, status: "pending-upgrade" } };
      const labels = { owner: "helm", name: "shop", version: "2", status: "pending-upgrade" };
      const stringData = { release: gzipSync(JSON.stringify(pending)).toString("base64") };
      const secret = manifest("v1", "Secret", "", { type: "helm.sh/release.v1", stringData });
      await cluster.apply(named(secret, "sh.helm.release.v1.shop.v2", { labels }));
    },
    error: /another operation .* is in progress/,
  },
  {
    name: "an edit of fields that kubectl apply takes back or leaves alone",
    tool: "kubectl",
    old: [app(1), settings("green")],
    current: [app(2), settings("black")],
    cause: ({ must }) => must('kubectl patch configmap/settings -p {"data":{"tea":"white","cake":"lemon"}}'),
  },
];

describe.skipIf(!hasTool("helm") || !hasTool("kubectl"))("the rehearsal from a recording", () => {
  it.for(DRIFTS)("agrees with $tool after $name", async ({ tool, platform, old, current, cause, error }) => {
    const filesOf = (objects: readonly object[]) =>
      tool === "helm" ? chart(objects, "app") : { "app/all.yaml": objects };
    const deploy = tool === "helm" ? "helm upgrade --install shop ./app" : "kubectl apply -f app";
    const production = await startProduction(filesOf(old));
    if (platform) await production.cluster.apply(platform);
    await production.must(deploy);
    await cause(production);
    await production.record();
    production.write(filesOf(current));

    const { code, stdout, stderr } = await production.check("app --against prod");
    const isDeployed = await production.deploys(deploy);

    expect(isDeployed).toBe(error === undefined);
    expect(code, stdout + stderr).toBe(isDeployed ? 0 : 1);
    expect(stdout).toMatch(error ?? /0 errors, 0 warnings/);
  });
});
