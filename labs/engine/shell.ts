import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { quote } from "../../testing/process/shell-quote.js";
import type { ShellInvocation } from "../../ui/server/terminal.js";

/**
 * Prepares the learner's own shell for a lab, by writing startup files to `folder`. They put `bin` first in PATH and
 * set KUBECONFIG. This happens after the user's own startup file has run, because that file often points KUBECONFIG at
 * a real cluster.
 */
export async function shellFor(
  shell: string,
  env: NodeJS.ProcessEnv,
  bin: string,
  folder: string,
): Promise<ShellInvocation> {
  const exportCommand = `export KUBECONFIG=${quote(env.KUBECONFIG ?? "")} PATH=${quote(bin)}:"$PATH"\n`;
  const write = async (file: string, text: string): Promise<string> => {
    await mkdir(path.dirname(file), { recursive: true });
    await writeFile(file, text);
    return file;
  };
  switch (path.basename(shell)) {
    case "bash":
      return {
        words: [
          shell,
          "--rcfile",
          await write(path.join(folder, "bashrc"), `[ -f ~/.bashrc ] && . ~/.bashrc\n${exportCommand}`),
        ],
        env,
      };
    case "zsh": {
      const files = path.join(folder, "zsh");
      await write(path.join(files, ".zshenv"), "[ -f ~/.zshenv ] && . ~/.zshenv\n");
      await write(path.join(files, ".zshrc"), `ZDOTDIR=$HOME\n[ -f ~/.zshrc ] && . ~/.zshrc\n${exportCommand}`);
      return { words: [shell], env: { ...env, ZDOTDIR: files } };
    }
    case "fish":
      return {
        words: [
          shell,
          "--init-command",
          `set -gx KUBECONFIG ${quote(env.KUBECONFIG ?? "")}; set -gx PATH ${quote(bin)} $PATH`,
        ],
        env,
      };
    default:
      // POSIX shells read the file that ENV names.
      return { words: [shell], env: { ...env, ENV: await write(path.join(folder, "shrc"), exportCommand) } };
  }
}
