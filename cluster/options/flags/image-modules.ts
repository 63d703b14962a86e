/**
 * Implements `--program NAME=FILE`, which runs a user's JavaScript module as a container image. Each container imports
 * the module under its own URL, `FILE?container=N`, which bypasses Node's module cache and identifies the container in
 * stack traces.
 */
import { fileURLToPath } from "node:url";
import type { PodProgram, Programs, WebProgram } from "../../../simulation/modules/types.js";
import type { FlagValues } from "./types.js";

/**
 * The bundle runs as a `vm.Script`, in which `import()` does not work. entry/instantiate.ts provides this function
 * instead.
 */
declare const __import: ((url: string) => Promise<unknown>) | undefined;
const load = (url: string): Promise<unknown> => (typeof __import === "function" ? __import(url) : import(url));

/** Maps each running container's module URL to a function that fails the container. */
const failByModuleUrl = new Map<string, (error: unknown) => void>();
const moduleFileUrls = new Set<string>();
/** The last N in `?container=N`. All clusters share this counter, because they share Node's module cache. */
let lastContainerId = 0;
/** Matches a stack frame in mockube's own code. */
const MOCKUBE_FRAME = /[\\/]mockube\.cjs:|[\\/]dist[\\/](?:bundle|cli|cluster)[\\/]/;

/** Whether a stack trace has a frame in a file, which it may name by URL or by path. */
const hasFrameIn = (stack: string, url: string): boolean =>
  stack.includes(`${url}:`) || stack.includes(`${fileURLToPath(url)}:`);

/** Selects the containers that may have thrown an error whose stack trace names no container. */
function guessCulprits(stack: string, runningUrls: string[]): string[] {
  // A CommonJS module is shared by all containers of its image, so its stack frames name only the file.
  const matchedByFile = runningUrls.filter((url) => hasFrameIn(stack, url.replace(/\?.*/, "")));
  if (matchedByFile.length > 0) return matchedByFile;
  // An error from a module's dependency may name neither the module nor mockube. In that case, fail all running
  // containers.
  return MOCKUBE_FRAME.test(stack) ? [] : runningUrls;
}

/**
 * Attributes an uncaught error to containers by its stack trace, and fails them. Returns false if the error did not
 * come from a container.
 */
export function endFailedContainer(error: unknown): boolean {
  const stack = error instanceof Error ? String(error.stack) : "";
  const runningUrls = [...failByModuleUrl.keys()];
  const matchedByContainer = runningUrls.filter((url) => stack.includes(`${url}:`));
  // Ignore an error from a container that has already exited, such as one thrown by a `pod.signal` listener.
  if (matchedByContainer.length === 0 && [...moduleFileUrls].some((file) => stack.includes(`${file}?container=`)))
    return true;

  const culprits = matchedByContainer.length > 0 ? matchedByContainer : guessCulprits(stack, runningUrls);
  for (const url of culprits) failByModuleUrl.get(url)?.(error);
  // The error also counts as handled if it came from a module that has no running container.
  return culprits.length > 0 || [...moduleFileUrls].some((file) => hasFrameIn(stack, file));
}

const isWebProgram = (value: unknown): value is WebProgram =>
  typeof (value as WebProgram | undefined)?.fetch === "function";

/**
 * Creates a program that reloads its module for each container. Like a new process, each container gets fresh state and
 * the file's current code.
 */
function createModuleProgram(file: string): PodProgram {
  return async (process, pod) => {
    const url = `${file}?container=${++lastContainerId}`;
    const failed = new Promise<never>((_, reject) => failByModuleUrl.set(url, reject));
    const run = async () => {
      const { default: exported } = (await load(url)) as { readonly default?: unknown };
      if (typeof exported === "function") return (exported as PodProgram)(process, pod);
      if (isWebProgram(exported)) {
        // Import the wrapper lazily, so that it does not slow down `--help`.
        const { wrapWebProgram } = await import("../../../simulation/modules/run.js");
        return wrapWebProgram(exported)(process, pod);
      }
      throw new TypeError(
        `the default export of ${fileURLToPath(file)} is neither a function nor an object with a fetch function`,
      );
    };
    try {
      return await Promise.race([run(), failed]);
    } finally {
      failByModuleUrl.delete(url);
    }
  };
}

export function createPrograms({ program }: Pick<FlagValues, "program">): Programs | undefined {
  if (!program) return undefined;
  for (const file of Object.values(program)) moduleFileUrls.add(file);
  return Object.fromEntries(Object.entries(program).map(([name, file]) => [name, createModuleProgram(file)]));
}
