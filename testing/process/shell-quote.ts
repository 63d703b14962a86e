import { singleQuote } from "../../api/machinery/single-quote.js";
import { shellQuote } from "../../client/explanations/commands.js";
import { powerShellQuote, quoteForWindows } from "../../host/processes/windows-quote.js";

/** Quotes a word for the platform's shell if it needs it. */
export function quoteForHostShell(word: string, platform = process.platform): string {
  return platform === "win32" ? quoteForWindows(word) : shellQuote(word);
}

/** Returns the commands that set an environment variable, one for each shell that the user may have. */
export function setVariableCommands(
  name: string,
  value: string,
  { platform, env }: Pick<NodeJS.Process, "platform" | "env"> = process,
): readonly string[] {
  if (platform !== "win32") return [`export ${name}=${quoteForHostShell(value, platform)}`];
  // Git Bash and MSYS2 set MSYSTEM, and use POSIX syntax.
  if (env.MSYSTEM) return [`export ${name}=${singleQuote(value)}`];
  return [`PowerShell:  $env:${name} = ${powerShellQuote(value)}`, `cmd.exe:     set "${name}=${value}"`];
}
