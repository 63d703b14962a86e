import { type ControlEndpoints, requiredParameter } from "../../server/http/control.js";
import type { ClusterEvidence } from "../plane/types.js";
import { readReader } from "./caller.js";

export function whyRoutes({ whyFor, checkContext }: ClusterEvidence): ControlEndpoints {
  const route = (withLogs: boolean) => (query: URLSearchParams) =>
    whyFor(readReader(query, checkContext), withLogs)(requiredParameter(query, "object"), {
      namespace: query.get("namespace") || undefined,
      language: query.get("language") || undefined,
    });
  return {
    // Only POST quotes logs, so that the permission to read `/mockube/` does not expose them.
    "GET why": { namesCauses: "always", isOpenToPage: true, handle: route(false) },
    "POST why": { namesCauses: "always", handle: route(true) },
  };
}
