import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { describe, expect, it } from "vitest";
import { CompactedError } from "../../../storage/index.js";
import { LogStore } from "../../../storage/log-store.js";
import { MemoryLog } from "../../../storage/memory/log.js";
import { contents, put, record, scratch } from "../helpers.js";

const open = (limit: number) =>
  new LogStore(new MemoryLog({ limit }), {
    name: "m",
    ringLimits: { maxEvents: 10, maxBytes: 10_000 },
    onWatcherError() {},
  });

describe("an in-memory store", () => {
  it("needs no SQLite", async () => {
    const contents = `
      import { openStore } from "./index.js";
      const store = openStore({ file: ":memory:" });
      await store.write("/a", () => ({ action: "put", encode: () => ({ bytes: Buffer.from("{}") }) }));
      console.log(store.fork().revision);
      try { openStore({ file: "a.db" }); } catch (error) { console.log(error.code); }`;
    const resolveDir = fileURLToPath(new URL("../../../storage", import.meta.url));
    const { outputFiles } = await build({
      stdin: { contents, resolveDir },
      bundle: true,
      platform: "node",
      format: "esm",
      write: false,
    });
    const folder = scratch();
    // from a folder without packages
    const { stdout, stderr } = spawnSync(process.execPath, ["--no-experimental-sqlite", "--input-type=module"], {
      cwd: folder.path("."),
      input: outputFiles[0].text,
      encoding: "utf8",
    });
    folder.remove();
    expect([stdout, stderr]).toEqual(["2\nno-sqlite\n", ""]);
  });

  it("compacts its oldest history when it exceeds the size limit", async () => {
    const store = open(1_000_000);
    await put(store, "/still");
    for (let i = 0; i < 3000; i++) await put(store, "/busy", "x".repeat(1000));
    // some 1,300 bytes for each change
    const kept = store.revision - store.compacted;
    expect(kept).toBeGreaterThan(650);
    expect(kept).toBeLessThan(850);
    expect(() => store.list("/", { at: store.compacted - 1 })).toThrow(CompactedError);
    expect(() => record(store, "/", store.compacted - 1)).toThrow(CompactedError);
    expect(record(store, "/", store.compacted).runs.flat()).toHaveLength(kept);
    expect(contents(store.list("/still", { at: store.compacted }).entries)).toEqual(["/still=v@2"]);
    await store.close();
  });

  it("keeps recent history, however large it is", async () => {
    const store = open(1000);
    for (let i = 0; i < 300; i++) await put(store, "/busy", "x".repeat(1000));
    expect(record(store, "/", store.revision - 40).runs.flat()).toHaveLength(40);
    await store.close();
  });

  it("shares its history with a fork, and compacts independently", async () => {
    const store = open(1_000_000);
    for (let i = 0; i < 200; i++) await put(store, `/${i % 3}`);
    const fork = store.fork();
    await Promise.all([put(store, "/0", "here"), put(fork, "/0", "there")]);
    const [here, there] = [store, fork].map((source) => record(source, "/", 1).lines());
    expect(here.slice(0, -1)).toEqual(there.slice(0, -1));
    expect([here.length, here.at(-1), there.at(-1)]).toEqual([
      201,
      "202 put /0 here@202<v@200",
      "202 put /0 there@202<v@200",
    ]);
    await store.compact(150);
    expect([store.compacted, fork.compacted, record(fork, "/", 1).lines().length]).toEqual([150, 0, 201]);
    await Promise.all([store.close(), fork.close()]);
  });
});
