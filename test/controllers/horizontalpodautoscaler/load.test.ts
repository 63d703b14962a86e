import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, type KubeObject, manualClock, startCluster } from "../../../cluster/index.js";

const clock = manualClock(Date.UTC(2030, 0, 1));
let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster({ clock, nodes: 1, dnsPort: false });
});
afterAll(() => cluster.stop());

const labels = { app: "web" };
const pods = (cpu?: string): object => ({
  containers: [{ name: "c", image: "nginx", resources: { requests: { ...(cpu && { cpu }), memory: "64Mi" } } }],
});
const deployment = (name: string, spec: object) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name },
  spec: {
    selector: { matchLabels: { ...labels, name } },
    template: { metadata: { labels: { ...labels, name } }, spec },
  },
});
const autoscaler = (name: string, spec: object = {}) => ({
  apiVersion: "autoscaling/v2",
  kind: "HorizontalPodAutoscaler",
  metadata: { name },
  spec: {
    maxReplicas: 10,
    scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name },
    metrics: [{ type: "Resource", resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 50 } } }],
    ...spec,
  },
});
const pass = async (seconds: number): Promise<void> => {
  for (let i = 0; i < seconds / 15; i++) {
    await cluster.settle();
    clock.advance(15_000);
  }
  await cluster.settle();
};
const of = (name: string): Promise<KubeObject> =>
  cluster.client
    .resource({ group: "autoscaling", version: "v2", resource: "horizontalpodautoscalers" })
    .get("default", name);
const reasons = async (name: string): Promise<string[]> =>
  (await of(name)).status.conditions.map(
    ({ type, status, reason }: Record<string, string>) => `${type}=${status} ${reason}`,
  );
const annotate = (resource: string, name: string, cpu: string): Promise<KubeObject> =>
  cluster.client
    .resource({ group: "", version: "v1", resource })
    .patch("default", name, "application/merge-patch+json", {
      metadata: { annotations: { "simulate.mockube.dev/cpu": cpu } },
    });

describe("HPA controller with simulated load", () => {
  it("scales up under load, and down five minutes after it ends", async () => {
    const service = {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "web" },
      spec: { selector: { name: "web" }, ports: [{ port: 80 }] },
    };
    await cluster.apply([deployment("web", pods("200m")), service, autoscaler("web")]);
    await pass(30);
    expect((await of("web")).status.currentMetrics).toEqual([
      { type: "Resource", resource: { name: "cpu", current: { averageUtilization: 50, averageValue: "100m" } } },
    ]);
    expect(await reasons("web")).toEqual([
      "AbleToScale=True ReadyForNewScale",
      "ScalingActive=True ValidMetricFound",
      "ScalingLimited=False DesiredWithinRange",
    ]);

    await annotate("services", "web", "700m");
    await pass(15);
    expect([(await of("web")).status.desiredReplicas, ...(await reasons("web"))]).toEqual([
      4,
      "AbleToScale=True SucceededRescale",
      "ScalingActive=True ValidMetricFound",
      "ScalingLimited=True ScaleUpLimit",
    ]);
    await pass(60);
    expect((await of("web")).status).toMatchObject({ currentReplicas: 7, desiredReplicas: 7 });

    await annotate("services", "web", "0");
    await pass(240);
    expect([(await of("web")).status.currentReplicas, (await reasons("web"))[0]]).toEqual([
      7,
      "AbleToScale=True ScaleDownStabilized",
    ]);
    await pass(90);
    expect((await of("web")).status.currentReplicas).toBe(1);
    expect((await cluster.events("hpa/web")).map(({ message }) => message)).toEqual([
      "New size: 4; reason: cpu resource utilization (percentage of request) above target",
      "New size: 7; reason: cpu resource utilization (percentage of request) above target",
      "New size: 1; reason: All metrics below target",
    ]);
  });

  it("follows the metric that proposes the most replicas, even if another is unavailable", async () => {
    const resource = (name: string, averageValue: string) => ({
      type: "Resource",
      resource: { name, target: { type: "AverageValue", averageValue } },
    });
    const container = {
      type: "ContainerResource",
      containerResource: { name: "memory", container: "c", target: { type: "Utilization", averageUtilization: 25 } },
    };
    const custom = {
      type: "Pods",
      pods: { metric: { name: "qps" }, target: { type: "AverageValue", averageValue: "1" } },
    };
    await cluster.apply([
      deployment("many", pods("200m")),
      autoscaler("many", { metrics: [resource("cpu", "100m"), container, custom] }),
    ]);
    await pass(60);
    const { status } = await of("many");
    expect(status.currentReplicas).toBeGreaterThan(1);
    expect(status.currentMetrics).toEqual([
      { type: "Resource", resource: { name: "cpu", current: { averageValue: "100m" } } },
      {
        type: "ContainerResource",
        containerResource: {
          name: "memory",
          container: "c",
          current: { averageUtilization: 50, averageValue: "32Mi" },
        },
      },
      { type: "" },
    ]);
    expect((await cluster.events("hpa/many")).map(({ reason }) => reason)).toContain("FailedGetPodsMetric");
  });

  it("reports FailedGetResourceMetric for pods without requests", async () => {
    await cluster.apply([deployment("none", pods()), autoscaler("none")]);
    await pass(30);
    const [pod] = (await cluster.list("pod", { labels: "name=none" })).map(({ metadata }) => metadata?.name);
    const message = `failed to get cpu utilization: missing request for cpu in container c of Pod ${pod}`;
    expect((await of("none")).status.conditions[1]).toMatchObject({
      reason: "FailedGetResourceMetric",
      message: `the HPA was unable to compute the replica count: ${message}`,
    });
  });
});
