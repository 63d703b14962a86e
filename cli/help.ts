/** The layout of `--help`. */
import { Help, type HelpConfiguration } from "commander";

/** Longer flags get a line of their own. Otherwise one long flag would leave no room to wrap any description. */
const MAX_TERM_WIDTH = 26;

export const HELP_LAYOUT: HelpConfiguration = {
  minWidthToWrap: 20,
  padWidth: (command, help) => Math.min(Help.prototype.padWidth.call(help, command, help), MAX_TERM_WIDTH),
  formatItem(term, width, description, help) {
    const item = (shown: string): string => Help.prototype.formatItem.call(help, shown, width, description, help);
    return term.length > width ? `  ${term}\n${item("")}` : item(term);
  },
};
