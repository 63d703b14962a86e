import { execFileSync } from "node:child_process";
import { readFileSync, realpathSync } from "node:fs";
import { describe, expect, it, onTestFinished } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { listChildren, listTrees } from "../../../runtimes/common/process-tree.js";
import { listPrograms, TOOL_PATH } from "../../../runtimes/common/tools.js";
import { exitOf, ONCE, pod, script, startPod, statusOf } from "../fixtures.js";
import { SMALL, shell, startWithImages } from "./fixtures.js";

/** isolate.sh has given the tests a mount namespace of their own. */
function breakPerl(): void {
  for (const perl of listPrograms("perl", TOOL_PATH).map((file) => realpathSync(file))) {
    execFileSync("mount", ["--bind", "/bin/false", perl]);
    onTestFinished(() => void execFileSync("umount", ["--lazy", perl]));
  }
}

const listDescendants = (): number[] => listTrees(listChildren(process.pid));
const readCommand = (pid: number): string => readFileSync(`/proc/${pid}/comm`, "utf8").trim();

async function start(hasPerl: boolean): Promise<Cluster> {
  if (!hasPerl) breakPerl();
  return startWithImages();
}

describe.each([true, false])("a container's parent, with Perl: %s", (hasPerl) => {
  it("relays streams and exit codes, and leaves the program its default signal handling", async () => {
    const cluster = await start(hasPerl);
    await startPod(cluster, "app", { ...SMALL, ...script("echo out; echo err >&2; exec sleep 999") });
    const commands = listDescendants().map(readCommand);
    expect([commands.includes("perl"), commands.some((name) => /^(runc|crun)$/.test(name))]).toEqual([
      hasPerl,
      !hasPerl,
    ]);
    await expect.poll(async () => (await cluster.logs("pod/app")).split("\n").sort()).toEqual(["", "err", "out"]);
    expect(await cluster.exec("pod/app", ["sh", "-c", "cat; exit 3"], { stdin: "in" })).toMatchObject({
      stdout: "in",
      code: 3,
    });
    expect(await shell(cluster, "app", "grep SigIgn /proc/1/status")).toMatch(/\s0+\n/);

    const program = listDescendants().find((pid) => readCommand(pid) === "sleep");
    const parent = listDescendants().find((pid) => listChildren(pid).includes(program ?? 0));
    process.kill(parent ?? Number.NaN, "SIGKILL");
    await expect.poll(() => statusOf(cluster, "app")).toMatchObject({ restartCount: 1, ready: true });
    expect(listDescendants()).not.toContain(program);
  });

  it("gives a container its own terminal, and drains it after the exit", async () => {
    const cluster = await start(hasPerl);
    const fields = { ...SMALL, tty: true, stdin: true, ...script("tty; seq 5000; exit 6") };
    await cluster.apply(pod("app", fields, ONCE));
    expect(await exitOf(cluster, "app")).toMatchObject({ exitCode: 6 });
    expect(await cluster.logs("pod/app")).toMatch(/^\/dev\/pts\/0\r?\n1\r?\n.*\n5000\r?\n$/s);
  });
});
