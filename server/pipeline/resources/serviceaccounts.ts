/** Handles TokenRequests at serviceaccounts/NAME/token. Source: pkg/registry/core/serviceaccount/storage/token.go. */
import { isWebhookReference, tokenRequest } from "../../../api/kinds/authentication/tokenrequest/index.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { NODES, PODS, SECRETS, SERVICE_ACCOUNTS, type TypedResource } from "../../../api/kinds/resources.js";
import type { BoundObjectReference, TokenRequest } from "../../../api/kinds/schema/api/authentication.v1.js";
import type { ServiceAccount } from "../../../api/kinds/schema/api/core.v1.js";
import { invalid as invalidField, quote } from "../../../api/machinery/field.js";
import { type BoundObjects, getPodNode } from "../../auth/serviceaccounts/claims.js";
import type { TokenIssuer } from "../../auth/serviceaccounts/index.js";
import { badRequest, conflict, invalid, notFound } from "../../errors.js";
import { canonicalize, copyToEdit } from "../../objects/normalize.js";
import { formatTimestamp } from "../../objects/timestamp.js";
import { lookupObject } from "../admission/lookup.js";
import type { AdmissionAttributes } from "../contracts/admission.js";
import type { ResourceHook } from "../contracts/resource-hooks.js";
import { objectResponse } from "../contracts/responses.js";
import type { DecisionServices, RequestContext, RequestTarget, VerbResponse } from "../contracts/types.js";
import { decideWithoutWrite } from "../write/deciding.js";
import { trackUpdate } from "../write/managed-fields.js";
import { dedupOwnerReferences, ensureNamespace, setTypeMeta } from "../write/metadata.js";

const SUBJECT = { group: tokenRequest.group, kind: tokenRequest.kind };

export const serviceAccounts = (tokens: TokenIssuer): ResourceHook => ({
  connect: {
    token: (body: TokenRequest, target, ctx, services) =>
      decideWithoutWrite(services, (attempt) => createToken(copyToEdit(body), target, ctx, attempt, tokens)),
  },
});

function createToken(
  input: TokenRequest,
  target: RequestTarget,
  ctx: RequestContext,
  services: DecisionServices,
  tokens: TokenIssuer,
): VerbResponse {
  const { kind, subresource, namespace, name } = target;
  setTypeMeta(input, tokenRequest);
  ensureNamespace(input, tokenRequest, namespace);
  tokenRequest.defaults?.(input, services.kinds.release);
  dedupOwnerReferences(input, ctx, /* afterAdmission */ false);
  const request = trackUpdate(services, ctx, { kind: tokenRequest, subresource }, undefined, input);

  const attributes: AdmissionAttributes = {
    operation: "CREATE",
    kind,
    subresource,
    objectType: tokenRequest,
    namespace,
    name,
    object: request,
    oldObject: undefined,
  };
  services.admission.admit(attributes, ctx, services);
  dedupOwnerReferences(request, ctx, /* afterAdmission */ true);

  const account = requireMatchingAccount(request, target, services);
  const { uid } = account.metadata;
  const { metadata, spec } = request;
  if (!spec.audiences?.length) spec.audiences = [...tokens.audiences];
  const now = services.now();
  Object.assign(metadata, { name, namespace, uid, creationTimestamp: formatTimestamp(now) });
  request.status = undefined;

  const errors = tokenRequest.validate?.(request, services.kinds.release) ?? [];
  if (errors.length) throw invalid(SUBJECT, "", errors);
  services.admission.validate(attributes, ctx, services);

  const bound = spec.boundObjectRef ? resolveBoundObject(spec.boundObjectRef, target, services) : {};
  const { expirationSeconds: seconds = 0 } = spec;
  const { token, credential } = tokens.grant(account, bound, { audiences: spec.audiences, seconds, now });
  ctx.annotate?.("authentication.kubernetes.io/issued-credential-id", credential);
  request.status = { token, expirationTimestamp: formatTimestamp(now + seconds * 1000) };
  return objectResponse(201, canonicalize(tokenRequest, request));
}

/** Returns the service account in the URL. Throws if the TokenRequest's metadata has a different name or UID. */
function requireMatchingAccount(
  { metadata }: TokenRequest,
  { namespace, name }: RequestTarget,
  services: DecisionServices,
): ServiceAccount {
  if (metadata.name && metadata.name !== name)
    throw invalid(SUBJECT, name, [
      invalidField("metadata.name", metadata.name, "must match the service account name if specified"),
    ]);
  const account = requireObject(services, SERVICE_ACCOUNTS, namespace, name);
  const { uid } = account.metadata;
  if (metadata.uid && metadata.uid !== uid)
    throw conflict(
      { group: SUBJECT.group, resource: SUBJECT.kind },
      name,
      `the UID in the token request (${metadata.uid}) does not match the UID of the service account (${uid})`,
    );
  return account;
}

function requireObject<T extends ApiObject>(
  services: DecisionServices,
  resource: TypedResource<T>,
  namespace: string,
  name: string,
): T {
  if (name === "") throw badRequest("Name parameter required.");
  const object = lookupObject(services, resource, name, namespace);
  if (!object) throw notFound(resource, name);
  return object;
}

/** Looks up the object that a token is bound to. */
function resolveBoundObject(
  { apiVersion = "", kind = "", name = "", uid }: BoundObjectReference,
  target: RequestTarget,
  services: DecisionServices,
): BoundObjects {
  const [version = "", group = "", ...extraParts] = apiVersion.split("/").reverse();
  // An apiVersion with several slashes is invalid, and is treated as empty.
  if (extraParts.length > 0) return resolveBoundObject({ kind, name, uid }, target, services);
  const bound = group === "" ? getBoundObject(kind, name, target, services) : undefined;
  if (!bound) {
    const isGated =
      services.kinds.release.features.WebhookTokenRequestValidation && isWebhookReference({ apiVersion, kind });
    const hint = isGated ? " (feature gate APIServerWebhookAuthenticationToken is disabled)" : "";
    throw badRequest(`cannot bind token to object of type ${group}/${version}, Kind=${kind}${hint}`);
  }

  // `bound` is `{ secret }`, `{ node }` or `{ pod, node }`, so its first value is always the referenced object.
  const [object] = Object.values(bound) as [ApiObject];
  const { uid: actual } = object.metadata;
  if (uid && uid !== actual)
    throw conflict(
      { group, resource: kind },
      name,
      `the UID in the bound object reference (${uid}) does not match the UID in record. The object might have been deleted and then recreated`,
    );
  return bound;
}

function getBoundObject(
  kind: string,
  name: string,
  { namespace, name: account }: RequestTarget,
  services: DecisionServices,
): BoundObjects | undefined {
  if (kind === "Secret") return { secret: requireObject(services, SECRETS, namespace, name) };
  if (kind === "Node") return { node: requireObject(services, NODES, "", name) };
  if (kind !== "Pod") return undefined;
  const pod = requireObject(services, PODS, namespace, name);
  if (pod.spec.serviceAccountName !== account)
    throw badRequest(
      `cannot bind token for serviceaccount ${quote(account)} to pod running with different serviceaccount name.`,
    );
  return { pod, node: getPodNode(pod, (node) => lookupObject(services, NODES, node)) };
}
