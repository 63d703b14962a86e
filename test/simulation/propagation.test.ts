import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { FolderSource, InitialFile, Mount } from "../../containers/contract/index.js";
import { cluster, execute } from "./containers.js";

let state: string;
beforeEach(() => {
  state = mkdtempSync(path.join(tmpdir(), "mockube-mounts-"));
});
afterEach(() => rmSync(state, { recursive: true, force: true }));

/** Containers of one node, which all have the same folder of its disk at /data. */
function node() {
  const { start } = cluster(state);
  const first = (): readonly InitialFile[] => [
    ...["bin", "srv", "proc", "proc/1", "proc/221"].map((folder) => ({ path: folder, mode: 0o755 })),
    { path: "proc/1/comm", mode: 0o444, content: "systemd\n" },
    { path: "proc/221/comm", mode: 0o444, content: "kubelet\n" },
  ];
  const disk = (folder: string): FolderSource => ({
    kind: "folder",
    folder: path.join(state, "nodes/one", folder),
    first,
  });
  const run = (more: Partial<Mount> = {}, config: object = { isPrivileged: true }) => {
    const { container } = start({
      command: ["sleep", "9"],
      mounts: [{ path: "/data", source: disk("srv/data"), ...more }],
      ...config,
    });
    return async (command: string) => {
      const { out, error, code } = await execute(container, ["sh", "-c", command]);
      return [out + error, code];
    };
  };
  /** It has the node's whole disk, and programs for the node. */
  const admin = () => {
    const programs: Mount = {
      path: "/rootfs/bin",
      source: { kind: "image", image: "docker.io/library/busybox:latest" },
      subPath: "bin",
      readOnly: true,
    };
    return run({}, { isPrivileged: true, mounts: [{ path: "/rootfs", source: disk(""), readOnly: true }, programs] });
  };
  return { run, admin };
}

const MISSING = "cat: can't open '/data/a/file': No such file or directory\n";

describe("mounts inside containers", () => {
  it("propagate according to mountPropagation", async () => {
    const { run } = node();
    const [master, slave, alone] = [
      run({ propagation: "Bidirectional" }),
      run({ propagation: "HostToContainer" }),
      run(),
    ];
    expect(
      await master(
        "mkdir /data/a && mount -t tmpfs mine /data/a && echo one > /data/a/file && mv /data/a/file /data/a/x && mv /data/a/x /data/a/file",
      ),
    ).toEqual(["", 0]);
    for (const shell of [master, slave]) expect(await shell("cat /data/a/file")).toEqual(["one\n", 0]);
    expect(await alone("cat /data/a/file")).toEqual([MISSING, 1]);
    // a new container sees existing mounts
    expect(await run()("cat /data/a/file")).toEqual(["one\n", 0]);

    await slave("mkdir /data/b && mount -t tmpfs -o size=1m mine /data/b && echo two > /data/b/file");
    expect(await slave("cat /data/b/file; mount -t tmpfs | grep /data")).toEqual([
      "two\nmine on /data/b type tmpfs (rw,relatime)\nmine on /data/a type tmpfs (rw,relatime)\n",
      0,
    ]);
    expect((await master("cat /data/b/file"))[1]).toBe(1);
    expect(await slave("umount /data/a")).toEqual(["umount: can't unmount /data/a: Invalid argument\n", 1]);
    expect(await master("rmdir /data/a")).toEqual(["rmdir: '/data/a': Resource busy\n", 1]);
    expect(await master("umount /data/a; rmdir /data/a")).toEqual(["", 0]);
    expect(await slave("cat /data/a/file")).toEqual([MISSING, 1]);
  });
  it("are shared with the node through nsenter", async () => {
    const { run, admin } = node();
    const [master, alone] = [run({ propagation: "Bidirectional" }), run()];
    await master("mkdir /data/a && mount -t tmpfs mine /data/a && echo one > /data/a/file");
    const host = admin();
    const enter = (command: string) => host(`nsenter --mount=/rootfs/proc/1/ns/mnt -- ${command}`);
    expect(await host("mkdir /rootfs/srv/new")).toEqual([
      "mkdir: can't create directory '/rootfs/srv/new': Read-only file system\n",
      1,
    ]);
    expect(await enter("cat /srv/data/a/file")).toEqual(["one\n", 0]);
    expect(
      await enter("sh -c 'mkdir /srv/data/b; mount -t tmpfs node /srv/data/b; echo two > /srv/data/b/file'"),
    ).toEqual(["", 0]);
    expect(await master("cat /data/b/file")).toEqual(["two\n", 0]);
    expect(await enter("pidof kubelet")).toEqual(["221\n", 0]);
    expect(await enter("nsenter -t 221 -m cat /srv/data/b/file")).toEqual(["two\n", 0]);
    expect(await host("nsenter --mount=/nowhere/proc/1/ns/mnt -- true")).toEqual([
      "nsenter: can't open '/nowhere/proc/1/ns/mnt': No such file or directory\n",
      1,
    ]);
    expect(await host("nsenter -t 1 -m -- echo here")).toEqual(["here\n", 0]);
    expect((await alone("cat /data/a/file"))[1]).toBe(1);
    await master("umount /data/a");
    expect(await enter("sh -c 'umount /srv/data/b; rm -r /srv/data/a /srv/data/b; ls /srv/data'")).toEqual(["", 0]);
  });
  it("require a privileged container", async () => {
    const plain = node().run({}, {});
    expect(await plain("mkdir /data/a; mount -t tmpfs mine /data/a")).toEqual([
      "mount: permission denied (are you root?)\n",
      1,
    ]);
    expect(await plain("umount /data")).toEqual(["umount: can't unmount /data: Operation not permitted\n", 1]);
    expect(await plain("nsenter -t 1 -m true")).toEqual([
      "nsenter: can't open '/proc/1/ns/mnt': Permission denied\n",
      1,
    ]);
  });
  it.each(["-r --bind /a /b", "-o bind,ro /a /b", "-t tmpfs -o size=1m,mode=700 mine /b", "-o remount,ro /a"])(
    "refuse the options of mount %s",
    async (args) => {
      const result = await node().run()(`mkdir /a /b; mount ${args}`);
      expect(result).toEqual([expect.stringMatching(/^mount: the option .* is not simulated by mockube\n$/), 1]);
    },
  );
  it("do not make a read-only volume writable", async () => {
    const result = await node().run({ readOnly: true })("mkdir /b; mount --bind /data /b && touch /b/file");
    expect(result).toEqual(["mount: binding a read-only folder is not simulated by mockube\n", 1]);
  });
  it("support bind mounts, and fail for a missing target or file system", async () => {
    const own = node().run();
    expect(await own("mkdir /a /b; echo x > /a/file; mount --bind /a /b; cat /b/file")).toEqual(["x\n", 0]);
    expect(await own("mount -t tmpfs mine /nowhere")).toEqual([
      "mount: mounting mine on /nowhere failed: No such file or directory\n",
      255,
    ]);
    expect(await own("mount -t ext4 /dev/sdb /b")).toEqual([
      "mount: mounting /dev/sdb on /b failed: No such device (this file system is not simulated by mockube)\n",
      255,
    ]);
  });
});
