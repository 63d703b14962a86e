import { setImmediate } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Process } from "../../simulation/kernel/program.js";
import { DEV_NULL } from "../../simulation/kernel/streams/descriptor.js";
import { boot, collector } from "./boot.js";

const unhandled: unknown[] = [];
const record = (reason: unknown) => unhandled.push(reason);
beforeEach(() => void process.on("unhandledRejection", record));
afterEach(() => {
  process.off("unhandledRejection", record);
  unhandled.length = 0;
});

/** Starts a container whose program waits forever, and returns its process. */
async function startIdle() {
  let own!: Process;
  const idle = (process: Process) => {
    own = process;
    return process.until(new Promise<number>(() => {}));
  };
  const container = boot({ programs: { idle } });
  const stderr = collector();
  const { exited } = container.start(["idle"], DEV_NULL, DEV_NULL, stderr);
  await container.kernel.whenIdle();
  return { ...container, own, exited, stderr };
}

describe("a process that has ended", () => {
  it("handles the rejection of a promise that it is asked to wait for", async () => {
    const { own, kernel } = await startIdle();
    kernel.kill();
    await expect(own.until(Promise.reject(new Error("refused")))).rejects.toThrow("the process has ended");
    await setImmediate();
    expect(unhandled).toEqual([]);
  });

  it.each([
    ["sleep", (own: Process) => own.sleep(1000)],
    ["until", (own: Process) => own.until(new Promise(() => {}))],
    ["read", (own: Process) => own.stdin.read()],
    ["write", (own: Process) => own.stdout.write("text")],
  ])("leaves no unhandled rejection for a call of %s that is not awaited", async (_, call) => {
    const { own, kernel } = await startIdle();
    void call(own);
    kernel.kill();
    void call(own);
    await setImmediate();
    await setImmediate();
    expect(unhandled).toEqual([]);
  });

  it("closes a connection that was being opened when its container ended", async () => {
    const { own, kernel, wires } = await startIdle();
    const closed = new Promise((resolve) =>
      wires
        .createStack("10.244.1.3", async () => undefined)
        .listen(80, (connection) => connection.on("close", resolve)),
    );
    const connecting = own.machine.network.connect("10.244.1.3", 80);
    kernel.kill();
    expect((await connecting).destroyed).toBe(true);
    await closed;
  });
});

const throwing = () => {
  throw new Error("bug");
};
type Idle = Awaited<ReturnType<typeof startIdle>>;

describe.each([
  ["throws", throwing],
  ["rejects", async () => throwing()],
])("a callback of a program that %s", (_, bug) => {
  it.each<[string, (idle: Idle) => unknown]>([
    ["a timer", ({ own, clock }) => [own.after(1, bug), clock.advance(1)]],
    ["a signal handler", ({ own, kernel }) => [own.on("HUP", bug), kernel.signal(1, "HUP")]],
    ["background work", ({ own }) => own.background(Promise.resolve().then(bug))],
    [
      "a connection handler",
      ({ own, wires }) => {
        own.machine.network.listen(80, bug);
        return wires.connect("10.244.1.2", 80);
      },
    ],
    [
      "a listener of a connection",
      async ({ own, wires }) => {
        own.machine.network.listen(80, (connection) => connection.on("data", bug));
        (await wires.connect("10.244.1.2", 80)).write("request");
      },
    ],
    [
      "a datagram handler",
      ({ own, wires }) => {
        own.machine.network.bind(53, bug);
        return wires.bindUdp("10.244.1.3", () => {}).send(Buffer.from("query"), "10.244.1.2", 53);
      },
    ],
  ])("ends only its container, with a message, in %s", async (_, trigger) => {
    const idle = await startIdle();
    await trigger(idle);
    expect(await idle.exited).toBe(1);
    expect(idle.stderr.text).toBe("idle: bug\n");
    expect(unhandled).toEqual([]);
  });
});

describe("a program that throws", () => {
  it("exits with 1 even if the value cannot be converted to a string", async () => {
    const { run } = boot({ programs: { odd: () => Promise.reject(Object.create(null)) } });
    expect(await run(["odd"])).toEqual({ code: 1, out: "", error: "odd: [object Object]\n" });
  });
});
