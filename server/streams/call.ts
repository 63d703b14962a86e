import type { IncomingMessage } from "node:http";
import type { FastifyReply, FastifyRequest } from "fastify";
import type { UserInfo } from "../auth/user.js";
import type { Services } from "../pipeline/contracts/types.js";
import type { StreamReply } from "../transport/plain-text.js";
import type { StreamClock } from "../transport/stream-clock.js";
import type { StreamingRuntime } from "../transport/streaming-runtime.js";

/** A client's request for a stream from a pod, at the API server or at a kubelet. */
export interface StreamCall {
  readonly streamingRuntime: StreamingRuntime;
  readonly clock: StreamClock;
  /** Functions that end open streams, called when the server closes. */
  readonly openStreams: Set<() => void>;
  readonly request: { readonly raw: IncomingMessage; readonly audit?: FastifyRequest["audit"] };
  readonly reply: StreamReply;
}

/** A request for a subresource of a running pod. */
export interface PodCall extends StreamCall {
  readonly services: Services;
  readonly user: UserInfo;
  readonly namespace: string;
  readonly name: string;
  readonly query: URLSearchParams;
  readonly request: FastifyRequest;
  readonly reply: FastifyReply;
}
