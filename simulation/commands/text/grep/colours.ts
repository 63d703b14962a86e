/** The colours of GNU's grep. Source: grep.c */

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
export const coloursFor = (when: string | undefined, isTerminal: boolean): GrepColours =>
  when === "always" || (isTerminal && (when === "" || when === "auto")) ? COLOURED : PLAIN;
