import { appendFileSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { Disks } from "../../simulation/files/disks.js";
import type { ProcessFiles } from "../../simulation/files/files.js";
import { failEachWrite, failWrite } from "../support/full-disk.js";
import { machine, mounted, TIME, text } from "./files-mounted.js";

const USER = { uid: 1000, gid: 1000, groups: [] };

/** Describes each file below a folder. */
const listing = (files: ProcessFiles, folder = "/data"): string[] =>
  files.names(folder).flatMap((name) => {
    const path = `${folder}/${name}`;
    const { kind, uid, gid, mode } = files.lstat(path);
    const line = `${path} ${uid}:${gid} ${mode.toString(8)} ${kind === "file" ? text(files.read(path)) : kind}`;
    return kind === "directory" ? [line, ...listing(files, path)] : [line];
  });

function volume() {
  const { state, folder, start } = machine();
  const root = start();
  const user = root.fork(USER);
  root.write("/data/roots", "r", { mode: 0o644 });
  user.write("/data/file", "f");
  user.makeFolder("/data/folder");
  user.write("/data/folder/inner", "i");
  return { state, folder, root, user, start };
}

describe("a volume on a full disk", () => {
  it.each<[string, (files: { root: ProcessFiles; user: ProcessFiles }) => void]>([
    ["creates a file", ({ user }) => user.open("/data/new", { write: true, create: true }).close()],
    ["creates a folder", ({ user }) => user.makeFolder("/data/new")],
    ["creates a symbolic link", ({ user }) => user.makeLink("/data/new", "file")],
    ["creates a hard link", ({ root }) => root.hardLink("/data/new", "/data/roots")],
    ["changes an owner", ({ root }) => root.setOwner("/data/file", 999, 999)],
    ["changes a mode", ({ root }) => root.setMode("/data/roots", 0o777)],
    ["renames a folder", ({ user }) => user.rename("/data/folder", "/data/new")],
    ["replaces a file", ({ root }) => root.rename("/data/file", "/data/roots")],
  ])("%s completely or not at all, and succeeds later", async (_, operation) => {
    const reference = volume();
    const before = listing(reference.root);
    operation(reference);
    const after = listing(reference.root);

    await failEachWrite((fill) => {
      const files = volume();
      const disk = fill(files.state);
      try {
        operation(files);
        disk.free();
      } catch (error) {
        disk.free();
        expect(error).toMatchObject({ code: "ENOSPC" });
        expect([listing(files.root), listing(files.start())]).toEqual([before, before]);
        operation(files);
      }
      expect([listing(files.root), listing(files.start())]).toEqual([after, after]);
      expect(readdirSync(dirname(files.folder)).sort()).toEqual([".pvc-1.owners", "pvc-1"]);
    });
  });

  it("removes a file, and does not pass its owner on to the next one", () => {
    const { state, root, start } = volume();
    const disk = failWrite(state, 0, true);
    root.remove("/data/file");
    disk.free();
    root.write("/data/file", "new", { mode: 0o644 });
    expect(listing(start())).toContain("/data/file 0:0 644 new");
  });

  it("counts only the bytes that a failed write has left", () => {
    const { state, start } = machine();
    const files = start(undefined, { size: () => 1000 });
    files.write("/data/file", "");
    const disk = failWrite(state, 0, true);
    expect(() => files.write("/data/file", "x".repeat(800))).toThrow("No space left on device");
    disk.free();
    files.write("/data/file", "x".repeat(1000));
    expect(files.stat("/data/file").size).toBe(1000);
  });

  it("keeps an owner that follows a partial line from a crash or an earlier release", () => {
    const { folder, start } = volume();
    appendFileSync(join(dirname(folder), ".pvc-1.owners"), '["file",12');
    start().setOwner("/data/file", 999, 999);
    expect(start().stat("/data/file").uid).toBe(999);
  });

  it("records owners although the journal cannot be compacted", () => {
    const { state, folder, root, start } = volume();
    const name = `/data/${"n".repeat(200)}`;
    root.write(name, "");
    for (let uid = 1; uid <= 400; uid++) {
      // The first write of a change is its line, and the second one the compaction.
      const disk = failWrite(state, 1, true);
      root.setOwner(name, uid, uid);
      disk.free();
    }
    expect(start().stat(name).uid).toBe(400);
    expect(readdirSync(dirname(folder)).sort()).toEqual([".pvc-1.owners", "pvc-1"]);
  });

  it("refuses content that would use the store's headroom, also in a hole, but lets files be overwritten", () => {
    const { state, folder } = machine();
    let hasRoom = true;
    const disks = new Disks(state, () => TIME, undefined, { hasDiskRoom: () => hasRoom });
    const files = mounted([{ path: "/data", source: { kind: "folder", folder } }], { disks });
    files.write("/data/file", "old");
    const sparse = files.open("/data/sparse", { write: true, create: true });
    sparse.truncate(2 ** 24);

    hasRoom = false;
    expect(() => files.write("/data/file", "more", { append: true })).toThrow("No space left on device");
    expect(() => files.makeFolder("/data/folder")).toThrow("No space left on device");
    expect(() => sparse.write(Buffer.from("x"))).toThrow("No space left on device");
    files.open("/data/file", { write: true }).write(Buffer.from("new"));
    expect(text(files.read("/data/file"))).toBe("new");
    files.remove("/data/file");
    files.close();
  });
});
