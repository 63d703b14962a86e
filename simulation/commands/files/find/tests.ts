/** The tests of `find`, which have no side effects. */

import type { Stat } from "../../../files/node.js";
import { isGnu, lookUpId, lookUpName, readGroups, readUsers } from "../../../files/users.js";
import type { Process } from "../../../kernel/program.js";
import { refuseInApplet } from "../../../lib/command-line/applets.js";
import { refuse, UsageError } from "../../../lib/command-line/options.js";
import { compileWildcard } from "../../../lib/glob/wildcard.js";
import { applyModeSpec, fileTypeOf } from "../../../lib/text/modes.js";
import { parseDate } from "../../../lib/text/parse-date.js";
import { findTimeZone } from "../../../lib/text/time-zones.js";
import { baseName } from "../copying.js";

export interface FindEntry {
  readonly path: string;
  readonly stat: Stat;
  readonly depth: number;
  /** The starting point given on the command line. */
  readonly startPath: string;
}

type FindTest = (file: FindEntry) => boolean;

/** Parses a numeric comparison: `+5` (more than), `-5` (less than) or `5` (equal). */
function parseComparison(text: string, option: string): (value: number) => boolean {
  const [, sign, digits] = /^([-+]?)(\d+)$/.exec(text) ?? [];
  if (digits === undefined) throw new UsageError(`invalid number '${text}' for ${option}`);
  const wanted = Number(digits);
  return (value) => {
    if (sign === "+") return value > wanted;
    return sign === "-" ? value < wanted : value === wanted;
  };
}

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const BYTES_PER_UNIT: Readonly<Record<string, number>> = {
  "": 512,
  b: 512,
  c: 1,
  w: 2,
  k: 1024,
  M: 1024 ** 2,
  G: 1024 ** 3,
};

/** Compiles `-size`. GNU rounds sizes up to whole units, so `-1k` matches only empty files. Busybox compares bytes. */
function sizeTest(text: string, process: Process): FindTest {
  const [, sign, digits, unit = ""] = /^([-+]?)(\d+)([bcwkMG]?)$/.exec(text) ?? [];
  if (digits === undefined) throw new UsageError(`invalid number '${text}'`);
  if (/[MG]/.test(unit)) refuseInApplet(process, `the size ${text}`);
  if (!isGnu(process.files)) {
    const matches = parseComparison(`${sign}${Number(digits) * BYTES_PER_UNIT[unit]}`, "-size");
    return ({ stat }) => matches(stat.size);
  }
  const matches = parseComparison(sign + digits, "-size");
  return ({ stat }) => matches(Math.ceil(stat.size / BYTES_PER_UNIT[unit]));
}

/** Compiles `-perm`: `-MODE` needs all of the bits, `/MODE` or `+MODE` any of them, and `MODE` an exact match. */
function permissionsTest(text: string): FindTest {
  const mode = applyModeSpec(text.replace(/^[-/+]/, ""), 0);
  if (mode === undefined) throw new UsageError(`invalid mode '${text}'`);
  if (text.startsWith("-")) return ({ stat }) => (stat.mode & mode) === mode;
  if (/^[/+]/.test(text)) return ({ stat }) => mode === 0 || (stat.mode & mode) !== 0;
  return ({ stat }) => (stat.mode & 0o7777) === mode;
}

/** Compiles a test from the text of its argument. */
type TestCompiler = (text: string, process: Process) => FindTest;

const patternTest =
  (textOf: (path: string) => string, { ignoreCase = false } = {}): TestCompiler =>
  (text) => {
    if (ignoreCase && /(?![A-Za-z])[\p{Lu}\p{Ll}]/u.test(text)) refuse("ignoring the case of letters outside ASCII");
    const matches = compileWildcard(text, { ignoreCase });
    return ({ path }) => matches(textOf(path));
  };
const numericTest =
  (option: string, numberOf: (stat: Stat, process: Process) => number): TestCompiler =>
  (text, process) => {
    const matches = parseComparison(text, option);
    return ({ stat }) => matches(numberOf(stat, process));
  };
