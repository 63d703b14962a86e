import { fileURLToPath } from "node:url";
import { test as clusterTest } from "mockube/vitest";
import { describe, expect } from "vitest";

const from = fileURLToPath(new URL("redis.yaml", import.meta.url));
const test = clusterTest.extend({ clusterOptions: { from, pace: "instant" } });

describe("one main and its replicas", () => {
  test("keeps its data and resumes replication after the main's pod is deleted", async ({ cluster }) => {
    const redis = async (pod: string, ...command: string[]): Promise<string> => {
      const { stdout } = await cluster.exec(`pod/${pod}`, ["redis-cli", ...command]);
      return stdout.trim();
    };
    await cluster.wait("statefulset/redis", "ready");
    expect(await redis("redis-0", "SET", "city", "Oslo")).toBe("OK");
    expect(await redis("redis-0", "WAIT", "2", "5000")).toBe("2");
    expect(await redis("redis-2", "GET", "city")).toBe("Oslo");
    expect(await redis("redis-2", "SET", "city", "Bergen")).toContain("READONLY");

    await cluster.delete("pod/redis-0");
    await cluster.wait("pod/redis-0", "ready");
    expect(await redis("redis-0", "GET", "city")).toBe("Oslo");
    expect(await redis("redis-0", "SET", "city", "Tromso")).toBe("OK");
    expect(await redis("redis-0", "WAIT", "2", "5000")).toBe("2");
    expect(await redis("redis-1", "GET", "city")).toBe("Tromso");
  });
});
