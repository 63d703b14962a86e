/** Compiles the `find` expression into a function that runs for each file. */

import { countWork, STEPS_PER_ITEM } from "../../../../api/machinery/work.js";
import { isGnu } from "../../../files/users.js";
import type { Process } from "../../../kernel/program.js";
import { unsimulatedOrUnknown } from "../../../kernel/unsimulated.js";
import { refuseInApplet } from "../../../lib/command-line/applets.js";
import { tryOrReport } from "../../../lib/command-line/complain.js";
import { UsageError } from "../../../lib/command-line/options.js";
import { readConfirmation } from "../confirm.js";
import { compileLs, compilePrintf } from "./format.js";
import { compilePathRegex } from "./regex.js";
import { compileTest, type FindEntry } from "./tests.js";

/** The state shared by the compiled expression and the directory walk in ../find.ts. */
export interface FindWalk {
  maxDepth: number;
  minDepth: number;
  /** Visits the content of a folder before the folder itself. */
  isDepthFirst: boolean;
  /** Set by `-prune`: the current folder is not entered. */
  isPruned: boolean;
  shouldQuit: boolean;
  /** Set by `-xdev`: the walk does not enter other mounts. */
  isOneDevice: boolean;
  /** The exit code of `find`. */
  exitCode: number;
  /** Callbacks to run after the last file. They flush the batches of `-exec … +`. */
  readonly finalizers: (() => Promise<void>)[];
}

export type FindPredicate = (file: FindEntry) => boolean | Promise<boolean>;

/** The words that are simulated, and that BusyBox's find lacks. */
const GNU_ONLY =
  /^-(?:d|false|gid|iregex|iwholename|mount|newermt|nogroup|noleaf|nouser|readable|regextype|true|uid|writable)$/;

/** The maximum number of paths in one command line of `-exec … +`. */
const MAX_PATHS = 5000;

/** Runs a command and returns its exit code. If it cannot be started, prints the error and returns 127. */
async function runCommand(process: Process, args: readonly string[]): Promise<number> {
  process.checkpoint?.children.keepEnded();
  const exitCode = await tryOrReport(process, args[0], () => process.until(process.run({ args }).exited));
  return exitCode ?? 127;
}

class FindParser {
  private hasAction = false;
  private regexType: string | undefined;

  constructor(
    private readonly process: Process,
    private readonly words: string[],
    private readonly walk: FindWalk,
  ) {}

  parse(): FindPredicate {
    const predicate = this.words.length > 0 ? this.parseOr() : () => true;
    if (this.words.length > 0) throw new UsageError(`unrecognized: ${this.words[0]}`);
    if (this.hasAction) return predicate;

    // An expression without an action implies `-print`.
    const print = this.printAction(({ path }) => `${path}\n`);
    return async (file) => (await predicate(file)) && print(file);
  }

  private printAction(format: (file: FindEntry) => string): FindPredicate {
    return async (file) => {
      await this.process.stdout.write(format(file));
      return true;
    };
  }

  /** Consumes the next word if it is one of `words`. */
  private accept(...words: string[]): boolean {
    if (!words.includes(this.words[0])) return false;
    this.words.shift();
    return true;
  }

  private parseOr(): FindPredicate {
    let left = this.parseAnd();
    while (this.accept("-o", "-or")) {
      const previous = left;
      const right = this.parseAnd();
      left = async (file) => (await previous(file)) || right(file);
    }
    return left;
  }

  private parseAnd(): FindPredicate {
    let left = this.parsePrimary();
    while (this.words.length > 0 && !["-o", "-or", ")"].includes(this.words[0])) {
      this.accept("-a", "-and");
      const previous = left;
      const right = this.parsePrimary();
      left = async (file) => (await previous(file)) && right(file);
    }
    return left;
  }

  private parsePrimary(): FindPredicate {
    // Taking a word moves all the others.
    countWork(STEPS_PER_ITEM + this.words.length);
    if (this.accept("!", "-not")) {
      const inner = this.parsePrimary();
      return async (file) => !(await inner(file));
    }
    if (this.accept("(")) {
      const inner = this.parseOr();
      if (!this.accept(")")) throw new UsageError("unmatched '('");
      return inner;
    }
    const word = this.words.shift() ?? "";
    if (GNU_ONLY.test(word)) refuseInApplet(this.process, word);
    const nextArgument = (): string => {
      const text = this.words.shift();
      if (text === undefined) throw new UsageError(`${word} requires an argument`);
      return text;
    };
    const predicate =
      this.parseOption(word, nextArgument) ??
      this.parseAction(word) ??
      this.parseRegexTest(word, nextArgument) ??
      this.parseFormatAction(word, nextArgument) ??
      compileTest(this.process, word, nextArgument);
    if (!predicate) throw new UsageError(word.startsWith("-") ? unsimulatedOrUnknown(word) : `unrecognized: ${word}`);
    return predicate;
  }

