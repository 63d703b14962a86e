/**
 * Combines request and token authenticators into the server's authentication chain. Sources:
 * pkg/kubeapiserver/authenticator/config.go, apiserver pkg/authentication.
 */
import type { IncomingHttpHeaders } from "node:http";
import type { Socket } from "node:net";
import { aggregateMessages } from "../../api/kinds/go-fmt.js";
import { isWebSocketRequest } from "../transport/upgrade.js";
import { protocolToken } from "./protocol-token.js";
import { ANONYMOUS, type UserInfo } from "./user.js";

/** The parts of a request that authentication needs; an IncomingMessage has them. */
export interface AuthenticationRequest {
  readonly headers: IncomingHttpHeaders;
  readonly socket: Socket;
  /** Adds an annotation to the request's audit event. */
  annotateAudit?(key: string, value: string): void;
}

/** The user of a token, and the token's audiences. */
export interface TokenAuthResult {
  readonly user: UserInfo;
  /** The requested audiences that the token is valid for. */
  readonly audiences: readonly string[];
}

/** A value or a promise of it. Returning values directly saves most requests an `await`. */
export type MaybePromise<T> = T | Promise<T>;

export interface Authenticator {
  /**
   * Authenticates a request. Returns the anonymous user if it has no credentials, and undefined (401) if they are
   * invalid.
   */
  authenticateRequest(request: AuthenticationRequest): MaybePromise<UserInfo | undefined>;
  /**
   * Authenticates a bearer token for one of the audiences, which default to the API server's. Throws
   * InvalidCredentialsError with upstream's message. As in an Authorization header, a token that is empty or starts
   * with a space counts as anonymous.
   */
  authenticateToken(token: string, audiences: readonly string[]): MaybePromise<TokenAuthResult>;
}

/** Invalid credentials. Only the log and a TokenReview contain the reason. */
export class InvalidCredentialsError extends Error {}

export function rejectCredentials(reason: string): never {
  throw new InvalidCredentialsError(reason);
}

/**
 * Authenticates one type of token. Returns undefined for an unknown token, and throws InvalidCredentialsError for an
 * invalid one. `audiences` is never empty.
 */
export type TokenAuthenticator = (
  token: string,
  audiences: readonly string[],
  annotate?: AuthenticationRequest["annotateAudit"],
) => MaybePromise<TokenAuthResult | undefined>;
/**
 * Authenticates a whole request, for example by its client certificate. Returns undefined if it recognizes no
 * credentials, and throws InvalidCredentialsError for invalid ones.
 */
export type RequestAuthenticator = (request: AuthenticationRequest) => MaybePromise<UserInfo | undefined>;

/** The API server's own audience, which is its issuer URL. */
export const DEFAULT_AUDIENCES: readonly string[] = ["https://kubernetes.default.svc.cluster.local"];

interface AuthenticatorConfig {
  /** The default audiences of tokens: the API server itself. */
  readonly audiences: readonly string[];
  /** Request authenticators, which run before the token authenticators: front proxy first, then client certificates. */
  readonly requestAuthenticators?: readonly RequestAuthenticator[];
  /** Token authenticators, in order: static tokens, service account tokens, then any others. */
  readonly tokenAuthenticators: readonly TokenAuthenticator[];
  /** Whether a request without credentials is anonymous instead of refused. Default: true. */
  readonly anonymous?: boolean;
  /** Called with the reason for a failed authentication, which is not sent to the client. */
  onFailure?(reason: string): void;
}

/** Resolves a bearer token to its user, or throws InvalidCredentialsError. */
type BearerTokenResolver = (token: string, annotate: AuthenticationRequest["annotateAudit"]) => MaybePromise<UserInfo>;

function authorizationHeaderAuthenticator(authenticateToken: BearerTokenResolver): RequestAuthenticator {
  // Cache the last parsed header, because all requests of a connection repeat it.
  let lastParsed: { readonly header: string; readonly token: string | undefined } | undefined;
  return ({ headers: { authorization: header }, annotateAudit: annotate }) => {
    if (!header) return undefined;
    if (lastParsed?.header !== header) lastParsed = { header, token: parseBearerToken(header) };
    return lastParsed.token === undefined ? undefined : authenticateToken(lastParsed.token, annotate);
  };
}

/** Reads the token from a WebSocket's list of subprotocols, where browsers put it because they cannot set headers. */
function subprotocolAuthenticator(authenticateToken: BearerTokenResolver): RequestAuthenticator {
  return ({ headers, annotateAudit: annotate }) => {
    const parsed = isWebSocketRequest(headers) ? protocolToken(headers["sec-websocket-protocol"]) : undefined;
    if (!parsed) return undefined;
    if (parsed === "malformed") return rejectCredentials("invalid base64.bearer.authorization token");
    return then(authenticateToken(parsed.token, annotate), (user) => {
      // Remove the token's subprotocol, so that it is never selected and echoed in the response.
      headers["sec-websocket-protocol"] = parsed.protocols;
      return user;
    });
  };
}

