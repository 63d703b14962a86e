import { spawn } from "node:child_process";
import https from "node:https";
import path from "node:path";
import { ROOT } from "../../repository/files.js";

interface Answer {
  readonly code: number;
  readonly warning?: string;
  // biome-ignore lint/suspicious/noExplicitAny: documents of the wire are looked into, not typed
  readonly body: any;
}

export interface Suite {
  readonly pid: number;
  readonly url: string;
  readonly pids: readonly number[];
  readonly folders: readonly string[];
  /** The stderr output so far. */
  stderr(): string;
  request(method: string, route: string, body?: object): Promise<Answer>;
  /** Stops the suite normally, and returns the exit codes of both programs. */
  stop(): Promise<readonly unknown[]>;
}

/** A suite's process that has a control plane (suite.mjs). Requests have the token `secret`. */
export async function startSuite(
  assets: string,
  certificates: string,
  flags: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<Suite> {
  const script = path.join(ROOT, "test/testing/envtest/suite.mjs");
  const child = spawn(process.execPath, [script, assets, certificates, ...flags], { env: { ...process.env, ...env } });
  let stdout = "";
  let stderr = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    stderr += text;
  });
  const line = (): Promise<Answer["body"]> =>
    new Promise((resolve) => {
      const look = (): void => {
        const end = stdout.indexOf("\n");
        if (end < 0) return void child.stdout.once("data", look);
        const first = stdout.slice(0, end);
        stdout = stdout.slice(end + 1);
        resolve(JSON.parse(first));
      };
      look();
    });
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    stdout += text;
  });
  const reply = await line();
  return {
    pid: child.pid ?? 0,
    ...reply,
    stderr: () => stderr,
    request: (method, route, body) => request(reply.url + route, method, body),
    async stop() {
      child.stdin.end();
      return (await line()).codes;
    },
  };
}

export const request = (
  url: string,
  method: string,
  body?: object,
  credentials: object = { authorization: "Bearer secret" },
): Promise<Answer> =>
  new Promise((resolve, reject) => {
    const headers = { ...credentials, "content-type": "application/json" };
    const request = https.request(url, { method, headers, rejectUnauthorized: false, agent: false }, (response) => {
      let text = "";
      response.setEncoding("utf8").on("data", (more: string) => {
        text += more;
      });
      response.on("end", () =>
        resolve({ code: response.statusCode ?? 0, warning: response.headers.warning, body: JSON.parse(text) }),
      );
    });
    request.on("error", reject).end(body && JSON.stringify(body));
  });
