import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { ListeningPort } from "../../../cluster/network/tcp-listener.js";
import { type DatagramFlow, listenUdp } from "../../../cluster/network/udp-listener.js";
import { freePort, hasIpv6 } from "../../support/ports.js";

interface Begun extends DatagramFlow {
  readonly number: number;
  readonly got: string[];
  isClosed: boolean;
}

let door: ListeningPort;
let client: Socket;
const begun: Begun[] = [];
const heard = (): Promise<string> =>
  new Promise((resolve) => client.once("message", (message) => resolve(String(message))));
const say = async (text: string): Promise<string> => {
  const answer = heard();
  client.send(text, door.port, "127.0.0.1");
  return answer;
};

/** Not `vi.getTimerCount()`: test files share a worker, so other code can set a timer at any time. */
function pendingIdleTimers(): number {
  const { calls, results } = vi.mocked(setTimeout).mock;
  const cleared = new Set(vi.mocked(clearTimeout).mock.calls.flat());
  return results.filter(({ value }, index) => calls[index][1] === 120_000 && !cleared.has(value)).length;
}

beforeEach(async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  vi.spyOn(globalThis, "setTimeout");
  vi.spyOn(globalThis, "clearTimeout");
  begun.length = 0;
  client = createSocket("udp4");
  door = await listenUdp("127.0.0.1", 0, (answer) => {
    const flow: Begun = {
      number: begun.length,
      got: [],
      isClosed: false,
      send(message) {
        flow.got.push(String(message));
        answer(Buffer.from(`${flow.number}: ${message}`));
      },
      close: () => {
        flow.isClosed = true;
      },
    };
    begun.push(flow);
    return flow;
  });
});
afterEach(() => {
  door.close();
  client.close();
  vi.restoreAllMocks();
  vi.useRealTimers();
});

describe("listenUdp", () => {
  it.runIf(hasIpv6)("needs a numbered port on ::1 too, and serves it there", async () => {
    const port = await freePort();
    const listen = () => listenUdp("127.0.0.1", port, (reply) => ({ send: reply, close() {} }));
    const other = createSocket("udp6").bind(port, "::1");
    await once(other, "listening");
    await expect(listen()).rejects.toMatchObject({ code: "EADDRINUSE", address: "::1" });
    await once(other.close(), "close");

    const listener = await listen();
    const sender = createSocket("udp6");
    sender.send("echo", port, "::1");
    const [reply] = await once(sender, "message");
    sender.close();
    listener.close();
    expect(String(reply)).toBe("echo");
  });

  it("keeps one flow per client until it is idle for two minutes", async () => {
    expect([await say("a"), await say("b")]).toEqual(["0: a", "0: b"]);
    vi.advanceTimersByTime(119_000);
    expect(await say("c")).toBe("0: c");
    vi.advanceTimersByTime(119_000);
    expect(begun.map(({ isClosed }) => isClosed)).toEqual([false]);
    vi.advanceTimersByTime(1000);
    expect(begun.map(({ isClosed }) => isClosed)).toEqual([true]);
    expect(await say("d")).toBe("1: d");
    expect(pendingIdleTimers()).toBe(1);
  });

  it("opens separate flows for two clients and closes them with the port", async () => {
    const first = client;
    await say("a");
    client = createSocket("udp4");
    expect(await say("b")).toBe("1: b");
    first.close();
    door.close();
    expect(begun.map(({ isClosed }) => isClosed)).toEqual([true, true]);
    expect(pendingIdleTimers()).toBe(0);
    door = { port: 0, close() {} };
  });
});
