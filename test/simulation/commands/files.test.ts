import { describe, expect, it } from "vitest";
import { type FolderEntry, file, folder, link } from "../../../simulation/files/layer.js";
import { memoryVolume } from "../../../simulation/files/memory.js";
import { boot } from "../boot.js";
import { type Step, steps } from "./steps.js";

const data = folder({
  data: folder({
    "b.txt": file("bbb\n"),
    a: file("a\n", { mode: 0o755 }),
    ".hidden": file(""),
    sub: folder({ deep: file("deep\n") }),
    latest: link("b.txt"),
  }),
  etc: folder({ passwd: file("root:x:0:0:root:/:/bin/sh\n"), group: file("root:x:0:\n") }),
});

const CASES: Readonly<Record<string, readonly Step[]>> = {
  "ls lists files and reports missing ones": [
    ["ls /data", "a\nb.txt\nlatest\nsub\n"],
    ["ls -a /data/sub", ".\n..\ndeep\n"],
    ["ls -A /data", ".hidden\na\nb.txt\nlatest\nsub\n"],
    ["ls -F /data", "a*\nb.txt\nlatest@\nsub/\n"],
    ["ls -r /data", "sub\nlatest\nb.txt\na\n"],
    ["ls -S /data", "sub\nlatest\nb.txt\na\n"],
    ["ls -d /data", "/data\n"],
    ["ls /x", "ls: /x: No such file or directory\n", 1],
    ["ls /x /data/a /data/sub", "/data/a\n\n/data/sub:\ndeep\nls: /x: No such file or directory\n", 1],
    ["ls -R /data", "/data:\na\nb.txt\nlatest\nsub\n\n/data/sub:\ndeep\n"],
    ["ls -C /data", "a       b.txt   latest  sub\n"],
    ["ls -m /data", "ls: option -m is not simulated by mockube, or does not exist\n", 1],
  ],
  "ls -l has busybox's columns": [
    [
      "ls -l /data",
      [
        "total 12",
        "-rwxr-xr-x    1 root     root             2 Jan  2 03:04 a",
        "-rw-r--r--    1 root     root             4 Jan  2 03:04 b.txt",
        "lrwxrwxrwx    1 root     root             5 Jan  2 03:04 latest -> b.txt",
        "drwxr-xr-x    1 root     root          4096 Jan  2 03:04 sub",
        "",
      ].join("\n"),
    ],
    ["touch -d 2024-03-09 /data/a", ""],
    ["ls -lh /data/a", "-rwxr-xr-x    1 root     root           2 Mar  9  2024 /data/a\n"],
    ["ls -ln /data/a", "-rwxr-xr-x    1 0        0                2 Mar  9  2024 /data/a\n"],
    ["ls -t /data", "b.txt\nlatest\nsub\na\n"],
  ],
  "mkdir, rmdir, touch and rm create and remove files": [
    ["mkdir /x/y", "mkdir: can't create directory '/x/y': No such file or directory\n", 1],
    ["mkdir -p /x/y/z", ""],
    ["mkdir /x", "mkdir: can't create directory '/x': File exists\n", 1],
    ["mkdir -p /x", ""],
    ["mkdir -m 700 /own", ""],
    ["ls -ld /own", "drwx------    1 root     root          4096 Jan  2 03:04 /own\n"],
    ["touch /x/f /x/y/g", ""],
    ["touch -c /nothing", ""],
    ["touch /no/f", "touch: /no/f: No such file or directory\n", 1],
    ["rmdir /x", "rmdir: '/x': Directory not empty\n", 1],
    ["rm /x", "rm: '/x' is a directory\n", 1],
    ["rm /nothing", "rm: can't remove '/nothing': No such file or directory\n", 1],
    ["rm -f /nothing", ""],
    ["rm -f", ""],
    ["rm -r /x /own", ""],
    ["ls /x", "ls: /x: No such file or directory\n", 1],
  ],
  "cp copies files, folders and links": [
    ["cp /data/a /tmp", ""],
    [
      "cp /data/a /data/b.txt /tmp/new",
      "cp: can't create '/tmp/new/a': No such file or directory\ncp: can't create '/tmp/new/b.txt': No such file or directory\n",
      1,
    ],
    ["cp /data/latest /tmp/copied", ""],
    ["cat /tmp/copied", "bbb\n"],
    ["cp /data /tmp/data", "cp: omitting directory '/data'\n", 1],
    ["cp -r /data /tmp/data", ""],
    ["cp -r /data /tmp/data", ""],
    ["ls -l /tmp/data/latest", "lrwxrwxrwx    1 root     root             5 Jan  2 03:04 /tmp/data/latest -> b.txt\n"],
    ["ls -R /tmp/data/data", "/tmp/data/data:\na\nb.txt\nlatest\nsub\n\n/tmp/data/data/sub:\ndeep\n"],
    ["cp /data/a /data/a", "cp: '/data/a' and '/data/a' are the same file\n", 1],
    ["cp -r /data /data/sub", "cp: recursion detected, omitting directory '/data'\n", 1],
    ["cp /nothing /tmp", "cp: can't stat '/nothing': No such file or directory\n", 1],
  ],
  "mv renames, and moves into folders": [
    ["mv /data/a /data/c", ""],
    ["mv /data/c /data/b.txt /data/sub", ""],
    ["ls /data/sub", "b.txt\nc\ndeep\n"],
    ["mv /nothing /tmp", "mv: can't rename '/nothing': No such file or directory\n", 1],
    ["mv /data /data/sub", "mv: can't rename '/data': Invalid argument\n", 1],
  ],
  "ln creates symbolic and hard links": [
    ["ln -s /data/b.txt /tmp/soft", ""],
    ["cat /tmp/soft", "bbb\n"],
    ["ln -s /data/a /tmp/soft", "ln: /tmp/soft: File exists\n", 1],
    ["ln -sf /data/a /tmp/soft", ""],
    ["cat /tmp/soft", "a\n"],
    ["ln /data/a /tmp/hard", ""],
    ["ls -l /tmp/hard", "-rwxr-xr-x    2 root     root             2 Jan  2 03:04 /tmp/hard\n"],
  ],
};