/**
 * Combines authenticators. The first success wins, so an invalid certificate does not matter if the token is valid.
 * Without a success, any invalid credential rejects the request.
 */
export function createAuthenticator({
  audiences: apiAudiences,
  requestAuthenticators = [],
  tokenAuthenticators,
  anonymous = true,
  onFailure,
}: AuthenticatorConfig): Authenticator {
  const authenticateToken: BearerTokenResolver = (token, annotate) => {
    const outcome = firstSuccess(tokenAuthenticators, (authenticate) => authenticate(token, apiAudiences, annotate));
    return then(outcome, (result) => result?.user ?? rejectToken());
  };
  const authenticators = [
    ...requestAuthenticators,
    authorizationHeaderAuthenticator(authenticateToken),
    subprotocolAuthenticator(authenticateToken),
  ];

  const authenticateRequest = (request: AuthenticationRequest): MaybePromise<UserInfo | undefined> => {
    const outcome = firstSuccess(authenticators, (authenticate) => authenticate(request));
    return then(outcome, (user) => {
      if (user) return addAuthenticatedGroup(user);
      return anonymous ? ANONYMOUS : undefined;
    });
  };

  return {
    authenticateRequest: (request) => catchInvalidCredentials(() => authenticateRequest(request), onFailure),
    authenticateToken(token, requestedAudiences) {
      const audiences = requestedAudiences.length ? requestedAudiences : apiAudiences;
      const bearerToken = parseBearerToken(`Bearer ${token}`);
      if (bearerToken === undefined) return anonymous ? { user: ANONYMOUS, audiences } : rejectToken();
      return then(
        firstSuccess([rejectLoopbackToken, ...tokenAuthenticators], (authenticate) =>
          authenticate(bearerToken, audiences),
        ),
        (result) => (result ? { ...result, user: addAuthenticatedGroup(result.user) } : rejectToken()),
      );
    },
  };
}

const rejectToken = (): never => rejectCredentials("invalid bearer token");
/**
 * Mirrors upstream's loopback token authenticator. That token is never shared, so this step fails in every TokenReview.
 * Source: apiserver pkg/server AuthorizeClientBearerToken.
 */
const rejectLoopbackToken: TokenAuthenticator = rejectToken;

const AUTHENTICATED = "system:authenticated";

/**
 * Returns the user with the group `system:authenticated` added, unless the user is anonymous or unauthenticated.
 * Source: authentication/group AuthenticatedGroupAdder.
 */
function addAuthenticatedGroup(user: UserInfo): UserInfo {
  const { name, groups } = user;
  if (name === ANONYMOUS.name || groups.includes(AUTHENTICATED) || groups.includes("system:unauthenticated"))
    return user;
  return { ...user, groups: [...groups, AUTHENTICATED] };
}

/** Applies `next` to a value, synchronously unless the value is a promise. */
function then<A, B>(value: MaybePromise<A>, next: (value: A) => B): MaybePromise<B> {
  return value instanceof Promise ? value.then(next) : next(value);
}

/** Calls `run`, and returns undefined if it throws InvalidCredentialsError. */
function catchInvalidCredentials<T>(
  run: () => MaybePromise<T>,
  onError: (reason: string) => void = () => {},
): MaybePromise<T | undefined> {
  const handleError = (error: unknown): undefined => {
    onError(failureReason(error));
  };
  try {
    const value = run();
    return value instanceof Promise ? value.catch(handleError) : value;
  } catch (error) {
    return handleError(error);
  }
}

/** Returns the message of an InvalidCredentialsError, and rethrows any other error. */
function failureReason(error: unknown): string {
  if (error instanceof InvalidCredentialsError) return error.message;
  throw error;
}

/**
 * Returns the first successful result. If there is none, throws the collected errors together. Source:
 * authentication/request/union.
 */
function firstSuccess<W, T>(
  authenticators: readonly W[],
  attempt: (authenticator: W) => MaybePromise<T | undefined>,
  startIndex = 0,
  reasons: string[] = [],
): MaybePromise<T | undefined> {
  const recordFailure = (error: unknown): undefined => {
    reasons.push(failureReason(error));
  };
  for (let index = startIndex; index < authenticators.length; index++) {
    try {
      const result = attempt(authenticators[index]);
      // Stay synchronous until an authenticator returns a promise. If that one fails, resume with the next.
      if (result instanceof Promise)
        return result
          .catch(recordFailure)
          .then((found) => found ?? firstSuccess(authenticators, attempt, index + 1, reasons));
      if (result) return result;
    } catch (error) {
      recordFailure(error);
    }
  }
  return reasons.length ? rejectCredentials(aggregateMessages(reasons)) : undefined;
}

/**
 * Extracts the token from a `Bearer` header. As upstream, two spaces after the scheme mean that there is no token.
 * Source: apiserver pkg/authentication/request/bearertoken.
 */
function parseBearerToken(header: string): string | undefined {
  const [scheme = "", token = ""] = header.trim().split(" ", 2);
  return scheme.toLowerCase() === "bearer" && token !== "" ? token : undefined;
}
