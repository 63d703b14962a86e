import { expect, it, onTestFinished, vi } from "vitest";
import { listenTcp } from "../../../cluster/network/tcp-listener.js";
import { assertNoListener } from "../../../host/ports/host-ports.js";

it("finds another program's listener on macOS, where binding beside it would succeed", async () => {
  const other = await listenTcp("127.0.0.1", 0, (socket) => socket.destroy());
  const platform = vi.spyOn(process, "platform", "get").mockReturnValue("darwin");
  onTestFinished(() => platform.mockRestore());
  const { port } = other;
  await expect(assertNoListener("127.0.0.1", port)).rejects.toMatchObject({ code: "EADDRINUSE", port });
  other.close();
  await expect(assertNoListener("127.0.0.1", port)).resolves.toBeUndefined();
});
