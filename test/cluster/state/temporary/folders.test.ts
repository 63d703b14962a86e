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

describe("temporary folders of forks", () => {
  it("are created lazily, and leave nothing behind after the last cluster stops", async () => {
    // a fresh module instance, because other tests' clusters use the shared one
    const fresh = "../../../../host/temporary/index.ts?fresh";
    const own: typeof import("../../../../host/temporary/index.js") = await import(fresh);
    const { removeTemporaryFolder, createTemporaryFolder, reserveTempPath } = own;
    const origin = createTemporaryFolder();
    const [used, unused] = [reserveTempPath(), reserveTempPath()];
    expect([existsSync(used), existsSync(unused)]).toEqual([false, false]);
    mkdirSync(path.join(used, "logs"), { recursive: true });
    writeFileSync(path.join(used, "logs", "0.log"), "hello");
    await removeTemporaryFolder(used);
    await removeTemporaryFolder(unused);
    expect(existsSync(used)).toBe(false);
    // the parent folder stays for the next fork
    expect(readdirSync(folder)).toHaveLength(2);
    await removeTemporaryFolder(origin);
    expect(readdirSync(folder)).toEqual([]);
    // with a state folder, only forks need temporary folders
    const last = reserveTempPath();
    mkdirSync(last, { recursive: true });
    await removeTemporaryFolder(last);
    expect(readdirSync(folder)).toEqual([]);
  });
});
