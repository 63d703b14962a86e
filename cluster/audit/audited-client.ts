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
import type { AuditBroadcaster } from "../../server/audit/index.js";
import { StorageError } from "../../storage/index.js";

type Annotate = NonNullable<WriteOptions["annotate"]>;

/**
 * A client in this process whose requests appear in the audit log, so that a user who looks for what changed an object
 * also finds the controllers. Watches are left out: informers in this process send no requests. The events have no
 * sourceIPs.
 */
export const auditedClient = (inner: Client, audience: AuditBroadcaster, user: string, agent: string): Client =>
  interceptClient(inner, createAuditInterceptor(audience), user, agent);

function createAuditInterceptor(audience: AuditBroadcaster): ClientInterceptor {
  const audited = async <R>(
    { ref, user, agent }: ClientScope,
    { verb, namespace, name = "", subresource = "", body }: ClientCall,
    run: CallRunner<R>,
  ): Promise<R> => {
    const { group, version, resource } = ref;
    const identity = userInfoFor(user);
    const parts = [
      group ? `apis/${group}` : "api",
      version,
      namespace && `namespaces/${namespace}`,
      resource,
      verb !== "create" || subresource ? name : "",
      subresource,
    ];
    const recording = audience.record({
      auditID: randomUUID(),
      requestURI: `/${parts.filter(Boolean).join("/")}`,
      sourceIPs: [],
      userAgent: agent,
      getAttributes: () => ({
        attributes: { user: identity, verb, group, resource, subresource, namespace, name },
        version,
      }),
    });
    recording.authenticated(identity);
    if (body !== undefined) recording.logRequestObject((body as Partial<ApiObject>).metadata, () => goJson(body));
    try {
      const answer = await run({ annotate: (...note) => recording.annotate(...note) });
      if (answer !== undefined) recording.logResponseObject(undefined, () => goJson(answer));
      recording.started(verb === "create" ? 201 : 200);
      return answer;
    } catch (error) {
      // the cluster has stopped, and over HTTP there would be no answer either
      if (error instanceof StorageError && error.code === "closed") throw error;
      if (error instanceof ApiError) recording.logResponseObject(error.status, () => goJson(error.status));
      recording.started(error instanceof ApiError ? error.code : 500);
      throw error;
    }
  };
  return {
    get isIdle() {
      return audience.isEmpty;
    },
    async intercept(scope, call, run) {
      if (!call.written) return audited(scope, call, run);
      const notes: Parameters<Annotate>[] = [];
      const done = run({ annotate: (...note) => notes.push(note) });
      await done.catch(() => {});
      const body = call.written();
      if (body === undefined) return done;
      return audited(scope, { ...call, body }, ({ annotate } = {}) => {
        for (const note of notes) annotate?.(...note);
        return done;
      });
    },
  };
}
