import { realpath } from "node:fs/promises";
import { programsOnPath } from "../../testing/process/programs-on-path.js";

/** Returns the real path of the program that a shell would run for this name. */
export async function locateOnPath(name: string): Promise<string | undefined> {
  const [file] = programsOnPath(name);
  return file && realpath(file);
}

export const isKubectlMissing = async (): Promise<boolean> => !(await locateOnPath("kubectl"));
