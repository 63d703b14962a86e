/** Offers `cluster.fetch` as a route. The pod's response is returned whole, as JSON. */
import { badRequest, customError } from "../../server/errors.js";
import { type ControlEndpoints, requiredParameter } from "../../server/http/control.js";
import type { FetchCall } from "../methods/containers/fetch.js";
import { booleanParameter, timeoutParameter } from "./parameters.js";

const DEFAULT_TIMEOUT_MS = 60_000;
const MAX_BODY_MIB = 64;

function parseRequest(query: URLSearchParams, body: Buffer): Request {
  const url = requiredParameter(query, "url");
  if (!/^https?:\/\//i.test(url)) throw badRequest(`${url} must start with http:// or https://`);
  const headers = query.getAll("header").map((line): [string, string] => {
    const colon = line.indexOf(":");
    if (colon < 0) throw badRequest(`a header must have the form "Name: value", not ${JSON.stringify(line)}`);
    return [line.slice(0, colon), line.slice(colon + 1)];
  });
  const redirect = booleanParameter(query, "noRedirects") ? "manual" : "follow";
  try {
    return new Request(url, {
      method: query.get("method") || "GET",
      headers,
      redirect,
      body: body.length ? body : null,
    });
  } catch (error) {
    throw badRequest((error as Error).message);
  }
}

async function readResponse({ status, url, headers, body }: Response): Promise<object> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of body ?? []) {
    size += chunk.length;
    if (size > MAX_BODY_MIB << 20) throw new Error(`the response is larger than ${MAX_BODY_MIB} MiB`);
    chunks.push(chunk);
  }
  const fields = [...headers].map(([name, value]) => ({ name, value }));
  return { status, url, headers: fields, body: Buffer.concat(chunks).toString("base64") };
}

/** If there is no response, the Status has the system's error code as its reason, such as `ECONNREFUSED`. */
export const fetchRoutes = (fetch: FetchCall): ControlEndpoints => ({
  "POST fetch": {
    namesCauses: "inErrors",
    async handle(query, body, client) {
      const request = parseRequest(query, body);
      const timeoutMs = timeoutParameter(query, "within") ?? DEFAULT_TIMEOUT_MS;
      const timeout = AbortSignal.timeout(timeoutMs);
      const signal = AbortSignal.any([timeout, client.signal]);
      const options = { signal, namespace: query.get("namespace") || undefined, ca: query.get("ca") || undefined };
      try {
        return await readResponse(await fetch(request, options));
      } catch (error) {
        if (timeout.aborted)
          throw customError(504, "Timeout", `no response from ${request.url} within ${timeoutMs / 1000} s`);
        const { cause = error, message } = error as Error;
        throw customError(502, String((cause as NodeJS.ErrnoException).code ?? "BadGateway"), message);
      }
    },
  },
});
