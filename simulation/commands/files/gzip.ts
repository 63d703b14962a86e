import { createGunzip, createGzip } from "node:zlib";
import { SystemError, WriteError } from "../../errors.js";
import type { Process, Program } from "../../kernel/program.js";
import { isApplet } from "../../lib/command-line/applets.js";
import { printErrorAndReturn } from "../../lib/command-line/complain.js";
import { type CommandOptions, readOptions } from "../../lib/command-line/options.js";
import { openInput, openOutputFile, readChunks } from "../../lib/io/streams.js";
import { streamThroughZlib, ZipError } from "./zip.js";

const OPTIONS = "c,stdout d,decompress,uncompress f,force k,keep t,test q,quiet v,verbose 1,fast 9,best n2345678";
const DEFAULT_LEVEL = 6;

/** Decompressing turns `x.gz` into `x`, and `x.tgz` into `x.tar`. */
const outputPath = (path: string, decompress: boolean): string =>
  decompress ? path.replace(/\.tgz$/, ".tar").replace(/\.gz$/, "") : `${path}.gz`;

async function convert(process: Process, path: string, options: CommandOptions, decompress: boolean): Promise<void> {
  const input = openInput(process, path);
  const level = Number([..."123456789"].find(options.has) ?? DEFAULT_LEVEL);
  const engine = decompress ? createGunzip() : createGzip({ level });
  // `-` is stdout.
  const target = path === "-" || options.has("c") ? "-" : outputPath(path, decompress);
  const output = options.has("t") ? { write: async () => {}, close: () => {} } : openOutputFile(process, target);
  try {
    for await (const bytes of streamThroughZlib(process, readChunks(input), engine)) await output.write(bytes);
  } catch (error) {
    // The input is kept, and a partial file would be taken for its copy.
    if (error instanceof WriteError && error.path !== undefined) process.files.remove(target);
    throw error;
  } finally {
    input.close();
    output.close();
  }
  if (target === "-" || options.has("t")) return;

  const { files } = process;
  const { mode, modified } = files.stat(path);
  files.setMode(target, mode);
  if (!isApplet(process)) files.setTime(target, modified);
  if (!options.has("k")) files.remove(path);
}

/** Returns the reason why the output file for `path` must not be written, if there is one. */
function findOutputProblem(
  { files }: Process,
  path: string,
  options: CommandOptions,
  decompress: boolean,
): string | undefined {
  const writesFile = path !== "-" && !options.has("c") && !options.has("t");
  if (!writesFile) return undefined;
  const hasGzipSuffix = /\.t?gz$/.test(path);
  if (decompress && !hasGzipSuffix) return `${path}: unknown suffix - ignored`;
  const target = outputPath(path, decompress);
  return !options.has("f") && files.kind(target) ? `can't open '${target}': File exists` : undefined;
}

/** Compresses or decompresses one file, and prints errors. Returns an exit code. */
async function convertOrReport(process: Process, path: string, options: CommandOptions): Promise<number> {
  const decompress = options.has("d") || options.has("t");
  const problem = findOutputProblem(process, path, options, decompress);
  try {
    if (problem) return await printErrorAndReturn(process, problem, 1);
    await convert(process, path, options, decompress);
    return 0;
  } catch (error) {
    if (error instanceof WriteError || !(error instanceof ZipError || error instanceof SystemError)) throw error;
    return printErrorAndReturn(process, error instanceof ZipError ? error.message : `${path}: ${error.message}`, 1);
  }
}

const createGzipCommand =
  (...impliedFlags: readonly string[]): Program =>
  async (process) => {
    const [name, ...args] = process.args;
    const options = readOptions([name, ...impliedFlags, ...args], OPTIONS);
    const paths = options.operands.length > 0 ? options.operands : ["-"];
    let code = 0;
    for (const path of paths) code = Math.max(code, await convertOrReport(process, path, options));
    return code;
  };

export const gzip = createGzipCommand();
export const gunzip = createGzipCommand("-d");
export const zcat = createGzipCommand("-dc");
