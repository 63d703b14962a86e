/** Finds the object that a name without a type stands for. */
import type { Kind } from "../../api/kinds/kind.js";
import { findKindByResourceName } from "../../api/kinds/resource-name.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { validateResourceName } from "../../client/paths.js";
import type { CheckContext } from "../../diagnosis/context.js";
import { badRequest } from "../../server/errors.js";
import { type ObjectTarget, resolveTarget } from "../arguments/targets.js";

/** These have the name of the Service, Node or pod that they belong to. */
const NAMESAKE_KINDS = ["Endpoints", "EndpointSlice", "CSINode", "Lease", "NodeMetrics", "PodMetrics"];

const isCandidate = ({ schema, kind }: Kind): boolean => !schema.builtIn || !NAMESAKE_KINDS.includes(kind);
const formatType = ({ schema, singular, group }: Kind): string => (schema.builtIn ? singular : `${singular}.${group}`);

/** Throws unless exactly one object in the namespace, or outside all namespaces, has the name. */
export async function findByName(
  { kinds, client }: Pick<CheckContext, "kinds" | "client">,
  name: string,
  namespace: string,
): Promise<ObjectTarget> {
  validateResourceName(name);
  const references: string[] = [];
  for (const kind of kinds.stored.filter(isCandidate)) {
    const resource = client.resource(kind);
    const found = await resource
      .get(kind.namespaced ? namespace || "default" : "", name)
      .catch(ignoreErrors(isNotFound));
    if (found) references.push(`${formatType(kind)}/${name}`);
  }
  if (references.length === 1) return resolveTarget(kinds, references[0], namespace);
  if (references.length > 1)
    throw badRequest(`several objects are named ${name}: choose one of ${references.join(", ")}`);
  const usage = "specify the object as TYPE/NAME, such as pod/web-0";
  if (findKindByResourceName(kinds.all, name)) throw badRequest(usage);
  throw badRequest(
    `nothing is named ${name} in namespace ${namespace || "default"}. If it has not been created yet, ${usage}`,
  );
}
