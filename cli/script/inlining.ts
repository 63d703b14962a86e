/**
 * In the first minute of a server, where test suites live, V8's optimising compiler takes almost a third of the processor time. Much of that goes into copies of
 * functions inside their callers, which it compiles again for each new kind of request. docs/speed.md has the figures.
 */

/** How many bytes of other functions V8 copies into one. */
const [USUAL, LESS] = [920, 100];

let setFlags: ((flags: string) => void) | undefined;

/** A compilation reads this flag once, so it can change at any time. `--max-inlined-bytecode-size` cannot: V8 ends the process if that changes during one. */
const limit = (bytes: number): void => setFlags?.(`--max-inlined-bytecode-size-cumulative=${bytes}`);

/** scripts/codecache.mjs puts a map here, and stores what V8 has compiled of each script by the end. */
export const compiled = globalThis as { mockubeScripts?: Map<string, unknown> };

/** For a process that is only a server, when it is ready: with other flags, V8 also rejects the compiled code of Node's own modules. */
export async function inlineLess(): Promise<void> {
  // the kept code is for processes that have just started
  if (compiled.mockubeScripts) return;
  setFlags = (await import("node:v8")).setFlagsFromString;
  limit(LESS);
}

/** V8 accepts compiled code only with the flags that it was made with. */
export function withUsualInlining<T>(compile: () => T): T {
  limit(USUAL);
  try {
    return compile();
  } finally {
    limit(LESS);
  }
}
