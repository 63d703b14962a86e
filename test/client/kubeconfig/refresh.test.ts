import { describe, expect, it } from "vitest";
import { refreshServer } from "../../../client/kubeconfig/refresh.js";
import { renderKubeconfig } from "../../../client/kubeconfig/render.js";

const before = { server: "https://127.0.0.1:1000", ca: "ca", token: "token" };
const after = { ...before, server: "https://127.0.0.2:2000" };

describe("refreshServer", () => {
  it("changes only the address", () => {
    const text = renderKubeconfig(before, { state: "/s" })
      .replace("current-context: mockube", "current-context: work # mine")
      .replace("    server:", "    disable-compression: true\n    server:");
    expect(refreshServer(text, after, "/s", before.server)).toBe(text.replace(before.server, after.server));
  });

  it.each([
    ["state folder", renderKubeconfig(before, { state: "/copy" })],
    ["CA", renderKubeconfig({ ...before, ca: "other" }, { state: "/s" })],
    ["host", renderKubeconfig({ ...before, server: "https://tunnel.example" }, { state: "/s" })],
  ])("skips an entry with another %s", (_, text) => {
    expect(refreshServer(text, after, "/s", before.server)).toBe(text);
  });
});
