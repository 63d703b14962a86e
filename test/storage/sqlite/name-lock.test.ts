import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { afterAll, afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { acquireNameLock, tryLockName } from "../../../storage/sqlite/name-lock.js";
import { scratch } from "../helpers.js";

/** From macOS's <sys/fcntl.h>. */
const O_EXLOCK = 0x20;
const systemError = (code: string): Error => Object.assign(new Error(code), { code });

const folder = scratch();
afterAll(() => folder.remove());

// Only macOS and the BSDs have O_EXLOCK, so these tests model their open(2). ownership.system.test.ts uses the host's real lock.
describe.skipIf(process.platform === "win32")("the name lock on macOS", () => {
  const { platform } = process;
  /** The locked files, by descriptor. */
  const locks = new Map<number, string>();

  beforeEach(() => {
    locks.clear();
    const { openSync, closeSync } = fs;
    vi.spyOn(fs, "openSync").mockImplementation((file, flags, mode) => {
      if (typeof flags !== "number" || !(flags & O_EXLOCK)) return openSync(file, flags, mode);
      if (!(flags & fs.constants.O_CREAT)) throw systemError("ENOENT");
      // without O_NONBLOCK, the real call waits for the lock
      if ([...locks.values()].includes(String(file)))
        throw systemError(flags & fs.constants.O_NONBLOCK ? "EAGAIN" : "EDEADLK");
      const descriptor = openSync("/dev/null", "r");
      locks.set(descriptor, String(file));
      return descriptor;
    });
    vi.spyOn(fs, "closeSync").mockImplementation((descriptor) => {
      locks.delete(descriptor);
      closeSync(descriptor);
    });
    syncBuiltinESMExports();
    Object.defineProperty(process, "platform", { value: "darwin" });
  });
  afterEach(() => {
    Object.defineProperty(process, "platform", { value: platform });
    vi.restoreAllMocks();
    syncBuiltinESMExports();
    vi.unstubAllEnvs();
  });

  it("refuses a second owner of a file, under any name, until the first releases it", () => {
    const [file, link] = [folder.path("store.db"), folder.path("link.db")];
    fs.writeFileSync(file, "");
    fs.linkSync(file, link);
    const release = acquireNameLock(file);
    expect(locks.size).toBe(1);
    expect(() => acquireNameLock(link)).toThrow(expect.objectContaining({ code: "locked" }));
    release();
    acquireNameLock(link)();
    expect(locks.size).toBe(0);
  });

  it("locks one file in /tmp for each name, regardless of TMPDIR", () => {
    vi.stubEnv("TMPDIR", folder.path("elsewhere"));
    const releases = [tryLockName("a"), tryLockName("b")];
    expect([...locks.values()]).toEqual(["/tmp/a.lock", "/tmp/b.lock"]);
    for (const release of releases) release?.();
  });

  it("does not report a lock when a sandbox forbids the lock file", () => {
    vi.mocked(fs.openSync).mockImplementationOnce(() => {
      throw systemError("EPERM");
    });
    const release = tryLockName("a");
    expect(release).toBeTypeOf("function");
    expect(locks.size).toBe(0);
  });
});
