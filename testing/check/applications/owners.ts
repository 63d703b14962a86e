/** Groups objects by the HelmRelease, Kustomization or Application that deploys them. Pure. */

import { groupOf } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { isCrd } from "../../../cluster/manifests/order.js";
import { keyOfObject } from "../../../diagnosis/findings/finding.js";
import {
  FLUX_KINDS,
  GITOPS_GROUPS,
  gitOpsOwnerOf as ownerOf,
  TRACKING_ID,
} from "../../../diagnosis/objects/gitops-marks.js";
import { fieldOf } from "../references.js";
import type { Application, DefinedObject, Owner, RenderedRevision } from "../types.js";

/** For an object that has not been validated. */
export function textOf(value: unknown, ...names: string[]): string | undefined {
  const text = fieldOf(value, ...names);
  return typeof text === "string" && text !== "" ? text : undefined;
}

export { ownerOf };

/** It is empty for an object without an owner. */
export function ownerKeyOf({ object }: DefinedObject): string {
  const owner = ownerOf(object);
  return owner ? keyOfObject(owner) : "";
}

export const formatOwner = ({ kind, namespace, name }: Owner): string =>
  `${kind} ${namespace ? `${namespace}/` : ""}${name}`;

/** Marks an object as Argo CD does, which leaves CRDs out. */
export function trackWithArgoCd(item: DefinedObject, application: string, namespace: string): DefinedObject {
  const { apiVersion, kind, metadata } = item.object;
  if (isCrd(item.object) || ownerOf(item.object)) return item;
  const id = `${application}:${groupOf(apiVersion)}/${kind}:${metadata.namespace ?? namespace}/${metadata.name ?? ""}`;
  return withMetadata(item, { annotations: { ...metadata.annotations, [TRACKING_ID]: id } });
}

function withMetadata(item: DefinedObject, fields: ApiObject["metadata"]): DefinedObject {
  const change = (object: DefinedObject["object"]) => ({ ...object, metadata: { ...object.metadata, ...fields } });
  return { ...item, object: change(item.object), written: item.written && change(item.written) };
}

export function withoutOwnerMarks({ object }: DefinedObject): DefinedObject["object"] {
  const marks = [
    TRACKING_ID,
    ...FLUX_KINDS.flatMap((kind) => [`${GITOPS_GROUPS[kind]}/name`, `${GITOPS_GROUPS[kind]}/namespace`]),
  ];
  const strip = (values: object = {}) =>
    Object.fromEntries(Object.entries(values).filter(([key]) => !marks.includes(key)));
  const { labels, annotations } = object.metadata;
  return { ...object, metadata: { ...object.metadata, labels: strip(labels), annotations: strip(annotations) } };
}

const KINDS = Object.keys(GITOPS_GROUPS) as Owner["kind"][];

/** Returns the owner that an object defines. `known` has the keys of the owners that objects name. */
function findDefined({ object }: DefinedObject, known: ReadonlyMap<string, unknown>): Owner | undefined {
  const kind = KINDS.find((each) => each === object.kind && GITOPS_GROUPS[each] === groupOf(object.apiVersion));
  const name = textOf(object.metadata, "name");
  if (!kind || !name) return undefined;
  const owner = { kind, namespace: textOf(object.metadata, "namespace"), name };
  // Argo CD leaves out the namespace of the Applications in its own.
  return kind === "Application" && !known.has(keyOfObject(owner)) ? { kind, name } : owner;
}

export function listApplications(objects: readonly DefinedObject[]): Map<string, Application> {
  const owned = Map.groupBy(objects, ownerKeyOf);
  const applications = new Map<string, Application>();
  for (const [key, own] of owned) {
    const owner = ownerOf(own[0].object);
    if (owner) applications.set(key, { owner, objects: own });
  }
  for (const definition of objects) {
    const owner = findDefined(definition, owned);
    if (owner)
      applications.set(keyOfObject(owner), { owner, definition, objects: owned.get(keyOfObject(owner)) ?? [] });
  }
  return applications;
}

export const findApplication = (revision: RenderedRevision, key: string): Application | undefined =>
  revision.applications?.get(key);

/** Renderers leave out the namespace wherever the templates do. */
function findDefaultNamespace({ object }: DefinedObject, { owner, definition }: Application): string | undefined {
  const { spec } = definition?.object ?? {};
  if (owner.kind === "Kustomization") return textOf(spec, "targetNamespace");
  if (owner.kind === "HelmRelease") return textOf(spec, "targetNamespace") ?? owner.namespace;
  return /:([^:/]+)\/[^/]*$/.exec(textOf(object.metadata.annotations, TRACKING_ID)?.replace(/^[^:]*:/, "") ?? "")?.[1];
}

/** Gives each object the namespace that its owner installs it into. That of a cluster-scoped object is ignored later. */
export function withOwnersNamespaces(objects: readonly DefinedObject[]): DefinedObject[] {
  const applications = listApplications(objects);
  return objects.map((item) => {
    const application = applications.get(ownerKeyOf(item));
    const namespace = application && !item.object.metadata.namespace && findDefaultNamespace(item, application);
    return namespace ? withMetadata(item, { namespace }) : item;
  });
}
