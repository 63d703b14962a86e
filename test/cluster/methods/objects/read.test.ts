import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../../cluster/index.js";
import { renderKindsByName } from "../../../../scripts/facts/kinds-by-name.js";
import { read } from "../../../repository/files.js";

const PODS = { group: "", version: "v1", resource: "pods" };
const pod = (name: string, command: string, labels = {}) => ({
  metadata: { name, labels },
  spec: {
    containers: [
      { name: "main", image: "busybox:1.36", command: ["sh", "-c", command] },
      { name: "side", image: "nginx:1.27" },
    ],
  },
});

describe("get, list, logs, exec and events", () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await startCluster({ dnsPort: false, nodes: 1 });
    const pods = cluster.client.resource(PODS);
    await pods.create("default", pod("web-0", "echo one; echo two; echo three; sleep 3600", { app: "web" }));
    await pods.create("default", pod("api-0", "sleep 3600", { app: "api" }));
    await pods.create("kube-system", pod("agent", "sleep 3600"));
    await cluster.wait("pod/web-0", "ready");
  });
  afterAll(() => cluster.stop());

  it("get finds an object by kubectl's names", async () => {
    for (const name of ["pod/web-0", "po/web-0", "Pod/web-0", "pods/web-0"] as const)
      expect((await cluster.get(name)).spec.containers[0].name).toBe("main");
    expect((await cluster.get("po/agent", { namespace: "kube-system" })).metadata.namespace).toBe("kube-system");
    expect((await cluster.get("namespace/default")).status?.phase).toBe("Active");
    await expect(cluster.get("pod/none")).rejects.toMatchObject({
      code: 404,
      message: 'pods "none" not found. Found: api-0, web-0',
    });
    await expect(cluster.get("pod/agent")).rejects.toThrow(
      'pods "agent" not found. There is one in namespace kube-system',
    );
  });
  it("list selects by namespace, labels and fields", async () => {
    const names = async (...args: Parameters<typeof cluster.list>) =>
      (await cluster.list(...args)).map(({ metadata }) => metadata.name);
    expect(await names("pods")).toEqual(["api-0", "web-0"]);
    expect(await names("pods", { allNamespaces: true })).toEqual(["api-0", "web-0", "agent"]);
    expect(await names("pods", { labels: { app: "web" } })).toEqual(["web-0"]);
    expect(await names("pods", { labels: "app in (api)" })).toEqual(["api-0"]);
    expect(await names("pods", { fields: "metadata.name=api-0" })).toEqual(["api-0"]);
    expect(await names("all")).toEqual(["api-0", "web-0", "kubernetes"]);
    await expect(cluster.list("pods", { label: "app=web" } as object)).rejects.toThrow('Did you mean "labels"?');
  });
  it("logs returns text, or streams lines with follow", async () => {
    expect(await cluster.logs("pod/web-0")).toBe("one\ntwo\nthree\n");
    expect(await cluster.logs("pod/web-0", { container: "main", tail: 1 })).toBe("three\n");
    const lines: string[] = [];
    for await (const line of cluster.logs("pod/web-0", { follow: true })) if (lines.push(line) === 3) break;
    expect(lines).toEqual(["one", "two", "three"]);
    await expect(cluster.logs("pod/web-0", { container: "none" })).rejects.toThrow(
      "container none is not valid for pod web-0",
    );
  });
  it("exec returns stdout, stderr and the exit code separately", async () => {
    expect(await cluster.exec("pod/web-0", ["sh", "-c", "echo out; echo err >&2; exit 4"])).toEqual({
      stdout: "out\n",
      stderr: "err\n",
      code: 4,
    });
    expect(await cluster.exec("pod/web-0", ["cat"], { stdin: "typed" })).toMatchObject({ stdout: "typed", code: 0 });
    expect((await cluster.exec("pod/web-0", ["no-such-command"])).code).toBe(127);
    await expect(cluster.exec("pod/web-0", "ls /" as unknown as string[])).rejects.toThrow("an array of strings");
  });
  it("events returns only the events of the given object", async () => {
    await cluster.settle();
    const events = await cluster.events("pod/web-0");
    expect(events.map(({ reason }) => reason)).toEqual(expect.arrayContaining(["Scheduled", "Started"]));
    expect(new Set(events.map(({ involvedObject }) => involvedObject.name))).toEqual(new Set(["web-0"]));
    expect((await cluster.events()).length).toBeGreaterThan(events.length);
  });
});

describe("kinds-by-name.ts", () => {
  it("matches the output of its generator script", () =>
    expect(read("cluster/arguments/kinds-by-name.ts")).toBe(renderKindsByName()));
});
