import type { Process, Program } from "../../kernel/program.js";
import { notSimulatedMessage } from "../../kernel/unsimulated.js";
import { printError } from "../../lib/command-line/complain.js";
import { eachShortLine } from "../../lib/io/bytes.js";

/** How many divisors are tried before yielding to the event loop. */
const BATCH_SIZE = 1_000_000;

async function primeFactors(process: Process, number: number): Promise<readonly number[]> {
  const found: number[] = [];
  let remaining = number;
  let tries = 0;
  // Try 2, and then only odd numbers.
  for (let divisor = 2; divisor * divisor <= remaining; divisor += divisor === 2 ? 1 : 2) {
    while (remaining % divisor === 0) {
      found.push(divisor);
      remaining /= divisor;
    }
    tries++;
    if (tries % BATCH_SIZE === 0) await process.turn();
  }
  return remaining > 1 ? [...found, remaining] : found;
}

export const factor: Program = async (process) => {
  let code = 0;
  const printFactors = async (word: string): Promise<void> => {
    const number = /^ *\+?\d+$/.test(word) ? Number(word) : Number.NaN;
    if (Number.isSafeInteger(number)) {
      const primes = await primeFactors(process, number);
      return process.stdout.write(`${[`${number}:`, ...primes].join(" ")}\n`);
    }
    await printError(
      process,
      number ? notSimulatedMessage("a number above 2^53") : `'${word}' is not a valid positive integer`,
    );
    code = 1;
  };

  const operands = process.args.slice(1);
  for (const word of operands) await printFactors(word);
  if (operands.length === 0) {
    for await (const line of eachShortLine(process, process.stdin)) {
      const words = line.split(/\s+/).filter((word) => word !== "");
      for (const word of words) await printFactors(word);
    }
  }
  return code;
};
