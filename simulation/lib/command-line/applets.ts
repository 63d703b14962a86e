/** Holds a command to BusyBox's options where the real image has BusyBox's version of it. */
import { tryCall } from "../../errors.js";
import { runUnobserved } from "../../files/observer.js";
import { isGnu } from "../../files/users.js";
import type { Process, Program } from "../../kernel/program.js";
import { BARE_MARKER, INCOMPLETE_MARKER, PACKAGE_FOLDER } from "../../kernel/supervision/real-image.js";
import { APPLET_OPTIONS, RECENT_APPLET_OPTIONS } from "./applet-options.js";
import { commandName, printErrorAndReturn } from "./complain.js";
import { refuse } from "./options.js";

/** The packages that replace BusyBox's commands with GNU's. */
export const GNU_TOOLS = {
  coreutils:
    `base64 basename cat chgrp chmod chown cksum comm cp cut date dd df dirname du env expand expr fold groups head id
    install link ln ls md5sum mkdir mkfifo mktemp mv nl nproc od paste readlink realpath rm rmdir seq sha1sum sha256sum
    sha512sum shuf sort split stat sync tac tail tee timeout touch tr truncate uname unexpand uniq unlink wc`.split(
      /\s+/,
    ),
  diffutils: ["cmp", "diff"],
  findutils: ["find", "xargs"],
  grep: ["egrep", "fgrep", "grep"],
  gzip: ["gunzip", "gzip", "zcat"],
  sed: ["sed"],
  tar: ["tar"],
};
const GNU_TOOL_NAMES = new Set(Object.values(GNU_TOOLS).flat());
const EXITS_WITH_2 = new Set(["egrep", "fgrep", "grep", "sort"]);

const hasSkippedPackages = ({ files }: Process): boolean =>
  runUnobserved(files, () => files.kind(INCOMPLETE_MARKER)) !== undefined;

export const isAlpine = ({ files }: Process): boolean =>
  runUnobserved(files, () => files.kind("/etc/alpine-release")) !== undefined;

/** Whether the running command is BusyBox's. Only the images busybox and alpine are known to have no other version. */
export function isApplet(process: Process): boolean {
  const { files } = process;
  const name = commandName(process);
  return runUnobserved(files, () => {
    if (!files.kind(BARE_MARKER) || isGnu(files)) return false;
    if (tryCall(() => files.readLink(`/usr/bin/${name}`))?.startsWith(PACKAGE_FOLDER)) return false;
    // A package that mockube does not know may be the one with another version of this command.
    return GNU_TOOL_NAMES.has(name) || !hasSkippedPackages(process);
  });
}

/** Refuses a form of a command that BusyBox rejects, or reads in another way. */
export function refuseInApplet(process: Process, feature: string): void {
  if (isApplet(process)) refuse(`what BusyBox makes of ${feature}`);
}

interface AppletOption {
  /** A letter, or a long option's full name. */
  readonly name: string;
  /** The word as it was typed, if this is a long option. */
  readonly longWord?: string;
  readonly isValid: boolean;
}

/** The options in one word, and whether the next word is the value of the last one. */
interface OptionWord {
  readonly options: readonly AppletOption[];
  readonly takesNextWord: boolean;
}

/** Reads `--name` or `--name=value`. The name may be abbreviated. */
function readLongOption(word: string, entries: readonly string[]): OptionWord {
  const [typed] = word.slice(2).split("=", 1);
  const entry = [...entries, "help"].find((candidate) => candidate.startsWith(typed));
  return {
    options: [{ name: entry?.replace(/:+$/, "") ?? typed, longWord: word, isValid: entry !== undefined }],
    takesNextWord: /[^:]:$/.test(entry ?? "") && !word.includes("="),
  };
}

/** Reads a group such as `-qn5`, up to the first letter that takes a value. */
function readLetters(word: string, letters: string): OptionWord {
  const options: AppletOption[] = [];
  for (const name of word.slice(1)) {
    options.push({ name, isValid: name !== ":" && letters.includes(name) });
    if (!letters.includes(`${name}:`)) continue;
    const isLast = options.length === word.length - 1;
    return { options, takesNextWord: isLast && !letters.includes(`${name}::`) };
  }
  return { options, takesNextWord: false };
}

/** Yields the options of a command line as getopt_long finds them, given an entry of `APPLET_OPTIONS`. */
function* listOptions(args: readonly string[], spec: string): Generator<AppletOption> {
  const [letters, ...longOptions] = spec.split(/\s*--(?=\w)/);
  for (let i = 1; i < args.length && args[i] !== "--"; i++) {
    const word = args[i];
    const isOperand = !word.startsWith("-") || word === "-";
    if (isOperand && letters.startsWith("+")) return;
    if (isOperand) continue;
    const found = word.startsWith("--") ? readLongOption(word, longOptions) : readLetters(word, letters);
    yield* found.options;
    if (found.takesNextWord) i++;
  }
}

/** The message comes from the C library, which is musl in Alpine. */
function describeInvalidOption(process: Process, { name, longWord }: AppletOption): string {
  if (isAlpine(process)) return `unrecognized option: ${longWord?.slice(2) ?? name}`;
  return longWord ? `unrecognized option '${longWord}'` : `invalid option -- '${name}'`;
}

/** Wraps a command so that, as an applet, it fails for an option that BusyBox lacks. */
export function withAppletOptions(name: string, program: Program): Program {
  if (!Object.hasOwn(APPLET_OPTIONS, name)) return program;
  const isRecent = (option: AppletOption): boolean => RECENT_APPLET_OPTIONS[name]?.includes(option.name);
  return (process) => {
    const option = listOptions(process.args, APPLET_OPTIONS[name]).find((found) => !found.isValid || isRecent(found));
    if (!option || !isApplet(process)) return program(process);
    // A skipped package may have depended on GNU's version.
    if (option.isValid || hasSkippedPackages(process))
      refuse(`whether this image's ${name} has the option ${option.longWord ?? `-${option.name}`}`);
    return printErrorAndReturn(process, describeInvalidOption(process, option), EXITS_WITH_2.has(name) ? 2 : 1);
  };
}
