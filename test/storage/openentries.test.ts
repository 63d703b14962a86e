import { describe, expect, it, vi } from "vitest";
import { shareParts } from "../../server/pipeline/share.js";
import { StoredEntry } from "../../storage/entry.js";
import { ChangeEvent } from "../../storage/event.js";
import { openStore } from "../../storage/index.js";
import { OpenEntries } from "../../storage/openentries.js";

const FORM = { text: (memo: unknown) => JSON.stringify(memo), share: shareParts };
const labelsOf = (entry: StoredEntry): unknown => (entry.memo as { labels: unknown }).labels;

describe("storage: open entries", () => {
  it("stay parsed although no client watches them, unlike entries that cannot be closed", async () => {
    const store = openStore({ file: ":memory:" });
    const forms = { open: FORM, other: undefined, next: undefined };
    for (const [name, form] of Object.entries(forms))
      await store.write(`/registry/pods/${name}`, () => ({ action: "put", encode: () => ({ bytes: "{}", memo: {}, form }) }));
    expect(["open", "other"].map((name) => store.get(`/registry/pods/${name}`)?.memo)).toEqual([{}, undefined]);
    await store.close();
  });

  it("are closed one commit after their own once many have been closed, and keep their bytes", async () => {
    const open = new OpenEntries(100, 3);
    const live: StoredEntry[] = [];
    const commit = (): StoredEntry => {
      const memo = { name: `pod-${live.length}`, labels: { app: "web" } };
      const entry = new StoredEntry(`/registry/pods/${memo.name}`, live.length + 2, 2, { bytes: JSON.stringify(memo), memo, form: FORM });
      live.push(entry);
      open.take([new ChangeEvent("put", entry, undefined)], () => live);
      return entry;
    };
    const [first] = [commit(), commit()];
    expect(first.isOpen).toBe(true);
    for (let i = 0; i < 20; i++) commit();
    await vi.waitFor(() => expect(first.isOpen).toBe(false), { interval: 1 });
    const [a, b, c] = [commit(), commit(), commit()];
    expect([a, b, c].map(({ isOpen }) => isOpen)).toEqual([false, false, true]);
    expect(labelsOf(b)).toBe(labelsOf(a));
    b.forget();
    expect(b.bytes.toString()).toBe('{"name":"pod-23","labels":{"app":"web"}}');
  });
});
