import { printingProgram } from "../../lib/command-line/complain.js";

/** The colours that the simulated `ls` always uses. */
const COLOURS = "rs=0:di=01;34:ln=01;36:pi=33:su=37;41:tw=30;42:ow=34;42:st=37;44:ex=01;32:";

export const dircolors = printingProgram(({ args }) => {
  // Matches `-c`, `--csh` and `--c-shell`.
  const usesCshSyntax = args.some((arg) => /^-c|^--c/.test(arg));
  return usesCshSyntax ? `setenv LS_COLORS '${COLOURS}'\n` : `LS_COLORS='${COLOURS}';\nexport LS_COLORS\n`;
});
