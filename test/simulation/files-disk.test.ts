import { execFileSync } from "node:child_process";
import { existsSync, lstatSync, mkdirSync, readFileSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { Disks } from "../../simulation/files/disks.js";
import type { ProcessUser } from "../../simulation/files/node.js";
import { machine, TIME, text } from "./files-mounted.js";

const WEB: ProcessUser = { uid: 1000, gid: 1000, groups: [2000] };

describe("disk-backed volumes", () => {
  it("keep files and links for the next container", () => {
    const { start, folder } = machine();
    expect(existsSync(folder)).toBe(false);
    const first = start();
    first.makeFolder("/data/a");
    first.write("/data/a/x y", "one\n");
    first.write("/data/a/x y", "two\n", { append: true });
    first.rename("/data/a", "/data/b");
    first.makeLink("/data/latest", "b/x y");
    first.join("/data/same", "/data/b/x y");
    const next = start();
    expect(text(next.read("/data/latest"))).toBe("one\ntwo\n");
    expect(next.names("/data")).toEqual(["b", "latest", "same"]);
    expect(next.stat("/data/same")).toMatchObject({ links: 2, inode: next.stat("/data/b/x y").inode, modified: TIME });
    next.remove("/data/latest");
    next.remove("/data/b/x y");
    next.removeFolder("/data/b");
    expect(start().names("/data")).toEqual(["same"]);
    expect(readFileSync(join(folder, "same"), "utf8")).toBe("one\ntwo\n");
  });
  it("share owners and modes between containers", () => {
    const { state, start } = machine();
    const disks = new Disks(state, () => TIME);
    const [first, other] = [start(undefined, {}, disks), start(WEB, {}, disks)];
    first.write("/data/x", "1");
    first.setOwner("/data/x", 1000, 1000);
    other.setMode("/data/x", 0o600);
    expect(first.stat("/data/x")).toMatchObject({ uid: 1000, gid: 1000, mode: 0o600 });
  });
  it("keep owners and modes over restarts and copies of the state folder", () => {
    const { start, folder, state } = machine();
    const web = start(WEB);
    web.makeFolder("/data/own", 0o700);
    web.write("/data/own/key", "x", { mode: 0o400 });
    web.rename("/data/own", "/data/mine");
    const after = start();
    expect(after.stat("/data")).toMatchObject({ uid: 0, mode: 0o777 });
    expect(after.stat("/data/mine")).toMatchObject({ uid: 1000, gid: 1000, mode: 0o700 });
    expect(after.stat("/data/mine/key")).toMatchObject({ uid: 1000, gid: 1000, mode: 0o400 });
    after.remove("/data/mine/key");
    after.write("/data/mine/key", "y");
    after.setMode("/data", 0o755);
    renameSync(state, `${state}-copy`);
    const copy = start(
      undefined,
      { folder: folder.replace(state, `${state}-copy`) },
      new Disks(`${state}-copy`, () => TIME),
    );
    expect(copy.stat("/data/mine/key")).toMatchObject({ uid: 0, gid: 0, mode: 0o644 });
    expect(copy.stat("/data/mine")).toMatchObject({ uid: 1000 });
    expect(copy.stat("/data")).toMatchObject({ mode: 0o755 });
  });
  it("give hard links the same owner and mode", () => {
    const { start } = machine();
    const files = start();
    files.write("/data/a", "1");
    files.join("/data/b", "/data/a");
    files.setOwner("/data/b", 1000, 1000);
    files.setMode("/data/a", 0o640);
    files.rename("/data/a", "/data/c");
    files.join("/data/d", "/data/b");
    // enough changes to compact the metadata file
    for (let time = 0; time < 4000; time++) files.setMode("/data/d", time % 2 === 0 ? 0o666 : 0o600);
    const next = start();
    const all = (): unknown[] => ["b", "c", "d"].map((name) => next.stat(`/data/${name}`));
    expect(all()).toMatchObject(Array(3).fill({ uid: 1000, gid: 1000, mode: 0o600, links: 3 }));
    next.setMode("/data/b", 0o4777);
    next.setOwner("/data/c", 0, 0);
    expect(all()).toMatchObject(Array(3).fill({ uid: 0, gid: 0, mode: 0o777 }));
    next.remove("/data/b");
    next.write("/data/b", "2", { mode: 0o600 });
    next.setOwner("/data/b", 7, 7);
    expect(start().stat("/data/c")).toMatchObject({ uid: 0, mode: 0o777, links: 2 });
  });
  it("forget owners when the folder is recreated", () => {
    const { start, folder } = machine();
    start(WEB).write("/data/x", "1");
    rmSync(folder, { recursive: true });
    start().write("/data/x", "1");
    expect(start().stat("/data/x")).toMatchObject({ uid: 0 });
  });
  it("never set setuid, sticky or shared write bits on the host", () => {
    const { start, folder } = machine();
    const files = start();
    files.write("/data/sh", "#!", { mode: 0o777 });
    files.setMode("/data/sh", 0o6777);
    files.makeFolder("/data/all", 0o777);
    files.setMode("/data/all", 0o1777);
    expect([files.stat("/data/sh").mode, files.stat("/data/all").mode]).toEqual([0o6777, 0o1777]);
    expect([folder, join(folder, "sh"), join(folder, "all")].map((path) => lstatSync(path).mode & 0o7022)).toEqual([
      0, 0, 0,
    ]);
  });
  it("belong to the pod's fsGroup", () => {
    const { start } = machine();
    start().write("/data/old", "x", { mode: 0o600 });
    const files = start(WEB, { group: 2000 });
    expect(files.stat("/data")).toMatchObject({ gid: 2000, mode: 0o2777 });
    expect(files.stat("/data/old")).toMatchObject({ uid: 0, gid: 2000, mode: 0o660 });
    files.makeFolder("/data/new");
    files.write("/data/new/x", "");
    expect([files.stat("/data/new"), files.stat("/data/new/x")]).toMatchObject([
      { gid: 2000, mode: 0o2755 },
      { gid: 2000 },
    ]);
  });
  it("fail with ENOSPC at the volume's size", () => {
    const files = machine().start(undefined, { size: () => 1000 });
    files.write("/data/a", "x".repeat(600));
    expect(() => files.write("/data/b", "x".repeat(401))).toThrow("No space left on device");
    expect(files.mounts().at(-1)).toMatchObject({ path: "/data", size: 1000, used: 1000 });
    files.remove("/data/a");
    files.write("/data/b", "x".repeat(401));
  });
  it("keep an unlinked file readable while it is open", () => {
    const files = machine().start();
    files.write("/data/x", "old");
    const handle = files.open("/data/x", { read: true });
    files.remove("/data/x");
    files.write("/data/x", "new");
    expect(text(handle.read(10))).toBe("old");
    files.close();
    expect(() => handle.read(1)).toThrow("Bad file descriptor");
  });
});

describe("volume confinement", () => {
  it("does not follow a container's symlink to the host", () => {
    const { start, outside, isUntouched } = machine();
    const files = start();
    files.makeLink("/data/there", outside);
    files.makeLink("/data/up", "../../../outside");
    files.makeLink("/data/diary", join(outside, "diary"));
    for (const path of ["/data/there/diary", "/data/up/diary", "/data/diary"]) {
      expect(() => files.read(path), path).toThrow("No such file or directory");
      expect(() => files.setMode(path, 0o777), path).toThrow("No such file or directory");
    }
    expect(() => files.write("/data/there/diary", "mine")).toThrow("No such file or directory");
    files.rename("/data/diary", "/data/moved");
    files.remove("/data/moved");
    files.remove("/data/there");
    isUntouched();
  });
  it("does not follow a symlink placed from the host", () => {
    const { start, outside, folder, isUntouched } = machine();
    start().makeFolder("/data/sub");
    symlinkSync(outside, join(folder, "sub", "there"));
    symlinkSync(join(outside, "diary"), join(folder, "diary"));
    const files = start();
    expect(files.lstat("/data/diary").kind).toBe("link");
    expect(() => files.read("/data/sub/there/diary")).toThrow("No such file or directory");
    expect(() => files.write("/data/diary", "mine")).toThrow("No such file or directory");
    expect(() => files.open("/data/diary", { write: true, create: true, exclusive: true })).toThrow("File exists");
    files.setTime("/data", 0);
    isUntouched();
  });
  it("rejects a volume whose path contains a symlink", () => {
    const { start, outside, state, folder, isUntouched } = machine();
    mkdirSync(join(state, "volumes"));
    symlinkSync(outside, folder);
    expect(() => start()).toThrow("Not a directory");
    rmSync(folder);
    mkdirSync(folder);
    symlinkSync(outside, join(folder, "deep"));
    for (const path of ["deep", "deep/er"])
      expect(() => start(undefined, { folder: join(folder, path) }), path).toThrow("No such file or directory");
    expect(existsSync(join(outside, "er"))).toBe(false);
    isUntouched();
  });
  it.each(["", ".", "..", "volumes", "../outside", "volumes/../../outside/x", "volumes/pvc-1/../../../outside"])(
    "rejects a volume at the state path '%s'",
    (path) => {
      const { start, state, isUntouched } = machine();
      expect(() => start(undefined, { folder: `${state}/${path}` })).toThrow("Permission denied");
      isUntouched();
    },
  );
  it.each(["..", "../..", "../../..", "../../../outside", "x/../../../../outside"])(
    "does not escape through %s",
    (path) => {
      const { start } = machine();
      const files = start();
      files.makeFolder("/data/x");
      files.enter("/data");
      expect(files.kind(`${path}/diary`)).toBeUndefined();
      expect(files.kind(`/data/${path}/../../../outside/diary`)).toBeUndefined();
    },
  );
  it("treats names with special meaning on other systems literally", () => {
    const { start, folder } = machine();
    const files = start();
    expect(() => files.write("/data/x\0y", "")).toThrow("Invalid argument");
    expect(() => files.makeLink("/data/x", "a\0b")).toThrow("Invalid argument");
    for (const name of [
      "..\\..\\outside",
      "C:",
      "__proto__",
      "constructor",
      "~",
      "$HOME",
      "...",
      " ",
      "a\nb",
      "%2e%2e",
      "-rf",
    ])
      files.write(`/data/${name}`, name);
    expect(files.names("/data").map((name) => text(files.read(`/data/${name}`)) === name)).toEqual(
      Array(11).fill(true),
    );
    expect(files.names("/")).toEqual(["data"]);
    expect(existsSync(join(folder, "__proto__"))).toBe(true);
  });
  it("hides special files of the host", () => {
    const { start, folder } = machine();
    start();
    // not a socket, whose path is limited to about 100 bytes
    execFileSync("mkfifo", [join(folder, "pipe")]);
    const files = start();
    expect([files.names("/data"), files.kind("/data/pipe")]).toEqual([[], undefined]);
    expect(() => files.write("/data/pipe", "x")).toThrow("File exists");
  });
  it("rejects hard links to host files", () => {
    const { start, outside, isUntouched } = machine();
    const files = start();
    files.makeLink("/data/link", join(outside, "diary"));
    expect(() => files.join("/data/hard", join(outside, "diary"))).toThrow("No such file or directory");
    expect(() => files.join("/data/hard", "/data/link")).toThrow("Operation not permitted");
    isUntouched();
  });
});
