import { PassThrough, Writable } from "node:stream";
import { describe, expect, it } from "vitest";
import { cluster, execute } from "./containers.js";

const SIZE = { columns: 80, rows: 24 };
const HANGUP = 129;
const KILLED = 137;
const PIPE = 141;

describe("a command whose client has gone", () => {
  const started = () => cluster().start({ command: ["sleep", "100000"] }).container;

  it("reads what was sent to it, and goes on to its end", async () => {
    const container = started();
    const stdin = new PassThrough();
    const command = container.exec(["sh", "-c", "cat > /tmp/file; echo done > /tmp/state"], { stdin });
    stdin.end("sent");
    command.end();
    expect(await command.exited).toBe(0);
    expect((await execute(container, ["cat", "/tmp/file", "/tmp/state"])).out).toBe("sentdone\n");
  });
  it("finds nobody who reads what it says", async () => {
    const stdout = new Writable({ write: () => {} });
    const command = started().exec(["sh", "-c", "while true; do echo line; done"], { stdout });
    stdout.destroy();
    command.end();
    expect(await command.exited).toBe(PIPE);
  });
  it("is hung up on where it has a terminal", async () => {
    const command = started().exec(["sleep", "100000"], { stdin: new PassThrough(), stdout: new PassThrough() }, SIZE);
    command.end();
    expect(await command.exited).toBe(HANGUP);
  });
  it("can be ended all the same", async () => {
    const command = started().exec(["sleep", "100000"], {});
    command.end();
    command.kill();
    expect(await command.exited).toBe(KILLED);
  });
});
