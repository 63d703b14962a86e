/** Admission for action subresources, such as `pods/binding` and `pods/exec`. */
import { apiVersionOf, type Kind } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { schemaOfKind } from "../../../api/kinds/schema/index.js";
import { copyToEdit } from "../../objects/normalize.js";
import type { ObjectType } from "../contracts/admission.js";
import type { DecisionServices, RequestContext, RequestTarget, Services } from "../contracts/types.js";
import { decideWithoutWrite } from "../write/deciding.js";
import { trackUpdate } from "../write/managed-fields.js";
import { dedupOwnerReferences, ensureNamespace } from "../write/metadata.js";

/** The type of a subresource's request body, such as Eviction for `pods/eviction`. Defaults to the resource's type. */
export function subresourceBodyType(kind: Kind, subresource: string): ObjectType {
  const found = kind.connect?.find(({ name }) => name === subresource);
  if (!found) return kind;
  const { kind: name, group = kind.group, version = kind.version } = found;
  const schema = schemaOfKind(group, version, name);
  return schema ? { group, version, kind: name, schema } : kind;
}

interface AdmittedBody<T> {
  /** The body after mutating admission. */
  readonly body: T;
  /** Runs validating admission. Call it after all other checks of the body. */
  validate(): void;
}

/** Runs admission on the body of a POST to an action subresource. Source: handlers.CreateNamedResource. */
export function admitBody<T extends ApiObject>(
  services: DecisionServices,
  ctx: RequestContext,
  target: RequestTarget,
  input: T,
): AdmittedBody<T> {
  const { kind, subresource, namespace } = target;
  const objectType = subresourceBodyType(kind, subresource);
  const object = copyToEdit({ ...input, kind: objectType.kind, apiVersion: apiVersionOf(objectType) });
  ensureNamespace(object, kind, namespace);
  dedupOwnerReferences(object, ctx, false);
  const body = services.admission.hasWebhooksOrPolicies()
    ? trackUpdate(services, ctx, { kind: { ...kind, ...objectType }, subresource }, undefined, object)
    : object;
  const attributes = { ...target, operation: "CREATE", objectType, object: body, oldObject: undefined } as const;
  services.admission.admit(attributes, ctx, services);
  return { body, validate: () => services.admission.validate(attributes, ctx, services) };
}

/** Runs admission for a CONNECT request, such as `kubectl exec`. Source: handlers.ConnectResource. */
export async function admitConnection(
  services: Services,
  ctx: RequestContext,
  target: RequestTarget,
  options: object,
): Promise<void> {
  const objectType = subresourceBodyType(target.kind, target.subresource);
  await decideWithoutWrite(services, (attempt) => {
    const object = { kind: objectType.kind, apiVersion: apiVersionOf(objectType), ...options } as ApiObject;
    const attributes = { ...target, operation: "CONNECT", objectType, object, oldObject: undefined } as const;
    attempt.admission.admit(attributes, ctx, attempt);
    attempt.admission.validate(attributes, ctx, attempt);
  });
}
