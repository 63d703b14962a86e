/** Opens raw connections to the control API with an HTTP upgrade. */

import { type IncomingMessage, request } from "node:http";
import type { Socket } from "node:net";
import { text } from "node:stream/consumers";
import type { ServerAccess } from "../../client/kubeconfig/server-access.js";
import { requireSuccess } from "../../client/remote/cluster-api.js";
import { createTransport } from "../../client/remote/transport.js";
import { UserError } from "../../host/user-error.js";
import { OWN_VERSION } from "../../runtimes/local/version.js";
import { CLUSTER_URL_HEADER } from "../redirect/messages.js";

/** `clusterUrl` is the address of the cluster itself, even if the kubeconfig has that of `mockube/register`. */
type ControlSocket = Socket & { readonly clusterUrl: string };

/** Opens a connection to a route under `/mockube/`. Throws a UserError if the server rejects the upgrade. */
export type OpenConnection = (
  route: string,
  query: Readonly<Record<string, string | number | undefined>>,
) => Promise<ControlSocket>;

async function throwResponseError(response: IncomingMessage, url: string): Promise<never> {
  const body = await text(response);
  if (body.startsWith("{"))
    await requireSuccess(Promise.resolve({ code: response.statusCode ?? 500, body: JSON.parse(body) }));
  throw new UserError(`${url} is not a mockube cluster: it responded with ${JSON.stringify(body.trim().slice(0, 80))}`);
}

export function upgradeConnector(access: ServerAccess): OpenConnection {
  const server = createTransport(access);
  const { host, pathname } = new URL(access.url);
  return async (route, query) => {
    const socket = await server.connect().catch((error: NodeJS.ErrnoException) => {
      throw new UserError(
        `cannot connect to ${access.url} (${error.code ?? error.message}), the server in the kubeconfig`,
      );
    });

    const parameters = Object.entries({ ...query, version: OWN_VERSION }).flatMap(
      ([name, value]): [string, string][] => (value === undefined ? [] : [[name, String(value)]]),
    );
    const path = `${pathname.replace(/\/$/, "")}/mockube/${route}?${new URLSearchParams(parameters)}`;
    const headers = {
      host,
      connection: "upgrade",
      upgrade: "mockube",
      "content-length": "0",
      ...(await server.headers()),
    };

    return new Promise((resolve, reject) => {
      request({ createConnection: () => socket, method: "POST", path, headers })
        .on("upgrade", (response, _socket, head) => {
          socket.unshift(head);
          socket.setNoDelay().on("error", () => socket.destroy());
          resolve(Object.assign(socket, { clusterUrl: String(response.headers[CLUSTER_URL_HEADER] ?? access.url) }));
        })
        .on("response", (response) => throwResponseError(response, access.url).catch(reject))
        .on("error", reject)
        .end();
    });
  };
}
