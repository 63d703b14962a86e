import path from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { buildOnce, mockube } from "../../cli/mockube.js";

beforeAll(() => void buildOnce());

describe.skipIf(process.platform === "win32")("the watchdog of mockube exec", () => {
  it("sends SIGTERM and then SIGKILL to the command and its children after kill -9", async () => {
    // once mockube has answered a request, it has also told the watchdog about the command
    const script = `"$@" >/dev/null && trap 'echo terminated; exit' TERM; (trap '' TERM; echo ready; exec sleep 60) & wait`;
    const request = [process.execPath, path.join(buildOnce(), "mockube"), "clock", "now"];
    const exec = mockube(["exec", "--nodes", "1", "--", "sh", "-c", script, "sh", ...request]);
    await exec.shows(/ready/);
    exec.kill("SIGKILL");
    // the output ends when the last process that inherited it has exited
    expect(await exec.ended).toMatchObject({ code: "SIGKILL", stdout: "ready\nterminated\n" });
  });
});
