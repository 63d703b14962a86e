import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";

const before = process.env.TMPDIR;
let folder: string;
beforeAll(() => {
  folder = mkdtempSync(path.join(os.tmpdir(), "places-"));
  process.env.TMPDIR = folder;
});
afterAll(() => {
  if (before === undefined) delete process.env.TMPDIR;
  else process.env.TMPDIR = before;
  rmSync(folder, { recursive: true, force: true });
});

describe("the folders of forks", () => {
  it("are made when something is put into them, and go with the fork; nothing is left when the last cluster ends", async () => {
    // a module of its own: clusters of other tests have folders in the one that all share
    const fresh = "../../../../cluster/state/temporary/index.ts?fresh";
    const own: typeof import("../../../../cluster/state/temporary/index.js") = await import(fresh);
    const { removeFolder, temporaryFolder, reserveTempPath } = own;
    const origin = temporaryFolder();
    const [used, unused] = [reserveTempPath(), reserveTempPath()];
    expect([existsSync(used), existsSync(unused)]).toEqual([false, false]);
    mkdirSync(path.join(used, "logs"), { recursive: true });
    writeFileSync(path.join(used, "logs", "0.log"), "hello");
    await removeFolder(used);
    await removeFolder(unused);
    expect(existsSync(used)).toBe(false);
    // the next fork is made as quickly
    expect(readdirSync(folder)).toHaveLength(2);
    await removeFolder(origin);
    expect(readdirSync(folder)).toEqual([]);
    // where the origin has a folder of its own, forks may be all there is
    const last = reserveTempPath();
    mkdirSync(last, { recursive: true });
    await removeFolder(last);
    expect(readdirSync(folder)).toEqual([]);
  });
});
