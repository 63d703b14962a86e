/**
 * A shell that creates Linux namespaces and keeps them alive. It waits for a pipe to close, so it also exits when
 * mockube is killed.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { TOOL_PATH } from "./tools.js";

/** Ends the script of a holder that is process 1. The kernel reaps the orphans of a process that ignores SIGCHLD. */
export const HOLD_AS_INIT = `
! env --ignore-signal=CHLD true 2>/dev/null || exec env --ignore-signal=CHLD cat
read -r _
`;

export interface NamespaceHolder {
  /** The first line that the script has printed. */
  readonly firstOutputLine: string;
  readonly ended: Promise<void>;
  close(): Promise<void>;
}

/**
 * Starts the holder's command, and resolves once it has printed a line. Rejects with its error output if it exits
 * first, as it does on a machine that forbids these namespaces.
 */
export async function startNamespaceHolder(
  [program, ...args]: readonly string[],
  env: NodeJS.ProcessEnv = {},
): Promise<NamespaceHolder> {
  // Detach the holder, so that Ctrl-C in the terminal reaches only mockube.
  const child = spawn(program, args, {
    cwd: "/",
    env: { ...env, PATH: TOOL_PATH, LC_ALL: "C" },
    stdio: "pipe",
    detached: true,
  });
  child.stdin.on("error", () => {});
  const ended = once(child, "exit").then(() => {});
  const stderr = text(child.stderr);
  const firstOutputLine = await Promise.race([once(child.stdout, "data").then(String), ended]);
  if (firstOutputLine === undefined)
    throw new Error((await stderr).trim().split("\n")[0] || "the namespaces ended at once");
  return {
    firstOutputLine,
    ended,
    close() {
      child.stdin.end();
      return ended;
    },
  };
}
