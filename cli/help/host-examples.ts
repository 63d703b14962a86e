/** The fixed examples of the help are written for a POSIX shell. On Windows, they are shown in PowerShell's form. */
import path from "node:path";
import { powerShellQuote, quoteForWindows } from "../../host/processes/windows-quote.js";
import { DEFAULT_STATE_FOLDER } from "../flags/common.js";

export function exampleForHost(
  example: string,
  { platform, env }: Pick<NodeJS.Process, "platform" | "env"> = process,
): string {
  // Git Bash and MSYS2 set MSYSTEM.
  if (platform !== "win32" || env.MSYSTEM) return example;
  // PowerShell decodes a program's output with the console's code page, which garbles a non-ASCII home folder.
  if (/^export KUBECONFIG="?\$\(mockube kubeconfig --path\)"?$/.test(example))
    return `$env:KUBECONFIG = ${powerShellQuote(path.join(DEFAULT_STATE_FOLDER, "kubeconfig"))}`;
  // Windows PowerShell 5.1 has no `&&`, and its `curl` is another command. In every version, a comma makes an array.
  return example
    .replace(/^curl /, "curl.exe ")
    .replace(/(?<= )(--|[^\s'"]+,[^\s'"]+)(?= |$)/g, quoteForWindows)
    .replaceAll(" && ", "; ");
}

export const helpForHost = (help: string): string =>
  help.replace(/(?<=^ +\$ ).*/gm, (example) => exampleForHost(example));
