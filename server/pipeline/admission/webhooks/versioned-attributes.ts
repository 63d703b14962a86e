/**
 * Converts the objects of a request to the versions that webhooks want. Source: apiserver pkg/admission/conversion.go.
 */
import { apiVersionOf, convert, type Kind, usesConversionWebhook } from "../../../../api/kinds/kind.js";
import type { ApiObject } from "../../../../api/kinds/object.js";
import { overwriteObject } from "../../../../api/kinds/object.js";
import { ApiError, internalError } from "../../../errors.js";
import { canonicalize, copyToEdit } from "../../objects.js";
import { validateManagedFields } from "../../patch/apply/index.js";
import type { DecisionServices } from "../../types.js";
import { convertInDecision } from "../../webhook-conversion.js";
import type { AdmissionAttributes, ObjectType } from "../types.js";
import { isSameType, type VersionedAttributes } from "./call.js";

/** Converts an object to another version of its kind. A failure is an internal error. */
function convertForWebhook(services: DecisionServices, object: ApiObject, from: Kind, to: Kind): ApiObject {
  if (from.schema.builtIn) return canonicalize(to, convert(object, from, to));
  if (!usesConversionWebhook(from)) return { ...object, apiVersion: apiVersionOf(to) };
  try {
    // copy the cached result, because the request may go on to modify it
    return copyToEdit(convertInDecision(services, object, to));
  } catch (error) {
    throw error instanceof ApiError ? internalError(error.message) : error;
  }
}

/**
 * Returns the type of the object that is sent to a webhook. This is the matched version of the resource, unless the
 * subresource has its own type, such as Scale.
 */
export const webhookObjectType = ({ type }: AdmissionAttributes, matchedKind: Kind): ObjectType => type ?? matchedKind;

/** Converts a request's new and old objects to `type`. */
export function toVersionedAttributes(
  services: DecisionServices,
  { kind, type: requestType = kind, object, old }: AdmissionAttributes,
  type: ObjectType,
): VersionedAttributes {
  const inType = (value: ApiObject | undefined): ApiObject | undefined =>
    value &&
    (isSameType(requestType, type)
      ? canonicalize(type, value)
      : convertForWebhook(services, value, kind, type as Kind));
  return { type, object: inType(object), old: inType(old) };
}

const CAUSE = "an outdated mutating admission controller";

/**
 * Holds the object during mutating admission, in the version that the most recent webhook requested. Source:
 * mutating.versionedAttributeAccessor and admission.ConvertVersionedAttributes.
 */
export class VersionedAccessor {
  #versioned: VersionedAttributes | undefined;
  #isChanged = false;
  /**
   * Whether upstream would still have a nanosecond timestamp in the object's managedFields. Applying any patch
   * truncates that timestamp to seconds, so upstream counts even a no-op patch as a change. Always false for custom
   * objects, whose timestamps are already truncated.
   */
  hasExactTimes: boolean;

  constructor(
    private readonly services: DecisionServices,
    private readonly attributes: AdmissionAttributes,
    isSecondRound: boolean,
    private readonly warn: (text: string) => void,
  ) {
    const { type = attributes.kind, object, old } = attributes;
    // Unchanged managedFields entries are shared with the old object, so any other entry comes from this write.
    const oldEntries = old?.metadata?.managedFields ?? [];
    this.hasExactTimes =
      !isSecondRound &&
      type.schema.builtIn &&
      object?.metadata?.managedFields?.some((entry) => !oldEntries.includes(entry)) === true;
  }

  /** The object with all changes so far. */
  get object(): ApiObject | undefined {
    return this.#versioned?.object ?? this.attributes.object;
  }

  convertTo(type: ObjectType): VersionedAttributes {
    if (!this.#versioned || !isSameType(this.#versioned.type, type)) {
      this.writeBack();
      this.#versioned = toVersionedAttributes(this.services, this.attributes, type);
    }
    return this.#versioned;
  }

  change(object: ApiObject): void {
    if (this.#versioned) this.#versioned = { ...this.#versioned, object };
    this.#isChanged = true;
    this.hasExactTimes = false;
  }

  /**
   * Copies the changes into the request's object. If the webhooks made managedFields invalid, the old ones stay.
   * Source: fieldmanager/admission.go.
   */
  writeBack(): void {
    const { kind, type: requestType = kind, object } = this.attributes;
    if (!this.#isChanged || !object || !this.#versioned?.object) return;
    const { type, object: changed } = this.#versioned;
    const { managedFields } = object.metadata;
    overwriteObject(
      object,
      isSameType(requestType, type) ? changed : convertForWebhook(this.services, changed, type as Kind, kind),
    );
    this.#isChanged = false;
    const error = validateManagedFields(object.metadata.managedFields);
    if (error === undefined) return;
    object.metadata.managedFields = managedFields;
    this.warn(
      `.metadata.managedFields was in an invalid state after admission; this could be caused by ${CAUSE}; please fix your requests: ${error}`,
    );
  }
}
