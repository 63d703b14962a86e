import { createHash } from "node:crypto";
import type { Process, Program, ProgramInput } from "../../program.js";
import { attempt, printError } from "../complain.js";
import { readOptions } from "../options.js";
import { chunksOf, eachInput, inputOf, linesOf } from "../streams.js";
import { isGnu } from "../users.js";

async function sumOf(input: ProgramInput, algorithm: string): Promise<string> {
  const hash = createHash(algorithm);
  for await (const bytes of chunksOf(input)) hash.update(bytes);
  return hash.digest("hex");
}

/** Checks files against a list of their checksums. */
async function check(process: Process, path: string, algorithm: string, isSilent: boolean): Promise<number> {
  let [all, wrong] = [0, 0];
  const length = createHash(algorithm).digest().length * 2;
  for await (const { line } of linesOf(process, inputOf(process, path))) {
    const [, expected, name] = /^([\da-f]+) [ *](.*)$/i.exec(line) ?? [];
    if (name === undefined || expected.length !== length) continue;
    all++;
    const code = await eachInput(process, [name], async (input) => {
      const isRight = (await sumOf(input, algorithm)) === expected.toLowerCase();
      if (!isRight) wrong++;
      if (!isSilent) await process.stdout.write(`${name}: ${isRight ? "OK" : "FAILED"}\n`);
    });
    if (code === 0) continue;
    wrong++;
    if (!isSilent) await process.stdout.write(`${name}: FAILED${isGnu(process.files) ? " open or read" : ""}\n`);
  }
  const withGnu = isGnu(process.files);
  if (all === 0 && withGnu)
    await printError(
      process,
      `${path === "-" ? "'standard input'" : path}: no properly formatted checksum lines found`,
    );
  const count = withGnu
    ? `${wrong} computed checksum${wrong === 1 ? "" : "s"}`
    : `${wrong} of ${all} computed checksums`;
  if (wrong > 0 && !isSilent) await printError(process, `WARNING: ${count} did NOT match`);
  return wrong > 0 || all === 0 ? 1 : 0;
}

const program =
  (algorithm: string): Program =>
  async (process) => {
    const options = readOptions(process.args, "c,check s,status b,binary t,text w");
    const [list = "-"] = options.rest;
    if (options.has("c"))
      return (
        (await attempt(process, `can't open '${list}'`, () => check(process, list, algorithm, options.has("s")))) ?? 1
      );
    return eachInput(process, options.rest, async (input, path) => {
      await process.stdout.write(`${await sumOf(input, algorithm)}  ${path}\n`);
    });
  };

export const md5sum = program("md5");
export const sha1sum = program("sha1");
export const sha224sum = program("sha224");
export const sha256sum = program("sha256");
export const sha384sum = program("sha384");
export const sha512sum = program("sha512");
export const b2sum = program("blake2b512");
