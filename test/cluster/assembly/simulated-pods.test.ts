import packet from "dns-packet";
import { describe, expect, it } from "vitest";
import { toForwardedAnswer } from "../../../cluster/assembly/simulated-pods.js";
import { startTestServer } from "../../support/cluster.js";

describe("DNS answers for external names", () => {
  it.each([
    [5, "NXDOMAIN"],
    [3, "NXDOMAIN"],
    [2, "SERVFAIL"],
    [0, "NOERROR"],
  ])("maps rcode %d to %s for pods", (rcode, name) => {
    const sent = packet.encode({
      type: "response",
      id: 7,
      flags: rcode,
      questions: [{ type: "A", name: "example.com" }],
    });
    const before = sent.toString("hex");
    expect(packet.decode(Buffer.from(toForwardedAnswer(sent)))).toMatchObject({
      id: 7,
      rcode: name,
      questions: [{ name: "example.com" }],
    });
    expect(sent.toString("hex")).toBe(before);
  });
});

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
