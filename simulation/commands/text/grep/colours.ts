/** The colours of GNU's grep. Source: grep.c */
import type { Process } from "../../../kernel/program.js";
import { refuse } from "../../../lib/command-line/options.js";

type Paint = (text: string) => string;
const colour =
  (code: string): Paint =>
  (text) =>
    text === "" ? "" : `\x1b[${code}m\x1b[K${text}\x1b[m\x1b[K`;
const plain: Paint = (text) => text;

export interface GrepColours {
  readonly match: Paint;
  readonly fileName: Paint;
  readonly lineNumber: Paint;
  /** Colours the separators: `:` or `-` after a file name or line number, and `--` between groups of lines. */
  readonly separator: Paint;
}

const COLOURED: GrepColours = {
  match: colour("01;31"),
  fileName: colour("35"),
  lineNumber: colour("32"),
  separator: colour("36"),
};
const PLAIN: GrepColours = { match: plain, fileName: plain, lineNumber: plain, separator: plain };

/** Chooses the colours from the value of `--color`, which is undefined if the option is absent. */
export function coloursFor({ env, descriptors }: Process, when: string | undefined): GrepColours {
  const isTerminal = env.get("TERM") !== "dumb" && descriptors.get(1)?.terminal !== undefined;
  if (when !== "always" && !(isTerminal && (when === "" || when === "auto"))) return PLAIN;
  return env.get("GREP_COLORS") || env.get("GREP_COLOR") ? refuse("GREP_COLORS") : COLOURED;
}
