/** What is asked below an object by something else than a view of it: `pods/binding`, `pods/exec`. */
import { apiVersionOf, type Kind } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import { schemaOfKind } from "../../api/kinds/schema/index.js";
import type { AdmissionAttributes, ObjectType } from "./admission/types.js";
import { decideWithoutWrite } from "./deciding.js";
import { trackUpdate } from "./managed-fields.js";
import { dedupOwnerReferences, ensureNamespace } from "./metadata.js";
import { copyToEdit } from "./objects.js";
import type { DecisionServices, RequestContext, RequestTarget, Services } from "./types.js";

/**
 * What the body of such a subresource is: `pods/eviction` takes an Eviction. The type of the resource itself where it
 * has none of its own.
 */
export function subresourceBodyType(kind: Kind, subresource: string): ObjectType {
  const found = kind.connect?.find(({ name }) => name === subresource);
  if (!found) return kind;
  const { kind: name, group = kind.group, version = kind.version } = found;
  const schema = schemaOfKind(group, version, name);
  return schema ? { group, version, kind: name, schema } : kind;
}

interface AdmittedBody<T> {
  /** As the mutating part of admission has left it. */
  readonly body: T;
  /** Runs the other part: to be called as soon as nothing but admission stands against the body. */
  validate(): void;
}

/**
 * The body of a POST on such a subresource, which is admitted like any new object. Source:
 * handlers.CreateNamedResource.
 */
export function admitBody<T extends ApiObject>(
  services: DecisionServices,
  ctx: RequestContext,
  target: RequestTarget,
  input: T,
): AdmittedBody<T> {
  const { kind, subresource, namespace, name } = target;
  const type = subresourceBodyType(kind, subresource);
  const object = copyToEdit({ ...input, kind: type.kind, apiVersion: apiVersionOf(type) });
  ensureNamespace(object, kind, namespace);
  dedupOwnerReferences(object, ctx, false);
  const body = services.admission.hasWebhooks()
    ? trackUpdate(services, ctx, { kind: { ...kind, ...type }, subresource }, undefined, object)
    : object;
  const attributes: AdmissionAttributes = {
    operation: "CREATE",
    kind,
    subresource,
    type,
    namespace,
    name,
    object: body,
    old: undefined,
  };
  services.admission.admit(attributes, ctx, services);
  return { body, validate: () => services.admission.validate(attributes, ctx, services) };
}

/** Admits a connection to what is behind an object, as for `kubectl exec`. Source: handlers.ConnectResource. */
export async function admitConnection(
  services: Services,
  ctx: RequestContext,
  target: RequestTarget,
  options: object,
): Promise<void> {
  const { kind, subresource, namespace, name } = target;
  const type = subresourceBodyType(kind, subresource);
  await decideWithoutWrite(services, (attempt) => {
    const object = { kind: type.kind, apiVersion: apiVersionOf(type), ...options } as ApiObject;
    const attributes: AdmissionAttributes = {
      operation: "CONNECT",
      kind,
      subresource,
      type,
      namespace,
      name,
      object,
      old: undefined,
    };
    attempt.admission.admit(attributes, ctx, attempt);
    attempt.admission.validate(attributes, ctx, attempt);
  });
}
