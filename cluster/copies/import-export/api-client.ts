import { text as readText } from "node:stream/consumers";
import { serializeJson } from "../../../api/machinery/exact.js";
import { parseJson } from "../../../api/machinery/json.js";
import { createLimiter } from "../../../client/helpers/limiter.js";
import type { ServerAccess } from "../../../client/kubeconfig/server-access.js";
import { createTransport } from "../../../client/remote/transport.js";

/** An API server from which objects are exported or to which they are imported: mockube's or any other. */
export interface JsonApiClient {
  readonly url: string;
  /** Returns the response body. Throws `ApiResponseError`, or a system error if the server is unreachable. */
  get(path: string): Promise<ApiDocument>;
  /** Like `get`, but sends a JSON body. `contentType` defaults to `application/json`. */
  send(method: "POST" | "PATCH" | "PUT", path: string, body: object, contentType?: string): Promise<ApiDocument>;
  close(): void;
}

// biome-ignore lint/suspicious/noExplicitAny: callers read fields of arbitrary JSON responses
export type ApiDocument = any;

/** The server refused the request, with this message. */
export class ApiResponseError extends Error {
  constructor(
    readonly code: number,
    message: string,
    readonly reason = "",
  ) {
    super(message);
  }
}

/** The number of parallel requests. More could disturb other users of the server. */
const CONCURRENCY = 6;
/** Slightly longer than kube-apiserver's own limit of a minute. */
const TIMEOUT_MS = 70_000;
/** How much of a response that is not JSON is quoted in the error. */
const MAX_QUOTED_LENGTH = 200;

/** Parses a response body. Throws `ApiResponseError` if the body is not JSON, or the status code is not a success. */
function parseResponse(code: number, text: string): ApiDocument {
  let document: ApiDocument;
  try {
    document = parseJson(text);
  } catch {
    throw new ApiResponseError(code, text.trim().slice(0, MAX_QUOTED_LENGTH) || `the server responded with ${code}`);
  }
  if (code >= 300) throw new ApiResponseError(code, document?.message ?? text, document?.reason);
  return document;
}

export function createJsonApiClient(access: ServerAccess): JsonApiClient {
  const server = createTransport(access);
  const limit = createLimiter(CONCURRENCY);
  const request = async (method: string, path: string, body?: string, contentType?: string): Promise<ApiDocument> => {
    const headers = { accept: "application/json", ...(contentType && { "content-type": contentType }) };
    const response = await server.request(method, path, { headers, body, timeoutMs: TIMEOUT_MS });
    return parseResponse(response.statusCode ?? 0, await readText(response));
  };
  return {
    url: access.url,
    get: (path) => limit(() => request("GET", path)),
    send: (method, path, body, contentType = "application/json") =>
      limit(() => request(method, path, serializeJson(body).text, contentType)),
    close: () => server.close(),
  };
}
