/** The layout of `--help`. */
import { Help, type HelpConfiguration } from "commander";

/**
 * The maximum width of the flag column. A longer flag gets a line of its own. Otherwise it would widen the column, and
 * leave too little room for all the descriptions.
 */
const MAX_TERM_WIDTH = 26;

export const HELP_LAYOUT: HelpConfiguration = {
  minWidthToWrap: 20,
  padWidth: (command, help) => Math.min(Help.prototype.padWidth.call(help, command, help), MAX_TERM_WIDTH),
  formatItem(term, width, description, help) {
    const item = (shown: string): string => Help.prototype.formatItem.call(help, shown, width, description, help);
    return term.length > width ? `  ${term}\n${item("")}` : item(term);
  },
};
