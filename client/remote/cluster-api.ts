/** A small JSON client for a running cluster, whose errors are worded for users. Commands and labs use it. */
import { text as readText } from "node:stream/consumers";
import { MultilineError } from "../../api/kinds/text.js";
import { prefixError, UserError } from "../../host/user-error.js";
import type { ServerAccess } from "../kubeconfig/server-access.js";
import { diagnosisKeyHeaders } from "./diagnosis-key.js";
import type { RestTransport } from "./transport.js";

interface ApiResponse {
  readonly code: number;
  // biome-ignore lint/suspicious/noExplicitAny: response bodies are untyped JSON
  readonly body: any;
}

export interface ClusterApi {
  /** The default namespace, from the kubeconfig. */
  readonly namespace: string;
  readonly access: ServerAccess;
  /**
   * Sends a request, and returns the response whatever its status. Throws a UserError if the server is unreachable.
   * `type` and `accept` are the media types of the request and the response, JSON by default.
   */
  request(method: string, path: string, body?: unknown, type?: string, accept?: string): Promise<ApiResponse>;
  /** Streams the lines of a response. Throws like `requireSuccess`. */
  streamLines(path: string): AsyncIterable<string>;
}

/** Connects using `context`, or the current context. `isInProcess` bypasses proxies for a cluster in this process. */
export async function connect(
  files: string | readonly string[],
  isInProcess = false,
  context?: string,
): Promise<ClusterApi> {
  const { readKubeconfig } = await import("../kubeconfig/server-access.js");
  const fileNames = [files].flat().join(", ");
  const access = await readKubeconfig(files, context).catch((error: Error) => {
    throw prefixError(`${fileNames} cannot be read as a kubeconfig`, error);
  });
  const { createTransport } = await import("./transport.js");
  const transport = createTransport(isInProcess ? { ...access, proxy: false } : access);
  const send = (...args: Parameters<RestTransport["request"]>): ReturnType<RestTransport["request"]> =>
    transport.request(...args).catch((error: NodeJS.ErrnoException) => {
      if (error instanceof MultilineError) throw new UserError(error.lines);
      const message = `cannot connect to ${access.url} (${error.code ?? error.message}), the server in ${fileNames}`;
      const mayBeStopped = error.code === "ECONNREFUSED" && context === undefined;
      throw new UnreachableError(message, mayBeStopped ? [files].flat() : []);
    });
  return {
    namespace: access.namespace ?? "default",
    access,
    request: (method, route, body, type = "application/json", accept = "application/json") =>
      requestJson(send, access, { method, route, body, type, accept }),
    streamLines: (route) => streamLines(send, route),
  };
}

type Send = RestTransport["request"];

async function* streamLines(send: Send, route: string): AsyncGenerator<string> {
  const { createInterface } = await import("node:readline");
  const response = await send("GET", route);
  const text = createInterface({ input: response });
  if (response.statusCode === 200) {
    try {
      return yield* text;
    } catch (error) {
      // A reset connection means that the cluster has stopped, which ends the stream normally.
      if ((error as NodeJS.ErrnoException).code !== "ECONNRESET") throw error;
      return;
    }
  }

  // The request failed, so the body is a Status. `requireSuccess` throws its message.
  let statusJson = "";
  for await (const line of text) statusJson += line;
  await requireSuccess(Promise.resolve({ code: response.statusCode ?? 500, body: JSON.parse(statusJson) }));
}

interface JsonRequest {
  readonly method: string;
  readonly route: string;
  readonly body: unknown;
  readonly type: string;
  readonly accept: string;
}

async function requestJson(
  send: Send,
  { url }: ServerAccess,
  { method, route, body, type, accept }: JsonRequest,
): Promise<ApiResponse> {
  const headers = { accept, ...diagnosisKeyHeaders(route), ...(body === undefined ? {} : { "content-type": type }) };
  const response = await send(method, route, { headers, body: body === undefined ? undefined : JSON.stringify(body) });
  const text = await readText(response);
  try {
    return { code: response.statusCode ?? 0, body: JSON.parse(text) };
  } catch {
    // Only mockube serves `/mockube/`, so a 404 for such a path means that this is some other server.
    const diagnosis =
      response.statusCode === 404 && route.startsWith("/mockube/")
        ? "is not a mockube cluster"
        : "is not an API server";
    throw new UserError(`${url} ${diagnosis}: it responded with ${JSON.stringify(text.trim().slice(0, 80))}`);
  }
}

/** As with kubeadm, the administrator of `kind-full` has its permissions from a binding, and not from `system:masters`. */
const adviseOnRefusal = (message: string): string =>
  message.includes('User "kubernetes-admin"')
    ? "this user needs the built-in ClusterRoleBinding kubeadm:cluster-admins and ClusterRole cluster-admin; if they were deleted, stop the cluster and start it again to restore them (a cluster without a state folder loses its objects)"
    : "choose the context of an administrator with `kubectl config use-context`";

/** Returns the response body, or throws a UserError with the server's message if the request failed. */
export async function requireSuccess(response: Promise<ApiResponse>): Promise<ApiResponse["body"]> {
  const { code, body } = await response;
  if (code === 403 && body?.message?.includes('path "/mockube/'))
    throw new UserError(`${body.message}: ${adviseOnRefusal(body.message)}`);
  if (code >= 300) throw new UserError(body?.message ?? `the server responded with ${code}`);
  return body;
}

/** The request got no response. */
export class UnreachableError extends UserError {
  /** `kubeconfigs` are the files whose current context may name a stopped cluster. */
  constructor(
    message: string,
    readonly kubeconfigs: readonly string[],
  ) {
    super(message);
  }
}
