import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { readSections } from "../../entry/archive.js";
import { openUserCache, userCacheFolder } from "../../entry/user-cache.js";
import { failEachWrite } from "../support/full-disk.js";

describe("userCacheFolder", () => {
  it.each([
    [{ HOME: "/home/you" }, "linux", "/home/you/.cache/mockube"],
    [{ HOME: "/home/you" }, "darwin", "/home/you/Library/Caches/mockube"],
    [{ HOME: "/home/you", XDG_CACHE_HOME: "/cache" }, "linux", "/cache/mockube"],
    [{ HOME: "/home/you", XDG_CACHE_HOME: "cache" }, "linux", "/home/you/.cache/mockube"],
    [{ HOME: "/home/you", MOCKUBE_CODE_CACHE: "off" }, "linux", undefined],
    [{ HOME: "/home/you", MOCKUBE_CODE_CACHE: "0" }, "linux", undefined],
    [{ HOME: "/home/you" }, "win32", undefined],
    [{ HOME: "" }, "linux", undefined],
    [{}, "linux", undefined],
  ] as const)("maps %j on %s to %s", (env, platform, folder) => {
    expect(userCacheFolder(env, platform)).toBe(folder && path.normalize(folder));
  });
});

describe.skipIf(process.platform === "win32")("the user's code cache", () => {
  const ENTRY = new Map([["chunk", Buffer.from("compiled\ncode")]]);
  const NEW_ENTRY = new Map([["chunk", Buffer.from("new code")]]);
  const OTHER_USER = 54321;
  const isRoot = process.geteuid?.() === 0;
  let root: string;
  let home: string;
  let folder: string;

  beforeEach(() => {
    root = fs.mkdtempSync(path.join(os.tmpdir(), "mockube-user-cache-"));
    home = path.join(root, "home");
    fs.mkdirSync(home, { mode: 0o755 });
    folder = path.join(home, ".cache/mockube");
  });
  afterEach(() => {
    vi.restoreAllMocks();
    fs.rmSync(root, { recursive: true, force: true });
  });

  const open = (source = "bundle") => openUserCache(folder, source);
  /** Returns the intact sections, if there are any. */
  function read() {
    const entry = open().read();
    const sections = readSections(entry);
    entry?.close();
    return sections.size > 0 ? sections : undefined;
  }
  const names = (): string[] => fs.readdirSync(folder);
  /** Writes an entry, and returns its file. */
  function save(source?: string): string {
    const before = fs.existsSync(folder) ? names() : [];
    open(source).write(() => ENTRY);
    return path.join(folder, names().find((name) => !before.includes(name)) ?? "");
  }
  function expectUnused(): void {
    const createData = vi.fn(() => ENTRY);
    expect(read()).toBeUndefined();
    open().write(createData);
    expect(createData).not.toHaveBeenCalled();
  }
  function expectRepaired(): void {
    expect(read()).toBeUndefined();
    save();
    expect(read()).toEqual(ENTRY);
  }

  it("creates nothing when it reads a missing entry", () => {
    expect(read()).toBeUndefined();
    expect(fs.readdirSync(home)).toEqual([]);
  });

  it("stores an entry for its owner only, whatever the umask", () => {
    const umask = process.umask(0);
    try {
      const modes = [save(), folder, path.dirname(folder)].map((file) => fs.statSync(file).mode & 0o777);
      expect(modes).toEqual([0o600, 0o700, 0o700]);
    } finally {
      process.umask(umask);
    }
    expect(read()).toEqual(ENTRY);
  });

  it("ignores the entry of another bundle, even under its own name", () => {
    const old = save("bundlf");
    expect(read()).toBeUndefined();
    fs.copyFileSync(old, save());
    expectRepaired();
  });

  it("ignores the entry of another Node build", () => {
    save();
    vi.spyOn(process, "versions", "get").mockReturnValue({ ...process.versions, v8: "1.0" });
    expectRepaired();
    expect(names()).toHaveLength(2);
  });

  it("keeps the intact sections of a damaged entry", () => {
    const file = save();
    open().write((saved) => new Map(saved).set("other", Buffer.from("other code")));
    expect(read()?.size).toBe(2);
    fs.writeFileSync(file, fs.readFileSync(file, "latin1").replace("other code", "wrong code"), "latin1");
    open().write((saved) => saved);
    expect(read()).toEqual(ENTRY);
  });

  it("rejects an entry with any byte changed, and any part of it", () => {
    const file = save();
    const bytes = fs.readFileSync(file);
    for (const [at, byte] of bytes.entries()) {
      for (const damaged of [bytes.subarray(0, at), Buffer.from(bytes).fill(byte ^ 1, at, at + 1)]) {
        fs.writeFileSync(file, damaged);
        expect(read()).toBeUndefined();
      }
    }
    expectRepaired();
  });

  it.each<[string, (file: string) => unknown]>([
    ["group-writable", (file) => fs.chmodSync(file, 0o620)],
    ["world-writable", (file) => fs.chmodSync(file, 0o602)],
    ["huge", (file) => fs.truncateSync(file, 2 ** 30)],
    ["a named pipe", (file) => [fs.rmSync(file), execFileSync("mkfifo", [file])]],
  ])("replaces an entry that is %s", (_, change) => {
    change(save());
    expectRepaired();
  });

  /** Spies on a function that the cache imports by name. */
  function spyOnFs<Name extends "readSync" | "openSync" | "closeSync" | "writeFileSync">(name: Name) {
    const spy = vi.spyOn(fs, name as "openSync");
    syncBuiltinESMExports();
    onTestFinished(() => {
      spy.mockRestore();
      syncBuiltinESMExports();
    });
    return spy;
  }

  it.each<[string, (file: string) => unknown]>([
    ["huge", (file) => fs.truncateSync(file, 2 ** 26 + 1)],
    ["a named pipe", (file) => [fs.rmSync(file), execFileSync("mkfifo", ["-m", "600", file])]],
  ])("closes an entry that is %s without reading it", (_, change) => {
    change(save());
    const [opened, readSync, closed] = (["openSync", "readSync", "closeSync"] as const).map(spyOnFs);
    expect(read()).toBeUndefined();
    expect(readSync).not.toHaveBeenCalled();
    expect(closed.mock.calls).toEqual([[opened.mock.results[0].value]]);
  });

  it("does not write to a file that already has the name of its temporary one", () => {
    const file = save();
    const target = path.join(root, "target");
    fs.writeFileSync(target, "mine");
    const { writeFileSync } = fs;
    spyOnFs("writeFileSync").mockImplementationOnce(((temporary: string, ...rest: [Buffer]) => {
      fs.symlinkSync(target, temporary);
      writeFileSync(temporary, ...rest);
    }) as never);
    open().write(() => NEW_ENTRY);
    expect([fs.readFileSync(target, "utf8"), read(), names()]).toEqual(["mine", ENTRY, [path.basename(file)]]);
  });

  it("neither reads nor writes through a link in place of an entry", () => {
    const file = save();
    const target = path.join(root, "target");
    fs.renameSync(file, target);
    fs.symlinkSync(target, file);
    expect(read()).toBeUndefined();
    fs.writeFileSync(target, "mine");
    expectRepaired();
    expect(fs.readFileSync(target, "utf8")).toBe("mine");
  });

  const FOLDERS = ["home/.cache/mockube", "home/.cache", "home", "."];
  it.each(FOLDERS.flatMap((name) => ["775", "757"].map((mode) => [name, mode])))(
    "is not used if %s has mode %s",
    (name, mode) => {
      save();
      fs.chmodSync(path.join(root, name), mode);
      expectUnused();
    },
  );

  it("reports a folder that it refuses", () => {
    const onRefused = vi.fn();
    const write = () => openUserCache(folder, "bundle", onRefused).write(() => ENTRY);
    write();
    fs.chmodSync(home, 0o775);
    write();
    expect(onRefused).toHaveBeenCalledOnce();
  });

  it("accepts a sticky folder such as /tmp above its own, but not as its own", () => {
    save();
    fs.chmodSync(path.dirname(folder), 0o1777);
    expect(read()).toEqual(ENTRY);
    fs.chmodSync(folder, 0o1777);
    expectUnused();
  });

  // Only root can give a file away. The next test covers other users.
  if (isRoot) {
    it.each(FOLDERS)("is not used if another user owns %s", (name) => {
      save();
      fs.chownSync(path.join(root, name), OTHER_USER, OTHER_USER);
      expectUnused();
    });

    it("replaces an entry that another user owns", () => {
      fs.chownSync(save(), OTHER_USER, OTHER_USER);
      expectRepaired();
    });

    it("creates nothing in another user's home, as under sudo", () => {
      fs.chownSync(home, OTHER_USER, OTHER_USER);
      expectUnused();
      expect(fs.readdirSync(home)).toEqual([]);
    });
  }

  it("is not used by another user than its owner", () => {
    save();
    vi.spyOn(process as { geteuid(): number }, "geteuid").mockReturnValue(OTHER_USER);
    expectUnused();
  });

  it.each(FOLDERS.slice(0, 3))("checks the folders above the target if %s is a link", (name) => {
    save();
    const disk = path.join(root, "disk");
    fs.mkdirSync(disk, { mode: 0o755 });
    fs.renameSync(path.join(root, name), path.join(disk, "moved"));
    fs.symlinkSync(path.join(disk, "moved"), path.join(root, name));
    expect(read()).toEqual(ENTRY);
    fs.chmodSync(disk, 0o777);
    expectUnused();
  });

  it.each<[string, () => unknown]>([
    ["the home folder is missing", () => fs.rmdirSync(home)],
    ["a file is in the way", () => fs.writeFileSync(path.dirname(folder), "")],
    ["a link leads nowhere", () => fs.symlinkSync(path.join(root, "missing"), path.dirname(folder))],
    ["the home folder is world-writable", () => fs.chmodSync(home, 0o777)],
  ])("creates nothing if %s", (_, prepare) => {
    prepare();
    const before = fs.readdirSync(root, { recursive: true });
    expectUnused();
    expect(fs.readdirSync(root, { recursive: true })).toEqual(before);
  });

  it("keeps the old entry and leaves no file behind on a full disk", async () => {
    const file = save();
    await failEachWrite((fill) => {
      save();
      const disk = fill(fs.realpathSync(root));
      open().write(() => NEW_ENTRY);
      expect(read()).toEqual(disk.free() ? ENTRY : NEW_ENTRY);
      expect(names()).toEqual([path.basename(file)]);
    });
  });

  it("shows a whole entry while another process writes it", () => {
    save();
    open().write(() => {
      expect(read()).toEqual(ENTRY);
      open().write(() => new Map([["chunk", Buffer.from("other code")]]));
      return NEW_ENTRY;
    });
    expect(read()).toEqual(NEW_ENTRY);
    expect(names()).toHaveLength(1);
  });

  it("keeps the eight newest entries, and removes only its own files", () => {
    const first = save("0");
    const [abandoned, inProgress, foreign] = [`${first}.${randomUUID()}`, `${first}.${randomUUID()}`, `${first}.txt`];
    for (const file of [abandoned, inProgress, foreign]) fs.writeFileSync(file, "");
    for (const file of [first, abandoned, foreign]) fs.utimesSync(file, 0, 0);
    const entries = Array.from({ length: 11 }, (_, index) => {
      const file = save(`bundle ${index}`);
      fs.utimesSync(file, index + 1, index + 1);
      return file;
    });
    const kept = [...entries.slice(-8), inProgress, foreign];
    expect(names().sort()).toEqual(kept.map((file) => path.basename(file)).sort());
  });
});
