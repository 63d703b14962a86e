/** Converts each step of a plan into an API request. */
import { jsonText } from "../../api/machinery/exact.js";
import { collectionPath, type ResourceDescription } from "../../cluster/copies/import-export/discovery.js";
import { isBuiltIn } from "../../cluster/copies/import-export/groups.js";
import type { LoadStep } from "./plan.js";

export interface LoadRequest {
  /** The send time, in milliseconds since the start of the run. */
  readonly at: number;
  /** `verb` and `resource` label the request in the report, as in `scale deployments`. */
  readonly verb: string;
  readonly resource: string;
  readonly method: string;
  readonly path: string;
  /** The content type of the body. */
  readonly type?: string;
  readonly body?: string;
  /** The object's path. Requests about one object are sent one after the other. */
  readonly object: string;
  readonly namespace?: string;
  /** Whether a 201 response means that an object was created. */
  readonly creates: boolean;
  /**
   * If true, the request is skipped when this run failed to create the object, because the name may belong to another
   * client's object. Undefined in a replay, which sends every request.
   */
  readonly follows?: boolean;
}

export const MERGE_PATCH = "application/merge-patch+json";
export const STRATEGIC_PATCH = "application/strategic-merge-patch+json";

export function toLoadRequest(
  { at, verb, objects, name, body }: LoadStep,
  resource: ResourceDescription,
  namespace: string,
): LoadRequest {
  const objectNamespace = resource.namespaced ? namespace : "";
  const collection = collectionPath(resource, objectNamespace);
  const object = `${collection}/${encodeURIComponent(name)}`;
  const common = {
    at,
    verb,
    resource: resource.name,
    object,
    namespace: objectNamespace || undefined,
    creates: verb === "create",
    follows: verb !== "create",
  };
  if (verb === "delete") {
    // Request background deletion as kubectl does, because some legacy kinds orphan their pods by default.
    return { ...common, method: "DELETE", path: `${object}?propagationPolicy=Background` };
  }
  const text = jsonText(body).text;
  if (verb === "create") return { ...common, method: "POST", path: collection, type: "application/json", body: text };
  // Custom resources do not support strategic merge patch.
  const type = verb === "scale" || !isBuiltIn(objects.apiVersion) ? MERGE_PATCH : STRATEGIC_PATCH;
  return { ...common, method: "PATCH", path: verb === "scale" ? `${object}/scale` : object, type, body: text };
}
