import type { Process, Program } from "../../kernel/program.js";

/**
 * Creates a typical `docker-entrypoint.sh`, which runs its arguments as a command. The server's name is prepended if
 * `isServerArgument` accepts the first argument, which by default means that it is a flag. `prepareServer` is called
 * only if the command is the server, as is `extraArgs`, which returns arguments to append.
 */
export const createEntrypoint =
  (
    server: string,
    prepareServer?: (process: Process) => void,
    isServerArgument = (word: string): boolean => word.startsWith("-"),
    extraArgs = (_: Process): readonly string[] => [],
  ): Program =>
  (process) => {
    const [, ...words] = process.args;
    const command = isServerArgument(words[0] ?? "") ? [server, ...words] : words;
    if (command[0] !== server) return process.become(command);
    prepareServer?.(process);
    return process.become([...command, ...extraArgs(process)]);
  };
