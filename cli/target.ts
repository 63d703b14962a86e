import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import path from "node:path";
import type { Command } from "commander";
import type { ServerAccess } from "../client/kubeconfig/server-access.js";
import type { RestTransport } from "../client/remote/transport.js";
import { about, CliError } from "../client/user-error.js";
import { decodeText, LinesError } from "../api/kinds/text.js";
import { DEFAULT_STATE } from "./flags.js";

/** Flags that say which running cluster is meant. */
export interface TargetFlags {
  readonly state?: string;
  readonly kubeconfig?: string;
}

export const addTargetFlags = (command: Command): Command =>
  command
    .option("--kubeconfig <file>", "kubeconfig of the cluster (default: that of kubectl if it is for mockube, or in the state folder)")
    .option("--state <dir>", "folder that keeps the cluster", DEFAULT_STATE);

/** The files of `KUBECONFIG`, each once, without empty entries. Source: client-go tools/clientcmd/loader.go NewDefaultClientConfigLoadingRules. */
export const kubeconfigFiles = (variable = ""): string[] => [...new Set(variable.split(path.delimiter).filter(Boolean))];

/** The file that kubectl reads where `KUBECONFIG` is not set. Only if its current context is a mockube cluster: most users have other clusters there. */
function ownKubeconfig(): string[] {
  const file = path.join(homedir(), ".kube/config");
  try {
    return /^current-context: *"?([^\s"]+@)?mockube(-\d+)?"?\s*$/m.test(decodeText(readFileSync(file))) ? [file] : [];
  } catch {
    return [];
  }
}

/**
 * The kubeconfig of a command: the one in its flags, else the one that kubectl would use, else that of the cluster in the home folder. Some of the files that
 * kubectl would read may be missing.
 */
export function kubeconfigOf(command: Command, { kubeconfig, state = DEFAULT_STATE }: TargetFlags): readonly string[] {
  const told = kubeconfig === undefined ? [] : [kubeconfig];
  if (told.length === 0 && command.getOptionValueSource("state") !== "cli") {
    const variable = kubeconfigFiles(process.env.KUBECONFIG);
    told.push(...(variable.length > 0 ? variable : ownKubeconfig()));
  }
  const files = (told.length > 0 ? told : [path.join(state, "kubeconfig")]).map((file) => path.resolve(file));
  if (!files.some((file) => existsSync(file)))
    throw new CliError(
      `no kubeconfig ${told.length > 0 ? `at ${files.join(" or ")}` : `in ${path.dirname(files[0])}`}: start a cluster with \`mockube up\`, or say where it is with --kubeconfig or --state`,
    );
  return files;
}

/** What the API server answers. */
interface ApiReply {
  readonly code: number;
  // biome-ignore lint/suspicious/noExplicitAny: documents of the wire are looked into, not typed
  readonly body: any;
}

/** The API server of a running cluster, as commands call it. */
export interface ClusterApi {
  /** The namespace of requests that name none. */
  readonly namespace: string;
  readonly access: ServerAccess;
  /**
   * Throws a CliError if no server answers; a refusal is an answer. `type`: media type of the body; `accept`: media type of the answer. Both are JSON by
   * default.
   */
  ask(method: string, path: string, body?: unknown, type?: string, accept?: string): Promise<ApiReply>;
  /** The lines of an answer as they arrive, until it ends. Throws like `must`. */
  lines(path: string): AsyncIterable<string>;
}

/** `isOwn`: the cluster runs in this process, so no proxy is used. `context`: by default the current one. */
export async function connect(files: string | readonly string[], isOwn = false, context?: string): Promise<ClusterApi> {
  const { readKubeconfig } = await import("../client/kubeconfig/server-access.js");
  const file = [files].flat().join(", ");
  const access = await readKubeconfig(files, context).catch((error: Error) => {
    throw about(`${file} cannot be read as a kubeconfig`, error);
  });
  const { createTransport: remoteServer } = await import("../client/remote/transport.js");
  const server = remoteServer(isOwn ? { ...access, proxy: false } : access);
  const send = (...asking: Parameters<RestTransport["request"]>): ReturnType<RestTransport["request"]> =>
    server.request(...asking).catch((error: NodeJS.ErrnoException) => {
      if (error instanceof LinesError) throw new CliError(error.lines);
      throw new CliError(`nobody answers at ${access.url} (${error.code ?? error.message}), where ${file} says that the cluster is`);
    });
  return {
    namespace: access.namespace ?? "default",
    access,
    ask: (method, route, body, type = "application/json", accept = "application/json") => ask(send, access, { method, route, body, type, accept }),
    lines: (route) => lines(send, route),
  };
}

type Send = RestTransport["request"];

async function* lines(send: Send, route: string): AsyncGenerator<string> {
  const { createInterface } = await import("node:readline");
  const response = await send("GET", route);
  const text = createInterface({ input: response });
  if (response.statusCode === 200) {
    try {
      return yield* text;
    } catch (error) {
      // the cluster has stopped
      if ((error as NodeJS.ErrnoException).code !== "ECONNRESET") throw error;
      return;
    }
  }
  let refusal = "";
  for await (const line of text) refusal += line;
  await requireSuccess(Promise.resolve({ code: response.statusCode ?? 500, body: JSON.parse(refusal) }));
}

interface ApiQuestion {
  readonly method: string;
  readonly route: string;
  readonly body: unknown;
  readonly type: string;
  readonly accept: string;
}

async function ask(send: Send, { url }: ServerAccess, { method, route, body, type, accept }: ApiQuestion): Promise<ApiReply> {
  const headers = { accept, ...(body === undefined ? {} : { "content-type": type }) };
  const response = await send(method, route, { headers, body: body === undefined ? undefined : JSON.stringify(body) });
  const chunks: Buffer[] = [];
  for await (const chunk of response) chunks.push(chunk);
  const text = Buffer.concat(chunks).toString();
  try {
    return { code: response.statusCode ?? 0, body: JSON.parse(text) };
  } catch {
    // another API server has no such path
    const what = response.statusCode === 404 && route.startsWith("/mockube/") ? "is not a cluster of mockube's" : "is no API server";
    throw new CliError(`${url} ${what}: it says ${JSON.stringify(text.trim().slice(0, 80))}`);
  }
}

/** The body of the answer. Throws a refusal as a CliError with the server's message. */
export async function requireSuccess(answer: Promise<ApiReply>): Promise<ApiReply["body"]> {
  const { code, body } = await answer;
  // the current context belongs to a user without these rights
  if (code === 403 && body?.message?.includes('path "/mockube/'))
    throw new CliError(`${body.message}: choose the context of an administrator with \`kubectl config use-context\``);
  if (code >= 300) throw new CliError(body?.message ?? `the server answers ${code}`);
  return body;
}
