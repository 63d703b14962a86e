import { X509Certificate } from "node:crypto";
import { afterEach, describe, expect, it, vi } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { startCluster } from "../../../cluster/index.js";
import { skippingClock } from "../../../cluster/time/skipping/clock.js";

afterEach(() => void vi.restoreAllMocks());

function setMachineClockBack(ms: number): void {
  const real = Date.now;
  vi.spyOn(Date, "now").mockImplementation(() => real() - ms);
}

describe("when the machine's clock is set back by an hour", () => {
  it("the deadline of a running pod still expires", async () => {
    const cluster = await startCluster({ nodes: 1 });
    try {
      const spec = { activeDeadlineSeconds: 2, containers: [{ name: "c", image: "nginx" }] };
      await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "p" }, spec });
      await cluster.wait("pod/p", (pod: KubeObject) => pod.status?.startTime !== undefined);
      setMachineClockBack(3_600_000);
      await cluster.wait("pod/p", (pod: KubeObject) => pod.status?.phase === "Failed", { timeoutMs: 20_000 });
      expect((await cluster.get("pod/p")).status?.reason).toBe("DeadlineExceeded");
    } finally {
      await cluster.stop();
    }
  });

  it("the timers of a skipping clock still run", async () => {
    const clock = skippingClock(Date.now());
    const due = clock.now() + 20;
    const fired = new Promise<number>((resolve) => clock.setTimeout(() => resolve(clock.now()), 20));
    setMachineClockBack(3_600_000);
    expect(await fired).toBeGreaterThanOrEqual(due);
    clock.stop();
  });

  it("a new client certificate is valid by the machine's clock", async () => {
    const cluster = await startCluster({ nodes: 1 });
    try {
      setMachineClockBack(3_600_000);
      const { cert } = cluster.user({ name: "jane" });
      expect(Date.parse(new X509Certificate(cert).validFrom)).toBeLessThanOrEqual(Date.now());
    } finally {
      await cluster.stop();
    }
  });
});
