import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { EXPORT_INDEX_FILE, syncExportFolder } from "../../../../cluster/copies/import-export/folder.js";

let folder = "";
beforeEach(async () => {
  folder = await mkdtemp(path.join(os.tmpdir(), "folder-"));
});
afterEach(() => rm(folder, { recursive: true, force: true }));

const write = (files: Readonly<Record<string, string>>) => syncExportFolder(folder, new Map(Object.entries(files)));
const put = async (place: string, text: string): Promise<void> => {
  await mkdir(path.dirname(path.join(folder, place)), { recursive: true });
  await writeFile(path.join(folder, place), text);
};
const files = async (): Promise<string[]> => {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  return entries
    .filter((entry) => entry.name !== EXPORT_INDEX_FILE)
    .map((entry) => path.relative(folder, path.join(entry.parentPath, entry.name)))
    .sort();
};

describe("syncExportFolder", () => {
  it("removes files of deleted objects and their empty folders", async () => {
    await write({ "a/x/1.yaml": "1\n", "a/y/2.yaml": "2\n" });
    expect(await write({ "a/x/1.yaml": "1\n" })).toEqual({
      fileCount: 1,
      changedCount: 0,
      removedCount: 1,
      keptFiles: [],
    });
    expect(await files()).toEqual(["a", "a/x", "a/x/1.yaml"]);
  });
  it("gives new and existing secret files mode 0600", async () => {
    await write({ "old.yaml": "1\n", "open.yaml": "1\n" });
    const texts = new Map(["old.yaml", "new.yaml", "open.yaml"].map((place) => [place, "1\n"]));
    await syncExportFolder(folder, texts, { isSecret: (place) => place !== "open.yaml" });
    const modes = await Promise.all(
      [...texts.keys()].map(async (place) => (await stat(path.join(folder, place))).mode & 0o777),
    );
    expect(modes).toEqual([0o600, 0o600, 0o666 & ~process.umask()]);
  });
  it("does not rewrite unchanged files", async () => {
    await write({ "1.yaml": "1\n" });
    const before = await Promise.all(["1.yaml", EXPORT_INDEX_FILE].map((name) => stat(path.join(folder, name))));
    await write({ "1.yaml": "1\n" });
    const after = await Promise.all(["1.yaml", EXPORT_INDEX_FILE].map((name) => stat(path.join(folder, name))));
    expect(after.map(({ ino, mtimeMs }) => [ino, mtimeMs])).toEqual(before.map(({ ino, mtimeMs }) => [ino, mtimeMs]));
  });
  it("keeps files that it did not write, even with identical content", async () => {
    await put("README.md", "mine\n");
    await put("a/mine.yaml", "1\n");
    await write({ "a/mine.yaml": "1\n", "a/ours.yaml": "2\n" });
    await write({});
    expect(await files()).toEqual(["README.md", "a", "a/mine.yaml"]);
  });
  it("writes nothing if it would overwrite a user's file", async () => {
    await put("b.yaml", "mine\n");
    await expect(write({ "a.yaml": "1\n", "b.yaml": "2\n" })).rejects.toThrow(
      `${path.join(folder, "b.yaml")} already exists and was not written by an export`,
    );
    expect(await files()).toEqual(["b.yaml"]);
  });
  it("overwrites an edited file while its object exists, and otherwise keeps it", async () => {
    await write({ "a.yaml": "1\n", "b.yaml": "1\n" });
    await put("a.yaml", "changed\n");
    await put("b.yaml", "changed\n");
    expect(await write({ "a.yaml": "1\n" })).toEqual({
      fileCount: 1,
      changedCount: 1,
      removedCount: 0,
      keptFiles: ["b.yaml"],
    });
    expect(await readFile(path.join(folder, "a.yaml"), "utf8")).toBe("1\n");
    expect(await files()).toEqual(["a.yaml", "b.yaml"]);
  });
  it("does not treat CRLF conversion as an edit", async () => {
    await write({ "a.yaml": "1\n2\n" });
    await put("a.yaml", "1\r\n2\r\n");
    expect(await write({})).toMatchObject({ removedCount: 1 });
  });
  it("never removes files outside the folder, even if the index lists them", async () => {
    await put("outside.yaml", "1\n");
    await syncExportFolder(path.join(folder, "in"), new Map([["a.yaml", "1\n"]]));
    const ledger = path.join(folder, "in", EXPORT_INDEX_FILE);
    await writeFile(ledger, (await readFile(ledger, "utf8")).replace("a.yaml", "../outside.yaml"));
    await syncExportFolder(path.join(folder, "in"), new Map());
    expect(await files()).toContain("outside.yaml");
  });
});
