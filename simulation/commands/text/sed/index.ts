import { resultOrError } from "../../../../api/machinery/unless-throws.js";
import { SystemError, WriteError } from "../../../errors.js";
import { mayChangeOwners } from "../../../files/capabilities.js";
import { isGnu } from "../../../files/users.js";
import type { Process, Program, ProgramOutput } from "../../../kernel/program.js";
import { runPausable } from "../../../kernel/scheduling/turns.js";
import { isApplet, refuseInApplet } from "../../../lib/command-line/applets.js";
import { printError, printErrorAndReturn, withErrorExitCode } from "../../../lib/command-line/complain.js";
import { type CommandOptions, readOptions } from "../../../lib/command-line/options.js";
import { readProgram } from "../../../lib/io/bytes.js";
import { openOutputFile } from "../../../lib/io/streams.js";
import { fileTypeOf } from "../../../lib/text/modes.js";
import { hasGuessedSystem, usesUtf8 } from "../scanner.js";
import { LineSource } from "./lines.js";
import { SedFiles, SedOutput } from "./output.js";
import { ScriptParser } from "./parse.js";
import { Sed } from "./run.js";
import type { SedDialect } from "./script.js";

/** Extracts the optional suffix of `-i`, which must be attached, as in `-i.bak`. */
function extractBackupSuffix(args: readonly string[]): { readonly args: readonly string[]; readonly suffix: string } {
  let suffix = "";
  const extractInPlaceOption = (word: string, i: number): string => {
    const [, letters, value] = /^(?:-([nrEsuz]*)i|--in-place=?)(.*)$/s.exec(word) ?? [];
    const isOptionValue = i > 0 && /^-[ef]$/.test(args[i - 1]);
    if (value === undefined || i === 0 || isOptionValue) return word;
    suffix = value;
    return `-${letters ?? ""}i`;
  };
  return { args: args.map(extractInPlaceOption), suffix };
}

interface SedResult {
  /** Whether an input could not be read. */
  readonly hasFailed: boolean;
  /** The exit code of `q` or `Q`, if the script has quit. */
  readonly code: number | undefined;
}

/** Processes the inputs in order, until the script quits. */
async function runUntilQuit<T>(inputs: readonly T[], run: (input: T) => Promise<SedResult>): Promise<SedResult> {
  let hasFailed = false;
  for (const input of inputs) {
    const result = await run(input);
    hasFailed ||= result.hasFailed;
    if (result.code !== undefined) return { hasFailed, code: result.code };
  }
  return { hasFailed, code: undefined };
}

/** Names the backup of a file. A `*` in the suffix is replaced with the file's path. */
const backupPath = (path: string, suffix: string): string =>
  suffix.includes("*") ? suffix.replaceAll("*", () => path) : path + suffix;

/** `-i`: replaces a file with the script's output. With a suffix, keeps the original file as a backup. */
async function editInPlace(
  process: Process,
  path: string,
  suffix: string,
  dialect: SedDialect,
  run: (source: LineSource, output: ProgramOutput) => Promise<SedResult>,
): Promise<SedResult> {
  const { files } = process;
  if (!files.kind(path) || fileTypeOf(files.stat(path)) !== "f") {
    if (!files.kind(path)) files.observer?.onChangeOfMissingFile(path);
    await printError(
      process,
      `${path}: ${files.kind(path) ? "not a regular file" : new SystemError("ENOENT").message}`,
    );
    return { hasFailed: true, code: undefined };
  }

  const abort = async (message: string): Promise<SedResult> => ({
    hasFailed: true,
    code: await printErrorAndReturn(process, message, isGnu(files) ? 4 : 1),
  });
  const { mode, uid, gid } = files.stat(path);
  const temporary = `${path}${process.pid.toString(36).padStart(6, "X")}`;
  const output = resultOrError(SystemError, () => openOutputFile(process, temporary));
  if (output instanceof SystemError) return abort(`can't create temp file '${path}XXXXXX': ${output.message}`);

  try {
    files.setMode(temporary, mode);
    if (mayChangeOwners(files)) files.setOwner(temporary, uid, gid);
    const source = new LineSource(process, [path === "-" ? "./-" : path], dialect);
    const result = await run(source, output);
    if (suffix !== "") files.rename(path, backupPath(path, suffix));
    files.rename(temporary, path);
    return result;
  } catch (error) {
    if (files.kind(temporary)) files.remove(temporary);
    if (!(error instanceof SystemError) || error instanceof WriteError) throw error;
    return await abort(`can't move '${temporary}' to '${path}': ${error.message}`);
  } finally {
    output.close();
  }
}

