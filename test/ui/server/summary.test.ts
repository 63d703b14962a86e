import { describe, expect, it } from "vitest";
import { WATCHED_RESOURCES } from "../../../ui/server/summary.js";
import type { Fixture } from "../../support/fixture.js";

const summarize = (resource: string, spec: object, more: object = {}) =>
  WATCHED_RESOURCES.find((entry) => entry.resource.resource === resource)?.summarize(
    {
      metadata: { name: "one", namespace: "default" },
      spec,
      ...more,
    } as Fixture,
    "cluster.local",
  );

describe("an object summary for the web UI", () => {
  it("includes the backends of an Ingress's hosts and paths", () => {
    const to = (name: string, port: object) => ({ service: { name, port } });
    const rules = [
      {
        host: "shop.example",
        http: {
          paths: [{ path: "/cart", backend: to("cart", { number: 80 }) }, { backend: to("web", { name: "http" }) }],
        },
      },
      { http: { paths: [{ path: "/files", backend: { resource: { kind: "Bucket", name: "files" } } }] } },
      { host: "empty.example" },
    ];
    expect(summarize("ingresses", { rules, defaultBackend: to("web", { number: 8080 }) })).toMatchObject({
      kind: "Ingress",
      routes: [
        { from: "shop.example/cart", service: "cart", port: 80 },
        { from: "shop.example/", service: "web", port: "http" },
        { from: "*/files", service: undefined },
        { from: "*", service: "web", port: 8080 },
      ],
    });
  });
  it("includes a Service's selector and a workload's pod labels", () => {
    const labels = { app: "db" };
    expect(summarize("services", { selector: labels })).toMatchObject({ selector: labels });
    expect(summarize("services", {})).not.toHaveProperty("selector");
    expect(summarize("deployments", { template: { metadata: { labels } } })).toMatchObject({ podLabels: labels });
    expect(summarize("cronjobs", { jobTemplate: { spec: { template: { metadata: { labels } } } } })).toMatchObject({
      podLabels: labels,
    });
  });
  it("includes whether a node is stopped, and a pod's containers", () => {
    const metadata = { name: "one", annotations: { "simulate.mockube.dev/stopped": "true" } };
    expect(summarize("nodes", {}, { metadata })).toMatchObject({ stopped: true });
    expect(summarize("nodes", {})).not.toHaveProperty("stopped");
    expect(summarize("pods", { containers: [{ name: "web" }], initContainers: [{ name: "first" }] })).toMatchObject({
      containers: [{ name: "web" }, { name: "first", role: "init" }],
    });
  });
  it.each([
    ["the first container", {}, 0, undefined],
    ["kubectl's default container", { "kubectl.kubernetes.io/default-container": "b" }, 0, "b"],
    ["a container that has failed", { "kubectl.kubernetes.io/default-container": "b" }, 1, "c"],
  ])("chooses the log of %s", (_, annotations, exitCode, logContainer) => {
    const containers = ["a", "b", "c"].map((name) => ({ name }));
    const status = { containerStatuses: [{ name: "c", state: { terminated: { exitCode } } }] };
    const summary = summarize("pods", { containers }, { metadata: { name: "one", annotations }, status });
    expect(summary?.kind === "Pod" && summary.logContainer).toBe(logContainer);
  });
  it("chooses the log of a container that fails its readiness probe", () => {
    const containers = ["a", "b"].map((name) => ({ name, ready: name === "a", state: { running: {} } }));
    const summary = summarize("pods", { containers }, { status: { containerStatuses: containers } });
    expect(summary).toMatchObject({ logContainer: "b" });
  });
  it("counts the restarts of an init container that keeps failing", () => {
    const initContainerStatuses = [
      { name: "first", restartCount: 3, state: { waiting: { reason: "CrashLoopBackOff" } } },
    ];
    const spec = { containers: [{ name: "web" }], initContainers: [{ name: "first" }] };
    expect(summarize("pods", spec, { status: { initContainerStatuses } })).toMatchObject({ restarts: 3 });
  });
  it("includes whether a StorageClass is WaitForFirstConsumer", () => {
    expect(summarize("storageclasses", {}, { volumeBindingMode: "WaitForFirstConsumer" })).toMatchObject({
      waitsForPod: true,
    });
    expect(summarize("storageclasses", {}, { volumeBindingMode: "Immediate" })).not.toHaveProperty("waitsForPod");
  });
});
