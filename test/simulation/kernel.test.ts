import { describe, expect, it } from "vitest";
import { executable, folder } from "../../simulation/files/layer.js";
import type { Program } from "../../simulation/kernel/program.js";
import { DEV_NULL } from "../../simulation/kernel/streams/descriptor.js";
import { Pipe, pipe } from "../../simulation/kernel/streams/pipe.js";
import { boot, collector } from "./boot.js";

const sleeper: Program = async (process) => {
  await process.sleep(5000);
  return 0;
};
const yes: Program = async (process) => {
  for (;;) await process.stdout.write("y\n");
};
const busy: Program = async (process) => {
  for (;;) await process.turn();
};

describe("container kernel", () => {
  it("returns a process's exit code and prints uncaught errors", async () => {
    const broken: Program = (process) => process.files.read("/nowhere").length;
    const { run } = boot({ programs: { seven: () => 7, broken } });
    expect(await run(["seven"])).toEqual({ code: 7, out: "", error: "" });
    expect(await run(["broken"])).toEqual({ code: 1, out: "", error: "broken: No such file or directory\n" });
  });
  it("treats a process that sleeps on the cluster clock as idle", async () => {
    const { start, clock, kernel, isAtWork } = boot({ programs: { sleeper } });
    const child = start(["sleeper"], DEV_NULL, DEV_NULL, DEV_NULL);
    await kernel.whenIdle();
    expect(isAtWork()).toBe(false);
    clock.advance(5000);
    expect(await child.exited).toBe(0);
  });
  it("sends SIGPIPE to a writer when its reader exits", async () => {
    const { start, kernel } = boot({
      programs: { first: async (process) => (await process.stdin.read())?.[0] ?? 1, yes, idle: sleeper },
    });
    start(["idle"], DEV_NULL, DEV_NULL, DEV_NULL);
    const { reader, writer } = pipe();
    const [writes, reads] = [start(["yes"], DEV_NULL, writer, DEV_NULL), start(["first"], reader, DEV_NULL, DEV_NULL)];
    expect(await Promise.all([writes.exited, reads.exited])).toEqual([141, "y".charCodeAt(0)]);
    expect(kernel.processes().map((p) => p.args)).toEqual([["idle"]]);
  });
  it("keeps a CPU-bound process interruptible", async () => {
    const { start, kernel } = boot({ programs: { idle: sleeper, busy } });
    start(["idle"], DEV_NULL, DEV_NULL, DEV_NULL);
    const child = start(["busy"], DEV_NULL, DEV_NULL, DEV_NULL);
    await new Promise(setImmediate);
    child.signal("TERM");
    expect(await child.exited).toBe(143);
    kernel.kill();
  });
  it("delivers only handled signals to PID 1, and kills the others when it exits", async () => {
    const { start, kernel } = boot({
      programs: {
        idle: sleeper,
        server: async (process) => {
          const code = await process.until(new Promise<number>((resolve) => process.on("TERM", () => resolve(3))));
          return code;
        },
      },
    });
    const [first, other] = [
      start(["server"], DEV_NULL, DEV_NULL, DEV_NULL),
      start(["idle"], DEV_NULL, DEV_NULL, DEV_NULL),
    ];
    await kernel.whenIdle();
    first.signal("INT");
    expect(kernel.processes()).toHaveLength(2);
    first.signal("TERM");
    expect(await Promise.all([first.exited, other.exited])).toEqual([3, 137]);
  });
  it("searches PATH, runs shebang scripts and rejects non-executables", async () => {
    const layer = folder({
      "run.sh": { kind: "file", mode: 0o755, uid: 0, gid: 0, content: "#!/bin/cat -n\nhello\n" },
      data: { kind: "file", mode: 0o755, uid: 0, gid: 0, content: "data" },
      plain: { kind: "file", mode: 0o644, uid: 0, gid: 0, content: "data" },
      opt: folder({ own: executable(() => 4) }),
    });
    const { run, start } = boot({ layer });
    expect((await run(["/run.sh"])).out).toBe("     1\t#!/bin/cat -n\n     2\thello\n");
    expect((await run(["/opt/own"])).code).toBe(4);
    const fails = (name: string) => () => start([name], DEV_NULL, collector(), DEV_NULL);
    expect(fails("own")).toThrow("No such file or directory");
    expect(fails("/plain")).toThrow("Permission denied");
    expect(fails("/data")).toThrow("Exec format error");
  });
});

describe("the network of pods", () => {
  it("connects programs by address and port", async () => {
    const { kernel, wires } = boot();
    const stop = kernel.network.listen(80, (peer) => peer.on("data", (bytes) => peer.end(`you said ${bytes}`)));
    const peer = await wires.createStack("10.244.1.3", async () => new Uint8Array()).connect("10.244.1.2", 80);
    peer.write("hello");
    const chunks = await peer.toArray();
    expect(Buffer.concat(chunks).toString()).toBe("you said hello");
    stop();
    await expect(kernel.network.connect("localhost", 80)).rejects.toThrow("Connection refused");
  });
});

describe("a reopened pipe", () => {
  it("does not count discarded data toward its capacity", () => {
    const fifo = new Pipe();
    fifo.write(new Uint8Array(65_536), () => {});
    fifo.closeReading();
    fifo.reopen();
    const results: boolean[] = [];
    fifo.write(new Uint8Array(1), (isOpen) => results.push(isOpen));
    expect(results).toEqual([true]);
  });
});
