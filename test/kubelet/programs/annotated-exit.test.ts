import { describe, expect, it, onTestFinished } from "vitest";
import { startCluster } from "../../../cluster/index.js";

describe("an exit annotation without a delay", () => {
  it("keeps the log of a program that works for longer than a pod's status waits", async () => {
    const cluster = await startCluster({ pace: "instant", nodes: 1 });
    onTestFinished(() => cluster.stop());
    await cluster.apply({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "app", annotations: { "simulate.mockube.dev/exit": "0" } },
      spec: {
        restartPolicy: "Never",
        containers: [
          {
            name: "main",
            image: "busybox",
            command: ["sh", "-c", "head -c 50000000 /dev/zero >/dev/null; seq 3; exit 1"],
          },
        ],
      },
    });
    await cluster.wait("pod/app", ({ status }) => status?.phase === "Succeeded");
    expect(await cluster.logs("pod/app")).toBe("1\n2\n3\n");
  });
});
