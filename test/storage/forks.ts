import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Store } from "../../storage/index.js";
import { contents, put, record, remove, text } from "./helpers.js";

/** What forks of every store must do. */
export function forkContract(name: string, open: () => Store): void {
  describe(name, () => {
    let store: Store;
    beforeEach(() => {
      store = open();
    });
    afterEach(() => store.close());

    it("starts a fork at the current revision, sharing the entry objects", async () => {
      await Promise.all(["/a", "/b", "/c"].map((key) => put(store, key)));
      await remove(store, "/b");
      const fork = store.fork();
      expect([fork.revision, contents(fork.list("/").entries), fork.count("/")]).toEqual([5, ["/a=v@2", "/c=v@4"], 2]);
      expect(fork.get("/a")).toBe(store.get("/a"));
      await fork.close();
    });

    it("isolates the writes of a fork and its parent", async () => {
      await Promise.all(["/a", "/b", "/c"].map((key) => put(store, key)));
      const fork = store.fork();
      const [here, there] = [record(store, "/"), record(fork, "/")];
      await Promise.all([
        put(store, "/a", "here"),
        remove(fork, "/a"),
        put(fork, "/b", "there"),
        remove(store, "/c"),
        put(fork, "/d"),
      ]);
      expect(contents(store.list("/").entries)).toEqual(["/a=here@5", "/b=v@3"]);
      expect(contents(fork.list("/").entries)).toEqual(["/b=there@6", "/c=v@4", "/d=v@7"]);
      expect(here.lines()).toEqual(["5 put /a here@5<v@2", "6 delete /c gone@6<v@4"]);
      expect(there.lines()).toEqual(["5 delete /a gone@5<v@2", "6 put /b there@6<v@3", "7 put /d v@7<"]);
      await fork.close();
      expect((await put(store, "/a")).revision).toBe(7);
    });

    it("excludes uncommitted writes from a fork", async () => {
      const writing = put(store, "/a");
      const fork = store.fork();
      await writing;
      expect([fork.revision, fork.get("/a")]).toEqual([1, undefined]);
      await fork.close();
    });

    it("keeps a fork of a fork usable after its ancestors are closed", async () => {
      await put(store, "/a");
      const fork = store.fork();
      await put(fork, "/b");
      const second = fork.fork();
      await Promise.all([store.close(), fork.close()]);
      await put(second, "/a", "last");
      expect(contents(second.list("/").entries)).toEqual(["/a=last@4", "/b=v@3"]);
      expect(() => store.fork()).toThrow("is closed");
      await second.close();
    });

    it("keeps the parent's cached parsed value when a fork overwrites the key", async () => {
      const memo = {};
      await store.write("/a", () => ({ action: "put", encode: () => ({ bytes: Buffer.from("{}"), memo }) }));
      const fork = store.fork();
      for (let i = 0; i < 3; i++) await put(fork, "/a");
      expect(store.get("/a")?.memo).toBe(memo);
      await fork.close();
    });

    it("matches reference maps after random writes and forks", async () => {
      let seed = 7;
      const random = (below: number): number => {
        seed = (seed * 1103515245 + 12345) % 2147483648;
        return Math.floor((seed / 2147483648) * below);
      };
      const family = [{ store, state: new Map<string, string>() }];
      for (let i = 0; i < 2000; i++) {
        const member = family[random(family.length)];
        const key = `/k/${random(20)}/${random(100)}`;
        if (random(40) === 0 && family.length < 12)
          family.push({ store: member.store.fork(), state: new Map(member.state) });
        else if (random(3) === 0) {
          await remove(member.store, key);
          member.state.delete(key);
        } else member.state.set(key, text((await put(member.store, key)).entry) ?? "");
      }
      expect(family).toHaveLength(12);
      for (const member of family) {
        const keys = [...member.state.keys()].sort();
        const expected = keys.map((key) => `${key}=${member.state.get(key)}`);
        expect(contents(member.store.list("/").entries)).toEqual(expected);
        expect(contents(keys.flatMap((key) => member.store.get(key) ?? []))).toEqual(expected);
        expect(member.store.count("/k/1/")).toBe(expected.filter((line) => line.startsWith("/k/1/")).length);
      }
      await Promise.all(family.slice(1).map((member) => member.store.close()));
    });
  });
}
