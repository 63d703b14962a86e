import { PassThrough, Writable } from "node:stream";
import { describe, expect, it } from "vitest";
import { cluster, execute } from "./containers.js";

const SIZE = { columns: 80, rows: 24 };
const HANGUP = 129;
const KILLED = 137;
const PIPE = 141;

describe("an exec whose client disconnects", () => {
  const started = () => cluster().start({ command: ["sleep", "100000"] }).container;

  it("reads its remaining stdin and runs to completion", async () => {
    const container = started();
    const stdin = new PassThrough();
    const command = container.exec(["sh", "-c", "cat > /tmp/file; echo done > /tmp/state"], { stdin });
    stdin.end("sent");
    command.disconnect();
    expect(await command.exited).toBe(0);
    expect((await execute(container, ["cat", "/tmp/file", "/tmp/state"])).out).toBe("sentdone\n");
  });
  it("gets SIGPIPE when it writes", async () => {
    const stdout = new Writable({ write: () => {} });
    const command = started().exec(["sh", "-c", "while true; do echo line; done"], { stdout });
    stdout.destroy();
    command.disconnect();
    expect(await command.exited).toBe(PIPE);
  });
  it("gets SIGHUP if it has a terminal", async () => {
    const command = started().exec(["sleep", "100000"], { stdin: new PassThrough(), stdout: new PassThrough() }, SIZE);
    command.disconnect();
    expect(await command.exited).toBe(HANGUP);
  });
  it("can still be killed", async () => {
    const command = started().exec(["sleep", "100000"], {});
    command.disconnect();
    command.kill();
    expect(await command.exited).toBe(KILLED);
  });
});
