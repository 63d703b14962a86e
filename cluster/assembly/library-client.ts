import type { Client } from "../../client/index.js";
import type { AuditBroadcaster } from "../../server/audit/broadcaster.js";
import { ADMIN } from "../../server/auth/user.js";
import type { RequestFaults } from "../../server/faults/requests.js";
import { createAuditedClient } from "../audit/audited-client.js";
import type { RequestRecordingOptions } from "../audit/request-recorder.js";
import { faultInjectingClient } from "../faults/fault-injecting-client.js";

const AGENT = "mockube";

interface LibraryClientDeps {
  /** The client that all parts of the cluster use. */
  readonly client: Client;
  /** A client that bypasses auditing and fault injection. */
  readonly rawClient: Client;
  readonly faults: RequestFaults;
  /** Receives the requests of external clients. */
  readonly externalAudit: AuditBroadcaster;
}

/** Creates the client used by library methods, such as `cluster.get`. */
export function createLibraryClient(
  { calls = false }: RequestRecordingOptions,
  { client, rawClient, faults, externalAudit }: LibraryClientDeps,
): Client {
  const { name } = ADMIN;
  if (!calls) return client.as(name, AGENT);

  // With the `calls` option, the library's calls are recorded like those of external clients.
  const isBuiltIn = false;
  const withFaults = faultInjectingClient(rawClient.as(name, AGENT), faults, name, AGENT, isBuiltIn);
  return createAuditedClient(withFaults, externalAudit, name, AGENT);
}
