import { createInterface } from "node:readline/promises";
import { UserError } from "../../host/user-error.js";
import { sanitizeLine } from "./print.js";

/** Whether there is a terminal where the user can answer. */
export const isInteractive = (): boolean => process.stdin.isTTY && process.stderr.isTTY;

/** Asks the user for confirmation. Throws `refusal` unless the answer is yes. */
export async function confirm(question: string, refusal = "nothing was written"): Promise<void> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  // Treat Ctrl-C as "no".
  const answer = await new Promise<string>((resolve) => {
    terminal.on("close", () => resolve(""));
    void terminal.question(sanitizeLine(`${question} [y/N] `)).then(resolve);
  });
  terminal.close();
  if (!/^y(es)?$/i.test(answer.trim())) throw new UserError(refusal);
}
