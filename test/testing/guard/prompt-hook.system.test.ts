/** The hook of an interactive shell, in a real terminal. */
import { chmodSync } from "node:fs";
import path from "node:path";
import { stripVTControlCharacters } from "node:util";
import { spawn } from "@lydell/node-pty";
import { describe, expect, it, onTestFinished } from "vitest";
import { removeTreeSync } from "../../../host/files/remove-tree.js";
import { prepareShell } from "../../../labs/commands/shell.js";
import { withGuardVariables } from "../../../testing/guard/environment.js";
import { writeGuardFolder } from "../../../testing/guard/folder.js";
import { findOwnClusters } from "../../../testing/guard/own-clusters.js";
import { hasTool } from "../../support/tools.js";
import { kubeconfigFor, OWN_SERVER, scratchHome } from "./scratch-home.js";

const MARKED = "(mockube) <0>";
const ON_CLUSTER = "uses /test's ";
const PUT_BACK = /^mockube: put back (.*), so that the next command reaches the temporary cluster\./gm;

const POSIX_SETTINGS = `set -u
export KUBECONFIG=~/.kube/config HELM_KUBECONTEXT=work PATH="$HOME/bin:$PATH"
alias kubectl='echo alias' k='echo alias'
choose() { if [ -e ~/chosen ]; then export KUBECONFIG=~/.kube/config; fi; }`;

/** Each startup file replaces all hooks with its own, which rebuild the prompt, and choose a cluster as direnv does. */
const SHELLS = {
  bash: {
    file: ".bashrc",
    text: `${POSIX_SETTINGS}
theme() { export PS1="<$?> "; }
unset PROMPT_COMMAND; PROMPT_COMMAND='theme; choose'`,
    activate: 'PROMPT_COMMAND=:; PS1="(venv) $PS1"',
  },
  zsh: {
    file: ".zshrc",
    text: `${POSIX_SETTINGS}
unsetopt prompt_sp zle
theme() { export PS1='<%?> '; }
precmd_functions=(theme choose)`,
    activate: 'precmd_functions=(); PS1="(venv) $PS1"',
  },
  fish: {
    file: ".config/fish/config.fish",
    text: `set -gx KUBECONFIG ~/.kube/config; set -gx HELM_KUBECONTEXT work; set -gx PATH ~/bin $PATH
alias kubectl='echo alias'; alias k='echo alias'
function choose --on-event fish_prompt; if test -e ~/chosen; set -gx KUBECONFIG ~/.kube/config; end; end
function fish_prompt; printf '<%s> ' $status; end`,
    activate: "functions -c fish_prompt old; function fish_prompt; printf '(venv) '; old; end",
  },
};

async function openShell(shell: keyof typeof SHELLS, { staysOnCluster = true } = {}) {
  const { home, write } = scratchHome({
    ".kube/config": kubeconfigFor(OWN_SERVER),
    [SHELLS[shell].file]: SHELLS[shell].text,
    // Without these folders, fish starts to generate completions in the background.
    ".local/share/fish/generated_completions/none": "",
    ".cache/fish/generated_completions/none": "",
  });
  chmodSync(write("bin/kubectl", '#!/bin/sh\necho "uses $KUBECONFIG $HELM_KUBECONTEXT"'), 0o755);
  const usersEnv = { HOME: home, PATH: process.env.PATH, TERM: "dumb" };
  const folder = writeGuardFolder(findOwnClusters(usersEnv), "/test's", usersEnv);
  onTestFinished(() => removeTreeSync(folder.path));
  const guarded = withGuardVariables({ ...usersEnv, KUBECONFIG: "/test's" }, folder, { command: [] });
  const files = path.join(home, "shell");
  const { argv, env } = await prepareShell(shell, guarded, files, files, { staysOnCluster });
  const terminal = spawn(argv[0], argv.slice(1), { cols: 500, cwd: home, env });
  const exited = new Promise((resolve) => terminal.onExit(resolve));
  onTestFinished(async () => {
    terminal.kill("SIGKILL");
    await exited;
  });
  let output = "";
  terminal.onData((text) => {
    output += text;
  });

  /** Waits for a prompt on a new line. */
  async function read() {
    const screen = (): string => stripVTControlCharacters(output).replaceAll("\r", "\n");
    await expect.poll(screen).toMatch(/(^|\r?\n)[^\n]*<\d+> \s*$/);
    const text = screen();
    output = "";
    const putBack = [...text.matchAll(PUT_BACK)].map(([, what]) => what);
    return { text, putBack, prompt: text.trim().split("\n").at(-1)?.trim() };
  }
  function run(line: string) {
    terminal.write(`${line}\r`);
    return read();
  }
  return { first: await read(), run };
}

for (const shell of ["bash", "zsh", "fish"] as const) {
  const reread = `source ~/${SHELLS[shell].file}`;

  describe.runIf(shell === "bash" || hasTool(shell))(`the prompt's hook in ${shell}`, () => {
    it("marks a prompt that a theme rebuilds, keeps its exit code, and exports no mark", async () => {
      const { first, run } = await openShell(shell);
      expect(first).toMatchObject({ prompt: MARKED, putBack: [] });
      expect((await run("sh -c 'exit 7'")).prompt).toBe("(mockube) <7>");
      expect((await run("env")).text).not.toMatch(/=.*\(mockube\)|^_mockube/m);
      await run(SHELLS[shell].activate);
      expect((await run("true")).prompt?.match(/\(\w+\)/g)?.sort()).toEqual(["(mockube)", "(venv)"]);
    });

    it("puts back what a startup file or a hook has changed, and says so once", async () => {
      const { run } = await openShell(shell);
      const putBack = ["KUBECONFIG, HELM_KUBECONTEXT, the shims, kubectl, k"];
      expect(await run(reread)).toMatchObject({ prompt: MARKED, putBack });
      expect(await run("k get pods")).toMatchObject({ text: expect.stringContaining(ON_CLUSTER), putBack: [] });
      expect((await run("kubectl --kubeconfig ~/.kube/config get pods")).text).toContain("mockube refused");
      expect((await run('export PATH="/other:$PATH"')).putBack).toEqual([]);
      expect((await run("touch chosen")).putBack).toEqual(["KUBECONFIG"]);
      expect((await run("kubectl get pods")).text).toContain(ON_CLUSTER);
    });

    it("drops the mark instead while the user allows their own cluster", async () => {
      const { run } = await openShell(shell);
      const left = await run("export MOCKUBE_OWN_CLUSTER=allow KUBECONFIG=/chosen");
      expect(left).toMatchObject({ prompt: "<0>", putBack: [] });
      expect((await run("kubectl get pods")).text).toContain("uses /chosen");
      expect(await run("export MOCKUBE_OWN_CLUSTER=")).toMatchObject({ prompt: MARKED, putBack: ["KUBECONFIG"] });
    });

    it("puts back only the shims in a lab", async () => {
      const { run } = await openShell(shell, { staysOnCluster: false });
      expect(await run(reread)).toMatchObject({ prompt: "<0>", putBack: ["the shims"] });
      expect((await run("command kubectl get pods")).text).toContain("mockube refused");
    });

    if (shell !== "fish")
      it("drops the mark if KUBECONFIG has become read-only", async () => {
        const { run } = await openShell(shell);
        const { text, prompt } = await run("readonly KUBECONFIG=/chosen");
        expect(text).toContain("cannot put back what is read-only: KUBECONFIG");
        expect(prompt).toBe("<0>");
      });
  });
}
