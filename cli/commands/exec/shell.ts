/** The user's own shell on a temporary cluster, which `mockube exec` opens if it has no command. */
import path from "node:path";
import { createBin, prepareShell } from "../../../labs/commands/shell.js";
import type { ShellInvocation } from "../../../ui/server/terminal.js";
import { print, warn } from "../../output/print.js";
import { isKubectlMissing } from "../../process/find-program.js";

/** The startup files of any other shell could point KUBECONFIG at a real cluster, and nothing would set it back. */
function chooseShell({ SHELL = "", ComSpec = "cmd.exe" }: NodeJS.ProcessEnv): string {
  if (process.platform === "win32") return ComSpec;
  return ["bash", "zsh", "fish"].includes(path.basename(SHELL)) ? SHELL : "sh";
}

/** Writes the shell's files to `folder`, and prints the banner. */
export async function prepareClusterShell(
  pageUrl: string,
  env: NodeJS.ProcessEnv,
  folder: string,
): Promise<ShellInvocation> {
  const bin = await createBin(folder, process.argv[1]);
  const PATH = [bin, env.PATH ?? process.env.PATH].join(path.delimiter);
  const shell = await prepareShell(chooseShell(env), { ...env, PATH }, bin, folder, { staysOnCluster: true });
  print(
    "This shell uses a temporary cluster.",
    `  web UI  ${pageUrl}`,
    "The cluster and its data end with this shell. To leave, run: exit",
  );
  if (await isKubectlMissing())
    warn("kubectl is not on your PATH. Install it: https://kubernetes.io/docs/tasks/tools/");
  return shell;
}
