import { chmod, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { EXPORT_INDEX_FILE, syncExportFolder } from "../../../cluster/manifests/export-folder.js";

let folder = "";
beforeEach(async () => {
  folder = await mkdtemp(path.join(os.tmpdir(), "folder-"));
});
afterEach(() => rm(folder, { recursive: true, force: true }));

const write = (files: Readonly<Record<string, string>>) => syncExportFolder(folder, new Map(Object.entries(files)));
const put = async (place: string, text: string | Buffer): Promise<void> => {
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
const read = (place: string): Promise<string> => readFile(path.join(folder, place), "utf8");
const contents = async (): Promise<Record<string, string>> =>
  Object.fromEntries(await Promise.all((await files()).map(async (place) => [place, await read(place)])));

describe("syncExportFolder", () => {
  it("removes files of deleted objects and their empty folders", async () => {
    await write({ "a/x/1.yaml": "1\n", "a/y/2.yaml": "2\n" });
    expect(await write({ "a/x/1.yaml": "1\n" })).toEqual({
      fileCount: 1,
      changedCount: 0,
      removedCount: 1,
      edits: [],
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
  it("never removes files outside the folder, even if the index lists them", async () => {
    await put("outside.yaml", "1\n");
    await syncExportFolder(path.join(folder, "in"), new Map([["a.yaml", "1\n"]]));
    const ledger = path.join(folder, "in", EXPORT_INDEX_FILE);
    await writeFile(ledger, (await readFile(ledger, "utf8")).replace("a.yaml", "../outside.yaml"));
    await syncExportFolder(path.join(folder, "in"), new Map());
    expect(await files()).toContain("outside.yaml");
  });
});

describe("an edited file of an export", () => {
  it("stays until its object changes, and is then set aside", async () => {
    await write({ "a.yaml": "1\n" });
    await put("a.yaml", "mine\n");
    for (const _ of [1, 2])
      expect(await write({ "a.yaml": "1\n" })).toMatchObject({
        changedCount: 0,
        edits: [{ file: "a.yaml", object: "unchanged" }],
      });
    expect(await contents()).toEqual({ "a.yaml": "mine\n" });

    expect(await write({ "a.yaml": "2\n" })).toMatchObject({
      changedCount: 1,
      edits: [{ file: "a.yaml", object: "changed", copy: "a.yaml.edited" }],
    });
    expect((await write({ "a.yaml": "3\n" })).edits).toEqual([]);
    expect(await contents()).toEqual({ "a.yaml": "3\n", "a.yaml.edited": "mine\n" });
  });

  it("is written again once the user has deleted it", async () => {
    await write({ "a.yaml": "1\n" });
    await put("a.yaml", "mine\n");
    await write({ "a.yaml": "1\n" });
    await rm(path.join(folder, "a.yaml"));
    await write({ "a.yaml": "1\n" });
    expect(await contents()).toEqual({ "a.yaml": "1\n" });
  });

  it("gets another copy in a second conflict, and both outlive the object", async () => {
    await write({ "a.yaml": "0\n" });
    for (const round of [1, 2]) {
      await put("a.yaml", `mine ${round}\n`);
      await write({ "a.yaml": `${round}\n` });
    }
    await write({});
    expect(await contents()).toEqual({ "a.yaml.edited": "mine 1\n", "a.yaml.edited-2": "mine 2\n" });
  });

  it("stays when its object is deleted, and is set aside when another takes the name", async () => {
    await write({ "a.yaml": "1\n" });
    await put("a.yaml", "mine\n");
    expect(await write({})).toMatchObject({ removedCount: 0, edits: [{ file: "a.yaml", object: "gone" }] });
    await write({ "a.yaml": "2\n" });
    expect(await contents()).toEqual({ "a.yaml": "2\n", "a.yaml.edited": "mine\n" });
  });

  it("is no conflict if the object has changed in the same way", async () => {
    await write({ "a.yaml": "1\n" });
    await put("a.yaml", "2\n");
    expect(await write({ "a.yaml": "2\n" })).toMatchObject({ changedCount: 0, edits: [] });
    await write({ "a.yaml": "3\n" });
    expect(await contents()).toEqual({ "a.yaml": "3\n" });
  });

  it("is set aside byte for byte, and no more readable than it was", async () => {
    const latin1 = Buffer.from("caf\xe9\r\n", "latin1");
    const places = ["closed.yaml", "secret.yaml"];
    const sync = (text: string) =>
      syncExportFolder(folder, new Map(places.map((place) => [place, text])), {
        isSecret: (place) => place === "secret.yaml",
      });
    await sync("1\n");
    for (const place of places) await put(place, latin1);
    await chmod(path.join(folder, "closed.yaml"), 0o600);
    await chmod(path.join(folder, "secret.yaml"), 0o644);
    await sync("2\n");
    for (const copy of places.map((place) => path.join(folder, `${place}.edited`)))
      expect([await readFile(copy), (await stat(copy)).mode & 0o777]).toEqual([latin1, 0o600]);
  });

  it.each([
    { saved: "with CRLF", encode: (text: string) => text.replaceAll("\n", "\r\n") },
    { saved: "with a byte order mark", encode: (text: string) => `\ufeff${text}` },
    { saved: "as UTF-16", encode: (text: string) => Buffer.from(`\ufeff${text}`, "utf16le") },
  ])("is not one that was only saved $saved", async ({ encode }) => {
    await write({ "changed.yaml": "1\n", "gone.yaml": "1\n", "same.yaml": "1\n" });
    for (const place of [...(await files()), EXPORT_INDEX_FILE]) await put(place, encode(await read(place)));
    expect(await write({ "changed.yaml": "2\n", "same.yaml": "1\n" })).toMatchObject({ removedCount: 1, edits: [] });
    expect(await files()).toEqual(["changed.yaml", "same.yaml"]);
    expect(await read("changed.yaml")).toBe("2\n");
  });

  it("is recognised in a folder of 1.11.0", async () => {
    await put(EXPORT_INDEX_FILE, "# format: 2\n4355a46b19d348dc  a.yaml\n4355a46b19d348dc  b.yaml\n");
    await put("a.yaml", "mine\n");
    await put("b.yaml", "1\n");
    await write({ "a.yaml": "2\n", "b.yaml": "2\n" });
    expect(await contents()).toEqual({ "a.yaml": "2\n", "a.yaml.edited": "mine\n", "b.yaml": "2\n" });
  });

  it.each(["1\n", "2\n", "3\n"])("is told from those that an interrupted export left, before %j", async (next) => {
    const all = (text: string) => ({ "a.yaml": text, "stop/b.yaml": text, "c.yaml": text, "d.yaml": text });
    await write(all("1\n"));
    await put("d.yaml", "mine\n");
    // A folder in the place of the temporary file ends the export after its first file.
    await mkdir(path.join(folder, `stop/.${process.pid}.mockube`));
    await expect(write(all("2\n"))).rejects.toThrow();
    expect([await read("a.yaml"), await read("c.yaml")]).toEqual(["2\n", "1\n"]);
    await rm(path.join(folder, `stop/.${process.pid}.mockube`), { recursive: true });

    expect((await write(all(next))).edits).toEqual([{ file: "d.yaml", object: "changed", copy: "d.yaml.edited" }]);
    for (const place of Object.keys(all(next))) expect(await read(place)).toBe(next);
    expect(await read("d.yaml.edited")).toBe("mine\n");
  });

  it("keeps the copy that an interrupted export made, and gets no second one", async () => {
    await write({ "a.yaml": "1\n" });
    for (const place of ["a.yaml", "a.yaml.edited"]) await put(place, "mine\n");
    expect((await write({ "a.yaml": "2\n" })).edits).toMatchObject([{ copy: "a.yaml.edited" }]);
    expect(await contents()).toEqual({ "a.yaml": "2\n", "a.yaml.edited": "mine\n" });
  });
});
