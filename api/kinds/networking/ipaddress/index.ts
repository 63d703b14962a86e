/** IPAddress of networking.k8s.io/v1. Sources: pkg/registry/networking/ipaddress, pkg/apis/networking. */
import { type FieldError, invalid, required } from "../../../machinery/field.js";
import { canonicalIPErrors } from "../../../machinery/ip.js";
import type { NameRule } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { age, column, NAME_COLUMN, printer } from "../../printing.js";
import type { IPAddress, ParentReference } from "../../schema/api/networking.v1.js";
import { validateDNS1123Subdomain, validatePathSegment } from "../../validation/core.js";
import { semanticEqual } from "../../validation/equality.js";
import { FIELD_IS_IMMUTABLE, validateKubeObjectMeta, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";

/** Requires the object's name to be a canonical IP address. */
const nameIsAddress: NameRule = (name) => canonicalIPErrors(name);

const PARENT_PATH = "spec.parentRef";
const parentOf = (object: IPAddress): ParentReference | undefined => object.spec?.parentRef ?? undefined;

function validate(object: IPAddress): FieldError[] {
  const parent = parentOf(object);
  if (!parent) return [required(PARENT_PATH)];
  const group = parent.group ?? "";
  return [
    // the core group has an empty name, so the group is optional
    ...(group ? validateDNS1123Subdomain(group, `${PARENT_PATH}.group`) : []),
    ...validatePathSegment(parent.resource, `${PARENT_PATH}.resource`),
    ...validatePathSegment(parent.name, `${PARENT_PATH}.name`),
    ...(parent.namespace ? validatePathSegment(parent.namespace, `${PARENT_PATH}.namespace`) : []),
  ];
}

/** Converts a parent reference to upstream's internal struct, for error messages. */
const toInternalParent = (parent: ParentReference | undefined): object | null =>
  parent
    ? {
        Group: parent.group ?? "",
        Resource: parent.resource ?? "",
        Namespace: parent.namespace ?? "",
        Name: parent.name ?? "",
      }
    : null;

function validateUpdate(object: IPAddress, old: IPAddress): FieldError[] {
  const parent = toInternalParent(parentOf(object));
  const isParentUnchanged = semanticEqual(parent, toInternalParent(parentOf(old)));
  return [
    ...validateKubeObjectMeta(object.metadata, false, nameIsAddress),
    ...validate(object),
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...(isParentUnchanged ? [] : [invalid(PARENT_PATH, parent, FIELD_IS_IMMUTABLE)]),
  ];
}

/** Formats a parent as `resource[.group][/namespace]/name`. */
function parentText(parent: ParentReference | undefined): string {
  if (!parent) return "<none>";
  const resource = (parent.group ? `${parent.resource}.${parent.group}` : (parent.resource ?? "")).toLowerCase();
  return `${resource}${parent.namespace ? `/${parent.namespace}` : ""}/${parent.name ?? ""}`;
}

const PARENT_DESCRIPTION =
  "ParentRef references the resource that an IPAddress is attached to. An IPAddress must reference a parent object.";

export const ipAddress: Kind<IPAddress> = {
  ...builtInKind("networking.k8s.io/v1", "IPAddress"),
  shortNames: ["ip"],
  namespaced: false,
  validateName: nameIsAddress,
  generatesNoSuffix: true,
  validate,
  validateUpdate,
  // As upstream, each row ends with an age cell, even though there is no Age column.
  printer: printer([NAME_COLUMN, column("ParentRef", "string", PARENT_DESCRIPTION)], (address, ctx) => [
    address.metadata.name ?? "",
    parentText(parentOf(address)),
    age(address, ctx),
  ]),
};
