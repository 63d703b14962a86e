import { describe, expect, it } from "vitest";
import { file, folder, link } from "../../../simulation/files/layer.js";
import { memoryVolume } from "../../../simulation/files/memory.js";
import { boot, ROOT } from "../boot.js";
import { type Step, steps } from "./steps.js";

const layer = folder({
  data: folder({
    a: file("hello\n"),
    "b.TXT": file(""),
    sub: folder({ c: file("c\n", { mode: 0o600 }), l: link("../a") }),
  }),
  etc: folder({
    passwd: file("root:x:0:0:root:/:/bin/sh\nanna:x:1000:1000::/:/bin/sh\n"),
    group: file("root:x:0:\nanna:x:1000:\n"),
  }),
});

const CASES: Readonly<Record<string, readonly Step[]>> = {
  "find filters, prunes, executes and deletes": [
    ["find /data", "/data\n/data/a\n/data/b.TXT\n/data/sub\n/data/sub/c\n/data/sub/l\n"],
    ["find /data -type f -name *.txt", ""],
    ["find /data -type f -iname *.txt", "/data/b.TXT\n"],
    ["find /data -maxdepth 1 -type d", "/data\n/data/sub\n"],
    ["find /data ( -name c -o -name a ) -print0", "/data/a\0/data/sub/c\0"],
    ["find /data -name sub -prune -o -type f -print", "/data/a\n/data/b.TXT\n"],
    ["find /data ! -type d -size +0", "/data/a\n/data/sub/c\n/data/sub/l\n"],
    ["find /data -perm 600", "/data/sub/c\n"],
    ["find /data -empty", "/data/b.TXT\n"],
    ["find /data -type f -exec cat {} ;", "hello\nc\n"],
    ["find /data -type f -exec ls {} +", "/data/a\n/data/b.TXT\n/data/sub/c\n"],
    ["find /data -mmin -5 -type l", "/data/sub/l\n"],
    ["find /data/sub -delete", ""],
    ["find /data/sub", "find: /data/sub: No such file or directory\n", 1],
    ["find /data -type f xname a", "find: unrecognized: xname\n", 1],
    ["find /data -what", "find: -what is not simulated by mockube, or does not exist\n", 1],
  ],
  "basename, dirname, readlink, realpath and which resolve paths": [
    ["basename /a/b.txt .txt", "b\n"],
    ["basename /a/b/", "b\n"],
    ["dirname /a/b /a a", "/a\n/\n.\n"],
    ["readlink /data/sub/l", "../a\n"],
    ["readlink /data/a", "", 1],
    ["readlink -f /data/sub/l", "/data/a\n"],
    ["realpath /data/sub/../new", "/data/new\n"],
    ["realpath /no/new", "realpath: /no/new: No such file or directory\n", 1],
    ["which ls nothing", "/bin/ls\n", 1],
  ],
  "chmod, chown, chgrp and install set modes and owners": [
    ["chmod 640 /data/a", ""],
    ["stat -c %a,%A,%U,%s,%F /data/a", "640,-rw-r-----,root,6,regular file\n"],
    ["chmod u+x,g-r,o=r /data/a", ""],
    ["stat -c %a /data/a", "704\n"],
    ["chmod -R a+rX /data", ""],
    ["stat -c %a /data/sub /data/sub/c", "755\n644\n"],
    ["chmod +z /data/a", "chmod: invalid mode '+z'\n", 1],
    ["chmod 600 /no", "chmod: /no: No such file or directory\n", 1],
    ["chown -R anna:anna /data/sub", ""],
    ["stat -c %U:%G /data/sub/c", "anna:anna\n"],
    ["chown bob /data/a", "chown: unknown user bob\n", 1],
    ["chgrp 5 /data/a", ""],
    ["stat -c %u:%g /data/a", "0:5\n"],
    ["install -D -m 711 /data/a /new/bin/a", ""],
    ["stat -c %a /new/bin/a", "711\n"],
  ],
  "md5sum, sha256sum, base64 and gzip process files": [
    ["md5sum /data/a", "b1946ac92492d2347c6235b4d2611184  /data/a\n"],
    ["sha256sum /data/a", "5891b5b522d5df086d0ff0b110fbd9d21bb4fc7163af34d08286a2e846f6be03  /data/a\n"],
    ["base64 /data/a", "aGVsbG8K\n"],
    ["gzip -k /data/a", ""],
    ["zcat /data/a.gz", "hello\n"],
    ["gzip /data/a", "gzip: can't open '/data/a.gz': File exists\n", 1],
    ["gunzip /data/a", "gunzip: /data/a: unknown suffix - ignored\n", 1],
    ["gunzip -f /data/a.gz", ""],
    ["ls /data", "a\nb.TXT\nsub\n"],
    ["zcat /data/a", "zcat: invalid magic\n", 1],
  ],
  "gunzip overwrites a .tar file only with -f": [
    ["gzip /data/a", ""],
    ["mv /data/a.gz /data/x.tgz", ""],
    ["touch /data/x.tar", ""],
    ["gunzip /data/x.tgz", "gunzip: can't open '/data/x.tar': File exists\n", 1],
    ["gunzip -f /data/x.tgz", ""],
    ["cat /data/x.tar", "hello\n"],
  ],
  "gunzip keeps the extension .t": [
    ["mv /data/a /data/a.t", ""],
    ["gzip /data/a.t", ""],
    ["gunzip /data/a.t.gz", ""],
    ["cat /data/a.t", "hello\n"],
  ],
  "install names an unknown group": [["install -g bad /data/a /data/copy", "install: unknown group bad\n", 1]],
  "du, tree and file describe a directory": [
    ["du -s /data", "16\t/data\n"],
    ["du -ah /data/sub", "4.0K\t/data/sub/c\n0\t/data/sub/l\n8.0K\t/data/sub\n"],
    ["tree /data", "/data\n├── a\n├── b.TXT\n└── sub\n    ├── c\n    └── l -> ../a\n\n1 directories, 4 files\n"],
    ["file /data/a /data/sub", "/data/a: ASCII text\n/data/sub: directory\n"],
  ],
};

