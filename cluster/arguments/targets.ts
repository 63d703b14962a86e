import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import { apiVersionOf, type Kind } from "../../api/kinds/kind.js";
import { didYouMean } from "../../api/kinds/nearest.js";
import { findKindByResourceName } from "../../api/kinds/resource-name.js";
import { validateNamespaceSegment, validateResourceName } from "../../client/paths.js";
import { badRequest } from "../../server/errors.js";
import { withModelKind } from "./client-models.js";
import type { ObjectLike } from "./object-types.js";

const resourceNames = (kinds: readonly Kind[]): string[] =>
  kinds.flatMap(({ resource, singular, shortNames = [] }) => [resource, singular, ...shortNames]);

/**
 * Resolves a resource name that kubectl accepts, such as `statefulsets`, `sts`, `Pod` or `widgets.example.com`. For an
 * unknown name, throws kubectl's error and suggests the most similar name.
 */
export function resolveKind(kinds: KindCatalogue, name: string): Kind {
  const kind = findKindByResourceName(kinds.all, name);
  if (kind) return kind;
  // The suggestion is empty or starts with a space. Put a full stop before it.
  const suggestion = didYouMean(name, resourceNames(kinds.all)).replace(/^ /, ". ");
  throw badRequest(`the server doesn't have a resource type ${JSON.stringify(name)}${suggestion}`);
}

/** A reference to a named object, which may not exist. */
export interface ObjectTarget {
  readonly kind: Kind;
  /** "" for cluster-scoped kinds. */
  readonly namespace: string;
  readonly name: string;
}

/**
 * Creates a target, defaulting the namespace as kubectl does. Rejects an invalid name, which would otherwise look like
 * a deleted object.
 */
const createTarget = (kind: Kind, namespace: string | undefined, name: string): ObjectTarget => ({
  kind,
  namespace: kind.namespaced ? validateNamespaceSegment(namespace || "default") : "",
  name: validateResourceName(name),
});

function targetFromObject(
  kinds: KindCatalogue,
  { apiVersion, kind: kindName, metadata }: ObjectLike,
  inNamespace?: string,
): ObjectTarget {
  const kind = kinds.all.find((candidate) => candidate.kind === kindName && apiVersionOf(candidate) === apiVersion);
  if (!kind || !metadata?.name)
    throw badRequest("the object must have an apiVersion, a kind that the cluster serves, and a name");
  return createTarget(kind, metadata.namespace || inNamespace, metadata.name);
}

/**
 * Reads `TYPE/NAME`, or takes the name from an object. Throws kubectl's error messages. Source: cli-runtime
 * pkg/resource builder splitResourceTypeName.
 */
export function resolveTarget(kinds: KindCatalogue, reference: string | ObjectLike, namespace?: string): ObjectTarget {
  if (typeof reference === "object" && reference !== null)
    return targetFromObject(kinds, withModelKind(reference), namespace);
  const parts = typeof reference === "string" ? reference.split("/") : [];
  if (parts.length > 2) throw badRequest("arguments in resource/name form may not have more than one slash");
  const [type = "", name = ""] = parts;
  if (!type || !name) throw badRequest("arguments in resource/name form must have a single resource and name");
  return createTarget(resolveKind(kinds, type), namespace, name);
}

/** Formats a target for messages, such as `statefulset/db in namespace shop`. */
export const formatTarget = ({ kind, namespace, name }: ObjectTarget): string =>
  `${kind.singular}/${name}${namespace ? ` in namespace ${namespace}` : ""}`;
