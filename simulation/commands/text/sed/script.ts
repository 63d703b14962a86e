/** The syntax tree of a sed script. Its strings are binary strings (see simulation/lib/io/bytes.ts). */

import type { Regex, RegexSyntax } from "../../../lib/regex/index.js";
import type { Substitution } from "../../../lib/regex/replace.js";

/** What decides the meaning of a script. */
export interface SedDialect extends RegexSyntax {
  readonly isGnu: boolean;
  /** Set where the real sed is known to be BusyBox's. */
  readonly isApplet: boolean;
  /** Set by POSIXLY_CORRECT and by `--posix`. Only the option also turns off GNU's extensions. */
  readonly followsPosix: boolean;
  readonly lacksExtensions: boolean;
  readonly terminator: string;
}

export type SedAddress =
  | { readonly kind: "line"; readonly line: number }
  | { readonly kind: "last" }
  /**
   * Selects the lines that match. An empty pattern, `//`, is stored as undefined and reuses the last regular
   * expression.
   */
  | { readonly kind: "regex"; readonly regex: Regex | undefined }
  /** Every STEP-th line, written `FIRST~STEP`. */
  | { readonly kind: "step"; readonly first: number; readonly step: number }
  /** Ends a range after N more lines, written `,+N`. */
  | { readonly kind: "more"; readonly lines: number }
  /** Ends a range at a multiple of N, written `,~N`. */
  | { readonly kind: "multiple"; readonly divisor: number };

/** A command that can jump. `targetIndex` is the index of the target command. */
export interface Jump {
  readonly name: "{" | "b" | "t" | "T";
  targetIndex: number;
  /** BusyBox reports a missing label only when it has to jump there. */
  error?: Error;
}
export interface TextAction {
  readonly name: "a" | "i" | "c";
  readonly text: string;
}
export interface FileAction {
  readonly name: "r" | "w";
  readonly file: string;
}

export type Action =
  | Jump
  | TextAction
  | FileAction
  | { readonly name: "}" | "=" | "d" | "D" | "g" | "G" | "h" | "H" | "l" | "n" | "N" | "p" | "P" | "x" | "z" | "F" }
  | { readonly name: "q" | "Q"; readonly code: number }
  | { readonly name: "s"; readonly substitution: Substitution }
  | { readonly name: "y"; readonly map: ReadonlyMap<string, string> };

export interface SedCommand {
  readonly from?: SedAddress;
  readonly to?: SedAddress;
  /** Whether the address is followed by `!`, which selects the lines that do not match. */
  readonly isNegated: boolean;
  readonly action: Action;
  /** The command's position in the script. It is the key under which `Sed` tracks the command's address range. */
  readonly index: number;
}
