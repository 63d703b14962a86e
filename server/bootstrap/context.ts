import { PRIVILEGED_GROUP } from "../auth/authorizer.js";
import type { RequestContext } from "../pipeline/contracts/types.js";

/** The context for the server's own bootstrap requests. */
export const bootstrapRequestContext = (fieldManager: string): RequestContext => ({
  user: { name: "system:apiserver", groups: ["system:authenticated", PRIVILEGED_GROUP] },
  userAgent: "kube-apiserver",
  fieldManager,
  dryRun: false,
  fieldValidation: "Ignore",
  trusted: true,
  isBootstrap: true,
  warn: () => {},
});
