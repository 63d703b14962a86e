import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, statSync } from "node:fs";
import { createServer } from "node:net";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { Copier } from "../../../cluster/pod-files/copier.js";
import { hasTools } from "../../../cluster/pod-files/tools.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../../host/temporary/index.js";
import { reportFreeSpace } from "../../support/full-disk.js";
import { canSetAttributes, DEFINE_SETATTR, describeTree, replaceCp } from "../copies/attributes.js";

const log = { debug() {}, info() {}, warn() {}, error() {} };
const { signal } = new AbortController();
const sh = (cwd: string, text: string): void => void execFileSync("sh", ["-ec", `${DEFINE_SETATTR}\n${text}`], { cwd });

afterEach(() => {
  vi.unstubAllEnvs();
  vi.useRealTimers();
});

function prepare() {
  const home = createTemporaryFolder();
  onTestFinished(() => removeTemporaryFolder(home));
  sh(
    home,
    `mkdir -p source outside; echo mine >outside/file; cd source; mkdir -p kept v/a v/b v/c v/locked
    touch kept/file v/locked/file; cd v; echo a >a/file; echo b >b/file; echo x >"$(printf 'c/\\377\\n! x')"
    ln a/file c/hard; ln -s ${home}/outside link; mkfifo c/pipe; echo x >a/sparse; truncate -s 50M a/sparse
    setattr . a a/file a/sparse; chmod 500 locked; chmod 4750 b/file; chmod 2775 a; chown 7:8 c/pipe a 2>/dev/null || true`,
  );
  const [source, target, scratch] = ["source", "target", "scratch"].map((name) => `${home}/${name}`);
  const notify = vi.fn();
  return { home, source, target, scratch, notify, create: () => Copier.create({ scratch, log, notify }) };
}

describe.skipIf(!(await hasTools(log)) || !canSetAttributes())("the copy of real processes' files", () => {
  it.each([
    "true",
    "echo c >a/file; touch -r b/file a/file",
    "echo y | tee -a c/*!* a/sparse",
    "rm a/file; mkdir new; echo new >new/file; mkfifo new/pipe; setattr new new/file b; chmod 600 b/file",
    "mv a t; mv b a; mv t b",
    "rm link; mv b link",
    "ln b/file c/second",
    "cd ..; rm -r v/a v/b",
  ])("is exact if `%s` follows the precopy, and takes over the unchanged files", async (change) => {
    const { home, source, target, scratch, notify, create } = prepare();
    const copier = await create();
    await copier.precopy([source], signal);
    const { ino } = statSync(`${scratch}/source/kept/file`);
    sh(`${source}/v`, change);
    copier.copy(source, target);
    expect(describeTree(target)).toBe(describeTree(source));
    expect(statSync(`${target}/kept/file`).ino).toBe(ino);
    expect(existsSync(`${home}/outside/file`)).toBe(true);
    expect(notify).not.toHaveBeenCalled();
  });

  it.each([
    { step: "precopy", flag: "-t" },
    { step: "completion of the precopy", flag: "-T" },
  ])("is exact if the $step has failed", async ({ flag }) => {
    const { home, source, target, create } = prepare();
    replaceCp(home, `case "$*" in *" ${flag} "*) mkdir ${home}/failed && exit 1;; esac`);
    const copier = await create();
    await copier.precopy([source], signal);
    sh(source, "touch new");
    copier.copy(source, target);
    expect(describeTree(target)).toBe(describeTree(source));
  });

  it("leaves sockets out", async () => {
    const { source, target, create } = prepare();
    const server = createServer().listen(`${source}/kept/socket`);
    onTestFinished(() => void server.close());
    await once(server, "listening");
    const copier = await create();
    await copier.precopy([source], signal);
    copier.copy(source, target);
    expect(existsSync(`${target}/kept/socket`)).toBe(false);
  });

  it("keeps the rest, with a notice, if the target refuses extended attributes", async () => {
    const { home, source, target, notify, create } = prepare();
    const refusal = `echo "cp: setting attributes for 'a': Operation not supported" >&2; exit 1`;
    replaceCp(home, `case "$*" in *xattr*) ${refusal};; esac`);
    const copier = await create();
    await copier.precopy([source], signal);
    copier.copy(source, target);
    expect(statSync(`${target}/v/c/pipe`).isFIFO()).toBe(true);
    expect(notify.mock.calls).toEqual([[expect.stringContaining("lack some extended attributes")]]);
  });

  it("keeps content, modes and holes, with a notice, without the tools", async () => {
    const { home, source, target, notify, create } = prepare();
    mkdirSync(`${home}/empty`);
    vi.stubEnv("PATH", `${home}/empty`);
    const copier = await create();
    await copier.precopy([source], signal);
    copier.copy(source, target);
    expect(readFileSync(`${target}/v/a/sparse`).equals(readFileSync(`${source}/v/a/sparse`))).toBe(true);
    expect(statSync(`${target}/v/a/sparse`).blocks).toBeLessThan(100);
    for (const entry of ["v/a", "v/locked", "v/b/file"])
      expect(statSync(`${target}/${entry}`).mode).toBe(statSync(`${source}/${entry}`).mode);
    expect(notify.mock.calls).toEqual([[expect.stringContaining("lack extended attributes and named pipes")]]);
  });

  it("leaves the store's headroom free", async () => {
    const { home, source, target, create } = prepare();
    // Some file systems could share the blocks.
    replaceCp(home, `case "$*" in *reflink=always*) echo "cp: failed to clone 'a' from 'b'" >&2; exit 1;; esac`);
    reportFreeSpace(() => 1000);
    const copier = await create();
    await copier.precopy([source], signal);
    expect(() => copier.copy(source, target)).toThrow("ENOSPC");
  });

  it("fails if it makes no progress", async () => {
    const { home, source, create } = prepare();
    replaceCp(home, `touch ${home}/stuck; exec sleep 999`);
    const copier = await create();
    vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
    const onError = vi.fn();
    void copier.precopy([source], signal).catch(onError);
    await expect.poll(() => existsSync(`${home}/stuck`)).toBe(true);
    const afterAMinute = () => vi.advanceTimersByTime(60_000) && String(onError.mock.calls[0]);
    await expect.poll(afterAMinute).toContain("cp made no progress");
  });
});
