import { describe, expect, it } from "vitest";
import { createInformers } from "../../../client/index.js";
import { watchClusterPorts } from "../../../runtimes/local/ports.js";
import { createPipeline } from "../../server/pipeline/test-pipeline.js";

const service = (name: string, port: number) => ({ metadata: { name }, spec: { ports: [{ port }] } });

async function followed() {
  const pipeline = await createPipeline();
  await pipeline.create("services", service("a", 8080));
  return { pipeline, ports: watchClusterPorts(createInformers(pipeline.services)) };
}

describe("watchClusterPorts", () => {
  it("lists Service and EndpointSlice ports in ascending order", async () => {
    const { pipeline, ports } = await followed();
    await pipeline.create("services", service("b", 443));
    await pipeline.create("endpointslices", {
      metadata: { name: "b" },
      addressType: "IPv4",
      endpoints: [],
      ports: [{ port: 9443 }],
    });
    expect(ports.list()).toEqual([443, 8080, 9443]);
    await pipeline.patch("services/a", { spec: { ports: [{ port: 81 }] } });
    await pipeline.remove("endpointslices/b");
    expect(ports.list()).toEqual([81, 443]);
  });
  it("returns the same array while the set of ports is unchanged", async () => {
    const { pipeline, ports } = await followed();
    const first = ports.list();
    await pipeline.create("services", service("b", 8080));
    await pipeline.remove("services/a");
    await pipeline.patch("services/b", { metadata: { labels: { a: "b" } } });
    expect(ports.list()).toBe(first);
    await pipeline.remove("services/b");
    expect(ports.list()).toEqual([]);
  });
  it("ignores changes after stop()", async () => {
    const { pipeline, ports } = await followed();
    ports.stop();
    await pipeline.create("services", service("b", 443));
    expect(ports.list()).toEqual([8080]);
  });
});
