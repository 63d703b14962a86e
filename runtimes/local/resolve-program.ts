import { existsSync } from "node:fs";
import path from "node:path";
import { UserError } from "../../host/user-error.js";
import { findProgram } from "../common/tools.js";

/** Returns the command with its program resolved to a path. */
export function resolveProgram([name = "", ...args]: readonly string[], cwd: string): readonly string[] {
  if (process.platform === "win32") return [name, ...args];
  const file = path.resolve(cwd, name);
  const program = name.includes("/")
    ? findProgram(path.basename(file), path.dirname(file))
    : findProgram(name, process.env.PATH ?? "");
  // The exit codes 126 and 127 are those that a shell uses.
  if (!program && name.includes("/") && existsSync(file)) throw new UserError(`${name}: permission denied`, 126);
  if (!program) throw new UserError(`${name}: command not found`, 127);
  return [program, ...args];
}
