import { expect, it } from "vitest";
import { startCluster } from "../../../cluster/index.js";

it("explains that a Service's pods do not listen on its targetPort", async () => {
  await using cluster = await startCluster({ dnsPort: false, nodes: 1, environment: "none" });
  const metadata = (name: string) => ({ name, labels: { app: "web" } });
  const service = (name: string, targetPort: number) => ({
    apiVersion: "v1",
    kind: "Service",
    metadata: metadata(name),
    spec: { selector: { app: "web" }, ports: [{ port: 80, targetPort }] },
  });
  await cluster.apply([
    {
      apiVersion: "v1",
      kind: "Pod",
      metadata: metadata("web"),
      spec: { containers: [{ name: "web", image: "nginx:1.27" }] },
    },
    service("right", 80),
    service("wrong", 8080),
  ]);
  await cluster.wait("pod/web", "ready");
  await cluster.settle();
  expect((await cluster.why("service/right")).reasons).toEqual([]);
  const { text, reasons } = await cluster.why("service/wrong");
  expect(text.split("\n")).toEqual([
    "service wrong targets port 8080, which is closed: nothing is listening on it in web (targetPort)",
    "  fix: set targetPort to a port that its pods listen on",
  ]);
  expect(reasons).toMatchObject([{ by: "kube-proxy", rule: "targetPort" }]);
});
