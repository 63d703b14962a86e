/** Simulates a full disk by replacing functions of `node:fs`. The store is not affected: SQLite does not use them. */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { expect, onTestFinished } from "vitest";

// biome-ignore lint/suspicious/noExplicitAny: the functions of node:fs have many signatures
type Call = (...args: any[]) => any;

const noSpace = () => Object.assign(new Error("ENOSPC: no space left on device"), { code: "ENOSPC" });
const half: Call = (data) => Buffer.from(data).subarray(0, Buffer.byteLength(data) / 2);

/** Replaces methods, and returns a function that restores them. The end of the test also does. */
function replace(replacements: [target: object, name: string, wrap: (original: Call) => Call][]): () => void {
  const originals = replacements.map(([target, name]) => [target, name, Reflect.get(target, name)] as const);
  for (const [target, name, wrap] of replacements) Reflect.set(target, name, wrap(Reflect.get(target, name)));
  syncBuiltinESMExports();
  let isRestored = false;
  const restore = (): void => {
    if (isRestored) return;
    isRestored = true;
    for (const [target, name, original] of originals) Reflect.set(target, name, original);
    syncBuiltinESMExports();
  };
  onTestFinished(restore);
  return restore;
}

/** Makes every disk report a size of 1 GiB, of which `freeBytes()` are free. */
export const reportFreeSpace = (freeBytes: () => number, more = {}): (() => void) =>
  replace([
    [fs, "statfsSync", () => () => ({ bsize: 1, blocks: 2 ** 30, bavail: freeBytes(), files: 0, ffree: 0, ...more })],
  ]);

export interface FullDisk {
  /** Ends the failures. Returns whether any write has failed. */
  free(): boolean;
}

/**
 * Makes the nth write below `root` fail, counted from 0. If `stays` is set, all later ones fail too. A failed write
 * leaves half of its content. Every open file counts as below `root`.
 */
export function failWrite(root: string, nth: number, stays: boolean): FullDisk {
  let count = 0;
  let isNested = false;
  const shouldFail = (file: unknown): boolean => {
    const isBelowRoot =
      typeof file === "number" ? file > 2 && fs.fstatSync(file).isFile() : String(file).startsWith(root);
    if (isNested || !isBelowRoot) return false;
    count++;
    return stays ? count > nth : count === nth + 1;
  };
  /** `fileOf` returns the file that a call needs space for, and `tear` does what is done before the failure. */
  const failing =
    (fileOf: Call, tear: Call = () => {}) =>
    (original: Call): Call =>
    (...args) => {
      const fails = shouldFail(fileOf(...args));
      const wasNested = isNested;
      isNested = true;
      try {
        if (!fails) return original(...args);
        tear(original, ...args);
        throw noSpace();
      } finally {
        isNested = wasNested;
      }
    };
  const ifMissing: Call = (file) => (fs.existsSync(file) ? undefined : file);
  const first: Call = (file) => file;
  const second: Call = (_, file) => file;
  const writeHalf: Call = (original, file, data, options) => original(file, half(data), options);
  const creates: Call = (flags) =>
    typeof flags === "number" ? flags & fs.constants.O_CREAT : /[wa]/.test(flags ?? "");
  const failingPromise =
    (fileOf: Call) =>
    (original: Call): Call =>
    (...args) =>
      shouldFail(fileOf(...args)) ? Promise.reject(noSpace()) : original(...args);
  const fileToCreate: Call = (file, flags) => (creates(flags) ? ifMissing(file) : undefined);

  const restore = replace([
    [fs, "openSync", failing(fileToCreate)],
    [fs, "mkdirSync", failing(ifMissing)],
    [fs, "mkdtempSync", failing(first)],
    [fs, "linkSync", failing(second)],
    [fs, "symlinkSync", failing(second)],
    [fs, "renameSync", failing((_, to) => ifMissing(to))],
    [fs, "writeFileSync", failing((file, _, options) => (options?.flag === "r+" ? undefined : file), writeHalf)],
    [fs, "appendFileSync", failing(first, writeHalf)],
    [fs, "writevSync", failing(first, (writev, fd, parts) => writev(fd, [half(Buffer.concat(parts))]))],
    [fs, "writeSync", failing(first, (write, fd, bytes, from, length, at) => write(fd, bytes, from, length >> 1, at))],
    [fs, "copyFileSync", failing(second, (_, from, to) => fs.writeFileSync(to, half(fs.readFileSync(from))))],
    [fs.promises, "open", failingPromise(fileToCreate)],
    [fs.promises, "mkdir", failingPromise(ifMissing)],
    [fs.promises, "rename", failingPromise((_, to) => ifMissing(to))],
  ]);
  return {
    free() {
      restore();
      return count > nth;
    },
  };
}

/**
 * Runs `attempt` once for each write that it makes below a folder, and makes that write fail: first alone, and then
 * together with all later ones. `attempt` calls `fill` before the operation, and frees the disk afterwards.
 */
export async function failEachWrite(attempt: (fill: (root: string) => FullDisk) => unknown): Promise<void> {
  for (const stays of [false, true]) {
    let nth = 0;
    for (let hasFailed = true; hasFailed; nth++) {
      let disk: FullDisk | undefined;
      try {
        await attempt((root) => (disk = failWrite(root, nth, stays)));
      } catch (error) {
        const writes = `write ${nth}${stays ? " and all later ones" : ""}`;
        throw Object.assign(error as Error, { message: `after ${writes} failed: ${(error as Error).message}` });
      } finally {
        hasFailed = disk?.free() ?? false;
      }
    }
    expect(nth, "the operation must write something").toBeGreaterThan(1);
  }
}
