/** Prepares the user's own interactive shell for a lab, or for `mockube exec`. */
import { execFile } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { listGuardsOnPath } from "../../client/kubeconfig/guards.js";
import { CLUSTER_ENV_VARIABLES } from "../../client/kubeconfig/variables.js";
import { makeFolder } from "../../cluster/state/make-folder.js";
import { bashHook, fishHook, type PromptHook, quoteForFish, zshHook } from "../../testing/guard/prompt-hook.js";
import { quoteForHostShell as quote } from "../../testing/process/shell-quote.js";
import type { ShellInvocation } from "../../ui/server/terminal.js";

/** Undoes aliases that may lead to another cluster, such as `alias kubectl="microk8s kubectl"`, and supplies `k`. */
const LAB_ALIASES = `unalias kubectl k 2>/dev/null || :
unset -f kubectl 2>/dev/null || :
command -v k >/dev/null 2>&1 || alias k=kubectl
`;
const FISH_LAB_ALIASES = `functions -e kubectl k; type -q k; or alias k=kubectl
for name in k kubectl; abbr -q $name; and abbr -a -g $name kubectl; end`;

/** Commands that restore the cluster's variables. A shell whose KUBECONFIG is read-only exits. */
const useCluster = (env: NodeJS.ProcessEnv, firstInPath: readonly string[]): string => `(export KUBECONFIG=) || exit
${CLUSTER_ENV_VARIABLES.map((name) => (env[name] ? `export ${name}=${quote(env[name])}` : `unset ${name}`)).join("\n")}
export PATH=${firstInPath.map((folder) => `${quote(folder)}:`).join("")}"$PATH"
`;

/** Runs the user's startup file, which must not replace the shell as `exec tmux` does: nothing would run after it. */
const sourceUserFile = (file: string, subshellDepth: string): string =>
  `function exec { [ "$${subshellDepth}" = 0 ] || builtin exec "$@"; }
[ -f ${file} ] && . ${file}
unset -f exec
`;

/** The page's terminal is narrow, so its prompt is only the folder's name. Themes set theirs in these hooks. */
const onPage = (commands: string): string => `if [ -n "\${MOCKUBE_PAGE_TERMINAL-}" ]; then ${commands}; fi\n`;
const BASH_PROMPT = onPage(String.raw`unset PROMPT_COMMAND; PS1='\W\$ '`);
const ZSH_PROMPT = onPage("precmd_functions=(); unset -f precmd 2>/dev/null; PS1='%1~%(!.#.$) ' RPS1=");
const FISH_PROMPT = `if set -q MOCKUBE_PAGE_TERMINAL
function fish_prompt; printf '%s$ ' (basename $PWD); end
function fish_right_prompt; end
end`;

async function writeStartupFile(file: string, text: string): Promise<string> {
  await mkdir(path.dirname(file), { recursive: true });
  await writeFile(file, text);
  return file;
}

/** Creates a folder with a `mockube` script, because the command may not be on the user's PATH. */
export async function createBin(folder: string, executable: string): Promise<string> {
  const bin = path.join(folder, "bin");
  await makeFolder(bin);
  const script = `#!/bin/sh\nexec ${quote(process.execPath)} ${quote(executable)} "$@"\n`;
  await writeFile(path.join(bin, "mockube"), script, { mode: 0o755 });
  if (process.platform === "win32")
    await writeFile(path.join(bin, "mockube.cmd"), `@"${process.execPath}" "${executable}" %*\r\n`);
  return bin;
}

/** Whether /etc/zshenv, which zsh always reads first, leaves ZDOTDIR as it is. */
const keepsZdotdir = (shell: string, env: NodeJS.ProcessEnv): Promise<boolean> =>
  new Promise((resolve) => {
    execFile(shell, ["-fc", 'print -rn -- "$ZDOTDIR"'], { env, timeout: 30_000 }, (_, stdout) =>
      resolve(stdout.endsWith(String(env.ZDOTDIR))),
    );
  });

/** zsh looks up ZDOTDIR again for each startup file, so it is the user's only while one of theirs runs. */
async function prepareZsh(shell: string, env: NodeJS.ProcessEnv, setup: string, hook: PromptHook, folder: string) {
  const userFile = (name: string): string => sourceUserFile(`"\${ZDOTDIR:-$HOME}/${name}"`, "ZSH_SUBSHELL");
  const setZdotdir = env.ZDOTDIR && env.ZDOTDIR !== folder ? `ZDOTDIR=${quote(env.ZDOTDIR)}` : "unset ZDOTDIR";
  await writeStartupFile(
    path.join(folder, ".zshenv"),
    `${setZdotdir}\n${userFile(".zshenv")}_mockube_zdotdir=\${ZDOTDIR-}\nZDOTDIR=${quote(folder)}\nsetopt rcs\n`,
  );
  await writeStartupFile(
    path.join(folder, ".zshrc"),
    `${hook.define}ZDOTDIR=\${_mockube_zdotdir:-$HOME}\n${userFile(".zshrc")}${setup}${ZSH_PROMPT}${hook.start}`,
  );
  const zshEnv = { ...env, ZDOTDIR: folder };
  // Otherwise the user's files would run without ours, so run none.
  return (await keepsZdotdir(shell, zshEnv)) ? { argv: [shell], env: zshEnv } : { argv: [shell, "-f"], env };
}

/**
 * Writes startup files to `folder`. They set KUBECONFIG, and put a lab's `bin` and the guards' shims first in PATH. This
 * happens after the user's own startup files have run, because those often point KUBECONFIG at a real cluster.
 * A hook puts the shims back before each prompt. With `staysOnCluster`, it also puts back the variables, and marks the prompt.
 */
export async function prepareShell(
  shell: string,
  env: NodeJS.ProcessEnv,
  bin: string | undefined,
  folder: string,
  { staysOnCluster = false } = {},
): Promise<ShellInvocation> {
  const firstInPath = [...(bin ? [bin] : []), ...listGuardsOnPath(env)];
  const kept = { env, bin, staysOnCluster };
  const setup = (bin ? LAB_ALIASES : "") + useCluster(env, firstInPath);
  switch (path.basename(shell)) {
    case "bash": {
      const hook = bashHook(kept);
      const text = hook.define + sourceUserFile("~/.bashrc", "BASH_SUBSHELL") + setup + BASH_PROMPT + hook.start;
      return { argv: [shell, "--rcfile", await writeStartupFile(path.join(folder, "bashrc"), text)], env };
    }
    case "zsh": {
      const zshSetup = bin ? `${setup}setopt interactive_comments\n` : setup;
      return prepareZsh(shell, env, zshSetup, zshHook(kept), path.join(folder, "zsh"));
    }
    case "fish": {
      // A global variable hides a universal one, which must not be erased because it is saved.
      const variables = CLUSTER_ENV_VARIABLES.map((name) =>
        env[name] ? `set -gx ${name} ${quoteForFish(env[name])}` : `set -q ${name}; and set -gx ${name} ''`,
      );
      const setPath = `set -gx PATH ${firstInPath.map(quoteForFish).join(" ")} $PATH`;
      const hook = await writeStartupFile(path.join(folder, "hook.fish"), fishHook(kept));
      const commands = [
        ...variables,
        setPath,
        bin ? FISH_LAB_ALIASES : "",
        FISH_PROMPT,
        `source ${quoteForFish(hook)}`,
      ];
      return { argv: [shell, "--init-command", commands.join("\n")], env };
    }
    default:
      // POSIX shells read the file that ENV names.
      return { argv: [shell], env: { ...env, ENV: await writeStartupFile(path.join(folder, "shrc"), setup) } };
  }
}
