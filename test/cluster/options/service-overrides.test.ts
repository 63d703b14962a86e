import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { pollUntil, startTestServer, type TestServer } from "../../support/cluster.js";

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer({ nodes: 2, environment: "kind", pace: "instant", dnsPort: 0 });
  for (const [name, image, port] of [
    // as the chart of `helm create` has it
    ["my-demo", "nginx:1.16.0", 80],
    ["cache", "redis:7", 6379],
    ["shop", "example.com/shop:2", 8080],
  ] as const) {
    const labels = { "app.kubernetes.io/name": name };
    const probe =
      port === 6379 ? { exec: { command: ["redis-cli", "ping"] } } : { httpGet: { path: "/", port: "http" } };
    const container = {
      name,
      image,
      ports: [{ name: "http", containerPort: port }],
      livenessProbe: probe,
      readinessProbe: probe,
    };
    await make("/apis/apps/v1", "deployments", name, {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [container] } },
    });
    await make("/api/v1", "services", name, { selector: labels, ports: [{ port, targetPort: "http", name: "http" }] });
    await pollUntil(
      async () => (await server.api.get(`/apis/apps/v1/namespaces/default/deployments/${name}`)).body,
      ({ status }) => status.availableReplicas === 1,
    );
  }
  await server.cluster.settle();
});
afterAll(() => server.stop());

async function make(group: string, resource: string, name: string, spec: object): Promise<void> {
  expect(
    await server.api.request("POST", `${group}/namespaces/default/${resource}`, { body: { metadata: { name }, spec } }),
  ).toMatchObject({ code: 201 });
}

describe("Service access by name", () => {
  it.each([
    [
      "helm-test",
      "busybox",
      ["wget"],
      ["my-demo:80"],
      "Succeeded",
      /^Connecting to my-demo:80 \(10\.96\.\d+\.\d+:80\)\nsaving to 'index.html'\n.*'index.html' saved\n$/s,
    ],
    ["redis", "redis:7", ["redis-cli", "-h", "cache.default.svc"], ["ping"], "Succeeded", /^PONG\n$/],
    [
      "simulated",
      "busybox",
      ["sh", "-c"],
      ["until nc -z shop 8080; do sleep 1; done; wget -qO- shop:8080/health"],
      "Succeeded",
      /^mockube simulates this container: shop\nThis is a placeholder/,
    ],
    ["no-service", "busybox", ["wget"], ["my-other:80"], "Failed", /^wget: bad address 'my-other:80'\n$/],
    ["no-port", "busybox", ["wget", "-T1"], ["my-demo:81"], "Failed", /wget: download timed out\n$/],
  ])("gives the client pod %s the expected phase and output", async (name, image, command, args, phase, log) => {
    await make("/api/v1", "pods", name, {
      restartPolicy: "Never",
      containers: [{ name: "main", image, command, args }],
    });
    const at = `/api/v1/namespaces/default/pods/${name}`;
    const pod = await pollUntil(
      async () => (await server.api.get(at)).body,
      ({ status }) => ["Succeeded", "Failed"].includes(status.phase),
    );
    expect([pod.status.phase, (await server.api.get(`${at}/log`)).text]).toEqual([phase, expect.stringMatching(log)]);
  });
});
