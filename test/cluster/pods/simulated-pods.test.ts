import { describe, expect, it } from "vitest";
import { startTestServer } from "../../support/cluster.js";

describe("a container in a busy loop", () => {
  it("blocks neither settle() nor other pods", async () => {
    const server = await startTestServer({ nodes: 1, environment: "none", pace: "instant" });
    try {
      const pods = "/api/v1/namespaces/default/pods";
      const container = { name: "main", image: "busybox:1.36", command: ["sh", "-c", "while true; do date; done"] };
      await server.api.request("POST", pods, {
        body: { metadata: { name: "busy" }, spec: { containers: [container] } },
      });
      await server.cluster.settle();
      expect((await server.api.get(`${pods}/busy`)).body.status.phase).toBe("Running");
      await server.api.request("POST", pods, {
        body: { metadata: { name: "idle" }, spec: { containers: [{ name: "main", image: "nginx" }] } },
      });
      await server.cluster.settle();
      expect((await server.api.get(`${pods}/idle`)).body.status.phase).toBe("Running");
    } finally {
      await server.stop();
    }
  });
});
