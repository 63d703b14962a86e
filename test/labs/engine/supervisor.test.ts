import { EventEmitter } from "node:events";
import { describe, expect, it, vi } from "vitest";
import type { Logger } from "../../../client/component/types.js";
import { createShutdownStack } from "../../../client/helpers/shutdown-stack.js";
import { LabSupervisor } from "../../../labs/engine/supervisor.js";
import { scheduleTask } from "../../../server/cooperative-tasks.js";
import { reportToBoundary } from "../../../server/error-boundary.js";

const never = () => new Promise<never>(() => {});
const crash = () => reportToBoundary(new TypeError("planted"));
const fail = () => {
  throw new TypeError("planted");
};

interface Hooks {
  onStart?(attempt: { isRestart: boolean; log: Logger }): unknown;
  onStop?(): unknown;
}

async function supervise({ onStart, onStop }: Hooks = {}) {
  const events: string[] = [];
  const supervisor = new LabSupervisor({
    graceMs: 1,
    onBug: ({ outcome }) => events.push(outcome),
    async start(attempt) {
      events.push("start");
      await onStart?.(attempt);
      return {
        async stop() {
          events.push("stop");
          await onStop?.();
        },
      };
    },
  });
  await supervisor.whenStarted();
  return { supervisor, events };
}

describe("LabSupervisor", () => {
  it("restarts once for several errors of one cluster", async () => {
    const { supervisor, events } = await supervise({ onStop: crash });
    await supervisor.call(() => [reportToBoundary(undefined), crash()]);
    await supervisor.whenStarted();
    expect(events).toEqual(["start", "restarting", "stop", "start"]);
  });

  it("gives up on a lab that crashes in each start, and stops each attempt", async () => {
    const { supervisor, events } = await supervise({ onStart: crash });
    expect(events.join(" ")).toBe(`${"start restarting stop ".repeat(3)}start stopped stop`);
    expect(supervisor).toMatchObject({ current: undefined, isStarting: false, restarts: 3 });
    expect(supervisor.error?.message).toContain("planted");
  });

  it("does not repeat a start that fails with an ordinary error", async () => {
    const { supervisor, events } = await supervise({ onStart: fail });
    expect([events, supervisor.error?.message]).toEqual([["start"], "planted"]);
  });

  it("abandons a start, a request and a stop that the error has left hanging", async () => {
    const onStart: Hooks["onStart"] = ({ isRestart }) => isRestart || (crash() && never());
    const { supervisor } = await supervise({ onStart, onStop: never });
    await expect(supervisor.call(() => crash() && never())).rejects.toThrow("because of a bug in mockube");
    await supervisor.whenStarted();
    expect(supervisor).toMatchObject({ current: expect.anything(), restarts: 2 });
  });

  it("does not restart a lab that is being stopped", async () => {
    const { supervisor, events } = await supervise();
    await Promise.all([supervisor.call(crash), supervisor.stop()]);
    expect(events).toEqual(["start", "restarting", "stop"]);
  });

  it("blames the lab that scheduled a shared task, not the one that woke the queue", async () => {
    const [innocent, guilty] = [await supervise(), await supervise()];
    void innocent.supervisor.call(() => scheduleTask(() => {}));
    void guilty.supervisor.call(() => scheduleTask(fail));
    await expect.poll(() => guilty.supervisor.restarts).toBe(1);
    expect(innocent.events).toEqual(["start"]);
  });

  it("owns the listeners of a terminal, and refuses requests to the site of an earlier start", async () => {
    const { supervisor } = await supervise();
    const site = supervisor.site(() => ({
      routes: { "GET lab": () => ({}) },
      terminals: (socket) => socket.on("close", fail),
    }));
    const socket = new EventEmitter();
    site?.terminals?.(socket as never);
    socket.emit("close");
    await supervisor.whenStarted();
    expect(supervisor.restarts).toBe(1);
    await expect(site?.routes["GET lab"](new URLSearchParams(), Buffer.of())).rejects.toThrow("is not running");
  });

  it("reports an error that the cluster has caught once, without a restart", async () => {
    const onStart: Hooks["onStart"] = ({ log }) => [1, 2].map((delay) => log.error({ delay }, "reconcile failed"));
    expect((await supervise({ onStart })).events).toEqual(["start", "contained"]);
  });
});

describe("a shutdown", () => {
  it("runs the remaining steps after one has failed", async () => {
    const shutdown = createShutdownStack();
    const closeStore = vi.fn();
    shutdown.add(closeStore);
    shutdown.add(fail);
    await expect(shutdown.unwind()).rejects.toThrow("planted");
    expect(closeStore).toHaveBeenCalledOnce();
  });
});
