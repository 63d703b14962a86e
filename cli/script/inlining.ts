/**
 * In the first minute of a server, where test suites live, V8's optimising compiler takes almost a third of the processor time. Much of that goes into copies of
 * functions inside their callers, which it compiles again for each new kind of request. docs/speed.md has the figures.
 */

/** How many bytes of other functions V8 copies into one. */
const [USUAL, LESS] = [920, 100];
/** How long a new thread may take until it has loaded its code, in milliseconds. One that is later compiles it. */
const THREAD_START_MS = 1000;

let setFlags: ((flags: string) => void) | undefined;
/** How many loads of compiled code are under way. V8 accepts such code only with the flags that it was made with, and all threads have the same flags. */
let loading = 0;

/** A compilation reads this flag once, so it can change at any time. `--max-inlined-bytecode-size` cannot: V8 ends the process if that changes during one. */
const setLimit = (): void => setFlags?.(`--max-inlined-bytecode-size-cumulative=${loading > 0 ? USUAL : LESS}`);

/** Goes back to the usual limit, until the returned function is called. */
function beginLoading(): () => void {
  if (++loading === 1) setLimit();
  return () => {
    if (--loading === 0) setLimit();
  };
}

/** scripts/codecache.mjs puts a map here, and stores what V8 has compiled of each script by the end. */
export const compiled = globalThis as { mockubeScripts?: Map<string, unknown> };

/** For a process that is only a server, when it is ready: with other flags, V8 also rejects the compiled code of Node's own modules. */
export async function inlineLess(): Promise<void> {
  // the kept code is for processes that have just started
  if (compiled.mockubeScripts) return;
  setFlags = (await import("node:v8")).setFlagsFromString;
  setLimit();
  process.on("worker", () => setTimeout(beginLoading(), THREAD_START_MS).unref());
}

export function withUsualInlining<T>(compile: () => T): T {
  const end = beginLoading();
  try {
    return compile();
  } finally {
    end();
  }
}
