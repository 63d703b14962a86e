import { describe, expect, it } from "vitest";
import type { ProcessFiles } from "../../simulation/files/files.js";
import { applyFsGroup } from "../../simulation/files/group.js";
import { file, folder, link, mergeFolders } from "../../simulation/files/layer.js";
import { memoryVolume } from "../../simulation/files/memory.js";
import { open } from "../../simulation/kernel/open.js";
import { boot } from "./boot.js";

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

describe("container file system", () => {
  it("writes into its own copy of the image's files", () => {
    const layer = folder({ etc: folder({ motd: file("hello\n") }) });
    const [first, other] = [boot({ layer }).files, boot({ layer }).files];
    first.write("/etc/motd", "you\n", { append: true });
    expect([text(first.read("/etc/motd")), text(other.read("/etc/motd"))]).toEqual(["hello\nyou\n", "hello\n"]);
  });
  it("resolves symlinks within the root and detects loops", () => {
    const { files } = boot({
      layer: folder({ up: link("../../../../tmp"), loop: link("loop"), data: folder({ here: link(".") }) }),
    });
    files.write("/up/x", "1");
    expect(files.real("/up/x")).toBe("/tmp/x");
    expect(files.real("/data/here/../../..")).toBe("/");
    expect(() => files.read("/loop")).toThrow("Too many levels of symbolic links");
  });
  it("rejects writes to a read-only mount", () => {
    const volume = memoryVolume({ layer: folder({ key: file("secret") }), capacityBytes: 100, now: () => 0 });
    const { files } = boot({
      mounts: [{ path: "/etc/keys", volume, readOnly: true }],
      layer: folder({ etc: folder({ keys: folder({}) }) }),
    });
    expect(text(files.read("/etc/keys/key"))).toBe("secret");
    expect(() => files.write("/etc/keys/key", "x")).toThrow("Read-only file system");
    expect(() => files.remove("/etc/keys/key")).toThrow("Read-only file system");
    expect(() => files.removeFolder("/etc/keys")).toThrow("Resource busy");
  });
  it("enforces permissions", () => {
    const layer = folder({
      private: folder({ own: file("x") }, { mode: 0o700 }),
      note: file("x", { mode: 0o640, gid: 5 }),
    });
    const { files } = boot({ layer, user: { uid: 1000, gid: 1000, groups: [5] } });
    expect(() => files.read("/private/own")).toThrow("Permission denied");
    expect(text(files.read("/note"))).toBe("x");
    expect(() => files.write("/note", "y")).toThrow("Permission denied");
  });
  it("fails with ENOSPC when full and frees space on delete", () => {
    const volume = memoryVolume({ capacityBytes: 10, now: () => 0 });
    const { files } = boot({ mounts: [{ path: "/tmp", volume }] });
    files.write("/tmp/a", "123456");
    expect(() => files.write("/tmp/b", "12345")).toThrow("No space left on device");
    files.remove("/tmp/a");
    files.write("/tmp/b", "12345");
    expect(text(files.read("/tmp/b"))).toBe("12345");
  });
  it("frees a deleted file's space only after it is closed", () => {
    const { files } = boot({ mounts: [{ path: "/tmp", volume: memoryVolume({ capacityBytes: 10, now: () => 0 }) }] });
    files.write("/tmp/a", "123456");
    const handle = files.open("/tmp/a", { read: true });
    files.remove("/tmp/a");
    expect(() => files.write("/tmp/b", "12345")).toThrow("No space left on device");
    expect(text(handle.read(9))).toBe("123456");
    files.close();
    files.write("/tmp/b", "12345");
  });
  it("keeps inherited descriptors open after the parent exits", async () => {
    const box = boot({
      programs: {
        parent: async (process) => {
          const out = open(process, "/tmp/log", { write: true, create: true });
          process.run({ args: ["child"], descriptors: new Map([...process.descriptors, [1, out]]) });
          return 0;
        },
        child: async (process) => {
          await process.sleep(1000);
          await process.stdout.write("late\n");
          return 0;
        },
        first: async (process) => {
          await process.run({ args: ["parent"] }).exited;
          await process.sleep(5000);
          return 0;
        },
      },
    });
    const done = box.run(["first"]);
    await box.kernel.whenIdle();
    box.clock.advance(1000);
    await box.kernel.whenIdle();
    box.clock.advance(4000);
    expect((await done).code).toBe(0);
    expect(text(box.files.read("/tmp/log"))).toBe("late\n");
  });
  it("accepts names such as __proto__ and constructor", () => {
    const layer = folder({ ["__proto__"]: folder({ a: file("1") }), constructor: file("2") });
    const { files } = boot({ layer: mergeFolders(layer, folder({ ["__proto__"]: folder({ b: file("3") }) })) });
    expect([files.names("/__proto__"), files.kind("/toString"), text(files.read("/constructor"))]).toEqual([
      ["a", "b"],
      undefined,
      "2",
    ]);
  });
});

