import { describe, expect, it } from "vitest";
import type { Mount, VolumeFile, VolumeSource } from "../../containers/contract/index.js";
import { Disks } from "../../simulation/files/disks.js";
import { file, folder, link } from "../../simulation/files/layer.js";
import { at, mounted, scratch, text } from "./files-mounted.js";

const key = (path: string, content: string, mode = 0o644): VolumeFile => ({ path, content, mode });
const files = (...all: readonly VolumeFile[]): VolumeSource => ({ kind: "files", files: () => all });
const now = at("2026-01-02T03:04:05Z");

describe("projected volumes", () => {
  it("are read-only symlinks into a timestamped directory", () => {
    const source = files(key("a.conf", "one"), key("more/b", "two", 0o400), key("more/deep/c", "three"));
    const view = mounted([{ path: "/etc/config", source }], { now });
    const [folderName, ...names] = view.names("/etc/config");
    expect(folderName).toMatch(/^\.\.2026_01_02_03_04_05\.\d+$/);
    expect(names).toEqual(["..data", "a.conf", "more"]);
    expect(["..data", "a.conf", "more"].map((name) => view.readLink(`/etc/config/${name}`))).toEqual([
      folderName,
      "..data/a.conf",
      "..data/more",
    ]);
    expect(text(view.read("/etc/config/more/deep/c"))).toBe("three");
    expect(view.stat("/etc/config/more/b")).toMatchObject({ mode: 0o400, uid: 0, gid: 0 });
    expect(() => view.write("/etc/config/a.conf", "mine")).toThrow("Read-only file system");
    expect(() => view.write("/etc/config/new", "mine")).toThrow("Read-only file system");
  });
  it("update with their source, except for subPath mounts and open files", () => {
    let list = [key("a", "1"), key("b", "1")];
    const source: VolumeSource = { kind: "files", files: () => list };
    const view = mounted([
      { path: "/all", source },
      { path: "/one", source, subPath: "a" },
    ]);
    const open = view.open("/all/a", { read: true });
    const before = view.readLink("/all/..data");
    list = [key("a", "1"), key("b", "1", 0o600)];
    expect(view.readLink("/all/..data")).toBe(before);
    list = [key("a", "2"), key("c", "2")];
    expect(view.readLink("/all/..data")).not.toBe(before);
    expect(view.names("/all")).toHaveLength(4);
    expect(view.kind("/all/b")).toBeUndefined();
    expect([text(view.read("/all/a")), text(view.read("/one")), text(open.read(9))]).toEqual(["2", "1", "1"]);
  });
  it("belong to the pod's fsGroup, and tokens to their user", () => {
    const source: VolumeSource = {
      kind: "files",
      group: 2000,
      files: () => [key("a", "", 0o400), { ...key("token", "", 0o600), uid: 1000 }],
    };
    const view = mounted([{ path: "/x", source }], { user: { uid: 7, gid: 7, groups: [2000] } });
    expect([view.stat("/x"), view.stat("/x/a"), view.stat("/x/token")]).toMatchObject([
      { gid: 2000, mode: 0o2777 },
      { gid: 2000, mode: 0o440 },
      { uid: 1000, gid: 2000, mode: 0o640 },
    ]);
    expect(text(view.read("/x/a"))).toBe("");
  });
  it("accept keys such as __proto__ and .hidden", () => {
    const view = mounted([
      { path: "/x", source: files(key("__proto__", "1"), key("constructor", "2"), key(".hidden", "3")) },
    ]);
    expect(["__proto__", "constructor", ".hidden"].map((name) => text(view.read(`/x/${name}`)))).toEqual([
      "1",
      "2",
      "3",
    ]);
  });
});

