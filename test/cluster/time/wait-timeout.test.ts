import { describe, expect, it, onTestFinished, vi } from "vitest";
import { startCluster } from "../../../cluster/index.js";
import { defaultWaitTimeoutMs } from "../../../cluster/time/wait-timeout.js";

describe("MOCKUBE_WAIT_TIMEOUT_MS", () => {
  it.each([
    [undefined, 4000],
    ["", 4000],
    ["30000", 30_000],
    ["99999999999", 2 ** 31 - 1],
  ])("turns '%s' into a timeout of %i ms", (value, expected) => {
    expect(defaultWaitTimeoutMs({ MOCKUBE_WAIT_TIMEOUT_MS: value })).toBe(expected);
  });

  it.each(["30s", "-1"])("rejects '%s'", (value) => {
    expect(() => defaultWaitTimeoutMs({ MOCKUBE_WAIT_TIMEOUT_MS: value })).toThrow("must be a number of milliseconds");
  });

  it("applies only to waits without timeoutMs", async () => {
    const cluster = await startCluster({ nodes: 0, dnsPort: false });
    onTestFinished(() => cluster.stop());
    vi.stubEnv("MOCKUBE_WAIT_TIMEOUT_MS", "100");
    onTestFinished(() => void vi.unstubAllEnvs());
    await expect(cluster.wait("namespace/default", () => false)).rejects.toThrow("within 0.1 s");
    await expect(cluster.wait("namespace/default", () => false, { timeoutMs: 200 })).rejects.toThrow("within 0.2 s");
  });
});