describe("Linux file semantics", () => {
  const layer = folder({
    d: folder({ f: file("f"), sub: folder({ x: file("x") }) }),
    e: folder({}),
    f: file("f"),
    g: file("g"),
    l: link("d"),
    dangling: link("e/new"),
    shared: folder({ own: file("", { uid: 7 }), theirs: file("") }, { mode: 0o1777 }),
    group: folder({}, { mode: 0o2777, gid: 9 }),
  });
  const start = (uid = 0) => boot({ layer, user: { uid, gid: uid, groups: [] } }).files;

  it.each<[string, (files: ProcessFiles) => unknown, string]>([
    ["mkdir d/", (files) => files.makeFolder("/d/"), "File exists"],
    ["mkdir .", (files) => files.makeFolder("."), "File exists"],
    ["mkdir dangling", (files) => files.makeFolder("/dangling"), "File exists"],
    ["mkdir f/x", (files) => files.makeFolder("/f/x"), "Not a directory"],
    ["mkdir none/x", (files) => files.makeFolder("/none/x"), "No such file or directory"],
    ["touch new/", (files) => files.write("/new/", ""), "Is a directory"],
    ["cat f/", (files) => files.read("/f/"), "Not a directory"],
    ["cat d", (files) => files.read("/d"), "Is a directory"],
    ["cat ''", (files) => files.read(""), "No such file or directory"],
    ["a name of 256 bytes", (files) => files.write(`/${"ä".repeat(128)}`, ""), "File name too long"],
    ["a path of 4096 bytes", (files) => files.read("/d/.".repeat(1024)), "File name too long"],
    ["rm d", (files) => files.remove("/d"), "Is a directory"],
    ["rm f/", (files) => files.remove("/f/"), "Not a directory"],
    ["rmdir l", (files) => files.removeFolder("/l"), "Not a directory"],
    ["rmdir l/", (files) => files.removeFolder("/l/"), "Not a directory"],
    ["rmdir d", (files) => files.removeFolder("/d"), "Directory not empty"],
    ["rmdir e/.", (files) => files.removeFolder("/e/."), "Invalid argument"],
    ["rmdir /", (files) => files.removeFolder("/"), "Invalid argument"],
    ["mv d d/sub/d", (files) => files.rename("/d", "/d/sub/d"), "Invalid argument"],
    ["mv f e", (files) => files.rename("/f", "/e"), "Is a directory"],
    ["mv e f", (files) => files.rename("/e", "/f"), "Not a directory"],
    ["mv e d", (files) => files.rename("/e", "/d"), "Directory not empty"],
    ["mv f new/", (files) => files.rename("/f", "/new/"), "Not a directory"],
    ["ln d x", (files) => files.join("/x", "/d"), "Operation not permitted"],
    ["ln f g", (files) => files.join("/g", "/f"), "File exists"],
    ["ln -s '' x", (files) => files.makeLink("/x", ""), "No such file or directory"],
    ["readlink f", (files) => files.readLink("/f"), "Invalid argument"],
  ])("fails with Linux's error for %s", (_, run, error) => {
    expect(() => run(start())).toThrow(error);
  });
  it("replaces the target of a rename", () => {
    const files = start();
    files.rename("/f", "/g");
    files.rename("/d/sub/", "/e/");
    files.rename("/e", "/e");
    files.rename("/l", "/k");
    expect([text(files.read("/g")), text(files.read("/e/x")), files.readLink("/k"), files.kind("/f")]).toEqual([
      "f",
      "x",
      "d",
      undefined,
    ]);
    files.join("/h", "/g");
    files.rename("/h", "/g");
    expect([files.stat("/h").links, files.stat("/h").inode]).toEqual([2, files.stat("/g").inode]);
  });
  it("creates the target of a dangling symlink, except with O_EXCL", () => {
    const files = start();
    expect(() => files.open("/dangling", { write: true, create: true, exclusive: true })).toThrow("File exists");
    files.write("/dangling", "1");
    expect(text(files.read("/e/new"))).toBe("1");
  });
  it("lets users remove only their own files from a sticky directory", () => {
    const files = start(7);
    expect(() => files.remove("/shared/theirs")).toThrow("Operation not permitted");
    expect(() => files.rename("/shared/own", "/shared/theirs")).toThrow("Operation not permitted");
    files.remove("/shared/own");
  });
  it("inherits the group of a setgid directory", () => {
    const files = start(7);
    files.makeFolder("/group/d");
    files.write("/group/d/x", "");
    expect([files.stat("/group/d"), files.stat("/group/d/x")]).toMatchObject([
      { uid: 7, gid: 9, mode: 0o2755 },
      { gid: 9 },
    ]);
    expect(() => files.setOwner("/group/d/x", 7, 0)).toThrow("Operation not permitted");
    expect(() => files.setOwner("/group/d/x", 0, 9)).toThrow("Operation not permitted");
    files.setMode("/group/d/x", 0o2755);
    expect(files.stat("/group/d/x").mode).toBe(0o755);
  });
  it("keeps a working directory usable if its parent is inaccessible", () => {
    const files = boot({ layer: folder({ srv: folder({ here: folder({ x: file("x") }) }, { mode: 0o700 }) }) }).files;
    files.enter("/srv/here");
    const child = files.fork({ uid: 7, gid: 7, groups: [] });
    expect(text(child.read("x"))).toBe("x");
    expect(() => child.read("/srv/here/x")).toThrow("Permission denied");
  });
  it("limits a process to 1024 open files and closes them on exit", () => {
    const files = start();
    const handles = Array.from({ length: 1024 }, () => files.open("/f", { read: true }));
    expect(() => files.open("/f", { read: true })).toThrow("No file descriptors available");
    files.close();
    expect(() => handles[0].read(1)).toThrow("Bad file descriptor");
    files.open("/f", { read: true });
  });
});

describe("fsGroup", () => {
  it("skips an entry that is listed but cannot be looked up, such as a socket on the host", () => {
    const { root } = memoryVolume({ layer: folder({ data: file("") }), capacityBytes: 1024, now: () => 0 });
    if (root.kind !== "directory") throw new Error("the root is not a folder");
    root.names = () => ["socket", "data"];
    applyFsGroup(root, 2000, "Always");
    expect([root.stat().gid, root.child("data")?.stat().gid]).toEqual([2000, 2000]);
  });
});