  /** Parses an option that affects the whole search. As a predicate, it matches every file. */
  private parseOption(word: string, nextArgument: () => string): FindPredicate | undefined {
    const { walk } = this;
    if (word === "-maxdepth") walk.maxDepth = Number(nextArgument());
    else if (word === "-mindepth") walk.minDepth = Number(nextArgument());
    else if (word === "-depth" || word === "-d") walk.isDepthFirst = true;
    else if (word === "-xdev" || word === "-mount") walk.isOneDevice = true;
    else if (word === "-regextype") this.regexType = nextArgument();
    else if (word !== "-follow" && word !== "-noleaf") return undefined;
    return () => true;
  }

  private parseRegexTest(word: string, nextArgument: () => string): FindPredicate | undefined {
    if (word !== "-regex" && word !== "-iregex") return undefined;
    const matches = compilePathRegex(nextArgument(), {
      ignoreCase: word === "-iregex",
      type: this.regexType,
      isGnu: isGnu(this.process.files),
    });
    return ({ path }) => matches(path);
  }

  /** Parses `-printf` and `-ls`, which only GNU find has. */
  private parseFormatAction(word: string, nextArgument: () => string): FindPredicate | undefined {
    if (!isGnu(this.process.files) || !/^-(?:printf|ls)$/.test(word)) return undefined;
    this.hasAction = true;
    return this.printAction(word === "-ls" ? compileLs(this.process) : compilePrintf(this.process, nextArgument()));
  }

  private parseAction(word: string): FindPredicate | undefined {
    const { walk } = this;
    if (word === "-prune")
      return () => {
        walk.isPruned = true;
        return true;
      };
    if (word === "-quit")
      return () => {
        walk.shouldQuit = true;
        // Return false, so that later actions do not run for this file.
        return false;
      };
    if (!/^-(print0?|delete|exec|ok)$/.test(word)) return undefined;
    this.hasAction = true;
    if (word === "-delete") {
      // A folder can only be deleted after its contents.
      walk.isDepthFirst = true;
      return this.deleteAction();
    }
    if (word === "-print") return this.printAction(({ path }) => `${path}\n`);
    if (word === "-print0") return this.printAction(({ path }) => `${path}\0`);
    return this.parseExec(word);
  }

  private deleteAction(): FindPredicate {
    const { files } = this.process;
    return async ({ path, stat }) => {
      if (path === ".") return true;
      const isDeleted = await tryOrReport(this.process, path, () => {
        if (stat.kind === "directory") files.removeFolder(path);
        else files.remove(path);
        return true;
      });
      if (!isDeleted) this.walk.exitCode = 1;
      return isDeleted ?? false;
    };
  }

  /** Parses `-exec … ;`, which runs once per file, `-ok … ;`, which asks first, or `-exec … {} +` for batches. */
  private parseExec(action: string): FindPredicate {
    const { process, words } = this;
    const end = words.findIndex(
      (word, i) => word === ";" || (action === "-exec" && word === "+" && words[i - 1] === "{}"),
    );
    if (end < 1) throw new UsageError(`missing argument to '${action}'`);
    const args = words.splice(0, end);
    if (words.shift() === "+") return this.batchedExecAction(args);
    return async ({ path }) => {
      if (action === "-ok") {
        await process.stderr.write(`< ${args[0]} ... ${path} > ? `);
        if (!(await readConfirmation(process))) return false;
      }
      const command = args.map((word) => word.replaceAll("{}", () => path));
      return (await runCommand(process, command)) === 0;
    };
  }

  /** `args` ends in `{}`, which each batch of paths replaces. */
  private batchedExecAction(args: readonly string[]): FindPredicate {
    const { process, walk } = this;
    let paths: string[] = [];
    const flush = async (): Promise<void> => {
      const batch = paths;
      paths = [];
      if (batch.length === 0) return;
      const exitCode = await runCommand(process, [...args.slice(0, -1), ...batch]);
      if (exitCode !== 0) walk.exitCode = 1;
    };
    walk.finalizers.push(flush);
    return async ({ path }) => {
      paths.push(path);
      if (paths.length >= MAX_PATHS) await flush();
      return true;
    };
  }
}

/** Compiles a `find` expression into a predicate. Throws UsageError. */
export const readExpression = (process: Process, words: readonly string[], walk: FindWalk): FindPredicate =>
  new FindParser(process, [...words], walk).parse();
