/** The contract between the admission chain, its plugins and its callers. */
import type { Kind } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { DecisionServices, RequestContext } from "./types.js";

export type AdmissionOperation = "CREATE" | "UPDATE" | "DELETE" | "CONNECT";

/**
 * The type of a request's object. For a subresource, it can differ from the resource's own kind: a Deployment is scaled
 * with a Scale, and a Pod is bound with a Binding.
 */
export type ObjectType = Pick<Kind, "group" | "version" | "kind" | "schema" | "defaults">;

/** The request that plugins check. `object` is the new object (mutating plugins edit it in place), absent on DELETE. */
export interface AdmissionAttributes<T extends ApiObject = ApiObject> {
  readonly operation: AdmissionOperation;
  readonly kind: Kind;
  readonly subresource: string;
  /** The type of `object` and `oldObject`, if it is not `kind`. */
  readonly objectType?: ObjectType;
  readonly namespace: string;
  /** Empty if the name will be generated. */
  readonly name: string;
  readonly object: T | undefined;
  /** On create, the object as it was decoded, including the empty lists and maps that storage drops. */
  readonly decodedObject?: T;
  readonly oldObject: T | undefined;
  /** The DeleteOptions of a deletion. Options of other writes are in the request's context. */
  readonly options?: object;
}

/** How far the mutating phase of one request has come. */
export interface MutationProgress {
  round: 0 | 1;
  /** Whether a webhook or policy has applied a patch, even one without effect. */
  isPatched: boolean;
  /** Whether a patch counted as a change, which calls for the second round. */
  isChanged: boolean;
}

/**
 * One admission plugin. Synchronous; it reads other objects from `services.store`, which has the latest state. Throws
 * an ApiError to refuse the request.
 */
export interface AdmissionPlugin {
  /** The plugin's name upstream. */
  readonly name: string;
  /** The operations that the plugin handles. Default: all. Source: admission.Handler Handles. */
  readonly operations?: readonly AdmissionOperation[];
  /** Whether this plugin has any configured webhooks or policies. */
  hasWebhooks?(): boolean;
  /** The mutating phase, which may edit `attributes.object` in place. */
  admit?(
    attributes: AdmissionAttributes,
    ctx: RequestContext,
    services: DecisionServices,
    progress: MutationProgress,
  ): void;
  /** The validating phase, which runs after all mutations. */
  validate?(attributes: AdmissionAttributes, ctx: RequestContext, services: DecisionServices): void;
}

/** The admission chain, with its mutating and validating phases. */
export interface Admission {
  /**
   * Whether any webhooks or policies are configured. If there are none, callers can skip computing fields that only
   * webhooks and policies read.
   */
  hasWebhooksOrPolicies(): boolean;
  /**
   * Runs mutating admission. Returns true if a webhook or policy changed the object, which may then contain unknown
   * fields.
   */
  admit(attributes: AdmissionAttributes, ctx: RequestContext, services: DecisionServices): boolean;
  validate(attributes: AdmissionAttributes, ctx: RequestContext, services: DecisionServices): void;
}
