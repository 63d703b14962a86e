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
  const writeAndReturnPath = async (file: string, text: string): Promise<string> => {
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
          await writeAndReturnPath(path.join(folder, "bashrc"), `[ -f ~/.bashrc ] && . ~/.bashrc\n${exportCommand}`),
        ],
        env,
      };
    case "zsh": {
      const zshFolder = path.join(folder, "zsh");
      await writeAndReturnPath(path.join(zshFolder, ".zshenv"), "[ -f ~/.zshenv ] && . ~/.zshenv\n");
      await writeAndReturnPath(
        path.join(zshFolder, ".zshrc"),
        `ZDOTDIR=$HOME\n[ -f ~/.zshrc ] && . ~/.zshrc\n${exportCommand}`,
      );
      return { words: [shell], env: { ...env, ZDOTDIR: zshFolder } };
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
      return {
        words: [shell],
        env: { ...env, ENV: await writeAndReturnPath(path.join(folder, "shrc"), exportCommand) },
      };
  }
}
