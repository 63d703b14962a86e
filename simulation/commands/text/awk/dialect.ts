import { runUnobserved } from "../../../files/observer.js";
import { isGnu } from "../../../files/users.js";
import type { Process } from "../../../kernel/program.js";
import { listSkippedPackages } from "../../../kernel/supervision/real-image.js";
import { refuse } from "../../../lib/command-line/options.js";
import { readText } from "../../../lib/io/streams.js";
import { Regex, type RegexSyntax } from "../../../lib/regex/index.js";
import { memoizeRecent } from "../../../lib/text/memoize.js";
import { hasGuessedSystem } from "../scanner.js";

/** The awk of the real image. One that is neither BusyBox's nor mawk may be gawk. */
export interface AwkDialect {
  readonly isBusybox?: true;
  readonly isMawk?: true;
  /** The mawk of Debian 12 and Ubuntu 22.04, whose integers have 32 bits. */
  readonly isOldMawk?: true;
  /** Matches the variables and patterns that have a meaning in the real awk, but not here. */
  readonly unsimulatedNames?: RegExp;
  /** Matches the tokens, with the blanks before them, that the real awk rejects or reads in a way of its own. */
  readonly unsimulatedTokens?: RegExp;
  toRegex(source: string): Regex;
}

export const MAX_INT32 = 2 ** 31 - 1;

const regexCompiler = (syntax: RegexSyntax, unsimulated?: RegExp): AwkDialect["toRegex"] =>
  memoizeRecent((source) => {
    if (unsimulated?.test(source.replaceAll("\\\\", "."))) refuse(`this awk's reading of the pattern ${source}`);
    return new Regex(source, { extended: true, escapes: "awk", ...syntax });
  });

const BUSYBOX: AwkDialect = {
  isBusybox: true,
  unsimulatedNames: /^(?:ARGIND|ERRNO|IGNORECASE|RT)$/,
  // BusyBox remembers a number's first conversion, and ends a string at NUL.
  unsimulatedTokens: /^[ \t]*(?:\r|CONVFMT$|"(?:[^\\]|\\.)*?\\(?:0{1,3}(?![0-7])|x00))/,
  toRegex: regexCompiler({ braces: "intervals", keepsBackslashInSets: true }, /\\\d/),
};
const MAWK_PATTERNS = /\[[.=][^\]]+[.=]\]|(?<!\\)\(\)(?![^[]*\])|\\$/;
const MAWK: AwkDialect = {
  isMawk: true,
  unsimulatedTokens: /^\s*(?:\*\*=?|func|[\d.]+[eE][-+]?(?:[3-9]\d\d|\d{4,}))$/,
  toRegex: regexCompiler({ lacksGnuEscapes: true }, MAWK_PATTERNS),
};
const OLD_MAWK: AwkDialect = {
  ...MAWK,
  isOldMawk: true,
  toRegex: regexCompiler({ lacksGnuEscapes: true, braces: "plain" }, MAWK_PATTERNS),
};
const UNKNOWN: AwkDialect = {
  unsimulatedNames: /^(?:ARGIND|BEGINFILE|ENDFILE|ERRNO|FIELDWIDTHS|FPAT|IGNORECASE|PROCINFO|RT)$/,
  toRegex: regexCompiler({}),
};

/** The packages that are another awk, and those for servers that depend on gawk in Debian 12. */
const AWK_PACKAGE = /awk|^(?:auditd|byobu|(?:default-mysql|mariadb)-server.*|pcp|resource-agents|tuned)$/;

export function findAwkDialect(process: Process): AwkDialect {
  const { files } = process;
  return runUnobserved(files, () => {
    const hasOtherAwk =
      files.kind("/usr/bin/gawk") || listSkippedPackages(files).some((name) => AWK_PACKAGE.test(name));
    if (hasGuessedSystem(process) || hasOtherAwk) return UNKNOWN;
    if (!isGnu(files)) return BUSYBOX;
    return /^(?:1[0-2]\.|buster|bullseye|bookworm)/.test(readText(process, "/etc/debian_version")) ? OLD_MAWK : MAWK;
  });
}
