import { describe, expect, it } from "vitest";
import { openStore, type Store } from "../../../storage/index.js";
import { put, record } from "../helpers.js";

const putLater = (store: Store, key: string) =>
  store.write(key, () => ({ action: "put", encode: () => ({ bytes: "v" }) }), true);
const keysOf = (runs: readonly (readonly { readonly key: string }[])[]): string[][] =>
  runs.map((run) => run.map(({ key }) => key));

describe("write queue", () => {
  it("keeps a few low-priority writes in arrival order", async () => {
    const store = openStore({ file: ":memory:" });
    const { runs } = record(store, "/");
    await Promise.all([putLater(store, "/a"), put(store, "/b"), putLater(store, "/c")]);
    expect(keysOf(runs)).toEqual([["/a", "/b", "/c"]]);
    await store.close();
  });

  it("lets a normal write overtake a backlog of low-priority writes, which stay in order", async () => {
    const store = openStore({ file: ":memory:" });
    const { runs } = record(store, "/");
    const keys = Array.from({ length: 100 }, (_, i) => `/${i}`);
    await Promise.all([...keys.map((key) => putLater(store, key)), put(store, "/client")]);
    expect(keysOf(runs)).toEqual([[...keys.slice(0, 48), "/client"], keys.slice(48, 96), keys.slice(96)]);
    await store.close();
  });

  it("does not starve low-priority writes", async () => {
    const store = openStore({ file: ":memory:" });
    const { runs } = record(store, "/");
    const others = Array.from({ length: 1100 }, (_, i) => put(store, `/${i}`));
    await Promise.all([...others, putLater(store, "/later")]);
    expect(keysOf(runs)[0].at(-1)).toBe("/later");
    await store.close();
  });
});