describe("file utilities", () => {
  it.each(Object.entries(CASES))("%s", async (_, list) => {
    await steps(list, { layer });
  });
  it("df and mount show what is mounted", async () => {
    const volume = memoryVolume({ capacityBytes: 1024 * 1024, device: "/dev/sdb", type: "ext4", now: () => 0 });
    await steps(
      [
        [
          "df /mnt",
          "Filesystem           1K-blocks      Used Available Use% Mounted on\n/dev/sdb                  1024         0      1024   0% /mnt\n",
        ],
        [
          "df -h /mnt",
          "Filesystem                Size      Used Available Use% Mounted on\n/dev/sdb                  1.0M         0      1.0M   0% /mnt\n",
        ],
        ["mount -t ext4", "/dev/sdb on /mnt type ext4 (ro,relatime)\n"],
        ["umount /mnt", "umount: can't unmount /mnt: Operation not permitted\n", 1],
      ],
      { mounts: [{ path: "/mnt", volume, readOnly: true }], layer: folder({ mnt: folder({}) }) },
    );
  });
  it.each([
    ["mkfifo x; ls -l x; rm x; ls", "prw-r--r--    1 0        0                0 Jan  2 03:04 x\n"],
    ["mkfifo x; [ -p x ] && echo yes; mkfifo x", "yes\nmkfifo: x: File exists\n"],
    ["mkfifo x; echo hi > x & cat x", "hi\n"],
    ["mkfifo x; cat x & echo hi > x; wait", "hi\n"],
    ["mkfifo x; seq 1 20000 > x & tail -n 1 x", "20000\n"],
    ["mkfifo x; { read line; echo $line; read line; echo $line; } < x & { echo 1; echo 2; } > x; wait", "1\n2\n"],
    ["mkfifo x; head -n 1 x & yes > x; echo $?; wait", "y\n141\n"],
  ])("supports named pipes in %s", async (script, output) => {
    const { files, run } = boot();
    files.enter("/tmp");
    const { out, error } = await run(["sh", "-c", script]);
    expect(out + error).toBe(output);
  });
  it("mktemp makes a file that only its owner reads", async () => {
    const { run, files } = boot();
    const [first, other] = [
      (await run(["mktemp"])).out.trim(),
      (await run(["mktemp", "-d", "/tmp/x.XXXXXX"])).out.trim(),
    ];
    expect([first, other]).toEqual([
      expect.stringMatching(/^\/tmp\/tmp\.\w{6}$/),
      expect.stringMatching(/^\/tmp\/x\.\w{6}$/),
    ]);
    expect([files.stat(first).mode, files.stat(other).mode]).toEqual([0o600, 0o700]);
    expect((await run(["mktemp", "/tmp/x"])).code).toBe(1);
  });
  it("base64 and gzip work on streams of any length", async () => {
    const { run } = boot();
    const bytes = Buffer.from(Array.from({ length: 100_000 }, (_, i) => i % 251));
    const coded = await run(["base64"], bytes);
    expect(coded.out).toBe(
      `${bytes
        .toString("base64")
        .match(/.{1,76}/g)
        ?.join("\n")}\n`,
    );
    expect((await run(["base64", "-d"], (await run(["base64"], "some text")).out)).out).toBe("some text");
  });
});

describe("find -ok", () => {
  it("runs the command only for confirmed files", async () => {
    expect(await boot({ layer }).run("find /data/a /data/sub/c -ok cat {} ;".split(" "), "n\ny\n")).toEqual({
      code: 0,
      out: "c\n",
      error: "< cat ... /data/a > ? < cat ... /data/sub/c > ? ",
    });
  });
});

describe("chmod -R", () => {
  it("fails if a file in a subfolder cannot be changed", async () => {
    const { files, run } = boot({ user: { uid: 1000, gid: 1000, groups: [] } });
    await run(["mkdir", "-p", "/tmp/a/b"]);
    files.fork(ROOT).write("/tmp/a/b/c", "");
    expect(await run(["chmod", "-R", "755", "/tmp/a"])).toMatchObject({ code: 1 });
  });
});
