/** The HTTP server of a kubelet. Requests into containers are handled by the same code as in the API server. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import type { Pod } from "../../api/kinds/schema/api/core.v1.js";
import { systemClock } from "../../client/clock/clock.js";
import { forbidden, requiredAccess } from "../../kubelet/server/access.js";
import type { KubeletHost } from "../../kubelet/server/host.js";
import { handleKubeletRequest, parsePath } from "../../kubelet/server/index.js";
import type { Authenticator, MaybePromise } from "../../server/auth/authenticator.js";
import type { AuthorizationDecision, ResourceAttributes } from "../../server/auth/authorizer.js";
import { ANONYMOUS } from "../../server/auth/user.js";
import type { InProcessConnection } from "../../server/http/tls-terminator.js";
import { createStreamReply, isStreamEndpoint, serveStreamEndpoint } from "../../server/streams/kubelet.js";
import type { StreamingRuntime } from "../../server/transport/streaming-runtime.js";
import { routeUpgrades } from "../../server/transport/upgrade.js";

export interface KubeletServerOptions {
  readonly pods: StreamingRuntime;
  readonly authenticator: Pick<Authenticator, "authenticateRequest">;
  readonly authorizer: {
    authorize(attributes: ResourceAttributes): MaybePromise<Pick<AuthorizationDecision, "allowed">>;
  };
  /** Starts TLS on a connection, then passes it to the server. */
  terminateTls(connection: InProcessConnection, server: Server): void;
}

export interface KubeletServer {
  /**
   * Accepts a connection from the API server. It needs no TLS, because both are in this process, and it skips
   * authorization.
   */
  acceptTrusted(connection: Duplex): void;
  /** Accepts a connection from a client other than the API server. */
  accept(connection: InProcessConnection): void;
}

/** Adds the methods that Node expects of a socket when another protocol takes it over. */
export function asSocket(connection: Duplex): Duplex {
  const returnSelf = (): Duplex => connection;
  const destroySoon = (): void => void connection.end(() => connection.destroy());
  return Object.assign(connection, {
    setTimeout: returnSelf,
    setNoDelay: returnSelf,
    setKeepAlive: returnSelf,
    destroySoon,
  });
}

/** Creates a kubelet's HTTP server. `host` returns the node's state, or undefined if the node was deleted. */
export function createKubeletServer(
  host: () => KubeletHost | undefined,
  { pods, authenticator, authorizer, terminateTls }: KubeletServerOptions,
): KubeletServer {
  const trustedConnections = new WeakSet<object>();
  /** A function for each open stream, which closes it. */
  const openStreamClosers = new Set<() => void>();

  /**
   * Returns the error response for a denied request. Behaves like a kubelet with anonymous auth off and webhook
   * authorization.
   */
  const checkAccess = async (
    request: IncomingMessage,
    firstSegment: string,
    nodeName: string,
  ): Promise<{ readonly status: number; readonly text: string } | undefined> => {
    if (trustedConnections.has(request.socket)) return undefined;
    const user = await authenticator.authenticateRequest(request);
    if (!user || user === ANONYMOUS) return { status: 401, text: "Unauthorized" };

    // Permission for any one of the subresources is enough.
    const needed = requiredAccess(request.method ?? "", firstSegment);
    for (const subresource of needed.subresources) {
      const { allowed } = await authorizer.authorize({
        user,
        verb: needed.verb,
        group: "",
        resource: "nodes",
        subresource,
        name: nodeName,
        namespace: "",
      });
      if (allowed) return undefined;
    }
    return { status: 403, text: forbidden(user.name, needed) };
  };

  const serve = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const kubeletHost = host();
    if (!kubeletHost) return void request.socket.destroy();

    const reply = createStreamReply(response);
    const { segments: pathSegments, query } = parsePath(request);
    const [firstSegment = ""] = pathSegments;
    const denial = await checkAccess(request, firstSegment, kubeletHost.node.metadata.name ?? "");
    if (denial) {
      reply.code(denial.status).header("content-type", "text/plain; charset=utf-8").send(denial.text);
      return;
    }
    if (!isStreamEndpoint(firstSegment)) return handleKubeletRequest(kubeletHost, request, response);

    const findPod = (namespace: string, name: string): Pod | undefined =>
      kubeletHost.pods.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name);
    await serveStreamEndpoint(
      {
        streamingRuntime: pods,
        clock: systemClock,
        openStreams: openStreamClosers,
        request: { raw: request },
        reply,
        pod: findPod,
      },
      pathSegments,
      query,
    );
  };

  const handle = (request: IncomingMessage, response: ServerResponse): void =>
    void serve(request, response).catch((error) => {
      if (error instanceof URIError) createStreamReply(response).code(400).send("400 Bad Request");
      else response.destroy();
    });
  const server = createServer(handle);
  routeUpgrades(server, handle);
  return {
    acceptTrusted(connection) {
      trustedConnections.add(connection);
      connection.on("error", () => connection.destroy());
      server.emit("connection", asSocket(connection));
    },
    accept: (connection) => terminateTls(connection, server),
  };
}
