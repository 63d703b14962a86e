// What a Jest test sees of the library. These tests pass with and without mockube/load-once.
const { ApiError, manualClock, startCluster, WaitError } = require("mockube");
const cluster = require("mockube/jest").clusterPerTest({
  nodes: 1,
  programs: { shop: { port: 80, fetch: async (request) => new Response(`${request.method} shop`) } },
});

const CONFIG_MAPS = { group: "", version: "v1", resource: "configmaps" };
const pod = (name, container) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name },
  spec: { restartPolicy: "Never", containers: [{ name, ...container }] },
});

beforeAll(() => cluster.apply({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data: { a: "b" } }));
afterEach(() => jest.useRealTimers());

test("returns the test's own kinds of values", async () => {
  const getting = cluster.get("configmap/a");
  expect(getting).toBeInstanceOf(Promise);
  const settings = await getting;
  expect(settings.data).toStrictEqual({ a: "b" });
  expect(structuredClone(settings)).toEqual(settings);
  expect(await cluster.list("nodes")).toBeInstanceOf(Array);
  expect({ ...cluster }.url).toBe(cluster.url);

  settings.data.a = "c";
  const updated = await cluster.client.resource(CONFIG_MAPS).update("default", settings);
  expect(updated.data).toStrictEqual({ a: "c" });
});

test("throws errors of the test's classes, with the test's line", async () => {
  expect.assertions(5);
  try {
    await cluster.get("pod/x");
  } catch (error) {
    expect(error).toBeInstanceOf(Error);
    expect(error).toBeInstanceOf(ApiError);
    expect(error).toMatchObject({ code: 404, message: expect.stringContaining("not found") });
    expect(error.stack).toContain("contexts.cjs");
  }
  await expect(startCluster({ nodes: "many" })).rejects.toThrow(TypeError);
});

test("reads this file's environment", async () => {
  const { env } = process;
  process.env = { ...env, MOCKUBE_WAIT_TIMEOUT_MS: "100" };
  const error = await cluster.wait("pod/x", "ready").catch((thrown) => thrown);
  process.env = env;
  expect(error).toBeInstanceOf(WaitError);
  expect(error.message).toMatch(/0\.1 s|100 ms/);
});

test("calls the test's predicates and programs under fake timers", async () => {
  jest.useFakeTimers();
  await cluster.apply([pod("shop", { image: "shop" }), pod("echo", { image: "busybox", command: ["echo", "hi"] })]);
  const { status } = await cluster.wait("pod/shop", "ready");
  await cluster.wait("pod/echo", async (echo) => echo instanceof Object && echo.status.phase === "Succeeded");
  expect(await (await cluster.fetch(`http://${status.podIP}`)).text()).toBe("GET shop");
  const lines = [];
  for await (const line of cluster.logs("pod/echo", { follow: true })) lines.push(line.trim());
  expect(lines).toEqual(["hi"]);
  const own = new RangeError("own");
  await expect(cluster.wait("pod/shop", () => Promise.reject(own))).rejects.toBe(own);
});

test("spies on the object of clusterPerTest, and restores its method", async () => {
  const get = jest.spyOn(cluster, "get").mockResolvedValueOnce("spied");
  expect(await cluster.get("configmap/a")).toBe("spied");
  expect((await cluster.get("configmap/a")).data).toEqual({ a: "b" });
  expect(get).toHaveBeenCalledTimes(2);
  get.mockRestore();
  expect(jest.isMockFunction(cluster.get)).toBe(false);
  expect((await cluster.get("configmap/a")).data).toEqual({ a: "b" });
});

test("takes back its clocks and snapshots, and shows a fault's hits", async () => {
  const clock = manualClock(Date.now());
  const own = await startCluster({ clock, nodes: 0, requests: true });
  try {
    const start = clock.now();
    await own.time.advance(1000);
    expect(clock.now() - start).toBe(1000);
    await own.restore(await own.snapshot());

    const fault = own.fault({ verb: "list", resource: "secrets", error: 500, times: 1 });
    const list = jest.spyOn(own, "list");
    await expect(own.list("secrets")).rejects.toThrow(ApiError);
    expect(list).toHaveBeenCalledTimes(1);
    expect(fault.hits).toBe(1);
    own.requests.clear();
    expect(own.requests()).toStrictEqual([]);
  } finally {
    await own[Symbol.asyncDispose]();
  }
});
