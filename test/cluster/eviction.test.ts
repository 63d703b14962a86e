import { afterAll, beforeAll, expect, it } from "vitest";
import { pollUntil, startTestServer, type TestServer } from "../support/cluster.js";
import { sh } from "../support/exec.js";

const PODS = "/api/v1/namespaces/default/pods";
let server: TestServer;
beforeAll(async () => {
  server = await startTestServer({ nodes: 1 });
});
afterAll(() => server.stop());

it("evicts a pod whose emptyDir exceeds its sizeLimit", async () => {
  const volumes = [{ name: "v", emptyDir: { sizeLimit: "1Mi" } }];
  const containers = [
    { name: "c", image: "busybox", command: ["sleep", "infinity"], volumeMounts: [{ name: "v", mountPath: "/v" }] },
  ];
  await server.api.request("POST", PODS, { body: { metadata: { name: "p" }, spec: { containers, volumes } } });
  const status = async () => (await server.api.get(`${PODS}/p`)).body.status;
  await pollUntil(status, ({ phase }) => phase === "Running");
  expect(await sh(server.cluster, "p", "dd if=/dev/zero of=/v/x bs=1M count=2 2>&1")).toEqual({
    text: expect.stringContaining("copied"),
    code: 0,
  });
  const { reason, message } = await pollUntil(status, ({ phase }) => phase === "Failed");
  expect([reason, message]).toEqual(["Evicted", 'Usage of EmptyDir volume "v" exceeds the limit "1Mi". ']);
});
