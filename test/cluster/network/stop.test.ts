import { once } from "node:events";
import { connect } from "node:net";
import { expect, it } from "vitest";
import { startCluster } from "../../../cluster/index.js";

// Go's clients dial for each waiting request, and can have handshakes in progress when the last request is done.
it("stops while a connection has not finished its TLS handshake", async () => {
  const cluster = await startCluster({ nodes: 0, dnsPort: false });
  const socket = connect(Number(new URL(cluster.url).port), "127.0.0.1").on("error", () => {});
  await once(socket.resume(), "connect");
  // The server accepts in order, so it has the first connection when it has accepted a second one.
  const probe = connect(Number(new URL(cluster.url).port), "127.0.0.1").on("error", () => {});
  await new Promise((resolve) => probe.end("GET / HTTP/1.0\r\n\r\n").resume().once("close", resolve));
  try {
    const stopped = cluster.stop();
    await expect.poll(() => socket.closed, { timeout: 30_000 }).toBe(true);
    await stopped;
  } finally {
    socket.destroy();
  }
});
