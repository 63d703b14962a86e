/** Runs a user's own programs. An error fails only their container, or one request. */

import { SIGTERM_EXIT_CODE } from "../../api/machinery/exit-codes.js";
import { ProcessEnded } from "../errors.js";
import type { Program } from "../kernel/program.js";
import { reportServer } from "../kernel/server-report.js";
import { serveHttp, type WebRequest, type WebResponse } from "../lib/net/http-server.js";
import { createProgramContext } from "./pod.js";
import type { PodProgram, WebProgram } from "./types.js";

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

function toFetchRequest({ method, target, headers, body }: WebRequest): Request {
  const requestHeaders = Object.entries(headers).flatMap(([name, value = []]) =>
    [value].flat().map((item): [string, string] => [name, item]),
  );
  const hasBody = method !== "GET" && method !== "HEAD";
  const origin = `http://${headers.host ?? "localhost"}`;
  // As a relative URL, the path `//x` would name a host.
  return new Request(new URL(target.startsWith("/") ? origin + target : target, origin), {
    method,
    headers: requestHeaders,
    ...(hasBody ? { body: Uint8Array.from(body) } : {}),
  });
}

function fromFetchResponse(response: Response, body: Uint8Array): WebResponse {
  const cookies = response.headers.getSetCookie();
  const headers: Record<string, string | string[]> = Object.fromEntries(response.headers);
  if (cookies.length > 0) headers["set-cookie"] = cookies;
  return { status: response.status, headers, body };
}

/** Turns a user's `fetch` handler into a program that serves HTTP until its process ends. */
export const wrapWebProgram =
  (program: WebProgram): PodProgram =>
  async (process, { signal }) => {
    // A handler does not say which protocols the real server speaks.
    void reportServer(process, { maySpeakH2c: true });
    const close = serveHttp(process, program.port ?? "others", async (webRequest, child) => {
      try {
        const request = toFetchRequest(webRequest);
        const response = await child.until(
          Promise.resolve(program.fetch(request, createProgramContext(child, signal))),
        );
        const content = new Uint8Array(await child.until(response.arrayBuffer()));
        return fromFetchResponse(response, content);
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
