import type { Readable } from "node:stream";
import type { ServerAccess } from "../../client/kubeconfig/server-access.js";
import { createTransport } from "../../client/remote/transport.js";

export interface ControlResponse {
  readonly code?: number;
  readonly body: {
    readonly message?: string;
    readonly notice?: string;
    readonly assumptions?: string;
    readonly discards?: readonly string[];
    readonly warning?: string;
    readonly hasLostData?: boolean;
  };
}

/** `node:stream/consumers` has this function, but loading that module takes longer than the request. */
const readJson = async (body: Readable): Promise<unknown> => JSON.parse(Buffer.concat(await body.toArray()).toString());

/** Sends a request to the control API. Rejects if there is no response. */
export async function controlRequest(
  access: ServerAccess,
  method: string,
  route: string,
  timeoutMs?: number,
): Promise<ControlResponse> {
  const transport = createTransport(access);
  try {
    const response = await transport.request(method, `/mockube/${route}`, { timeoutMs });
    return { code: response.statusCode, body: (await readJson(response).catch(() => ({}))) as ControlResponse["body"] };
  } finally {
    transport.close();
  }
}
