import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { quote } from "../../testing/process/shell-quote.js";
import type { ShellInvocation } from "../../ui/server/terminal.js";

/**
 * The learner's own shell, in which the lab's cluster and commands are found. Many users set KUBECONFIG in the file
 * that their shell reads at its start; this overrides it, so that they do not work on that cluster. `bin` comes first
 * in the PATH; `folder` is for the files that this needs.
 */
export async function shellFor(
  shell: string,
  env: NodeJS.ProcessEnv,
  bin: string,
  folder: string,
): Promise<ShellInvocation> {
  const exported = `export KUBECONFIG=${quote(env.KUBECONFIG ?? "")} PATH=${quote(bin)}:"$PATH"\n`;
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
          await write(path.join(folder, "bashrc"), `[ -f ~/.bashrc ] && . ~/.bashrc\n${exported}`),
        ],
        env,
      };
    case "zsh": {
      const files = path.join(folder, "zsh");
      await write(path.join(files, ".zshenv"), "[ -f ~/.zshenv ] && . ~/.zshenv\n");
      await write(path.join(files, ".zshrc"), `ZDOTDIR=$HOME\n[ -f ~/.zshrc ] && . ~/.zshrc\n${exported}`);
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
      // these shells read the file that this variable names
      return { words: [shell], env: { ...env, ENV: await write(path.join(folder, "shrc"), exported) } };
  }
}
