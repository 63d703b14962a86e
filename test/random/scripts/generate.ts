/** Generates scripts that combine runaway commands with traps, signals, pipes, loops and recursion. */
import { singleQuote } from "../../../api/machinery/single-quote.js";
import { seededRandom } from "../../../cluster/randomness/random.js";
import { commandsByImage } from "./commands.js";

/** Each gets a function that generates an inner command. */
const COMBINATIONS: readonly ((inner: () => string) => string)[] = [
  (inner) => `while :; do ${inner()}; done`,
  (inner) => `until ${inner()}; do ${inner()}; done`,
  (inner) => `${inner()} | ${inner()}`,
  (inner) => `yes | ${inner()}`,
  (inner) => `${inner()} & ${inner()}; wait`,
  (inner) => `for i in 1 2 3; do ${inner()} & done; wait`,
  (inner) => `out=$( ${inner()} )`,
  (inner) => `g() { ${inner()}; g; }; g`,
  (inner) => `trap ${singleQuote(inner())} EXIT`,
  (inner) => `trap ${singleQuote(inner())} USR2; while kill -USR2 $$; do :; done & wait`,
  (inner) => `trap 'kill 0' INT TERM EXIT; ${inner()}`,
  (inner) => `trap '' TERM PIPE; ${inner()} | head -1`,
  (inner) => `${inner()} & sleep 0.1; kill $!; ${inner()}`,
  (inner) => `timeout 1 sh -c ${singleQuote(inner())}`,
];
const MAX_DEPTH = 2;

/** Cuts a text at random bytes, which include those inside a character and those at the end of a line. */
export function cutIntoChunks(seed: number, text: string): Buffer[] {
  const random = seededRandom(seed);
  const bytes = Buffer.from(text);
  const maxLength = [1, 8, 64, bytes.length][Math.floor(random() * 4)];
  const chunks: Buffer[] = [];
  for (let start = 0; start < bytes.length;) {
    const lineEnd = bytes.indexOf("\n", start) + 1;
    const end = lineEnd > 0 && random() < 0.2 ? lineEnd : start + 1 + Math.floor(random() * maxLength);
    chunks.push(bytes.subarray(start, end));
    start = end;
  }
  return chunks;
}

export function generateScript(seed: number, sizes: readonly number[]): { image: string; script: string } {
  const random = seededRandom(seed);
  const choose = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)];
  const byImage = commandsByImage(choose(sizes));
  const image = choose(Object.entries(byImage).flatMap(([name, commands]) => commands.map(() => name)));
  const generate = (depth: number): string => {
    const isLeaf = depth === MAX_DEPTH || random() < 0.3;
    return `{ ${isLeaf ? choose(byImage[image]) : choose(COMBINATIONS)(() => generate(depth + 1))}\n}`;
  };
  return { image, script: generate(0) };
}
