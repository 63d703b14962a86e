import { createGunzip, createGzip } from "node:zlib";
import { SystemError } from "../../errors.js";
import type { Process, Program } from "../../program.js";
import { printError } from "../complain.js";
import { type CommandOptions, readOptions } from "../options.js";
import { openInput, openOutputFile, readChunks } from "../streams.js";
import { streamThroughZlib, ZipError } from "./zip.js";

const OPTIONS = "c,stdout d,decompress,uncompress f,force k,keep t,test q,quiet v,verbose 1,fast 9,best n2345678";

/** Decompressing turns `x.gz` into `x`, and `x.tgz` into `x.tar`. */
const outputPath = (path: string, decompress: boolean): string =>
  decompress ? path.replace(/\.tgz$/, ".tar").replace(/\.gz$/, "") : `${path}.gz`;

async function convert(process: Process, path: string, options: CommandOptions, decompress: boolean): Promise<void> {
  const input = openInput(process, path);
  const engine = decompress ? createGunzip() : createGzip({ level: Number([..."123456789"].find(options.has) ?? 6) });
  // `-` is stdout.
  const target = path === "-" || options.has("c") ? "-" : outputPath(path, decompress);
  const output = options.has("t") ? { write: async () => {}, close: () => {} } : openOutputFile(process, target);
  try {
    for await (const bytes of streamThroughZlib(process, readChunks(input), engine)) await output.write(bytes);
  } finally {
    input.close();
    output.close();
  }
  if (target === "-" || options.has("t")) return;
  const { files } = process;
  const { mode, modified } = files.stat(path);
  files.setMode(target, mode);
  files.setTime(target, modified);
  if (!options.has("k")) files.remove(path);
}

const createGzipCommand =
  (impliedFlags: string): Program =>
  async (process) => {
    const options = readOptions(
      [...process.args.slice(0, 1), ...(impliedFlags === "" ? [] : [`-${impliedFlags}`]), ...process.args.slice(1)],
      OPTIONS,
    );
    const decompress = options.has("d") || options.has("t");
    let code = 0;
    for (const path of options.rest.length > 0 ? options.rest : ["-"]) {
      const hasGzipSuffix = /\.t?gz$/.test(path);
      const target = outputPath(path, decompress);
      let problem: string | undefined;
      const writesFile = path !== "-" && !options.has("c") && !options.has("t");
      if (writesFile && decompress && !hasGzipSuffix) problem = `${path}: unknown suffix - ignored`;
      else if (writesFile && !options.has("f") && process.files.kind(target))
        problem = `can't open '${target}': File exists`;
      try {
        if (problem) {
          await printError(process, problem);
          code = 1;
        } else await convert(process, path, options, decompress);
      } catch (error) {
        if (!(error instanceof ZipError || error instanceof SystemError)) throw error;
        await printError(process, error instanceof ZipError ? error.message : `${path}: ${error.message}`);
        code = 1;
      }
    }
    return code;
  };

export const gzip = createGzipCommand("");
export const gunzip = createGzipCommand("d");
export const zcat = createGzipCommand("dc");
