import { randomUUID } from "node:crypto";
import type { ApiObject } from "../../api/kinds/object.js";
import { goJson } from "../../api/machinery/go-json.js";
import { ApiError, type Client, userInfoFor, type WriteOptions } from "../../client/index.js";
import {
  type CallRunner,
  type ClientCall,
  type ClientInterceptor,
  type ClientScope,
  interceptClient,
} from "../../client/interceptor.js";
import type { AuditBroadcaster } from "../../server/audit/broadcaster.js";
import { StorageError } from "../../storage/index.js";

type Annotate = NonNullable<WriteOptions["annotate"]>;

/**
 * Creates an in-process client whose requests appear in the audit log, so that changes by controllers can be traced
 * too. Watches are not logged, because in-process informers send no requests. The events have no sourceIPs.
 */
export const createAuditedClient = (
  inner: Client,
  broadcaster: AuditBroadcaster,
  user: string,
  agent: string,
): Client => interceptClient(inner, createAuditInterceptor(broadcaster), user, agent);

/** Builds the path that the call would have as an HTTP request. */
function requestPath({ ref }: ClientScope, { verb, namespace, name = "", subresource = "" }: ClientCall): string {
  const { group, version, resource } = ref;
  const postsToCollection = verb === "create" && !subresource;
  const pathSegments = [
    group ? `apis/${group}` : "api",
    version,
    namespace && `namespaces/${namespace}`,
    resource,
    postsToCollection ? "" : name,
    subresource,
  ];
  return `/${pathSegments.filter(Boolean).join("/")}`;
}

async function runAudited<R>(
  broadcaster: AuditBroadcaster,
  scope: ClientScope,
  call: ClientCall,
  run: CallRunner<R>,
): Promise<R> {
  const { group, version, resource } = scope.ref;
  const { verb, namespace, name = "", subresource = "", body } = call;
  const identity = userInfoFor(scope.user);
  const recording = broadcaster.record({
    auditID: randomUUID(),
    requestURI: requestPath(scope, call),
    sourceIPs: [],
    userAgent: scope.userAgent,
    getAttributes: () => ({
      attributes: { user: identity, verb, group, resource, subresource, namespace, name },
      version,
    }),
  });
  recording.logUser(identity);
  if (body !== undefined) recording.logRequestObject((body as Partial<ApiObject>).metadata, () => goJson(body));

  try {
    const result = await run({ annotate: (...annotation) => recording.annotate(...annotation) });
    if (result !== undefined) recording.logResponseObject(undefined, () => goJson(result));
    recording.onResponseStarted(verb === "create" ? 201 : 200);
    return result;
  } catch (error) {
    // The cluster has stopped, so record no response.
    if (error instanceof StorageError && error.code === "closed") throw error;
    if (error instanceof ApiError) recording.logResponseObject(error.status, () => goJson(error.status));
    recording.onResponseStarted(error instanceof ApiError ? error.code : 500);
    throw error;
  }
}

function createAuditInterceptor(broadcaster: AuditBroadcaster): ClientInterceptor {
  return {
    get isIdle() {
      return broadcaster.isEmpty;
    },
    async intercept(scope, call, run) {
      if (!call.writtenObject) return runAudited(broadcaster, scope, call, run);

      // The body of a `modify` call is known only after it has run. So run the call first and buffer its annotations.
      // If it wrote anything, replay its result through the audit log.
      const annotations: Parameters<Annotate>[] = [];
      const result = run({ annotate: (...annotation) => annotations.push(annotation) });
      await result.catch(() => {});
      const body = call.writtenObject();
      if (body === undefined) return result;
      return runAudited(broadcaster, scope, { ...call, body }, ({ annotate } = {}) => {
        for (const annotation of annotations) annotate?.(...annotation);
        return result;
      });
    },
  };
}
