import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, statSync } from "node:fs";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { copyPodData } from "../../../cluster/copies/fork/folder.js";
import { findLargeFolders, Precopy } from "../../../cluster/copies/precopy/index.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../../runtimes/host/temporary/index.js";

const hasTools = ["cp", "find", "setpriv"].every((tool) =>
  /GNU|util-linux/.test(String(spawnSync(tool, ["--version"]).stdout)),
);
const sh = (cwd: string, text: string): string => execFileSync("sh", ["-ec", text], { cwd, encoding: "latin1" });
const describeTree = (folder: string): string =>
  sh(folder, "{ find . -printf '%p %y %m %U:%G %n %l\\n'; grep -r . .; } | LC_ALL=C sort");

async function prepare() {
  const home = createTemporaryFolder();
  onTestFinished(() => removeTemporaryFolder(home));
  sh(
    home,
    `mkdir -p state/volumes outside; echo mine >outside/file; cd state/volumes; mkdir -p kept v/a v/b v/c v/locked
    (cd kept; touch $(seq 200)); cd v; echo a >a/file; echo b >b/file; echo x >"$(printf 'c/\\377\\n!')"
    ln a/file c/hard; ln -s ${home}/outside link; mkfifo c/pipe; chmod 500 locked; chmod 750 b/file`,
  );
  const log = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const [folder] = await findLargeFolders(`${home}/state`, log);
  const precopy = new Precopy(`${home}/early`, log);
  const expectExactCopy = (): void => {
    copyPodData(`${home}/state`, `${home}/copy`, precopy);
    copyPodData(`${home}/state`, `${home}/plain`);
    expect(describeTree(`${home}/copy`)).toBe(describeTree(`${home}/plain`));
  };
  return { home, log, folder, precopy, expectExactCopy };
}

describe.skipIf(!hasTools)("a precopy", () => {
  const { signal } = new AbortController();

  it.each([
    "true",
    "echo c >a/file; touch -r b/file a/file",
    "echo y | tee c/*!",
    "rm a/file; mkdir new; echo new >new/file; chmod 600 b/file",
    "mv a t; mv b a; mv t b",
    "rm link; mv b link",
    "ln b/file c/second",
    "cd ..; rm -r v",
  ])("gives the result of a plain copy after `%s`, and supplies the unchanged files", async (change) => {
    const { home, folder, precopy, expectExactCopy } = await prepare();
    await precopy.add(folder, signal);
    const { ino } = statSync(`${home}/early/volumes/kept/1`);
    sh(`${home}/state/volumes/v`, change);
    expectExactCopy();
    expect(statSync(`${home}/copy/volumes/kept/1`).ino).toBe(ino);
    expect(existsSync(`${home}/outside/file`)).toBe(true);
  });

  it("leaves a folder that does not fit to the plain copy", async () => {
    const { home, folder, precopy, expectExactCopy } = await prepare();
    await precopy.add({ ...folder, bytes: 2 ** 70 }, signal);
    expect(existsSync(`${home}/early/volumes`)).toBe(false);
    expectExactCopy();
  });

  it("leaves a folder to the plain copy if a tool is missing", async () => {
    const { home, log, folder, precopy, expectExactCopy } = await prepare();
    vi.stubEnv("PATH", home);
    await precopy.add(folder, signal).finally(() => vi.unstubAllEnvs());
    expect(log.warn).toHaveBeenCalledOnce();
    expectExactCopy();
  });
});
