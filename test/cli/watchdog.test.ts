import { beforeAll, describe, expect, it } from "vitest";
import { buildOnce, mockube } from "./mockube.js";

beforeAll(() => void buildOnce());

describe.skipIf(process.platform === "win32")("after kill -9 of mockube exec", () => {
  it("its command and the command's children get SIGTERM, and then SIGKILL", async () => {
    const script = "trap 'echo terminated; exit' TERM; (trap '' TERM; echo ready; exec sleep 60) & wait";
    const exec = mockube(["exec", "--nodes", "1", "--", "sh", "-c", script]);
    await exec.shows(/ready/);
    exec.kill("SIGKILL");
    // the output ends when the last process that inherited it has exited
    expect(await exec.ended).toMatchObject({ code: "SIGKILL", stdout: "ready\nterminated\n" });
  });
});
