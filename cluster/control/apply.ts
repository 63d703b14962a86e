import { ApiError, badRequest } from "../../server/errors.js";
import type { ControlEndpoints } from "../../server/http/control.js";
import type { Apply } from "../methods/objects/apply.js";

/**
 * Applies the manifests in the body: YAML or JSON, one object or several. It uses the library's `apply`, with the same
 * errors.
 */
export const loadRoutes = (apply: Apply): ControlEndpoints => ({
  "POST load": {
    namesCauses: "inErrors",
    async handle(query, body) {
      try {
        const objects = await apply(body, { namespace: query.get("namespace") || undefined });
        return {
          objects: objects.map(({ apiVersion, kind, metadata: { namespace, name } }) => ({
            apiVersion,
            kind,
            namespace,
            name,
          })),
        };
      } catch (error) {
        // `apply` throws a plain Error if the text has no manifests, so report that as a bad request. Errors such as
        // TypeError are bugs, and are rethrown.
        if (error instanceof ApiError || (error as Error).constructor !== Error) throw error;
        throw badRequest((error as Error).message);
      }
    },
  },
});
