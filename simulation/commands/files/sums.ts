import { createHash } from "node:crypto";
import { isGnu } from "../../files/users.js";
import type { Process, Program, ProgramInput } from "../../kernel/program.js";
import { refuseInApplet } from "../../lib/command-line/applets.js";
import { printError, tryOrReport } from "../../lib/command-line/complain.js";
import { readOptions } from "../../lib/command-line/options.js";
import { readTextLines } from "../../lib/io/bytes.js";
import { eachInput, openInput, readChunks } from "../../lib/io/streams.js";

async function computeChecksum(input: ProgramInput, algorithm: string): Promise<string> {
  const hash = createHash(algorithm);
  for await (const bytes of readChunks(input)) hash.update(bytes);
  return hash.digest("hex");
}

function formatMismatchCount(failures: number, total: number, withGnu: boolean): string {
  if (!withGnu) return `${failures} of ${total} computed checksums`;
  return `${failures} computed checksum${failures === 1 ? "" : "s"}`;
}

/** Checks the files in the list at `path`, and returns the exit code. An unreadable file counts as a failure. */
async function verifyChecksums(process: Process, path: string, algorithm: string, isSilent: boolean): Promise<number> {
  const withGnu = isGnu(process.files);
  let total = 0;
  let failures = 0;
  const hexLength = createHash(algorithm).digest().length * 2;
  for await (const line of readTextLines(process, openInput(process, path))) {
    // A line is `CHECKSUM NAME` with one or two spaces, or `CHECKSUM *NAME` for binary mode.
    const [, expected, name] = /^([\da-f]+) [ *]?(.*)$/i.exec(line) ?? [];
    if (name === undefined || expected.length !== hexLength) {
      // GNU skips such a line.
      refuseInApplet(process, "a line without a checksum");
      continue;
    }
    total++;
    const code = await eachInput(process, [name], async (input) => {
      const isMatch = (await computeChecksum(input, algorithm)) === expected.toLowerCase();
      if (!isMatch) failures++;
      if (!isSilent) await process.stdout.write(`${name}: ${isMatch ? "OK" : "FAILED"}\n`);
    });
    if (code === 0) continue;
    failures++;
    if (!isSilent) await process.stdout.write(`${name}: FAILED${withGnu ? " open or read" : ""}\n`);
  }

  if (total === 0 && withGnu)
    await printError(
      process,
      `${path === "-" ? "'standard input'" : path}: no properly formatted checksum lines found`,
    );
  if (failures > 0 && !isSilent)
    await printError(process, `WARNING: ${formatMismatchCount(failures, total, withGnu)} did NOT match`);
  return failures > 0 || total === 0 ? 1 : 0;
}

const createChecksumCommand =
  (algorithm: string): Program =>
  async (process) => {
    const options = readOptions(process.args, "c,check s,status b,binary t,text w");
    if (options.has("c")) {
      let code = 0;
      for (const path of options.operands.length > 0 ? options.operands : ["-"]) {
        const verify = (): Promise<number> => verifyChecksums(process, path, algorithm, options.has("s"));
        code = Math.max(code, (await tryOrReport(process, `can't open '${path}'`, verify)) ?? 1);
      }
      return code;
    }
    const marker = options.has("b") && isGnu(process.files) ? "*" : " ";
    return eachInput(process, options.operands, async (input, path) => {
      await process.stdout.write(`${await computeChecksum(input, algorithm)} ${marker}${path}\n`);
    });
  };

export const md5sum = createChecksumCommand("md5");
export const sha1sum = createChecksumCommand("sha1");
export const sha224sum = createChecksumCommand("sha224");
export const sha256sum = createChecksumCommand("sha256");
export const sha384sum = createChecksumCommand("sha384");
export const sha512sum = createChecksumCommand("sha512");
export const b2sum = createChecksumCommand("blake2b512");
