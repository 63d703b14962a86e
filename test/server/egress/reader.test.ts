import { PassThrough } from "node:stream";
import { expect, it, onTestFinished } from "vitest";
import { ProxyResponseReader } from "../../../server/egress/reader.js";

it("rejects a pending read of the proxy's response when the socket closes without an error", async () => {
  const socket = new PassThrough();
  const reader = new ProxyResponseReader(socket, 60_000);
  onTestFinished(() => reader.release());
  const read = reader.readBytes(1);
  socket.emit("close", false);
  await expect(read).rejects.toThrow("EOF");
});
