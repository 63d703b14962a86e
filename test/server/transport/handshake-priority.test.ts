import { once } from "node:events";
import net from "node:net";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { HandshakeBurst } from "../../../server/transport/handshake-priority.js";
import { useTestServer } from "../http/support.js";

describe("HandshakeBurst", () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "Date"] }));
  afterEach(() => void vi.useRealTimers());

  /** Returns how long a request waits, while `everyMillisecond` runs. */
  async function measureWait(burst: HandshakeBurst, everyMillisecond: (elapsed: number) => void): Promise<number> {
    let isWaiting = true;
    void burst.wait()?.then(() => {
      isWaiting = false;
    });
    let elapsed = 0;
    while (isWaiting) {
      everyMillisecond(elapsed++);
      await vi.advanceTimersByTimeAsync(1);
    }
    return elapsed;
  }
  const createBurst = (): HandshakeBurst => {
    const burst = new HandshakeBurst(() => Date.now());
    burst.begin("first");
    return burst;
  };

  it("does not delay the request of a client's only connection", () => {
    const burst = createBurst();
    burst.end("first");
    expect(burst.wait()).toBeUndefined();
  });

  it("holds requests until the last of many handshakes has ended", async () => {
    const burst = createBurst();
    burst.end("first");
    for (let i = 0; i < 100; i++) burst.begin(String(i));
    expect(await measureWait(burst, (elapsed) => burst.end(String(elapsed)))).toBe(100);
  });

  it("stops waiting for a connection that sends nothing", async () => {
    const burst = createBurst();
    expect(await measureWait(burst, () => {})).toBe(20);
    expect(burst.wait()).toBeUndefined();
  });

  it("serves requests although connections never stop arriving", async () => {
    const burst = createBurst();
    expect(await measureWait(burst, (elapsed) => burst.begin(String(elapsed)))).toBe(500);
  });
});

describe("a server with a connection that never completes its handshake", () => {
  const server = useTestServer();

  it("answers other clients", async () => {
    const silent = net.connect(Number(new URL(server.cluster.url).port), "127.0.0.1");
    onTestFinished(() => void silent.destroy());
    await once(silent, "connect");
    expect(await server.request("get", "/version")).toMatchObject({ code: 200 });
  });
});
