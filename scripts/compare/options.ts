/** The command line that the comparisons share. */

/** For `parseArgs`. Each comparison adds its own flags. */
export const COMPARISON_FLAGS = {
  image: { type: "string", default: "" },
  seed: { type: "string", default: "1" },
  verbose: { type: "boolean" },
} as const;

export function exitWithUsage(usage: string): never {
  console.error(`Usage: run.mjs --image IMAGE [--seed FIRST] [--verbose] ${usage}`);
  process.exit(2);
}