/** As Debian's: GNU's, with columns as wide as they have to be, and no colours. */
const GNU: readonly Step[] = [
  ["ls /data", "a\nb.txt\nlatest\nsub\n"],
  ["ls -C /data", "a  b.txt  latest  sub\n"],
  ["ls -C -w 18 /data", "a      latest\nb.txt  sub\n"],
  ["ls -x -w 18 /data", "a       b.txt\nlatest  sub\n"],
  [
    "ls -l /data/b.txt /data/a",
    "-rwxr-xr-x 1 root root 2 Jan  2 03:04 /data/a\n-rw-r--r-- 1 root root 4 Jan  2 03:04 /data/b.txt\n",
  ],
  [
    "ls -ld /data /data/a",
    "drwxr-xr-x 1 root root 4096 Jan  2 03:04 /data\n-rwxr-xr-x 1 root root    2 Jan  2 03:04 /data/a\n",
  ],
  ["ls -lh /etc/big", "-rw-r--r-- 1 root root 12K Jan  2 03:04 /etc/big\n"],
  ["ls /x", "ls: cannot access '/x': No such file or directory\n", 2],
];

describe("file commands", () => {
  it.each(Object.entries(CASES))("%s", async (_, list) => {
    await steps(list, { layer: data });
  });
  it("ls uses GNU's format in Debian", async () => {
    const etc = folder({ debian_version: file("13.2\n"), big: file("x".repeat(11_500)) });
    await steps(GNU, {
      layer: folder({ ...data.entries, etc: folder({ ...(data.entries.etc as FolderEntry).entries, ...etc.entries }) }),
    });
  });
  it("mv copies between file systems, and cp -p keeps times", async () => {
    const volume = memoryVolume({ capacityBytes: 1000, now: () => 0 });
    const { files } = await steps(
      [
        ["touch -d @86400 /data/sub/deep", ""],
        ["mv /data/sub /mnt", ""],
        ["cp -p /mnt/sub/deep /tmp", ""],
        ["ls /data", "a\nb.txt\nlatest\n"],
      ],
      { layer: data, mounts: [{ path: "/mnt", volume }] },
    );
    expect(files.stat("/mnt/sub/deep").modified).toBe(86_400_000);
    expect(files.stat("/tmp/deep").modified).toBe(86_400_000);
  });
  it("mv continues between file systems after a failure", async () => {
    const volume = memoryVolume({ capacityBytes: 1000, now: () => 0 });
    await steps(
      [
        ["mkdir /mnt/a", ""],
        ["mv /data/a /data/b.txt /mnt", "mv: can't overwrite directory with non-directory\n", 1],
        ["ls /mnt", "a\nb.txt\n"],
      ],
      { layer: data, mounts: [{ path: "/mnt", volume }] },
    );
  });
  it("rm -i prompts before removing", async () => {
    const { run, files } = boot({ layer: data });
    expect(await run(["rm", "-i", "/data/a"], "n\n")).toEqual({ code: 0, out: "", error: "rm: remove '/data/a'? " });
    await run(["rm", "-i", "/data/a"], "y\n");
    expect(files.kind("/data/a")).toBeUndefined();
  });
});
