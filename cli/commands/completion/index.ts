import { Argument, Command } from "commander";
import { printFile } from "../../output/print.js";
import { completeWords } from "./candidates.js";
import { COMPLETION_SCRIPTS } from "./scripts.js";

const EXAMPLES = `
Add the line for your shell to ~/.bashrc, ~/.zshrc (after compinit) or
~/.config/fish/config.fish. The mockube command must be on your PATH.

Examples:
  $ eval "$(mockube completion bash)"
  $ eval "$(mockube completion zsh)"
  $ mockube completion fish | source
`;

export const completionCommand = (): Command =>
  new Command("completion")
    .description("print a script that completes mockube's commands and flags in a shell")
    .addArgument(new Argument("<shell>", "your shell").choices(Object.keys(COMPLETION_SCRIPTS)))
    .addHelpText("after", EXAMPLES)
    .action((shell: keyof typeof COMPLETION_SCRIPTS) => printFile(COMPLETION_SCRIPTS[shell]));

/** Implements `mockube __complete WORD...`, which the completion scripts call. */
export function printCandidates(program: Command, words: readonly string[]): void {
  const lines = completeWords(program, words).map(({ word, description }) =>
    description ? `${word}\t${description}\n` : `${word}\n`,
  );
  printFile(lines.join(""));
}
