/**
 * Implements `Client` and `Informers` (client/client.ts) over HTTPS, so that components can run against any remote API
 * server:
 *
 *     const server = createTransport(await readKubeconfig(file));
 *     const informers = createRemoteInformers(server, {
 *       selections: [
 *         { ref: PODS, fieldSelector: "spec.nodeName!=", dropsFieldsV1: true },
 *         { ref: SECRETS, inNamespacesOf: { ref: PODS } },
 *       ],
 *     });
 *     const client = createRemoteClient(server, { informers });
 *     await informers.ready([PODS, SECRETS]); // informers are empty until this resolves
 *     // on shutdown
 *     informers.stop();
 *     server.close();
 *
 * Differences from the in-process client:
 * - `as` changes the field manager and the User-Agent, not the user.
 * - `modify` starts from the cached object, or fetches it if it is not cached. Its callback runs again after a conflict.
 * - Informers reflect this client's writes as soon as they resolve. Deletions arrive slightly later, through the watch.
 * - An error has a reason only if the response was a Status, so a gateway's 404 is not `NotFound`.
 * - `annotate` is never called, because the server does not return audit annotations.
 */
export { createRemoteClient } from "./client.js";

export { hasServerStatus, isRejectedByServer } from "./errors.js";
export { createRemoteInformers, type RemoteInformers, type RemoteInformersOptions } from "./informers.js";
export type { InformerSelection } from "./reflected-informer.js";
