import { MessageChannel } from "node:worker_threads";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { ReplicaChannel } from "../../../server/replica/channel.js";
import type { ReplicaSetup } from "../../../server/replica-pool/messages.js";

describe("ReplicaChannel", () => {
  it("keeps waiting for a result after a late notification for the previous call", () => {
    const [calls, results] = [new MessageChannel(), new MessageChannel()];
    const signal = new Int32Array(new SharedArrayBuffer(4));
    const wait = vi
      .spyOn(Atomics, "wait")
      .mockReturnValueOnce("ok")
      .mockImplementationOnce(() => {
        results.port1.postMessage({ id: 0, value: 7 });
        Atomics.store(signal, 0, 1);
        return "ok";
      });
    onTestFinished(() => {
      wait.mockRestore();
      for (const { port1 } of [calls, results]) port1.close();
    });

    const channel = new ReplicaChannel({ port: calls.port2, now: results.port2, signal } as ReplicaSetup);
    expect(channel.callSync("count", "/registry/pods/")).toBe(7);
  });
});
