/**
 * A shell that sets up namespaces, and then only waits, so that they stay. It waits for the end of a pipe, so it also
 * ends when mockube is killed.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { TOOL_PATH } from "./tools.js";

export interface NamespaceHolder {
  /** The first line that the script has printed. */
  readonly line: string;
  readonly ended: Promise<void>;
  close(): Promise<void>;
}

/** Resolves when the command has printed a line. Errors: what it says when the machine cannot have such namespaces. */
export async function hold([program, ...args]: readonly string[]): Promise<NamespaceHolder> {
  // detached, because Ctrl-C in the terminal is for mockube only
  const child = spawn(program, args, {
    cwd: "/",
    env: { PATH: TOOL_PATH, LC_ALL: "C" },
    stdio: "pipe",
    detached: true,
  });
  child.stdin.on("error", () => {});
  const ended = once(child, "exit").then(() => {});
  const complaint = text(child.stderr);
  const line = await Promise.race([once(child.stdout, "data").then(String), ended]);
  if (line === undefined) throw new Error((await complaint).trim().split("\n")[0] || "the namespaces ended at once");
  return {
    line,
    ended,
    close() {
      child.stdin.end();
      return ended;
    },
  };
}
