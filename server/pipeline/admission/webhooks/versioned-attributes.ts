/**
 * Converts the objects of a request to the versions that webhooks want. Source: apiserver pkg/admission/conversion.go.
 */
import { apiVersionOf, convertVersion, type Kind, usesConversionWebhook } from "../../../../api/kinds/kind.js";
import { type ApiObject, overwriteObject } from "../../../../api/kinds/object.js";
import { ApiError, internalError } from "../../../errors.js";
import { canonicalize, copyToEdit } from "../../../objects/normalize.js";
import { convertInDecision } from "../../../objects/webhook-conversion.js";
import type { AdmissionAttributes, ObjectType } from "../../contracts/admission.js";
import type { DecisionServices } from "../../contracts/types.js";
import { validateManagedFields } from "../../patch/apply/managed.js";
import { isSameType, type VersionedAttributes } from "./call.js";

/** Converts an object to another version of its kind. A failure is an internal error. */
function convertForWebhook(services: DecisionServices, object: ApiObject, from: Kind, to: Kind): ApiObject {
  if (from.schema.builtIn) return canonicalize(to, convertVersion(object, from, to));
  if (!usesConversionWebhook(from)) return { ...object, apiVersion: apiVersionOf(to) };
  try {
    // Copy the result, because conversions are cached and the request may go on to modify the object.
    return copyToEdit(convertInDecision(services, object, to));
  } catch (error) {
    throw error instanceof ApiError ? internalError(error.message) : error;
  }
}

/**
 * Returns the type of the object that is sent to a webhook. This is the matched version of the resource, unless the
 * subresource has its own type, such as Scale.
 */
export const webhookObjectType = ({ objectType }: AdmissionAttributes, matchedKind: Kind): ObjectType =>
  objectType ?? matchedKind;

/** Returns the type of the object that the client sent: that of the subresource if it has one, else the resource's. */
const requestObjectType = ({ objectType, kind }: AdmissionAttributes): ObjectType => objectType ?? kind;

/** Converts a request's new and old objects to the type that a webhook expects. */
export function toVersionedAttributes(
  services: DecisionServices,
  attributes: AdmissionAttributes,
  webhookType: ObjectType,
): VersionedAttributes {
  const toWebhookType = (object: ApiObject | undefined): ApiObject | undefined => {
    if (!object) return object;
    if (isSameType(requestObjectType(attributes), webhookType)) return canonicalize(webhookType, object);
    // The types differ only if the webhook matched another version of the resource, so `webhookType` is a Kind.
    return convertForWebhook(services, object, attributes.kind, webhookType as Kind);
  };
  return {
    objectType: webhookType,
    object: toWebhookType(attributes.object),
    oldObject: toWebhookType(attributes.oldObject),
  };
}

const invalidManagedFieldsWarning = (error: string): string =>
  ".metadata.managedFields was in an invalid state after admission; this could be caused by an outdated mutating " +
  `admission controller; please fix your requests: ${error}`;

/**
 * Holds the object during mutating admission, in the version that the most recent webhook requested. Source:
 * mutating.versionedAttributeAccessor and admission.ConvertVersionedAttributes.
 */
export class VersionedAccessor {
  #versioned: VersionedAttributes | undefined;
  #isChanged = false;
  /**
   * Whether the next patch counts as a change even if it is a no-op. In upstream, the managedFields entry of the
   * current write has a nanosecond timestamp. The first patch truncates it to seconds, which changes the object. Always
   * false for custom objects, whose timestamps are already truncated.
   */
  countsNoOpAsChange: boolean;

  constructor(
    private readonly services: DecisionServices,
    private readonly attributes: AdmissionAttributes,
    isSecondRound: boolean,
    private readonly warn: (text: string) => void,
  ) {
    const { object, oldObject } = attributes;
    // Unchanged managedFields entries are shared with the old object, so any other entry comes from this write.
    const oldEntries = oldObject?.metadata?.managedFields ?? [];
    this.countsNoOpAsChange =
      !isSecondRound &&
      requestObjectType(attributes).schema.builtIn &&
      object?.metadata?.managedFields?.some((entry) => !oldEntries.includes(entry)) === true;
  }

  /** The object with all changes so far. */
  get object(): ApiObject | undefined {
    return this.#versioned?.object ?? this.attributes.object;
  }

  convertTo(type: ObjectType): VersionedAttributes {
    if (!this.#versioned || !isSameType(this.#versioned.objectType, type)) {
      this.writeBack();
      this.#versioned = toVersionedAttributes(this.services, this.attributes, type);
    }
    return this.#versioned;
  }

  /** Records the result of a mutation. The request's own object is unchanged until `writeBack`. */
  setPatchedObject(object: ApiObject): void {
    if (this.#versioned) this.#versioned = { ...this.#versioned, object };
    this.#isChanged = true;
    this.countsNoOpAsChange = false;
  }

  /**
   * Copies the changes into the request's object. If the webhooks made managedFields invalid, the old ones stay.
   * Source: fieldmanager/admission.go.
   */
  writeBack(): void {
    const { kind, object } = this.attributes;
    if (!this.#isChanged || !object || !this.#versioned?.object) return;
    const { objectType: webhookType, object: patched } = this.#versioned;
    const { managedFields } = object.metadata;
    const needsConversion = !isSameType(requestObjectType(this.attributes), webhookType);
    const result = needsConversion ? convertForWebhook(this.services, patched, webhookType as Kind, kind) : patched;
    overwriteObject(object, result);
    this.#isChanged = false;
    const error = validateManagedFields(object.metadata.managedFields);
    if (error === undefined) return;
    object.metadata.managedFields = managedFields;
    this.warn(invalidManagedFieldsWarning(error));
  }
}
