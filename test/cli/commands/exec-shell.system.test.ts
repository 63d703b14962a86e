/** `mockube exec` without a command. */
import { existsSync, writeFileSync } from "node:fs";
import path from "node:path";
import { spawn } from "@lydell/node-pty";
import { describe, expect, it, onTestFinished } from "vitest";
import { findProgram } from "../../../scripts/bench/program.js";
import { blocksOf, normal } from "../../docs/commands/markdown.js";
import { read } from "../../repository/files.js";
import { scratch } from "../../storage/helpers.js";
import { hasTool } from "../../support/tools.js";
import { buildOnce } from "../mockube.js";

const README_BANNER = blocksOf(read("README.md"))[1].lines.map(normal);

/** Runs `mockube exec` in a terminal, for a user whose startup files choose another cluster. */
function openTerminal(SHELL: string, ...args: string[]) {
  const home = scratch();
  onTestFinished(() => home.remove());
  for (const file of [".bashrc", ".zshrc"])
    writeFileSync(home.path(file), "export KUBECONFIG=/nonexistent; alias kubectl=false\n");
  const terminal = spawn(path.join(buildOnce(), "mockube"), ["exec", "--nodes", "1", ...args], {
    cols: 200,
    env: { PATH: process.env.PATH, HOME: home.path(""), SHELL, MOCKUBE_CODE_CACHE: "off" },
  });
  onTestFinished(() => terminal.kill());
  let output = "";
  terminal.onData((text) => {
    output += text;
  });
  return {
    exitCode: new Promise((resolve) => terminal.onExit(({ exitCode }) => resolve(exitCode))),
    type: (line: string) => terminal.write(`${line}\r`),
    async shows(pattern: RegExp): Promise<string> {
      await expect.poll(() => output).toMatch(pattern);
      return pattern.exec(output)?.[1] ?? "";
    },
  };
}

describe.runIf(hasTool("kubectl") && hasTool("zsh"))("mockube exec without a command", () => {
  it.each(["bash", "zsh", "/bin/an-unknown-shell"])("gives a user of %s a cluster until they leave", async (shell) => {
    const terminal = openTerminal(findProgram(shell) ?? shell);
    const url = await terminal.shows(/web UI +(http\S+)\s+The cluster and its data end with this shell/);
    expect((await terminal.shows(/(This shell.*?exit)/s)).split("\r\n").map(normal)).toEqual(README_BANNER);
    expect((await fetch(url)).status).toBe(200);
    terminal.type('kubectl get nodes -o name; echo "page=$(mockube ui --no-open)"; echo "file=$KUBECONFIG"');
    await terminal.shows(/node\/node-0/);
    expect(await terminal.shows(/page=(http\S+)\s/)).toBe(url);
    const kubeconfig = await terminal.shows(/file=(\/\S+)\s/);
    terminal.type("exit 3");
    expect(await terminal.exitCode).toBe(3);
    expect(existsSync(kubeconfig)).toBe(false);
  });

  it.each([[[]], [["--", "bash"]]])("keeps its cluster after the startup file is read again, with %j", async (args) => {
    const terminal = openTerminal("bash", ...args);
    await terminal.shows(/\(mockube\) /);
    terminal.type("source ~/.bashrc");
    await terminal.shows(/mockube: put back KUBECONFIG/);
    terminal.type("command kubectl get nodes -o name; exit");
    await terminal.shows(/node\/node-0/);
    expect(await terminal.exitCode).toBe(0);
  });

  it("fails after --, where a script's variable may have been empty", async () => {
    const terminal = openTerminal("sh", "--");
    await terminal.shows(/missing required argument 'command'/);
    expect(await terminal.exitCode).toBe(1);
  });
});
