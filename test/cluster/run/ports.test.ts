import { describe, expect, it } from "vitest";
import { createInformers } from "../../../client/index.js";
import { watchClusterPorts } from "../../../cluster/run/ports.js";
import { world } from "../../server/pipeline/world.js";

const service = (name: string, port: number) => ({ metadata: { name }, spec: { ports: [{ port }] } });

async function followed() {
  const made = await world();
  await made.create("services", service("a", 8080));
  return { made, ports: watchClusterPorts(createInformers(made.services)) };
}

describe("watchClusterPorts", () => {
  it("lists Service and EndpointSlice ports in ascending order", async () => {
    const { made, ports } = await followed();
    await made.create("services", service("b", 443));
    await made.create("endpointslices", {
      metadata: { name: "b" },
      addressType: "IPv4",
      endpoints: [],
      ports: [{ port: 9443 }],
    });
    expect(ports.list()).toEqual([443, 8080, 9443]);
    await made.patch("services/a", { spec: { ports: [{ port: 81 }] } });
    await made.remove("endpointslices/b");
    expect(ports.list()).toEqual([81, 443]);
  });
  it("returns the same array while the set of ports is unchanged", async () => {
    const { made, ports } = await followed();
    const first = ports.list();
    await made.create("services", service("b", 8080));
    await made.remove("services/a");
    await made.patch("services/b", { metadata: { labels: { a: "b" } } });
    expect(ports.list()).toBe(first);
    await made.remove("services/b");
    expect(ports.list()).toEqual([]);
  });
  it("ignores changes after stop()", async () => {
    const { made, ports } = await followed();
    ports.stop();
    await made.create("services", service("b", 443));
    expect(ports.list()).toEqual([8080]);
  });
});
