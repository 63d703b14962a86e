import { spawn } from "node:child_process";
import { once } from "node:events";
import path from "node:path";
import { text } from "node:stream/consumers";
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

describe.runIf(process.platform === "linux")("a watchdog that has not been told the PID yet", () => {
  it.each([false, true])("stops the process after kill -9, if isGroupLeader is %s", async (isGroupLeader) => {
    const program = `
      import { spawn } from "node:child_process";
      import { withWatchdog } from "./runtimes/local/watchdog.ts";
      withWatchdog((mark) => {
        const options = { env: { ...process.env, ...mark }, stdio: "inherit", detached: ${isGroupLeader} };
        spawn("sh", ["-c", "sleep 15; echo survived"], options);
        process.kill(process.pid, "SIGKILL");
      }, { isGroupLeader: ${isGroupLeader} });`;
    const args = ["--import", "./test/support/loader/register.mjs", "--input-type=module", "--eval", program];
    const parent = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
    // the output ends when the last process that inherited it has exited
    expect(await Promise.all([text(parent.stdout), once(parent, "exit")])).toEqual(["", [null, "SIGKILL"]]);
  });
});
