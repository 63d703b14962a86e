import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished } from "vitest";
import { buildOnce } from "../../cli/mockube.js";
import { ROOT } from "../../repository/files.js";
import { blocksOf } from "./markdown.js";

/** Starts a script that does not end by itself. Ctrl-C ends it after the test. */
function startInOwnTerminal(script: string, surroundings: object): void {
  const child = spawn("bash", ["-ec", script], {
    ...surroundings,
    detached: true,
    stdio: ["ignore", "pipe", "inherit"],
  });
  child.stdout.resume();
  const closed = once(child, "close");
  onTestFinished(async () => {
    if (child.exitCode === null) process.kill(-child.pid!, "SIGINT");
    await closed;
  });
}

/** Runs the blocks that are marked `sh NAME`, in a folder with the examples. test/README.md has the rules. */
export async function followExample(markdown: string, name: string, variables: NodeJS.ProcessEnv = {}): Promise<void> {
  const home = mkdtempSync(path.join(os.tmpdir(), "mockube-example-"));
  onTestFinished(() => rmSync(home, { recursive: true, force: true }));
  symlinkSync(path.join(ROOT, "examples"), path.join(home, "examples"));
  const own = { HOME: home, KUBECONFIG: `${home}/none`, PATH: `${buildOnce()}:${process.env.PATH}` };
  const surroundings = { cwd: home, env: { ...process.env, ...own, ...variables } };
  const run = async (script: string) => (await promisify(execFile)("bash", ["-ec", script], surroundings)).stdout;

  const blocks = blocksOf(markdown);
  for (const { info, lines } of blocks)
    if (info === `sh ${name} cleanup`) onTestFinished(async () => void (await run(lines.join("\n"))));

  expect.hasAssertions();
  const exports: string[] = [];
  for (const [index, { info, lines }] of blocks.entries()) {
    const script = [...exports, ...lines].join("\n");
    if (info === `sh ${name} background`) startInOwnTerminal(script, surroundings);
    if (info !== `sh ${name}`) continue;

    const next = blocks.at(index + 1);
    if (next?.info === "text")
      await expect.poll(() => run(script), { interval: 500 }).toBe(`${next.lines.join("\n")}\n`);
    else await run(script);
    exports.push(...lines.filter((line) => line.startsWith("export ")));
  }
}