const readDialect = (process: Process, { has }: CommandOptions, isGnuSed = isGnu(process.files)): SedDialect => ({
  extended: has("E") || has("r"),
  escapes: "sed",
  hasUtf8Locale: usesUtf8(process),
  isGnu: isGnuSed,
  isApplet: isApplet(process),
  isStrict: isGnuSed && !hasGuessedSystem(process),
  followsPosix: has("posix") || (isGnuSed && process.env.has("POSIXLY_CORRECT")),
  lacksExtensions: has("posix"),
  terminator: has("z") ? "\0" : "\n",
});

function refuseAppletQuirks(process: Process, { has }: CommandOptions, paths: readonly string[]): void {
  if (has("e") && has("f")) refuseInApplet(process, "both -e and -f");
  if (paths.length > 1 && paths.includes("-")) refuseInApplet(process, "standard input among files");
}

export const sed: Program = withErrorExitCode(1, async (process) => {
  const { args, suffix } = extractBackupSuffix(process.args);
  const options = readOptions(
    args,
    "n,quiet,silent E,regexp-extended s,separate u,unbuffered --posix z,null-data --version e,expression: f,file: ri",
  );
  const dialect = readDialect(process, options);
  const { isGnu: isGnuSed, terminator } = dialect;
  if (options.has("version")) {
    // Some scripts read the version to find out which sed they are using.
    await process.stdout.write(isGnuSed ? "sed (GNU sed) 4.9\n" : "This is not GNU sed version 4.0\n");
    return 0;
  }

  const { lines, endsWithNewline, operands: paths } = await readProgram(process, options, "no script");
  refuseAppletQuirks(process, options, paths);
  const script = lines.join("\n") + (endsWithNewline ? "\n" : "");
  const commands = await runPausable(process, new ScriptParser(script, dialect, process).parse());
  // A script that starts with `#n` has the same effect as -n.
  const isSilent = options.has("n") || script.startsWith("#n");
  const files = new SedFiles(process, commands);
  const run = async (source: LineSource, output: SedOutput): Promise<SedResult> => {
    const code = await new Sed(process, { ...dialect, commands, isSilent }, source, files, output).run();
    return { hasFailed: source.hasFailed, code };
  };

  let result: SedResult;
  if (options.has("i")) {
    if (paths.length === 0 && isGnuSed) return printErrorAndReturn(process, "no input files", 4);
    if (paths.length === 0) return printErrorAndReturn(process, "-i requires an argument", 1);
    const runToFile = (source: LineSource, file: ProgramOutput): Promise<SedResult> =>
      run(source, new SedOutput(file, terminator));
    result = await runUntilQuit(paths, (path) => editInPlace(process, path, suffix, dialect, runToFile));
  } else {
    const output = new SedOutput(process.stdout, terminator);
    const inputs = paths.length > 0 ? paths : ["-"];
    // The inputs form one stream of lines, unless `-s` separates them.
    const streams = options.has("s") ? inputs.map((path) => [path]) : [inputs];
    result = await runUntilQuit(streams, (stream) => run(new LineSource(process, stream, dialect), output));
  }
  await files.close();

  if (result.code) return result.code;
  if (!result.hasFailed) return 0;
  return isGnuSed ? 2 : 1;
});
