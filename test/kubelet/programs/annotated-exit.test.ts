import { describe, expect, it, onTestFinished } from "vitest";
import { recordBlockedTime } from "../../../api/machinery/work.js";
import { startCluster } from "../../../cluster/index.js";

describe("an exit annotation without a delay", () => {
  it("keeps the log of a program that had to yield to other work", async () => {
    const cluster = await startCluster({ pace: "instant", nodes: 1 });
    onTestFinished(() => cluster.stop());
    // The first program to yield now pauses for longer than a pod's sync usually waits.
    recordBlockedTime(1000);
    await cluster.apply({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "app", annotations: { "simulate.mockube.dev/exit": "0" } },
      spec: {
        restartPolicy: "Never",
        containers: [{ name: "main", image: "busybox", command: ["sh", "-c", "seq 3; exit 1"] }],
      },
    });
    await cluster.wait("pod/app", ({ status }) => status?.phase === "Succeeded");
    expect(await cluster.logs("pod/app")).toBe("1\n2\n3\n");
  });
});
