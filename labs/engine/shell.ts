import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { quoteForHostShell } from "../../testing/process/shell-quote.js";
import type { ShellInvocation } from "../../ui/server/terminal.js";

/** Defines `k`, unless the user has a command or an alias of that name. */
const ALIAS = "command -v k >/dev/null 2>&1 || alias k=kubectl";

async function writeStartupFile(file: string, text: string): Promise<void> {
  await mkdir(path.dirname(file), { recursive: true });
  await writeFile(file, text);
}

/**
 * Prepares the learner's own shell for a lab, by writing startup files to `folder`. They put `bin` first in PATH and
 * set KUBECONFIG. This happens after the user's own startup file has run, because that file often points KUBECONFIG at
 * a real cluster.
 */
export async function prepareShell(
  shell: string,
  env: NodeJS.ProcessEnv,
  bin: string,
  folder: string,
): Promise<ShellInvocation> {
  const exportCommand = `export KUBECONFIG=${quoteForHostShell(env.KUBECONFIG ?? "")} PATH=${quoteForHostShell(bin)}:"$PATH"\n${ALIAS}\n`;
  switch (path.basename(shell)) {
    case "bash": {
      const bashrc = path.join(folder, "bashrc");
      await writeStartupFile(bashrc, `[ -f ~/.bashrc ] && . ~/.bashrc\n${exportCommand}`);
      return { argv: [shell, "--rcfile", bashrc], env };
    }
    case "zsh": {
      const zshFolder = path.join(folder, "zsh");
      await writeStartupFile(path.join(zshFolder, ".zshenv"), "[ -f ~/.zshenv ] && . ~/.zshenv\n");
      await writeStartupFile(
        path.join(zshFolder, ".zshrc"),
        `ZDOTDIR=$HOME\n[ -f ~/.zshrc ] && . ~/.zshrc\n${exportCommand}`,
      );
      return { argv: [shell], env: { ...env, ZDOTDIR: zshFolder } };
    }
    case "fish":
      return {
        argv: [
          shell,
          "--init-command",
          `set -gx KUBECONFIG ${quoteForHostShell(env.KUBECONFIG ?? "")}; set -gx PATH ${quoteForHostShell(bin)} $PATH; type -q k; or alias k=kubectl`,
        ],
        env,
      };
    default: {
      const shrc = path.join(folder, "shrc");
      await writeStartupFile(shrc, exportCommand);
      // POSIX shells read the file that ENV names.
      return { argv: [shell], env: { ...env, ENV: shrc } };
    }
  }
}
