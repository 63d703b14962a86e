import { describe, expect, it } from "vitest";
import {
  createJsonApiClient,
  importInto,
  readManifestsAtPath,
} from "../../../../cluster/copies/import-export/index.js";
import type { Cluster } from "../../../../cluster/index.js";
import {
  claim,
  crd,
  defaultStorageClass,
  deployment,
  editor,
  exported,
  imported,
  object,
  pod,
  podLabelPolicy,
  podsOf,
  quota,
  saved,
  scratch,
  start,
  validating,
} from "./support.js";

const configMap = (name: string, data = {}) => object("v1", "ConfigMap", name, { data });

const INTO_RUNNING: Record<string, (cluster: Cluster, objects: object[]) => Promise<unknown>> = {
  apply: (cluster, objects) => cluster.apply(objects),
  async import(cluster, objects) {
    const { errors } = await imported(cluster, objects);
    if (errors.length > 0) throw new Error(errors.join("\n"));
  },
};

async function load(way: string, objects: object[]): Promise<Cluster> {
  if (way === "from") return start({ from: await saved(objects) });
  const origin = await start();
  const cluster = way === "apply in a fork" ? await origin.fork() : origin;
  await INTO_RUNNING[way.split(" ")[0]](cluster, objects);
  await cluster.settle();
  return cluster;
}

describe.each(["apply", "apply in a fork", "import", "from"])("a batch loaded with %s", (way) => {
  it("applies a quota to the pods of a workload that is listed before it", async () => {
    expect(await podsOf(await load(way, [deployment("web", 3), quota({ pods: "2" })]))).toEqual(["web", "web"]);
  });
  it("rejects an object that exceeds a quota listed before it", async () => {
    await expect(load(way, [claim("a"), quota({ persistentvolumeclaims: "1" }), claim("b")])).rejects.toThrow(
      /persistentvolumeclaims "b" is forbidden: exceeded quota: share/,
    );
  });
  it("accepts objects that are listed before a quota, and warns that it is exceeded", async () => {
    const account = object("v1", "ServiceAccount", "later");
    const pods = [pod("a", { serviceAccountName: "later" }), pod("b")];
    const cluster = await load(way, [...pods, quota({ pods: "1", "limits.cpu": "1" }), account]);
    expect(await podsOf(cluster)).toEqual(["a", "b"]);
    expect((await cluster.check()).findings).toMatchObject([
      {
        severity: "warning",
        code: "QuotaExceeded",
        field: "spec.hard[pods]",
        message: expect.stringContaining("but 2 is used"),
      },
    ]);
    await cluster.patch("quota/share", { spec: { hard: { pods: "2" } } });
    expect((await cluster.check()).findings).toEqual([]);
  });
  it("validates only the objects that are listed after a policy", async () => {
    const rule = validating("configmaps", "!object.metadata.name.startsWith('bad')");
    await expect(load(way, [configMap("bad-1"), ...rule, configMap("good")])).resolves.toBeDefined();
    await expect(load(way, [configMap("bad-1"), ...rule, configMap("bad-2")])).rejects.toThrow(
      /^[^\n]*"bad-2" is forbidden[^\n]*against the rule$/,
    );
  });
  it.each([
    ["namespaces", object("v1", "Namespace", "shop")],
    ["customresourcedefinitions", crd],
  ])("validates %s only if they are listed after a policy", async (resource, item) => {
    const rule = validating(resource, "false");
    await expect(load(way, [item, ...rule])).resolves.toBeDefined();
    await expect(load(way, [...rule, item])).rejects.toThrow(/against the rule/);
  });
  it("mutates later objects and all generated pods", async () => {
    const cluster = await load(way, [pod("early"), deployment("web"), ...podLabelPolicy, pod("late")]);
    expect(await podsOf(cluster)).toEqual(["early", "late (mutated)", "web (mutated)"]);
  });
  it("creates a policy's parameters first, also those of a custom kind", async () => {
    const rule = validating(
      "pods",
      "object.spec.containers[0].image != params.image",
      { paramKind: { apiVersion: "example.com/v1", kind: "Ban" } },
      { paramRef: { name: "old", parameterNotFoundAction: "Deny" } },
    );
    const ban = object("example.com/v1", "Ban", "old", { image: "httpd" });
    const cluster = await load(way, [...rule, pod("a"), deployment("banned", 1, "httpd"), ban, crd]);
    expect(await podsOf(cluster)).toEqual(["a"]);
  });
  it("prefers its default StorageClass to the environment's", async () => {
    const cluster = await load(way, [claim("files"), defaultStorageClass("zonal")]);
    expect((await cluster.get("pvc/files")).spec.storageClassName).toBe("zonal");
  });
});

describe.each(Object.entries(INTO_RUNNING))("a batch that changes a policy with %s", (_, write) => {
  it("judges earlier objects by the old limits of a quota", async () => {
    const cluster = await start();
    await write(cluster, [quota({ pods: "2" })]);
    await write(cluster, [pod("a"), pod("b"), quota({ pods: "1" })]);
    await expect(write(cluster, [pod("c"), quota({ pods: "9" })])).rejects.toThrow(/used: pods=2, limited: pods=1/);
    await write(cluster, [quota({ pods: "9" }), pod("c")]);
    expect(await podsOf(cluster)).toEqual(["a", "b", "c"]);
  });
  it("judges earlier objects by the old expression of a policy", async () => {
    const cluster = await start({ state: await scratch() });
    const banning = (name: string) => validating("configmaps", `object.metadata.name != '${name}'`);
    await write(cluster, banning("x"));
    await write(cluster, [configMap("y"), ...banning("y")]);
    await expect(write(cluster, [configMap("y", { a: "b" }), ...banning("z")])).rejects.toThrow(/against the rule/);
  });
});

