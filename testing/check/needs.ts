/**
 * The rule of a path's check: what the path defines is judged, and what it only names is a need. A need is an error only
 * if the input contradicts it. Everything here is pure.
 */

import { groupOf } from "../../api/kinds/kind.js";
import { KINDS } from "../../api/kinds/registry.js";
import { compareQuantity, isQuantity } from "../../api/machinery/quantity.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { isCrd } from "../../cluster/manifests/order.js";
import { keyOfObject } from "../../diagnosis/findings/finding.js";
import { withoutContentHash } from "../../diagnosis/objects/generated-names.js";
import { isVariantOf } from "../../diagnosis/objects/similar-names.js";
import { fieldOf, listBuiltInReferences, listCustomReferences } from "./references.js";
import { needsServerSideApply } from "./server-side.js";
import type { ClusterNeed, DefinedObject, NamedNeed, RenderedRevision } from "./types.js";

const BUILT_IN_GROUPS = new Set(["extensions", ...KINDS.map(({ group }) => group)]);
const CLUSTER_SCOPED = new Set(["ClusterIssuer", ...KINDS.flatMap(({ kind, namespaced }) => (namespaced ? [] : kind))]);
const IN_EVERY_CLUSTER = /^Namespace\/\/(default|kube-(system|public|node-lease))$|^PriorityClass\/\/system-/;

/** A group without a dot cannot belong to a CRD, so it is a misspelt built-in group. */
export const isCustom = ({ object }: DefinedObject): boolean =>
  groupOf(object.apiVersion).includes(".") && !BUILT_IN_GROUPS.has(groupOf(object.apiVersion));

export const typeOf = ({ object }: DefinedObject): string => `${object.kind}.${groupOf(object.apiVersion)}`;

const inScope = (kind: string, name: string, namespace: string): NamedObject =>
  CLUSTER_SCOPED.has(kind) ? { kind, name } : { kind, namespace, name };

export const nameOf = ({ object: { kind, metadata } }: DefinedObject, revision: RenderedRevision): NamedObject =>
  inScope(kind, String(metadata.name ?? metadata.generateName ?? ""), String(metadata.namespace || revision.namespace));

export const indexOf = (revision: RenderedRevision): Map<string, DefinedObject> =>
  new Map(revision.objects.map((item) => [keyOfObject(nameOf(item, revision)), item]));

/** The types of the custom objects that the revision brings no CRD for. */
export function listForeignObjects(objects: readonly DefinedObject[]): DefinedObject[] {
  const defined = objects.flatMap(({ object }) =>
    isCrd(object) ? `${object.spec?.names?.kind}.${object.spec?.group}` : [],
  );
  return objects.filter((item) => isCustom(item) && !defined.includes(typeOf(item)));
}

function listNamedBy(item: DefinedObject, revision: RenderedRevision): NamedNeed[] {
  const user = nameOf(item, revision);
  const references = isCustom(item) ? listCustomReferences(item) : listBuiltInReferences(item);
  if (user.namespace) references.unshift({ kind: "Namespace", name: user.namespace });
  if (!revision.chart && needsServerSideApply(item, user.namespace))
    references.push({ kind: "ServerSideApply", name: `${user.kind.toLowerCase()}/${user.name}` });
  return references.map(({ kind, name, ...rest }) => ({
    ...(user.namespace ? inScope(kind, name, user.namespace) : { kind, name }),
    file: item.file,
    user,
    ...rest,
  }));
}

export const listNamed = (revision: RenderedRevision): NamedNeed[] =>
  revision.objects.flatMap((item) => listNamedBy(item, revision));

export const mentions = ({ object }: DefinedObject, name: string): boolean =>
  JSON.stringify(object.spec ?? {}).includes(JSON.stringify(name));

/** An operator usually names a Secret after its own object, or as that object says. */
function findCreator(need: ClusterNeed, revision: RenderedRevision): string | undefined {
  if (!/^(Secret|ConfigMap|Service)$/.test(need.kind)) return undefined;
  const creator = revision.objects.filter(isCustom).find((item) => {
    const { namespace, name } = nameOf(item, revision);
    const isForSecrets = /Secret$|^(Certificate|OnePasswordItem)$/.test(item.object.kind);
    return isForSecrets && namespace === need.namespace && (name === need.name || mentions(item, need.name));
  });
  return creator && `${creator.object.kind} ${creator.object.metadata.name}`;
}

/** Returns each object that the revision needs and does not define, with all keys that its users read. */
export function listNeeds(revision: RenderedRevision): NamedNeed[] {
  const defined = indexOf(revision);
  // Claims and hand-made volumes can share a class that exists only as a name.
  const classesOfVolumes = revision.objects.flatMap(({ object }) =>
    object.kind === "PersistentVolume" ? `StorageClass//${fieldOf(object.spec, "storageClassName")}` : [],
  );
  const required = listNamed(revision).filter(({ isOptional }) => !isOptional);
  return [...Map.groupBy(required, keyOfObject)].flatMap(([key, uses]) => {
    if (defined.has(key) || IN_EVERY_CLUSTER.test(key) || classesOfVolumes.includes(key)) return [];
    const keys = [...new Set(uses.flatMap((use) => use.keys ?? []))];
    return { ...uses[0], keys, createdBy: findCreator(uses[0], revision) };
  });
}

export function listExpansionNeeds(revision: RenderedRevision, old: RenderedRevision): ClusterNeed[] {
  const former = indexOf(old);
  const sizeOf = ({ object }: DefinedObject) => String(fieldOf(object.spec, "resources", "requests", "storage"));
  const isLarger = (a: string, b: string): boolean => isQuantity(a) && isQuantity(b) && compareQuantity(a, b) > 0;
  return [...indexOf(revision)].flatMap(([key, item]) => {
    const before = item.object.kind === "PersistentVolumeClaim" && former.get(key);
    const name = `that lets claim ${item.object.metadata.name} grow`;
    return before && isLarger(sizeOf(item), sizeOf(before))
      ? { kind: "StorageClass", name, file: item.file, isNew: true }
      : [];
  });
}

/** Whether the author has probably meant `defined`, which is not the object that is named. */
function isMeantBy(need: NamedObject, defined: NamedObject): boolean {
  if (defined.kind !== need.kind) return false;
  const name = withoutContentHash(defined.name);
  if (name === need.name || defined.name === need.name) return true;
  return defined.namespace === need.namespace && (isVariantOf(need.name, name) || isVariantOf(need.name, defined.name));
}

/** Returns a function that says how the input contradicts a need, if it does. */
export function createContradictionFinder(revision: RenderedRevision, old: RenderedRevision | undefined) {
  const used = new Set(listNamed(revision).map(keyOfObject));
  const custom = revision.objects.filter(isCustom);
  const formerlyDefined = old ? indexOf(old) : undefined;
  const unused = revision.objects
    .map((item) => ({ ...nameOf(item, revision), file: item.file }))
    .filter((defined) => !used.has(keyOfObject(defined)) && defined.kind !== "Namespace");

  return (need: NamedNeed): string | undefined => {
    if (need.createdBy) return undefined;
    if (formerlyDefined?.has(keyOfObject(need))) return "this change has removed its definition";
    const meant = unused.find(
      (defined) => isMeantBy(need, defined) && !custom.some((item) => mentions(item, defined.name)),
    );
    if (!meant) return undefined;
    const place = meant.namespace === need.namespace ? "" : ` in namespace ${meant.namespace}`;
    return `${meant.file} defines ${meant.name}${place}, which nothing uses`;
  };
}
