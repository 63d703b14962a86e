import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { describe, expect, it, onTestFinished } from "vitest";
import { pipeBothWays } from "../../../runtimes/common/pipe.js";

async function socketPair(): Promise<[Socket, Socket]> {
  const server = createServer({ allowHalfOpen: true }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const client = connect({ port: (server.address() as AddressInfo).port, host: "127.0.0.1", allowHalfOpen: true });
  const [[accepted]] = await Promise.all([once(server, "connection"), once(client, "connect")]);
  server.close();
  onTestFinished(() => void client.destroy());
  return [client, accepted];
}

async function pipedPair() {
  const [[client, front], [server, back]] = await Promise.all([socketPair(), socketPair()]);
  pipeBothWays(front, back);
  const closed = Promise.all([front, back].map((socket) => new Promise((resolve) => socket.on("close", resolve))));
  return { client, server, back, closed };
}

describe("pipeBothWays", () => {
  it("carries a large response after a half-close, and then closes both sockets", async () => {
    const { client, server, closed } = await pipedPair();
    server.resume().on("end", () => server.end("x".repeat(8_000_000)));
    expect((await text(client.end("request"))).length).toBe(8_000_000);
    await closed;
  });

  it("passes on a reset", async () => {
    const { client, server, closed } = await pipedPair();
    server.resetAndDestroy();
    await expect(text(client)).rejects.toThrow("ECONNRESET");
    await closed;
  });

  // Other kernels discard unread data at a reset.
  it.runIf(process.platform === "linux")("delivers a response that is unread when a write fails", async () => {
    const { client, server, back, closed } = await pipedPair();
    server.write("refused");
    server.resetAndDestroy();
    back.write("more of the upload");
    const first = new Promise((resolve) => client.on("data", resolve).on("error", resolve).on("end", resolve));
    expect(String(await first)).toBe("refused");
    await closed;
  });
});
