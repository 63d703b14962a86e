import { once } from "node:events";
import { connect } from "node:net";
import { buffer } from "node:stream/consumers";
import { setImmediate } from "node:timers/promises";
import { expect, it } from "vitest";
import { addLengthPrefix } from "../../../api/dns-wire/frames.js";
import { parseCorefile } from "../../../dns/corefile/parse.js";
import type { PluginSetup } from "../../../dns/plugins/plugin.js";
import { CorefileServer } from "../../../dns/server/server.js";
import { listen } from "../../../dns/transports/responder.js";
import { setupContext } from "../corefile/support.js";

it("a Corefile whose plugin cannot start leaves the previous plugins running", async () => {
  const running = new Set<string>();
  const setup: PluginSetup = ({ args: [name] }) => ({
    name,
    bindsPort: true,
    serve: (request, next) => next(request),
    async start() {
      if (name === "taken") throw new Error("address already in use");
      running.add(name);
    },
    stop: async () => void running.delete(name),
  });
  const server = new CorefileServer(setupContext(), false, { ready: async () => setup, health: async () => setup });
  await server.applyBlocks(parseCorefile(". {\nready old\n}"));
  const { blocks } = server;
  await expect(server.applyBlocks(parseCorefile(". {\nready new\nhealth taken\n}"))).rejects.toThrow(
    "address already in use",
  );
  expect([...running]).toEqual(["old"]);
  expect(server.blocks).toBe(blocks);
});

it("a TCP client that has finished sending still gets a delayed answer", async () => {
  const server = await listen("127.0.0.1", 0, async (message) => {
    for (let turn = 0; turn < 10; turn++) await setImmediate();
    return Buffer.from(`answer to ${message}`);
  });
  try {
    const socket = connect(server.port, "127.0.0.1");
    await once(socket, "connect");
    socket.end(addLengthPrefix(Buffer.from("query")));
    expect(await buffer(socket)).toEqual(addLengthPrefix(Buffer.from("answer to query")));
  } finally {
    await server.stop();
  }
});
