import { test as clusterTest } from "mockube/vitest";
import { describe, expect } from "vitest";

const settings = (colour: string) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "settings" },
  data: { colour },
});

describe("Vitest: a cluster for each test", () => {
  const seen: number[] = [];
  clusterTest.concurrent.for(["red", "green", "blue"])("%s", async (colour, { cluster }) => {
    await cluster.apply(settings(colour));
    seen.push(cluster.port);
    expect((await cluster.get("configmap/settings")).data).toEqual({ colour });
    expect(await cluster.list("configmaps")).toHaveLength(2);
  });
  clusterTest("all of them were others", () => expect(new Set(seen).size).toBe(3));
  const ended: object[] = [];
  clusterTest("one is used", ({ cluster, task }) => {
    expect(cluster.port).toBeGreaterThan(0);
    ended.push(task.context);
  });
  clusterTest("what it starts finds its cluster", ({ cluster }) =>
    expect(process.env.KUBECONFIG).toBe(cluster.kubeconfigFile),
  );
  clusterTest("nothing keeps it afterwards", () =>
    expect(ended.map((context) => "cluster" in context)).toEqual([false]),
  );
});

describe("Vitest: what beforeAll writes is there in every test that follows", () => {
  clusterTest.beforeAll(async ({ cluster }) => {
    await cluster.apply(settings("red"));
  });
  clusterTest.beforeAll(async ({ cluster }) => {
    await cluster.apply({ ...settings("grey"), metadata: { name: "second" } });
    expect(await cluster.list("configmaps")).toHaveLength(3);
  });
  clusterTest("changes it", async ({ cluster }) => {
    expect((await cluster.get("configmap/settings")).data).toEqual({ colour: "red" });
    await cluster.apply(settings("blue"));
  });
  clusterTest("has what the hook wrote, and nothing of other tests", async ({ cluster }) => {
    expect((await cluster.get("configmap/settings")).data).toEqual({ colour: "red" });
  });
  describe("inside", () => {
    const inner = clusterTest.extend({ clusterOptions: { nodes: 0 } });
    inner.beforeAll(({ cluster }) => cluster.apply({ ...settings("green"), metadata: { name: "more" } }));
    inner("has both, with options of its own", async ({ cluster }) => {
      expect((await cluster.list("configmaps")).map(({ metadata }) => metadata.name)).toEqual([
        "kube-root-ca.crt",
        "more",
        "second",
        "settings",
      ]);
      expect(await cluster.list("nodes")).toHaveLength(0);
    });
  });
});
clusterTest("Vitest: outside of its describe a hook has written nothing", async ({ cluster }) => {
  expect(await cluster.list("configmaps")).toHaveLength(1);
});

const one = clusterTest.extend({
  clusterOptions: { nodes: 1, clock: "skipping", from: "examples/statefulset/corrected.yaml" },
});
const test = one.extend<{ shop: string }>({
  shop: async ({ cluster }, use) => {
    const [made] = await cluster.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: "shop" } });
    await use(made.metadata.name);
  },
});

describe("Vitest: a test that was extended", () => {
  test("has what it was extended with, and its options", async ({ cluster, shop }) => {
    expect((await cluster.get(`namespace/${shop}`)).status?.phase).toBe("Active");
    expect(await cluster.list("nodes")).toHaveLength(1);
    expect((await cluster.wait("statefulset/web", "ready")).status?.readyReplicas).toBe(3);
  });
  test("has what the origin has, and nothing of other tests", async ({ cluster }) => {
    await expect(cluster.get("namespace/shop")).rejects.toThrow('"shop" not found');
    expect((await cluster.get("statefulset/web")).spec?.replicas).toBe(3);
  });
});
