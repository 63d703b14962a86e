import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { stopContainers } from "../../../runtimes/common/shutdown.js";
import { Pull } from "../../../runtimes/oci/pull.js";
import { parseReaction } from "../../../runtimes/oci/signals.js";

beforeEach(() => void vi.useFakeTimers({ now: 0 }));
afterEach(() => void vi.useRealTimers());

/** A container that records the second in which each thing happens to it. */
function fake({
  grace = 30,
  hook = 0,
  saves = 9999,
  order = 0,
  ignores = false,
  isSignalled = false,
  handlesFrom = 0,
}) {
  const exit = Promise.withResolvers<void>();
  const seen: Record<string, number> = {};
  const record = (name: string) => (seen[name] = Math.round(Date.now() / 1000));
  return {
    seen,
    podName: "default/db",
    hasData: true,
    terms: { graceMs: grace * 1000, order, preStop: () => new Promise((done) => setTimeout(done, hook * 1000)) },
    exited: exit.promise,
    signal() {
      record("signal");
      setTimeout(exit.resolve, saves * 1000);
    },
    mayHaveStopSignal: () => isSignalled,
    handlesStopSignal: () => Date.now() >= handlesFrom * 1000,
    hasIgnoredStopSignal: () => ignores,
    repeatLostStopSignal: vi.fn(() => false),
    kill() {
      record("kill");
      exit.resolve();
    },
  };
}

describe("the shutdown of real containers", () => {
  it("gives each its own time, side by side", async () => {
    const cases = [
      [fake({ hook: 5, saves: 20 }), { signal: 5 }],
      [fake({ hook: 5, ignores: true }), { signal: 5, kill: 7 }],
      [fake({ hook: 60 }), { signal: 30, kill: 32 }],
      [fake({ grace: 600 }), { signal: 0, kill: 90 }],
      [fake({ grace: 600, hook: 600 }), { signal: 88, kill: 90 }],
      [fake({ isSignalled: true, saves: 1 }), { signal: 15 }],
    ] as const;
    const finished = stopContainers(
      cases.map(([container]) => container),
      { limitMs: 90_000, cutShort: new AbortController().signal },
      vi.fn(),
    );
    await vi.advanceTimersByTimeAsync(91_000);
    expect(cases.map(([{ seen }]) => seen)).toEqual(cases.map(([, expected]) => expected));
    expect((await finished).map(({ cause }) => cause)).toEqual(["ignoredSignal", "gracePeriod", "limit", "limit"]);
  });

  it("signals a server in its first start once it has a handler", async () => {
    const server = fake({ isSignalled: true, handlesFrom: 12, saves: 25 });
    const terms = { limitMs: 90_000, cutShort: new AbortController().signal, starting: new Map([[server, 30_000]]) };
    const finished = stopContainers([server], terms, vi.fn());
    await vi.advanceTimersByTimeAsync(40_000);
    expect([server.seen, await finished]).toEqual([{ signal: 12 }, []]);
  });

  it("looks for a lost signal only in a first start", async () => {
    const [starting, started] = [fake({ handlesFrom: 0.1, saves: 1 }), fake({ saves: 1 })];
    const terms = { limitMs: 90_000, cutShort: new AbortController().signal, starting: new Map([[starting, 0]]) };
    void stopContainers([starting, started], terms, vi.fn());
    await vi.advanceTimersByTimeAsync(2000);
    expect(starting.repeatLostStopSignal).toHaveBeenCalled();
    expect(started.repeatLostStopSignal).not.toHaveBeenCalled();
  });

  it("stops a sidecar last, and allows two more seconds when it is cut short", async () => {
    const sidecar = fake({ order: 1 });
    const cutShort = new AbortController();
    void stopContainers([sidecar, fake({ saves: 4 })], { limitMs: 90_000, cutShort: cutShort.signal }, vi.fn());
    await vi.advanceTimersByTimeAsync(10_000);
    cutShort.abort();
    await vi.advanceTimersByTimeAsync(3000);
    expect(sidecar.seen).toEqual({ signal: 4, kill: 12 });
  });

  it.each([
    ["a handler", "0", "4002", "do_epoll_wait", "handles"],
    ["a signalfd", "4000", "0", "do_poll", "handles"],
    ["a call of sigtimedwait", "0", "0", "do_sigtimedwait.isra.0", "handles"],
    ["only other handlers", "10000", "10002", "do_wait", "ignores"],
    ["a hidden wait channel", "0", "0", "0", "unknown"],
  ])("judges SIGTERM for a process with %s", (_, blocked, caught, channel, expected) =>
    expect(parseReaction(`SigBlk:\t${blocked}\nSigIgn:\t0\nSigCgt:\t${caught}\n`, channel, 15)).toBe(expected),
  );
});

describe("a pull", () => {
  it("goes on while it makes progress, starts over for a new pod once it has stalled, and then fails", async () => {
    const run = vi.fn(({ signal, onSpawn }) => {
      onSpawn(1);
      return new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
    });
    const pull = new Pull(run, () => Math.min(Date.now(), 600_000));
    const outcome = pull.join().catch(String);
    await vi.advanceTimersByTimeAsync(700_000);
    expect(run).toHaveBeenCalledTimes(1);
    void pull.join();
    await vi.advanceTimersByTimeAsync(1000);
    expect(run).toHaveBeenCalledTimes(2);
    await vi.advanceTimersByTimeAsync(302_000);
    expect(await outcome).toContain("no progress for 300 s");
  });

  it("reports each error that Podman retries once, and keeps its chatter out of the final error", () => {
    const run = vi.fn((_: Parameters<ConstructorParameters<typeof Pull>[0]>[0]) => new Promise(() => {}));
    const errors: string[] = [];
    new Pull(run).watchRetries((error) => errors.push(error));
    const [[{ filterErrorLine }]] = run.mock.calls;
    const log = (level: string, message: string) => `time="now" level=${level} msg=${JSON.stringify(message)}`;
    const limited = log("debug", "Too many requests to https://a.example/v2/shop/manifests/1: sleeping for 2 seconds");
    const refused = log("warning", 'Failed, retrying in 1s ... (1/3). Error: Get "https://a.example/":\nrefused');
    const kept = [log("error", "the store is full"), "Error: it has failed"];
    const lines = [log("debug", "GET https://a.example/v2/"), limited, limited, refused, ...kept];
    expect(lines.filter(filterErrorLine)).toEqual(kept);
    expect(errors).toEqual(["a.example answered 429 Too Many Requests", 'Get "https://a.example/": refused']);
  });
});
