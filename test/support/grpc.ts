import type { ClientOptions } from "@grpc/grpc-js";

/** grpc-js sends the target's host as the TLS server name, and Node rejects an IP address there (RFC 6066). */
export const LOCALHOST_TLS: ClientOptions = { "grpc.ssl_target_name_override": "localhost" };
