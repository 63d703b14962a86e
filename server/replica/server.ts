/** The API server that runs in a replica thread, using the main thread's store. */
import type { IncomingMessage } from "node:http";
import inject from "light-my-request";
import { createApiServer } from "../apiserver.js";
import type { RequestAudit } from "../audit/broadcaster.js";
import { type AuditLevel, LEVELS } from "../audit/policy.js";
import { createRoutes, createServerContext, HTTP_SERVER_OPTIONS, type ServerContext } from "../http/app.js";
import type { AuditMessage, ReplicaRequest, ReplicaResponse, ReplicaSettings } from "../replica-pool/messages.js";
import type { ReplicaChannel } from "./channel.js";
import { RemoteStore } from "./store.js";

export interface ReplicaServer {
  readonly store: RemoteStore;
  handle(request: ReplicaRequest): Promise<ReplicaResponse>;
}

export function createReplicaServer(
  channel: Pick<ReplicaChannel, "callSync" | "call" | "notify">,
  { tokens, ...settings }: ReplicaSettings,
): ReplicaServer {
  const store = new RemoteStore(channel);
  // A replica needs no timers, because the main server does all background work.
  const clock = { now: () => channel.callSync("now"), setTimeout: () => undefined, clearTimeout: () => {} };
  const server = createApiServer({
    ...settings,
    store,
    clock,
    random: () => channel.callSync("random"),
    uid: () => channel.callSync("uid"),
    onUpdate: (update, changedFields) => channel.notify("updated", update, changedFields()),
    onUpdateResult: (...args) => channel.notify("updateEnded", ...args),
    authenticator: {
      authenticateRequest: () => undefined,
      authenticateToken: (token, audiences) => channel.call("token", token, audiences),
    },
    tokens: tokens && { ...tokens, grant: (...args) => channel.callSync("grant", ...args) },
    webhookClient: {
      post: (...args) => channel.call("post", ...args),
      skipWarning: (to) => channel.call("skipWarning", to),
      close() {},
    },
    admissionMetrics: {
      beginStep: () => true,
      endStep: (step, operation, plugins, rejectedIndex, timestamps) =>
        channel.notify("admitted", step, operation, namesOf(plugins), rejectedIndex, timestamps),
      webhook: ({ name, isOptional }, ...rest) => channel.notify("asked", { name, isOptional }, ...rest),
    },
  });

  const { services, authenticator, aggregator } = server;
  const context = createServerContext({
    services,
    clock,
    authenticator,
    aggregator,
    nonResource: rejectNonResourceRequest,
  });
  const contexts = new WeakMap<IncomingMessage, ServerContext>();
  const routes = createRoutes((request) => contexts.get(request) ?? context, { http: HTTP_SERVER_OPTIONS });

  return {
    store,
    async handle({ method, url, headers, body, user, trusted, audit }) {
      await routes.ready();
      const auditMessages: AuditMessage[] = [];
      // The main server has already authenticated and authorized the request, so both steps are bypassed here.
      const preauthenticated = { ...authenticator, authenticateRequest: () => user };
      const options = {
        ...context.options,
        authenticator: preauthenticated,
        audit: audit && { isEmpty: false, record: () => createAuditRecorder(auditMessages, audit) },
      };
      const requestContext: ServerContext = {
        options,
        server: { ...context.server, trusted },
        authorizeRequest: (requestor) => requestor,
        closeStreams: context.closeStreams,
      };

      // `inject` runs the request through the routes without a network connection.
      const response = await inject(
        (rawRequest, rawResponse) => {
          // Set Content-Length to the size of the buffered body.
          const requestHeaders = body ? { ...headers, "content-length": String(body.length) } : headers;
          const request = Object.assign(rawRequest, { url, headers: requestHeaders });
          contexts.set(request, requestContext);
          routes.routing(request, rawResponse);
        },
        {
          method: method as "POST",
          url: "/",
          payload: body && Buffer.from(body.buffer, body.byteOffset, body.byteLength),
        },
      );
      return { code: response.statusCode, headers: response.headers, body: response.rawPayload, auditMessages };
    },
  };
}

/** Reduces plugins to their names, because functions cannot be sent to another thread. */
const namesOf = (plugins: readonly { readonly name: string }[]): readonly { readonly name: string }[] =>
  plugins.map(({ name }) => ({ name }));

const rejectNonResourceRequest = async (): Promise<never> => {
  throw new Error("only writes of objects come here");
};

/** Creates an audit recorder that appends each call to `auditMessages`, for the main server to replay. */
function createAuditRecorder(auditMessages: AuditMessage[], auditLevel: AuditLevel): RequestAudit {
  const isAuditedAt = (level: AuditLevel): boolean => LEVELS.indexOf(auditLevel) >= LEVELS.indexOf(level);
  const ignore = (): void => {};
  return {
    level: auditLevel,
    logUser: ignore,
    logImpersonatedUser: ignore,
    logAuthorization: ignore,
    onResponseStarted: ignore,
    onResponseComplete: ignore,
    annotate: (...args) => void auditMessages.push({ type: "annotate", args }),
    logRequestObject(metadata, text) {
      // Send only the identifying fields, because the remaining metadata can be large.
      const { namespace, name, uid, resourceVersion } = metadata ?? {};
      auditMessages.push({
        type: "logRequestObject",
        metadata: metadata && { namespace, name, uid, resourceVersion },
        text: isAuditedAt("Request") ? text() : undefined,
      });
    },
    logResponseObject: (status, text) =>
      void auditMessages.push({
        type: "logResponseObject",
        status,
        text: isAuditedAt("RequestResponse") ? text() : undefined,
      }),
  };
}
