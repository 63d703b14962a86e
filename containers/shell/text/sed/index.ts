import { SystemError } from "../../../errors.js";
import type { Process, Program } from "../../../program.js";
import { printError, withErrorExitCode } from "../../complain.js";
import { CommandError, readOptions } from "../../options.js";
import { openOutputFile } from "../../streams.js";
import { isGnu } from "../../users.js";
import { readProgram } from "../bytes.js";
import { LineSource } from "./lines.js";
import { SedFiles, SedOutput } from "./output.js";
import { ScriptParser } from "./parse.js";
import { Sed } from "./run.js";
import type { SedCommand } from "./script.js";

/** Extracts the optional suffix of `-i`, which must be attached, as in `-i.bak`. */
function withoutSuffix(args: readonly string[]): { readonly args: readonly string[]; readonly suffix: string } {
  let suffix = "";
  const extractInPlaceOption = (word: string, i: number): string => {
    const [, letters, value] = /^(?:-([nrEsuz]*)i|--in-place=?)(.*)$/s.exec(word) ?? [];
    if (value === undefined || i === 0 || /^-[ef]$/.test(args[i - 1])) return word;
    suffix = value;
    return `-${letters ?? ""}i`;
  };
  return { args: args.map(extractInPlaceOption), suffix };
}

/** `-i`: replaces each file with the script's output. */
async function editInPlace(
  process: Process,
  path: string,
  suffix: string,
  run: (source: LineSource, output: ReturnType<typeof openOutputFile>) => Promise<number | undefined>,
) {
  const { files } = process;
  if (files.kind(path) !== "file") {
    await printError(
      process,
      `${path}: ${files.kind(path) ? "not a regular file" : new SystemError("ENOENT").message}`,
    );
    return { hasFailed: true, code: undefined };
  }
  const { mode, uid, gid } = files.stat(path);
  const temporary = `${path}${process.pid.toString(36).padStart(6, "X")}`;
  let output: ReturnType<typeof openOutputFile>;
  try {
    output = openOutputFile(process, temporary);
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    throw new CommandError(`can't create temp file '${path}XXXXXX': ${error.message}`);
  }
  try {
    files.setMode(temporary, mode);
    if (files.user.uid === 0) files.setOwner(temporary, uid, gid);
    const source = new LineSource(process, [path], "\n");
    const code = await run(source, output);
    // Keep the original file as a backup. A `*` in the suffix is replaced with the file's name.
    if (suffix !== "")
      files.rename(
        path,
        suffix.includes("*") ? path.replace(/[^/]*$/, (name) => suffix.replaceAll("*", name)) : path + suffix,
      );
    files.rename(temporary, path);
    return { hasFailed: source.hasFailed, code };
  } catch (error) {
    if (files.kind(temporary)) files.remove(temporary);
    throw error instanceof SystemError
      ? new CommandError(`can't move '${temporary}' to '${path}': ${error.message}`)
      : error;
  } finally {
    output.close();
  }
}

export const sed: Program = withErrorExitCode(1, async (process) => {
  const { args, suffix } = withoutSuffix(process.args);
  const options = readOptions(
    args,
    "n,quiet,silent E,regexp-extended s,separate u,posix,unbuffered z,null-data --version e,expression: f,file: ri",
  );
  if (options.has("version")) {
    // some scripts read the version to know which sed it is
    await process.stdout.write(isGnu(process.files) ? "sed (GNU sed) 4.9\n" : "This is not GNU sed version 4.0\n");
    return 0;
  }
  const { lines, words: paths } = await readProgram(process, options, "no script");
  const script = lines.join("\n");
  const commands: readonly SedCommand[] = new ScriptParser(script, {
    extended: options.has("E") || options.has("r"),
    escapes: "sed",
  }).parse();
  const terminator = options.has("z") ? "\0" : "\n";
  // A first line of `#n` has the same effect as -n.
  const isSilent = options.has("n") || /^#n(\n|$)/.test(script);
  const files = new SedFiles(process, commands);
  const run = (source: LineSource, output: SedOutput): Promise<number | undefined> =>
    new Sed(process, { commands, isSilent }, source, files, output).run();
  let hasFailed = false;
  let code: number | undefined;
  if (options.has("i"))
    for (const path of paths) {
      const result = await editInPlace(process, path, suffix, (source, output) =>
        run(source, new SedOutput(output, terminator)),
      );
      hasFailed ||= result.hasFailed;
      code ??= result.code;
      if (code !== undefined) break;
    }
  else {
    const output = new SedOutput(process.stdout, terminator);
    const inputs = paths.length > 0 ? paths : ["-"];
    for (const group of options.has("s") ? inputs.map((path) => [path]) : [inputs]) {
      const source = new LineSource(process, group, terminator);
      code = await run(source, output);
      hasFailed ||= source.hasFailed;
      if (code !== undefined) break;
    }
  }
  await files.close();
  if (code) return code;
  if (!hasFailed) return 0;
  return isGnu(process.files) ? 2 : 1;
});
