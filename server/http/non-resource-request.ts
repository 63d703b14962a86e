import type { FastifyReply, FastifyRequest } from "fastify";
import type { UserInfo } from "../auth/user.js";

export interface NonResourceRequest {
  readonly pathname: string;
  /** The segments of the path. */
  readonly parts: readonly string[];
  readonly query: URLSearchParams;
  readonly request: FastifyRequest;
  readonly reply: FastifyReply;
  readonly user: UserInfo;
  /** Functions that end open streams, called when the server closes. */
  readonly openStreams: Set<() => void>;
}

/**
 * Serves all paths outside of the resources: `/`, `/version`, health, discovery, OpenAPI. Answers unknown ones with a
 * 404.
 */
export type NonResourceHandler = (request: NonResourceRequest) => Promise<void>;
