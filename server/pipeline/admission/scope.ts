/**
 * Provides a request's variables to CEL expressions. Sources: apiserver
 * pkg/admission/plugin/cel/{activation,condition}.go.
 */

import { jsonToCel } from "../../../api/cel/evaluate/json.js";
import type { CelValue } from "../../../api/cel/evaluate/values.js";
import { type AccessCheck, CelAuthorizer, ResourceCheck } from "../../../api/cel/library/access.js";
import type { ExpressionScope } from "../../../api/kinds/admissionregistration/expressions.js";
import { admissionRequestText } from "../../../api/kinds/admissionregistration/review.js";
import type { Kind } from "../../../api/kinds/kind.js";
import type { ApiObject, SpecAndStatus } from "../../../api/kinds/object.js";
import { RawJson } from "../../../api/machinery/exact.js";
import type { DecisionServices, RequestContext } from "../contracts/types.js";
import { createAdmissionRequest, type VersionedAttributes } from "./webhooks/call.js";
import type { WebhookRequest } from "./webhooks/matching.js";

/** Converts an object to a CEL value. */
function objectValue(object: ApiObject | undefined): CelValue {
  if (!object) return null;
  // managedFields is often the largest part of an object, and needs converting only if it contains unparsed JSON.
  const managedFields = object.metadata?.managedFields;
  const hasUnparsedJson = managedFields?.some(({ fieldsV1 }) => fieldsV1 instanceof RawJson);
  const skippedSubtree = hasUnparsedJson ? undefined : managedFields;
  return jsonToCel(object, skippedSubtree);
}

/** The CEL values of a request in one API version. They are computed lazily and shared by all expressions. */
export class RequestCelValues {
  #object: CelValue | undefined;
  #old: CelValue | undefined;
  #authorizer: CelAuthorizer | undefined;
  #requests: Map<Kind, CelValue> | undefined;

  constructor(
    private readonly webhookRequest: WebhookRequest,
    private readonly ctx: RequestContext,
    private readonly services: DecisionServices,
    readonly versioned: VersionedAttributes,
  ) {}

  get object(): CelValue {
    this.#object ??= objectValue(this.versioned.object);
    return this.#object;
  }

  get old(): CelValue {
    this.#old ??= objectValue(this.versioned.oldObject);
    return this.#old;
  }

  /** Builds the `request` variable. `matchedKind` is the version of the resource that a rule matched. */
  request(matchedKind: Kind): CelValue {
    const cached = this.#requests?.get(matchedKind);
    if (cached !== undefined) return cached;
    // Omit the objects from `request`, because CEL has them as the separate variables `object` and `oldObject`.
    const admissionRequest = createAdmissionRequest(this.webhookRequest, this.ctx, matchedKind, {
      ...this.versioned,
      object: undefined,
      oldObject: undefined,
    });
    const value = jsonToCel(JSON.parse(`{"uid":"",${admissionRequestText(admissionRequest)}}`));
    this.#requests ??= new Map();
    this.#requests.set(matchedKind, value);
    return value;
  }

  get authorizer(): CelAuthorizer {
    const checkAccess: AccessCheck = (access, subject = this.ctx.user) =>
      this.services.authorizer.authorize({ ...access, user: subject });
    this.#authorizer ??= new CelAuthorizer(checkAccess);
    return this.#authorizer;
  }

  get requestResource(): ResourceCheck {
    const { group, resource, subresource, namespace } = this.webhookRequest.subject;
    return new ResourceCheck(this.authorizer, {
      group,
      resource,
      subresource,
      namespace,
      name: this.webhookRequest.name,
    });
  }
}

/** The CEL variables available to admission expressions. */
class RequestScope {
  variables: CelValue = null;
  constructor(
    private readonly requestValues: RequestCelValues,
    private readonly matchedKind: Kind,
    private readonly findNamespace: () => SpecAndStatus | undefined,
    private readonly param: ApiObject | undefined,
  ) {}
  get object(): CelValue {
    return this.requestValues.object;
  }
  get oldObject(): CelValue {
    return this.requestValues.old;
  }
  get request(): CelValue {
    return this.requestValues.request(this.matchedKind);
  }
  get namespaceObject(): CelValue {
    const namespace = this.findNamespace();
    if (!namespace) return null;
    const { metadata, spec, status } = namespace;
    const { managedFields: _, ownerReferences: __, ...rest } = metadata;
    return jsonToCel({ metadata: rest, spec, status });
  }
  get params(): CelValue {
    return jsonToCel(this.param ?? null);
  }
  get authorizer(): CelValue {
    return this.requestValues.authorizer;
  }
  get "authorizer.requestResource"(): CelValue {
    return this.requestValues.requestResource;
  }
}

/** Creates the CEL variables for evaluating match conditions. In these, `namespaceObject` is always null. */
export const createMatchConditionScope = (
  requestValues: RequestCelValues,
  kind: Kind,
  param?: ApiObject,
): ExpressionScope => createExpressionScope(requestValues, kind, () => undefined, param);

export const createExpressionScope = (
  requestValues: RequestCelValues,
  matchedKind: Kind,
  findNamespace: () => ApiObject | undefined,
  param?: ApiObject,
): ExpressionScope => new RequestScope(requestValues, matchedKind, findNamespace, param) as unknown as ExpressionScope;
