import { afterAll, beforeAll, expect, it } from "vitest";
import { until, type Wired, wire } from "../support/cluster.js";
import { sh } from "../support/exec.js";

const PODS = "/api/v1/namespaces/default/pods";
let w: Wired;
beforeAll(async () => {
  w = await wire({ nodes: 1 });
});
afterAll(() => w.stop());

it("evicts a pod whose emptyDir exceeds its sizeLimit", async () => {
  const volumes = [{ name: "v", emptyDir: { sizeLimit: "1Mi" } }];
  const containers = [
    { name: "c", image: "busybox", command: ["sleep", "infinity"], volumeMounts: [{ name: "v", mountPath: "/v" }] },
  ];
  await w.api.ask("POST", PODS, { body: { metadata: { name: "p" }, spec: { containers, volumes } } });
  const status = async () => (await w.api.get(`${PODS}/p`)).body.status;
  await until(status, ({ phase }) => phase === "Running");
  expect(await sh(w.cluster, "p", "dd if=/dev/zero of=/v/x bs=1M count=2 2>&1")).toEqual({
    text: expect.stringContaining("copied"),
    code: 0,
  });
  const { reason, message } = await until(status, ({ phase }) => phase === "Failed");
  expect([reason, message]).toEqual(["Evicted", 'Usage of EmptyDir volume "v" exceeds the limit "1Mi". ']);
});
