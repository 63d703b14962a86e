/** Connections to the cluster that leave HTTP after their first request. */
import { type IncomingMessage, request } from "node:http";
import type { Socket } from "node:net";
import { text } from "node:stream/consumers";
import type { ServerAccess } from "../../client/kubeconfig/server-access.js";
import { createTransport } from "../../client/remote/transport.js";
import { requireSuccess } from "../../cli/target.js";
import { CliError } from "../../client/user-error.js";

/** `route`: below `/mockube/`. Throws a CliError with the server's refusal. */
export type OpenLine = (route: string, query: Readonly<Record<string, string | number | undefined>>) => Promise<Socket>;

async function refusalIn(response: IncomingMessage, url: string): Promise<never> {
  const said = await text(response);
  if (said.startsWith("{")) await requireSuccess(Promise.resolve({ code: response.statusCode ?? 500, body: JSON.parse(said) }));
  throw new CliError(`${url} is not a cluster of mockube's: it says ${JSON.stringify(said.trim().slice(0, 80))}`);
}

export function linesTo(access: ServerAccess): OpenLine {
  const server = createTransport(access);
  const { host, pathname } = new URL(access.url);
  return async (route, query) => {
    const socket = await server.connect().catch((error: NodeJS.ErrnoException) => {
      throw new CliError(`nobody answers at ${access.url} (${error.code ?? error.message}), where the kubeconfig says that the cluster is`);
    });
    const given = Object.entries(query).flatMap(([name, value]): [string, string][] => (value === undefined ? [] : [[name, String(value)]]));
    const path = `${pathname.replace(/\/$/, "")}/mockube/${route}?${new URLSearchParams(given)}`;
    const headers = { host, connection: "upgrade", upgrade: "mockube", "content-length": "0", ...(await server.headers()) };
    return new Promise((resolve, reject) => {
      request({ createConnection: () => socket, method: "POST", path, headers })
        .on("upgrade", (_response, _socket, head) => {
          socket.unshift(head);
          resolve(socket.setNoDelay().on("error", () => socket.destroy()));
        })
        .on("response", (response) => refusalIn(response, access.url).catch(reject))
        .on("error", reject)
        .end();
    });
  };
}
