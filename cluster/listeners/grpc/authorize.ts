import { randomUUID } from "node:crypto";
import type { IncomingHttpHeaders } from "node:http";
import { Socket } from "node:net";
import type { RequestAudit } from "../../../server/audit/broadcaster.js";
import { forbiddenStatusError } from "../../../server/auth/forbidden.js";
import type { UserInfo } from "../../../server/auth/user.js";
import { ApiError, unauthorized } from "../../../server/errors.js";
import type { InProcessApi } from "../../plane/types.js";

/** A gRPC call, as the equivalent HTTP request. */
interface ControlRequest {
  /** The HTTP method and path, such as `POST forks`. */
  readonly route: string;
  readonly query: URLSearchParams;
  /** The request headers, such as `authorization` and `user-agent`. */
  readonly headers: IncomingHttpHeaders;
  readonly address: string;
}

/**
 * Authorizes and audits a gRPC call as the equivalent HTTP request, and runs it. Throws 401 or 403 if access is denied.
 * Client certificates are not accepted here, because the gRPC library handles TLS.
 */
export async function runAuthorized<T>(
  { server, externalAudit }: InProcessApi,
  { route, query, headers, address }: ControlRequest,
  run: () => T | Promise<T>,
): Promise<T> {
  const [method = "", name = ""] = route.split(" ");
  const verb = method.toLowerCase();
  const path = `/mockube/${name}`;
  const { authenticator, services } = server;
  const recording: RequestAudit | undefined = externalAudit.isEmpty
    ? undefined
    : externalAudit.record({
        auditID: randomUUID(),
        requestURI: query.size > 0 ? `${path}?${query}` : path,
        sourceIPs: [address],
        userAgent: headers["user-agent"] ?? "",
        getAttributes: (user) => ({ attributes: { user: user as UserInfo, verb, path }, version: "" }),
      });

  try {
    const user = await authenticator.authenticateRequest({
      headers,
      // An unconnected socket stands in for the real one, so there is no client certificate.
      socket: new Socket(),
      annotateAudit: (key, value) => recording?.annotate(key, value),
    });
    if (!user) throw unauthorized();
    recording?.logUser(user);

    const { allowed, reason } = services.authorizer.authorize({ user, verb, path });
    recording?.logAuthorization(allowed, reason);
    if (!allowed) throw forbiddenStatusError({ user, verb, path }, reason);

    const answer = await run();
    recording?.onResponseStarted(200);
    return answer;
  } catch (error) {
    if (error instanceof ApiError) recording?.logResponseObject(error.status, () => JSON.stringify(error.status));
    recording?.onResponseStarted(error instanceof ApiError ? error.code : 500);
    throw error;
  }
}
