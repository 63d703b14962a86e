/**
 * `Client` and `Informers` (client/client.ts) for an API server elsewhere: kube-apiserver or mockube's, over HTTPS.
 * Components that know only these interfaces work there as they do in a cluster of this process:
 *
 *     const server = remoteServer(await readKubeconfig(file)); // client/remote/transport.ts,
 *     client/kubeconfig/server-access.ts const informers = createRemoteInformers(server, {
 *       selections: [
 *         { ref: PODS, fieldSelector: "spec.nodeName!=", isLean: true },
 *         { ref: SECRETS, beside: { ref: PODS } },
 *       ],
 *     });
 *     const client = createRemoteClient(server, { informers });
 *     await informers.ready([PODS, SECRETS]); // an informer that is read earlier is empty
 *     // at the end
 *     informers.stop();
 *     server.close();
 *
 * What differs from the client in the same process:
 * - `as` changes the field manager and the User-Agent, not the user.
 * - `modify` begins with the object that an informer has, and asks the server if there is none. Its change runs again
 *   after a conflict with another client.
 * - An informer shows a write of this client when its promise settles, except a deletion, which the watch tells soon
 *   after.
 * - An error has a reason only if the response was a Status: a gateway's 404 is not `NotFound`.
 * - Audit annotations stay with the server, so `annotate` is never called.
 */
export { createRemoteClient } from "./client.js";

export { hasServerStatus, isRejectedByServer } from "./errors.js";
export { createRemoteInformers, type RemoteInformers, type RemoteInformersOptions } from "./informers.js";
export type { InformerSelection } from "./reflected-informer.js";