describe("a namespace that is listed after a policy", () => {
  const inShop = { namespace: "shop" };
  const shop = object("v1", "Namespace", "shop", {}, { labels: { "pod-security.kubernetes.io/enforce": "baseline" } });
  const share = { ...quota({ pods: "5" }), metadata: { name: "share", ...inShop } };

  it("is not created for its objects once it has been refused", async () => {
    const { errors } = await imported(await start(), [...validating("namespaces", "false"), shop, share]);
    expect(errors).toEqual([expect.stringMatching(/against the rule/), expect.stringMatching(/"shop" not found/)]);
  });
  it("precedes its quota, and applies Pod Security to pods wherever they are listed", async () => {
    const [rule, nosy] = [validating("secrets", "false"), pod("nosy", { hostPID: true }, inShop)];
    for (const objects of [
      [share, ...rule, shop, nosy],
      [nosy, ...rule, shop],
      [...rule, shop, nosy, share],
    ])
      await expect(load("apply", objects)).rejects.toThrow(/violates PodSecurity/);
  });
});

describe("a user who may not use the control API", () => {
  it("cannot choose the revision of the policies", async () => {
    const { cluster, access } = await editor();
    await cluster.apply(quota({ pods: "0" }));
    const client = createJsonApiClient(access);
    const created = client.send("POST", "/api/v1/namespaces/default/pods?mockubePoliciesAt=0", pod("a"));
    await expect(created.finally(() => client.close())).rejects.toThrow(/exceeded quota/);
  });
  it("restores a workload that is older than a policy", async () => {
    const folder = await exported(await load("apply", [deployment("web"), ...validating("deployments", "false")]));
    const client = createJsonApiClient((await editor()).access);
    const { errors } = await importInto(client, await readManifestsAtPath(folder)).finally(() => client.close());
    expect(errors).toEqual([]);
  });
  it("imports policies in the order of the files", async () => {
    const { access } = await editor();
    const rule = validating("pods", "false");
    const { errors } = await imported(access, [pod("early"), ...rule, pod("late")]);
    expect(errors).toEqual([expect.stringMatching(/Pod late: .*against the rule/)]);
  });
});

describe("a second start with the same files", () => {
  it("succeeds, and rewrites nothing", async () => {
    const container = { name: "app", image: "nginx", resources: { requests: { cpu: 0.5, memory: "1024Mi" } } };
    const objects = [
      object("scheduling.k8s.io/v1", "PriorityClass", "usual", { value: 3, globalDefault: true }),
      object("v1", "Secret", "keys", { stringData: { key: "value" } }),
      ...validating("secrets", "false"),
      quota({ "requests.storage": "15Gi", pods: 1 }),
      claim("files", { storageClassName: null }),
      { ...deployment("idle", 0), metadata: { name: "idle", annotations: null } },
      pod("web", {
        hostNetwork: false,
        volumes: null,
        containers: [container],
        tolerations: [{ key: "a", operator: "Exists" }],
      }),
      object("batch/v1", "Job", "done", {
        spec: { template: { spec: { restartPolicy: "Never", containers: [container] } } },
        status: {
          succeeded: 1,
          startTime: "2025-01-01T00:00:00Z",
          completionTime: "2025-01-01T00:00:01Z",
          conditions: ["SuccessCriteriaMet", "Complete"].map((type) => ({ type, status: "True" })),
        },
      }),
    ];
    const options = { state: await scratch(), from: await saved(objects) };
    const versionsIn = (cluster: Cluster) =>
      Promise.all(
        objects.map(
          async (item) =>
            `${item.kind} ${(await cluster.get(`${item.kind}/${item.metadata.name}`)).metadata.resourceVersion}`,
        ),
      );
    const first = await start(options);
    const versions = await versionsIn(first);
    await first.stop();

    const second = await start(options);
    expect(await versionsIn(second)).toEqual(versions);
    expect(await imported(second, objects)).toMatchObject({ created: 0, changed: 0, errors: [] });
  });
});

it("removes a field with null only if an import has set it, or it is the entry of a map", async () => {
  const cluster = await start();
  await imported(cluster, [object("v1", "ServiceAccount", "app", { automountServiceAccountToken: false })]);
  await cluster.patch("sa/app", { metadata: { annotations: { a: "1" }, labels: { b: "2", c: "3" } } });
  const metadata = { annotations: null, labels: { b: null } };
  await imported(cluster, [object("v1", "ServiceAccount", "app", { automountServiceAccountToken: null }, metadata)]);
  const account = await cluster.get("sa/app");
  expect(account.automountServiceAccountToken).toBeUndefined();
  expect([account.metadata.annotations, account.metadata.labels]).toEqual([{ a: "1" }, { c: "3" }]);
});
