import { expect, it } from "vitest";
import { startCluster } from "../../../cluster/index.js";

it("keeps probing a terminating pod, and routes to it with publishNotReadyAddresses", async () => {
  const cluster = await startCluster({ nodes: 1, environment: "kind", clock: "manual" });
  try {
    const labels = { app: "web" };
    const args = ["netexec", "--http-port=80", "--delay-shutdown=300"];
    const readinessProbe = { httpGet: { path: "/readyz", port: 80 } };
    const container = { name: "web", image: "registry.k8s.io/e2e-test-images/agnhost:2.57", args, readinessProbe };
    const service = {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "web" },
      spec: { selector: labels, ports: [{ port: 80 }], publishNotReadyAddresses: true },
    };
    const spec = { terminationGracePeriodSeconds: 600, containers: [container] };
    await cluster.apply([service, { apiVersion: "v1", kind: "Pod", metadata: { name: "web", labels }, spec }]);
    await cluster.wait("pod/web", "ready");
    await cluster.apply({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "tools" },
      spec: { containers: [{ name: "tools", image: "busybox", command: ["sleep", "infinity"] }] },
    });
    await cluster.wait("pod/tools", "ready");
    const fetchFromPod = () => cluster.exec("pod/tools", ["sh", "-c", "wget -qO- -T 2 web/hostname"]);
    expect((await fetchFromPod()).stdout).toBe("web");
    const pods = { group: "", version: "v1", resource: "pods" };
    await cluster.client.resource(pods).delete("default", "web");
    const states: (string | undefined)[] = [];
    for (const seconds of [1, 40]) {
      await cluster.time?.advance(seconds * 1000);
      const { metadata, status } = await cluster.get("pod/web");
      states.push(
        `${metadata.deletionTimestamp ? "stops" : ""} ${status?.phase} ${status?.conditions?.find(({ type }) => type === "Ready")?.status}`,
      );
    }
    expect(states).toEqual(["stops Running True", "stops Running False"]);
    expect((await fetchFromPod()).stdout).toBe("web");
  } finally {
    await cluster.stop();
  }
});
