import { type ControlRoutes, requiredParameter } from "../../server/http/control.js";
import type { Why } from "../calls/why.js";

export const whyRoutes = (why: Why): ControlRoutes => ({
  "GET why": (query) =>
    why(requiredParameter(query, "object"), {
      namespace: query.get("namespace") || undefined,
      language: query.get("language") || undefined,
    }),
});
