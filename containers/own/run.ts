/** Runs a user's own programs. An error fails only their container, or one request. */
import { ProcessEnded } from "../errors.js";
import { serveHttp } from "../images/web/http.js";
import type { Program } from "../program.js";
import { createProgramContext } from "./pod.js";
import type { PodProgram, WebProgram } from "./types.js";

const SIGTERM_EXIT_CODE = 128 + 15;

/** Adapts a user's program to run as a container's main process. */
export const wrapPodProgram =
  (program: PodProgram): Program =>
  async (process) => {
    const abortController = new AbortController();
    const stopped = new Promise<number>((resolve) => process.on("TERM", () => resolve(SIGTERM_EXIT_CODE)));
    const run = async (): Promise<number> =>
      (await program(process, createProgramContext(process, abortController.signal))) ?? 0;
    try {
      return await process.until(Promise.race([run(), stopped]));
    } finally {
      abortController.abort();
    }
  };

export const wrapWebProgram =
  (program: WebProgram): PodProgram =>
  async (process, { signal }) => {
    const close = serveHttp(process, program.port ?? "others", async ({ method, target, headers, body }, child) => {
      const requestHeaders = Object.entries(headers).flatMap(([name, value = []]) =>
        [value].flat().map((item): [string, string] => [name, item]),
      );
      const hasBody = method !== "GET" && method !== "HEAD";
      try {
        const request = new Request(new URL(target, `http://${headers.host ?? "localhost"}`), {
          method,
          headers: requestHeaders,
          ...(hasBody ? { body: Uint8Array.from(body) } : {}),
        });
        const response = await child.until(
          Promise.resolve(program.fetch(request, createProgramContext(child, signal))),
        );
        const content = new Uint8Array(await child.until(response.arrayBuffer()));
        const cookies = response.headers.getSetCookie();
        const responseHeaders: Record<string, string | string[]> = Object.fromEntries(response.headers);
        if (cookies.length > 0) responseHeaders["set-cookie"] = cookies;
        return { status: response.status, headers: responseHeaders, body: content };
      } catch (error) {
        if (error instanceof ProcessEnded) throw error;
        await child.stderr.write(`${error instanceof Error ? error.stack : `Uncaught ${String(error)}`}\n`);
        return { status: 500, headers: { "content-type": "text/plain" }, body: "Internal Server Error\n" };
      }
    });
    try {
      await process.until(new Promise(() => {}));
    } finally {
      close();
    }
  };