const ownerTest =
  (noun: string, field: "uid" | "gid", readAccounts: typeof readUsers): TestCompiler =>
  (text, { files }) => {
    const id = lookUpId(readAccounts(files), text);
    if (id === undefined) throw new UsageError(`unknown ${noun} ${text}`);
    return ({ stat }) => stat[field] === id;
  };
const wholePath = (path: string): string => path;

/** Tests that take an argument. */
const TESTS_WITH_ARGUMENT: Readonly<Record<string, TestCompiler>> = {
  name: patternTest(baseName),
  iname: patternTest(baseName, { ignoreCase: true }),
  path: patternTest(wholePath),
  ipath: patternTest(wholePath, { ignoreCase: true }),
  type: (text, process) => {
    if (text.includes(",")) refuseInApplet(process, "a list of types");
    const letters = text.split(",");
    const invalid = letters.find((letter) => !/^[bcdflps]$/.test(letter));
    if (invalid !== undefined) throw new UsageError(`invalid argument '${invalid}' to '-type'`);
    return ({ stat }) => letters.includes(fileTypeOf(stat));
  },
  size: sizeTest,
  perm: permissionsTest,
  mtime: numericTest("-mtime", ({ modified }, process) => Math.floor((process.now() - modified) / DAY_MS)),
  mmin: numericTest("-mmin", ({ modified }, process) => Math.floor((process.now() - modified) / MINUTE_MS)),
  links: numericTest("-links", ({ links }) => links),
  inum: numericTest("-inum", ({ inode }) => inode),
  newer: (text, { files }) => {
    const { modified } = files.stat(text);
    return ({ stat }) => stat.modified > modified;
  },
  newermt: (text, process) => {
    const time = parseDate(text, process.now(), findTimeZone(process));
    if (time === undefined) throw new UsageError(`I cannot figure out how to interpret '${text}' as a date or time`);
    return ({ stat }) => stat.modified > time;
  },
  user: ownerTest("user", "uid", readUsers),
  group: ownerTest("group", "gid", readGroups),
};
const TEST_ALIASES: Readonly<Record<string, string>> = {
  wholename: "path",
  iwholename: "ipath",
  atime: "mtime",
  ctime: "mtime",
  amin: "mmin",
  cmin: "mmin",
  uid: "user",
  gid: "group",
};

const accessTest =
  (right: "read" | "write" | "execute") =>
  ({ files }: Process): FindTest =>
  ({ path }) =>
    files.may(path, right);

const TESTS_WITHOUT_ARGUMENT: Readonly<Record<string, (process: Process) => FindTest>> = {
  empty:
    ({ files }) =>
    ({ stat, path }) =>
      stat.kind === "directory" ? files.names(path).length === 0 : fileTypeOf(stat) === "f" && stat.size === 0,
  true: () => () => true,
  false: () => () => false,
  executable: accessTest("execute"),
  readable: accessTest("read"),
  writable: accessTest("write"),
  nouser: ({ files }) => {
    const users = readUsers(files);
    return ({ stat }) => lookUpName(users, stat.uid) === undefined;
  },
  nogroup: ({ files }) => {
    const groups = readGroups(files);
    return ({ stat }) => lookUpName(groups, stat.gid) === undefined;
  },
};

/**
 * Compiles a test such as `-name`, or returns undefined if it is unknown. Calls `nextArgument` if the test takes an
 * argument.
 */
export function compileTest(process: Process, word: string, nextArgument: () => string): FindTest | undefined {
  if (!word.startsWith("-")) return undefined;
  const name = word.slice(1);
  const canonicalName = Object.hasOwn(TEST_ALIASES, name) ? TEST_ALIASES[name] : name;
  if (Object.hasOwn(TESTS_WITH_ARGUMENT, canonicalName))
    return TESTS_WITH_ARGUMENT[canonicalName](nextArgument(), process);
  return Object.hasOwn(TESTS_WITHOUT_ARGUMENT, canonicalName)
    ? TESTS_WITHOUT_ARGUMENT[canonicalName](process)
    : undefined;
}
