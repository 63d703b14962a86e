import { type ControlEndpoints, requiredParameter } from "../../server/http/control.js";
import type { Why } from "../calls/why.js";
import type { ClusterEvidence } from "../types.js";
import { readCallerSettings } from "./caller.js";

const route = (why: Why) => (query: URLSearchParams) =>
  why(requiredParameter(query, "object"), {
    namespace: query.get("namespace") || undefined,
    language: query.get("language") || undefined,
    caller: readCallerSettings(query).caller,
  });

/** Only POST quotes logs, so that the permission to read `/mockube/` does not expose them. */
export const whyRoutes = ({ why, whyWithoutLogs }: ClusterEvidence): ControlEndpoints => ({
  "GET why": { namesCauses: "always", isOpenToPage: true, handle: route(whyWithoutLogs) },
  "POST why": { namesCauses: "always", handle: route(why) },
});