describe("mounts", () => {
  const hosts: VolumeSource = { kind: "file", content: () => "127.0.0.1 localhost\n" };
  it("create their mount points, outer ones first", () => {
    const disks = new Disks(scratch(), now);
    const source: VolumeSource = { kind: "folder", folder: `${disks.root}/pods/1/volumes/cache` };
    const mounts: Mount[] = [
      { path: "/var/run/cache/conf/", source: files(key("a", "1")) },
      { path: "/etc/hosts", source: hosts },
      { path: "//var/run/./cache", source },
    ];
    const layer = folder({ run: folder({}), var: folder({ run: link("/run") }) });
    const view = mounted(mounts, { disks, layer });
    expect(view.mounts().map(({ path }) => path)).toEqual(["/", "/etc/hosts", "/run/cache", "/run/cache/conf"]);
    expect(text(view.read("/var/run/cache/conf/a"))).toBe("1");
    view.write("/etc/hosts", "::1 localhost\n", { append: true });
    expect(text(view.read("/etc/hosts"))).toBe("127.0.0.1 localhost\n::1 localhost\n");
    expect(() => view.remove("/etc/hosts")).toThrow("Resource busy");
    expect(() => view.rename("/run", "/gone")).toThrow("Resource busy");
    // the mount point stays in the volume, as with runc
    expect(mounted([{ path: "/x", source }], { disks }).names("/x")).toEqual(["conf"]);
  });
  it("appear as ext4 or tmpfs", () => {
    const view = mounted([
      { path: "/etc/hosts", source: hosts },
      { path: "/config", source: files(key("a", "1")) },
      { path: "/secret", source: { kind: "files", files: () => [], isInMemory: true } },
    ]);
    const all = Object.fromEntries(view.mounts().map(({ path, device, type }) => [path, `${device} ${type}`]));
    expect(all).toMatchObject({
      "/etc/hosts": "/dev/sda1 ext4",
      "/config": "/dev/sda1 ext4",
      "/secret": "tmpfs tmpfs",
    });
    expect(["/config", "/secret"].map((path) => view.stat(path).mode)).toEqual([0o777, 0o1777]);
  });
  it.each<[string, readonly Mount[], string]>([
    [
      "a new mount point in a read-only volume",
      [
        { path: "/c", source: { kind: "image", image: "i" } },
        { path: "/c/d", source: files() },
      ],
      "Read-only file system",
    ],
    ["a directory over a file", [{ path: "/etc/motd", source: files() }], "Not a directory"],
    ["a file over a directory", [{ path: "/etc", source: hosts }], "Not a directory"],
    ["a mount over the root", [{ path: "/../", source: files() }], "Invalid argument"],
  ])("refuse %s", (_, mounts, error) => {
    expect(() => mounted(mounts, { layer: folder({ etc: folder({ motd: file("") }) }) })).toThrow(error);
  });
  it("survive updates of the projected volume that they are nested in", () => {
    let list = [key("a", "1")];
    const view = mounted([
      { path: "/c", source: { kind: "files", files: () => list } },
      { path: "/c/d", source: files(key("b", "2")) },
      { path: "/c/e/f/", source: files(key("b", "3")) },
    ]);
    const all = (): unknown[] => [
      view.names("/c").slice(2),
      ...["/c/a", "/c/d/b", "/c/e/f/b"].map((path) => text(view.read(path))),
    ];
    expect(all()).toEqual([["a", "d", "e"], "1", "2", "3"]);
    list = [key("a", "4")];
    expect(all()).toEqual([["a", "d", "e"], "4", "2", "3"]);
  });
  it("reject renames across mounts, even of the same volume", () => {
    const disks = new Disks(scratch(), now);
    const source: VolumeSource = { kind: "folder", folder: `${disks.root}/pods/1/volumes/a` };
    const view = mounted(
      [
        { path: "/a", source },
        { path: "/b", source },
        { path: "/c", source, readOnly: true },
      ],
      { disks },
    );
    view.write("/a/x", "1");
    expect(() => view.rename("/a/x", "/b/y")).toThrow("Cross-device link");
    expect([text(view.read("/b/x")), view.stat("/b/x").inode]).toEqual(["1", view.stat("/a/x").inode]);
    expect(() => view.write("/c/x", "2")).toThrow("Read-only file system");
    expect(view.may("/c/x", "write")).toBe(false);
  });
});

describe("subPath", () => {
  const setUp = () => {
    const disks = new Disks(scratch(), now);
    const source: VolumeSource = { kind: "folder", folder: `${disks.root}/volumes/pvc-1`, group: 5 };
    return {
      whole: mounted([{ path: "/v", source }], { disks }),
      part: (subPath: string) => mounted([{ path: "/p", source, subPath }], { disks }),
    };
  };
  it("is created with the volume's group and mode", () => {
    const { whole, part } = setUp();
    part("a/b").write("/p/x", "1");
    expect(text(whole.read("/v/a/b/x"))).toBe("1");
    expect(whole.stat("/v/a/b")).toMatchObject({ gid: 5, mode: 0o2777 });
  });
  it("can be a file or go through a symlink inside the volume", () => {
    const { whole, part } = setUp();
    whole.makeFolder("/v/v1");
    whole.write("/v/v1/x", "1");
    whole.makeLink("/v/now", "v1");
    expect(text(part("now").read("/p/x"))).toBe("1");
    expect(text(part("now/x").read("/p"))).toBe("1");
  });
  it("supports 200 levels and rejects much deeper paths", () => {
    const { part, whole } = setUp();
    const path = (depth: number): string => Array(depth).fill("y").join("/");
    part(path(200)).write("/p/x", "1");
    expect(text(whole.read(`/v/${path(200)}/x`))).toBe("1");
    for (const depth of [300, 3000]) expect(() => part(path(depth))).toThrow("File name too long");
  });
  it.each(["/v/v1", "/", "..", "../../nodes", "v1/../../x"])(
    "cannot escape its volume through a symlink to %s",
    (target) => {
      const { whole, part } = setUp();
      whole.makeFolder("/v/v1");
      whole.makeLink("/v/link", target);
      expect(() => part("link")).toThrow(/Permission denied|No such file or directory/);
      expect(() => part("link/more")).toThrow(/Permission denied|No such file or directory/);
    },
  );
});
