import { expect } from "vitest";
import { type BootOptions, boot } from "../boot.js";

/**
 * A command line (words are separated by one space), what it writes to both of its streams, and its exit code where
 * that is not 0.
 */
export type Step = readonly [command: string, output: string, code?: number];

/** Runs commands one after the other in one container, and compares what each of them says. */
export async function steps(list: readonly Step[], options: BootOptions = {}): Promise<ReturnType<typeof boot>> {
  const container = boot(options);
  for (const [command, output, code = 0] of list) {
    const result = await container.run(command.split(" "));
    expect({ command, output: result.out + result.error, code: result.code }).toEqual({ command, output, code });
  }
  return container;
}
