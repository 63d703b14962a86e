import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { prepareShell } from "../../../labs/commands/shell.js";
import { hasTool } from "../../support/tools.js";

const KUBECONFIG = "/it's a \\\\lab/kubeconfig";
const REAL = "export KUBECONFIG=/real HELM_KUBECONTEXT=real OWN=read PS1='a long prompt '\n";
const REAL_FISH = "set -gx KUBECONFIG /real; set -gx HELM_KUBECONTEXT real; set -gx OWN read\n";
const ALIASES = "alias kubectl='echo real'; alias k='echo real'\n";
const IN_LAB = `config=${KUBECONFIG} context= own=read`;

let home: string;
beforeEach(() => {
  // zsh shows ~ only if HOME is the resolved path of its working directory
  home = realpathSync(mkdtempSync(path.join(os.tmpdir(), "shell-")));
});
afterEach(() => rmSync(home, { recursive: true, force: true }));

/** Starts a lab's shell in a home folder with these files, and returns what `k` reports there. */
async function run(shell: string, files: Record<string, string>, variables = {}, command = "k"): Promise<string> {
  const kubectl = `#!/bin/sh\nprintf '%s\\n' "config=$KUBECONFIG context=$HELM_KUBECONTEXT own=$OWN"\n`;
  for (const [name, text] of Object.entries({ ...files, "lab bin/kubectl": kubectl })) {
    mkdirSync(path.dirname(path.join(home, name)), { recursive: true });
    writeFileSync(path.join(home, name), text, { mode: 0o755 });
  }
  const bin = path.join(home, "lab bin");
  const labEnv = { PATH: `${bin}:${process.env.PATH}`, HOME: home, KUBECONFIG, ...variables };
  const { argv, env } = await prepareShell(shell, labEnv, bin, path.join(home, "shell"));
  const options = { env, cwd: home, encoding: "utf8", detached: true } as const;
  return spawnSync(argv[0], [...argv.slice(1), "-i", "-c", command], options).stdout.trim();
}
const ON_PAGE = { MOCKUBE_PAGE_TERMINAL: "1" };

describe.runIf(process.platform !== "win32")("a lab's bash", () => {
  it.each([
    ["variables", REAL],
    ["aliases", REAL + ALIASES],
    ["a function, and stops at errors", `set -e; ${REAL}kubectl() { echo real; }`],
    ["variables, and starts another shell", `${REAL}exec sh -c 'echo $KUBECONFIG'`],
  ])("uses the lab's cluster if .bashrc sets %s", async (_, text) => {
    expect(await run("bash", { ".bashrc": text })).toBe(IN_LAB);
  });
  it("exits if KUBECONFIG cannot be changed", async () => {
    const bashrc = `${REAL}command exec 2>&1; trap 'echo "exit code $?"' EXIT; readonly KUBECONFIG`;
    const output = await run("bash", { ".bashrc": bashrc });
    expect(output).toMatch(/KUBECONFIG: readonly variable\n(exit\n)?exit code 1$/);
    expect(output).not.toContain("config=");
  });
  it("shortens the prompt only on the page", async () => {
    expect(await run("bash", { ".bashrc": REAL }, ON_PAGE, 'echo "$PS1"')).toBe("\\W\\$");
    expect(await run("bash", { ".bashrc": REAL }, {}, 'echo "$PS1"')).toBe("a long prompt");
  });
});

describe.runIf(hasTool("zsh"))("a lab's zsh", () => {
  it.each<[string, Record<string, string>]>([
    ["variables and aliases", { ".zshrc": REAL + ALIASES }],
    ["ZDOTDIR", { ".zshenv": "export ZDOTDIR=$HOME/xdg", "xdg/.zshrc": REAL }],
    ["NO_RCS", { ".zshenv": `${REAL}unsetopt rcs` }],
    ["variables, and start another shell", { ".zshrc": `${REAL}exec sh -c 'echo $KUBECONFIG'` }],
  ])("uses the lab's cluster if the startup files set %s", async (_, files) => {
    expect(await run("zsh", files)).toBe(IN_LAB);
  });
  it("reads the startup files in an inherited ZDOTDIR", async () => {
    expect(await run("zsh", { "xdg/.zshrc": REAL }, { ZDOTDIR: path.join(home, "xdg") })).toBe(IN_LAB);
  });
  it("reads no startup files if the system overrides ZDOTDIR", async () => {
    const files = { "system/zsh": '#!/bin/sh\nZDOTDIR=$HOME exec zsh "$@"', ".zshrc": REAL };
    expect(await run(path.join(home, "system/zsh"), files, {}, "kubectl")).toBe(`config=${KUBECONFIG} context= own=`);
  });
  it("shortens the prompt on the page", async () => {
    expect(await run("zsh", { ".zshrc": REAL }, ON_PAGE, 'print -P "$PS1"')).toMatch(/^~[$#]$/);
  });
});

describe.runIf(hasTool("fish"))("a lab's fish", () => {
  // Without this folder, fish starts to generate completions in the background.
  const generated = {
    ".local/share/fish/generated_completions/none": "",
    ".cache/fish/generated_completions/none": "",
  };
  it.each<[string, Record<string, string>]>([
    ["variables and aliases", { ".config/fish/config.fish": REAL_FISH + ALIASES }],
    [
      "universal variables and an autoloaded function",
      {
        ".config/fish/config.fish": REAL_FISH.replaceAll("-gx", "-Ux"),
        ".config/fish/functions/kubectl.fish": "function kubectl; echo real; end",
      },
    ],
  ])("uses the lab's cluster despite %s", async (_, files) => {
    expect(await run("fish", { ...generated, ...files })).toBe(IN_LAB);
  });
  it("replaces an abbreviation that names another cluster", async () => {
    const files = { ...generated, ".config/fish/config.fish": "abbr -a k 'kubectl --context real'" };
    expect(await run("fish", files, {}, "abbr --show")).toMatch(/ k kubectl$/);
  });
  it("shortens the prompt on the page", async () => {
    expect(await run("fish", generated, ON_PAGE, "fish_prompt")).toBe(`${path.basename(home)}$`);
  });
});
