/**
 * Commands write their error messages in busybox's wording. This file translates them to GNU's wording for Debian-based
 * images, and provides GNU's usage hints and exit codes.
 */

type GnuWording = readonly [busybox: RegExp, gnu: string];

/** Compiles pairs of a busybox pattern and its GNU replacement. A string pattern is a regex anchored at the start. */
const rules = (...all: readonly (readonly [string | RegExp, string])[]): readonly GnuWording[] =>
  all.map(([from, to]) => [typeof from === "string" ? new RegExp(`^${from}`, "s") : from, to]);

const CANNOT_OPEN = "can't open '(.*)': (.*)$";
/** Matches `path: Reason`. The lookahead excludes other messages that contain a colon. */
const PATH_AND_REASON = "(?!bad |cannot |'|missing |extra |invalid |unknown |unrecognized |option )(.*): ([A-Z][^:]*)$";
const CANNOT_EXECUTE = "can't execute '(.*)': (.*)$";
const INVALID_NUMBER = "invalid number '(.*)'$";

const COMMON_RULES = rules(
  [CANNOT_OPEN, "$1: $2"],
  ["can't stat '", "cannot stat '"],
  ["can't create directory '", "cannot create directory '"],
  ["can't remove '", "cannot remove '"],
  [CANNOT_EXECUTE, "failed to run command '$1': $2"],
);
const HEAD_TAIL_RULES = rules(
  [/^can't open '(.*)': (Is a directory)$/s, "error reading '$1': $2"],
  [CANNOT_OPEN, "cannot open '$1' for reading: $2"],
  ["(.*): (Is a directory)$", "error reading '$1': $2"],
  [PATH_AND_REASON, "cannot open '$1' for reading: $2"],
  [INVALID_NUMBER, "invalid number of lines: '$1'"],
);
const ACCESS_RULES = rules([PATH_AND_REASON, "cannot access '$1': $2"]);
const OWNERSHIP_RULES = rules(
  ["unknown user(?:/group)? (.*)$", "invalid user: '$1'"],
  ["unknown group (.*)$", "invalid group: '$1'"],
  [PATH_AND_REASON, "cannot access '$1': $2"],
);
/** These errors come from the change itself, after the file was found. */
const refusedChange = (what: string): readonly GnuWording[] =>
  rules(["(.*): (Operation not permitted|Read-only file system)$", `changing ${what} of '$1': $2`]);
const STAT_RULES = rules(["can't stat '(.*)': (.*)$", "$1: $2"]);
const GZIP_RULES = rules(
  ["(.*): unknown suffix - ignored$", "$1: unknown suffix -- ignored"],
  ["(.*): Is a directory$", "$1 is a directory -- ignored"],
);
const DURATION_RULES = rules([INVALID_NUMBER, "invalid time interval '$1'"]);

const RULES_BY_COMMAND: Readonly<Record<string, readonly GnuWording[]>> = {
  chgrp: [...refusedChange("group"), ...OWNERSHIP_RULES],
  chmod: [...rules(["invalid mode '", "invalid mode: '"]), ...refusedChange("permissions"), ...ACCESS_RULES],
  chown: [...refusedChange("ownership"), ...OWNERSHIP_RULES],
  cp: rules(
    [CANNOT_OPEN, "cannot open '$1' for reading: $2"],
    ["can't create (?=')", "cannot create regular file "],
    ["can't create link", "cannot create hard link"],
    ["can't create symlink", "cannot create symbolic link"],
    ["omitting directory", "-r not specified; omitting directory"],
  ),
  cut: rules(["expected a list", "you must specify a list"]),
  dd: rules([CANNOT_OPEN, "failed to open '$1': $2"], ["invalid argument '", "unrecognized operand '"]),
  date: STAT_RULES,
  df: rules([PATH_AND_REASON, "$1: $2"]),
  diff: STAT_RULES,
  du: ACCESS_RULES,
  env: rules([CANNOT_EXECUTE, "'$1': $2"]),
  find: rules(
    ["unrecognized: (.*)$", "paths must precede expression: `$1'"],
    ["(-.*) requires an argument$", "missing argument to `$1'"],
    ["unknown user (.*)$", "'$1' is not the name of a known user"],
    ["unknown group (.*)$", "'$1' is not the name of an existing group"],
    ["invalid argument '(.*)' to '-type'$", "Unknown argument to -type: $1"],
    [PATH_AND_REASON, "'$1': $2"],
  ),
  gunzip: GZIP_RULES,
  gzip: GZIP_RULES,
  head: HEAD_TAIL_RULES,
  id: rules(["unknown user (.*)$", "'$1': no such user"]),
  rm: rules(["'(.*)' is a directory$", "cannot remove '$1': Is a directory"]),
  rmdir: rules(["'", "failed to remove '"]),
  sed: rules(
    [/^can't open '(.*)': (.*)$/s, "couldn't open file $1: $2"],
    ["can't create temp file '(.*/)?[^/]*': (.*)$", "couldn't open temporary file $1sedXXXXXX: $2"],
    [PATH_AND_REASON, "can't read $1: $2"],
  ),
  seq: rules([INVALID_NUMBER, "invalid floating point argument: '$1'"]),
  sleep: DURATION_RULES,
  sort: rules([PATH_AND_REASON, "cannot read: $1: $2"]),
  stat: rules(["can't stat '", "cannot statx '"]),
  tail: HEAD_TAIL_RULES,
  tar: rules(
    [CANNOT_OPEN, "$1: Cannot open: $2\ntar: Error is not recoverable: exiting now"],
    ["error exit delayed from previous errors", "Exiting with failure status due to previous errors"],
    ["short read$", "This does not look like a tar archive\ntar: Exiting with failure status due to previous errors"],
    ["empty archive$", "Cowardly refusing to create an empty archive"],
    ["must specify one of .*$", "You must specify one of the '-Acdtrux', '--delete' or '--test-label' options"],
    [
      "(.*): not found in archive$",
      "$1: Not found in archive\ntar: Exiting with failure status due to previous errors",
    ],
    [PATH_AND_REASON, "$1: Cannot stat: $2"],
  ),
  timeout: DURATION_RULES,
  touch: rules([PATH_AND_REASON, "cannot touch '$1': $2"]),
  truncate: rules(["you must specify '-s'$", "you must specify either '--size' or '--reference'"]),
};

/** Translates an error message to GNU's wording, using the first matching rule. */
export function toGnuMessage(command: string, text: string): string {
  const commandRules = Object.hasOwn(RULES_BY_COMMAND, command) ? RULES_BY_COMMAND[command] : [];
  for (const [pattern, replacement] of [...commandRules, ...COMMON_RULES]) {
    if (pattern.test(text)) return text.replace(pattern, replacement);
  }
  return text;
}

const MESSAGE_WITH_HINT = /^(?:missing|extra|option|you must|must specify|expected a list|empty archive)/;

/** Returns the "Try --help" line that follows the error message `text`, or "" if that error has no hint. */
export function usageHint(command: string, text: string): string {
  if (!MESSAGE_WITH_HINT.test(text)) return "";
  const alternative = command === "tar" ? " or 'tar --usage'" : "";
  return `Try '${command} --help'${alternative} for more information.\n`;
}

const USAGE_EXIT_CODES: Readonly<Record<string, number>> = {
  ...{ chroot: 125, env: 125, nice: 125, nohup: 125, timeout: 125 },
  ...{ cmp: 2, diff: 2, expr: 2, getopt: 2, grep: 2, ls: 2, sort: 2, tar: 2 },
};
/** The exit code for an error in the command line. */
export const usageExitCode = (command: string): number => USAGE_EXIT_CODES[command] ?? 1;
