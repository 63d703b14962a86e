/** What a subshell runs. That is data and not a function, so that a fork of the cluster can continue the subshell. */
import { ShellError, ShellExit } from "./errors.js";
import { runChain, runCommand, runList } from "./run.js";
import type { Shell } from "./shell.js";
import { runCoroutine, type Steps } from "./steps.js";
import type { AndOrList, CommandList, ShellCommand } from "./syntax/tree.js";

export type SubshellBody =
  | { readonly kind: "list"; readonly list: CommandList }
  | { readonly kind: "chain"; readonly chain: AndOrList }
  | { readonly kind: "command"; readonly command: ShellCommand }
  /** Exits when the shell has this age, which stays the same in a copy. */
  | { readonly kind: "timer"; readonly untilAgeMs: number };

/** Nothing follows the body, so the subshell may exec its last command. */
function* stepsOf(shell: Shell, body: SubshellBody): Steps<number> {
  switch (body.kind) {
    case "list":
      return yield* runList(shell, body.list, true);
    case "command":
      return yield* runCommand(shell, body.command, true);
    case "chain":
      yield* runChain(shell, body.chain, true);
      return shell.status;
    case "timer":
      yield shell.process.sleep(body.untilAgeMs - (shell.process.dateNow() - shell.startedAt));
      return 0;
  }
}

export async function runSubshellBody(shell: Shell, body: SubshellBody): Promise<number> {
  try {
    return await runCoroutine(stepsOf(shell, body));
  } catch (error) {
    // In bash, a subshell exits with 1 after an error, regardless of the error's usual status.
    if (!(error instanceof ShellError) || !shell.isBash) throw error;
    await shell.reportError(error);
    throw new ShellExit(1);
  }
}
