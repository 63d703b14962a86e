import type { Process, Program } from "../../program.js";
import { printError } from "../complain.js";
import { eachLine } from "./bytes.js";

/** How many divisors are tried before yielding to the event loop. */
const BATCH_SIZE = 1_000_000;

async function factors(process: Process, number: number): Promise<readonly number[]> {
  const found: number[] = [];
  let left = number;
  for (let divisor = 2, tries = 0; divisor * divisor <= left; divisor += divisor === 2 ? 1 : 2) {
    for (; left % divisor === 0; left /= divisor) found.push(divisor);
    if (++tries % BATCH_SIZE === 0) await process.turn();
  }
  return left > 1 ? [...found, left] : found;
}

export const factor: Program = async (process) => {
  let code = 0;
  const printFactors = async (word: string): Promise<void> => {
    const number = /^\+?\d+$/.test(word) ? Number(word) : Number.NaN;
    if (Number.isSafeInteger(number))
      return process.stdout.write(`${[`${number}:`, ...(await factors(process, number))].join(" ")}\n`);
    await printError(process, `'${word}' is not a valid positive integer`);
    code = 1;
  };
  for (const word of process.args.slice(1)) await printFactors(word);
  if (process.args.length === 1)
    for await (const line of eachLine(process, process.stdin))
      for (const word of line.split(/\s+/)) if (word !== "") await printFactors(word);
  return code;
};
