/** Recognises a command that runs a shell script before, or in place of, its one program. Pure. */
import { posix } from "node:path";
import { findSingleCommand } from "./single-command.js";

const SHELLS = new Set(["sh", "ash", "bash", "dash"]);

export function hasStartScript(argv: readonly string[], env: NodeJS.ProcessEnv): boolean {
  const [program = "", ...args] = argv;
  const name = posix.basename(program);
  // A database's entry point does nothing to data that exists.
  if (!SHELLS.has(name)) return name.endsWith(".sh") && name !== "docker-entrypoint.sh";
  const command = findSingleCommand(name, args, env);
  return command === undefined || hasStartScript(command, env);
}
