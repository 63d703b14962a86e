import { describe, expect, it, onTestFinished, vi } from "vitest";
import { shareEqualSubtrees } from "../../server/objects/structural-sharing.js";
import { StoredEntry } from "../../storage/entries/entry.js";
import { ChangeEvent } from "../../storage/entries/event.js";
import { openStore } from "../../storage/index.js";
import { EntryShrinker } from "../../storage/large/entry-shrinker.js";

const FORM = { serialize: (memo: unknown) => JSON.stringify(memo), shareEqualSubtrees };
const labelsOf = (entry: StoredEntry): unknown => (entry.memo as { labels: unknown }).labels;

/**
 * An EntryShrinker just above its limit that waits for idle time. `searches` counts its scans for entries to shrink.
 */
function waitingForPause(): { readonly open: EntryShrinker; searches: number } {
  const waiting = { open: new EntryShrinker(100), searches: 0 };
  const memo = "x".repeat(150);
  const entry = new StoredEntry("/registry/pods/a", 2, 2, { bytes: JSON.stringify(memo), memo, memoFormat: FORM });
  waiting.open.onCommit([new ChangeEvent("put", entry, undefined)], () => {
    waiting.searches++;
    return [entry];
  });
  return waiting;
}

describe("EntryShrinker", () => {
  it("scans for entries to shrink when idle, but not after it is stopped", async () => {
    const [stopped, going] = [waitingForPause(), waitingForPause()];
    stopped.open.stop();
    await vi.waitFor(() => expect(going.searches).toBeGreaterThan(0), { timeout: 60_000 });
    expect(stopped.searches).toBe(0);
  });

  it("scans while a test fakes `performance`", async () => {
    const waiting = waitingForPause();
    vi.stubGlobal("performance", { now: Date.now, eventLoopUtilization: () => undefined });
    onTestFinished(() => void vi.unstubAllGlobals());
    await vi.waitFor(() => expect(waiting.searches).toBeGreaterThan(0), { timeout: 60_000 });
  });

  it("keeps the parsed value of an unwatched entry only if the entry is shrinkable", async () => {
    const store = openStore({ file: ":memory:" });
    const forms = { open: FORM, other: undefined, next: undefined };
    for (const [name, form] of Object.entries(forms))
      await store.write(`/registry/pods/${name}`, () => ({
        action: "put",
        encode: () => ({ bytes: "{}", memo: {}, memoFormat: form }),
      }));
    expect(["open", "other"].map((name) => store.get(`/registry/pods/${name}`)?.memo)).toEqual([{}, undefined]);
    await store.close();
  });

  it("shrinks entries one commit after their write once the store is large, preserving their bytes", async () => {
    const open = new EntryShrinker(100, 3);
    const live: StoredEntry[] = [];
    const commit = (): StoredEntry => {
      const memo = { name: `pod-${live.length}`, labels: { app: "web" } };
      const entry = new StoredEntry(`/registry/pods/${memo.name}`, live.length + 2, 2, {
        bytes: JSON.stringify(memo),
        memo,
        memoFormat: FORM,
      });
      live.push(entry);
      open.onCommit([new ChangeEvent("put", entry, undefined)], () => live);
      return entry;
    };
    const [first] = [commit(), commit()];
    expect(first.isShrinkable).toBe(true);
    for (let i = 0; i < 20; i++) commit();
    await vi.waitFor(() => expect(first.isShrinkable).toBe(false), { interval: 1, timeout: 60_000 });
    const [a, b, c] = [commit(), commit(), commit()];
    expect([a, b, c].map(({ isShrinkable: isOpen }) => isOpen)).toEqual([false, false, true]);
    expect(labelsOf(b)).toBe(labelsOf(a));
    b.dropParsed();
    expect(b.bytes.toString()).toBe('{"name":"pod-23","labels":{"app":"web"}}');
  });
});
