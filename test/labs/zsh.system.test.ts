/** Types the commands of all lessons, examples and docs into bash and zsh, in which every program is a stub. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { commandsInBlock } from "../../ui/markdown/shell-block.js";
import { codeOf, type MarkdownNode, parseMarkdown } from "../../ui/markdown/tree.js";
import { projectFiles, read } from "../repository/files.js";
import { hasTool } from "../support/tools.js";
import { builtInLabs } from "./built-in.js";

/** A program reports its arguments on descriptor 3, and prints a word. `sleep` ends a loop that would wait forever. */
const STUBS = `PATH=/nonexistent; unset HISTFILE
stub() { local call; printf -v call '<%s>' "$@"; printf '%s\\0' "$call" >&3; echo word; }
command_not_found_handle() { stub "$@"; }; command_not_found_handler() { stub "$@"; }
kill() { stub kill; }; sleep() { ((++naps < 3)) || exit; }`;
/** Text without these means the same in both shells. */
const SPECIAL = /[^\p{L}\p{N}\s./,:=@%+_-]|\s=/u;

/** The programs that an interactive shell calls, with their arguments. Sorted, because those of a pipeline race. */
function calls([shell, ...flags]: readonly string[], commands: string): string[] {
  const home = mkdtempSync(path.join(os.tmpdir(), "zsh-"));
  // The docs name the downloaded archive with a pattern.
  writeFileSync(path.join(home, "mockube-1.tar.gz"), "");
  // No absolute path may be run or written.
  const confined = commands.replace(/(?<![^\s<>=(|;&'"])\/(?!dev\/null)/g, "./");
  const options = { cwd: home, env: { PATH: process.env.PATH, HOME: home, LANG: "C.UTF-8" }, detached: true };
  const { output, error } = spawnSync(shell, flags, {
    ...options,
    input: `${STUBS}\n${confined}\nwait\n`,
    stdio: ["pipe", "ignore", "ignore", "pipe"],
    timeout: 60_000,
    killSignal: "SIGKILL",
  });
  rmSync(home, { recursive: true, force: true });
  if (error) throw new Error(`${shell}: ${error.message}: ${commands}`);
  return String(output[3]).replaceAll(home, "~").split("\0").filter(Boolean).sort();
}

/** `options` are those that differ from zsh's defaults. */
function differences(blocks: readonly string[], options: readonly string[] = []) {
  return [...new Set(blocks)]
    .filter((commands) => SPECIAL.test(commands))
    .map((commands) => ({
      commands,
      bash: calls(["bash", "--norc", "--noediting", "-i"], commands),
      zsh: calls(["zsh", "-f", "--no-zle", ...options, "-i"], commands),
    }))
    .filter(({ bash, zsh }) => bash.join() !== zsh.join());
}

const commandsIn = ({ token, children }: MarkdownNode): string[] => {
  if (token.type === "fence") return [commandsInBlock(token.info, codeOf(token)) ?? ""];
  if (token.type === "code_inline" && /^(?:kubectl|mockube|helm) /.test(token.content)) return [token.content];
  return children.flatMap(commandsIn);
};
const commandsInFile = (file: string): string[] => parseMarkdown(read(file)).flatMap(commandsIn);

// The bash of macOS is too old for the stubs.
describe.runIf(hasTool("zsh") && process.platform === "linux")("commands in zsh", () => {
  const files = projectFiles().filter((file) => file.endsWith(".md"));
  /** As in a lab's shell. */
  const LAB_OPTIONS = ["--interactive-comments"];

  it.each(["kubectl get -o jsonpath={.items[0]}", "kubectl get # all", 'A="-n x"; kubectl $A', "kubectl a =b"])(
    "notices that %j means something else",
    (commands) => expect(differences([commands])).toHaveLength(1),
  );
  it("runs the texts and solutions of all lessons as bash does", async () => {
    const texts = files.filter((file) => file.startsWith("labs/lessons/")).flatMap(commandsInFile);
    const solutions = (await builtInLabs()).flatMap(({ steps }) => steps.map(({ solution }) => solution));
    expect(texts.length).toBeGreaterThan(100);
    expect(differences([...texts, ...solutions], LAB_OPTIONS)).toEqual([]);
  });
  it("runs the examples and the docs as bash does", () => {
    const blocks = files
      .filter((file) => /^(?:examples\/|docs\/(?!reference)|README)/.test(file))
      .flatMap(commandsInFile);
    expect(blocks.length).toBeGreaterThan(100);
    expect(differences(blocks)).toEqual([]);
  });
});
