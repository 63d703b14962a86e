/** Looks up what a field names, and what it may have been meant to name. */

import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import type { ApiObject } from "../../client/api.js";
import { refOf } from "../../client/explanations/journal.js";
import { type NamedObject, type Phrase, say } from "../../client/explanations/phrase.js";
import type { Informer } from "../../client/index.js";
import type { ConfigObject } from "../../kubelet/pod/start-inputs.js";
import { explainMissingBuiltIn } from "../built-ins/objects.js";
import type { CheckContext } from "../context.js";
import { nameFrom } from "../findings/cause-id.js";
import { formatList } from "../findings/finding.js";
import { hasGeneratedName, isGeneratedKind, withoutContentHash } from "../objects/generated-names.js";
import { findSimilarNames, isTypo, isVariantOf, rankSimilar } from "../objects/similar-names.js";
import type { CheckSubject } from "../objects/workloads.js";
import { describeCollection } from "./collected.js";
import { describeCreator } from "./creators.js";
import { findCustomResource } from "./custom-kinds.js";
import type { Dangling, NameReference, Reference } from "./reference.js";

/** A reference is to blame only if its target is absent, nothing resembles it, and nothing is meant to create it. */
export function locate(reference: Reference, { field = reference.field, miss, key, hasCreator }: Dangling) {
  if (hasCreator) return { field: "" };
  return { field, isMismatch: !("name" in reference) || miss !== undefined || key !== undefined };
}

const CLUSTER_SCOPED = ["ClusterRole", "PriorityClass", "RuntimeClass"];
const CONFUSABLE_KINDS = [
  ["ConfigMap", "Secret"],
  ["Deployment", "StatefulSet"],
  ["Role", "ClusterRole"],
];
const MAX_SHOWN = 3;

const scopeOf = (kind: string, namespace = ""): string => (CLUSTER_SCOPED.includes(kind) ? "" : namespace);

function informerOf(context: CheckContext, kind: string): Informer<ApiObject> | undefined {
  const builtIn = context.kinds.stored.find((other) => other.kind === kind && other.schema.builtIn);
  const resource = builtIn ?? findCustomResource(context, kind);
  return resource && context.informers.informer(resource);
}

export const findObject = (context: CheckContext, { kind, namespace, name }: NamedObject): ApiObject | undefined =>
  informerOf(context, kind)?.get(scopeOf(kind, namespace), name);

/** Lists the names in a namespace that have much in common with the wanted one, the most similar first. */
function resemblingNames(context: CheckContext, { kind, namespace, name }: NamedObject): string[] {
  const scope = scopeOf(kind, namespace);
  const listNames = (): string[] => {
    const objects = informerOf(context, kind)?.list(scope) ?? [];
    return objects
      .filter(({ metadata }) => metadata.labels?.owner !== "helm")
      .flatMap(({ metadata }) => metadata.name ?? []);
  };
  return rankSimilar(name, findSimilarNames(context, `${kind}/${scope}`, listNames, name));
}

/** Lists the names in a namespace that may have been meant, the most similar first. */
export function similarNames(context: CheckContext, target: NamedObject): string[] {
  // A ClusterRole `shop-view` has nothing to do with `view`.
  const isMeant = CLUSTER_SCOPED.includes(target.kind) ? isTypo : isVariantOf;
  return resemblingNames(context, target).filter((other) => isMeant(target.name, other));
}

/** Lists some of the namespaces that have an object of this kind and name. */
export function namespacesWith(context: CheckContext, { kind, name }: NamedObject): string[] {
  const informer = informerOf(context, kind);
  if (!informer) return [];
  informer.addIndex("name", ({ metadata }) => [metadata.name ?? ""]);
  const objects = informer.byIndex("name", name).slice(0, MAX_SHOWN);
  return objects.flatMap(({ metadata }) => metadata.namespace ?? []).sort();
}

/**
 * Lists what a generator has made under a missing object's name, with another hash or none in the reference. Those in
 * its namespace come first. A generator without a namespace puts its object into that of the command.
 */
export function listGenerated(context: CheckContext, target: NamedObject): NamedObject[] {
  const { kind } = target;
  const informer = isGeneratedKind(kind) ? informerOf(context, kind) : undefined;
  if (!informer) return [];
  const wanted = withoutContentHash(target.name);
  const near = resemblingNames(context, { ...target, name: wanted })
    .filter((name) => hasGeneratedName({ kind, name }) && isMeantStem(wanted, withoutContentHash(name)))
    .map((name) => ({ kind, namespace: target.namespace, name }));
  if (near.length > 0) return near;
  informer.addIndex("generator", ({ metadata: { name = "" } }) =>
    hasGeneratedName({ kind, name }) ? [withoutContentHash(name)] : [],
  );
  return informer.byIndex("generator", wanted).map((object) => refOf(kind, object));
}

const isMeantStem = (wanted: string, stem: string): boolean => wanted === stem || isVariantOf(wanted, stem);

function describeGenerated(context: CheckContext, target: NamedObject): Phrase[] {
  const names = listGenerated(context, target).map((generated) => nameFrom(target.namespace, generated));
  return names
    .slice(0, MAX_SHOWN)
    .map((name) => say`${target.kind} ${name} has the name that a kustomization's generator gives, with a hash`);
}

function gradeMiss(isSimilar: boolean, isNear: boolean): Dangling["miss"] {
  if (isNear) return "near";
  return isSimilar ? "similar" : undefined;
}

const findTwinKind = (context: CheckContext, target: NamedObject): string | undefined =>
  CONFUSABLE_KINDS.find((kinds) => kinds.includes(target.kind))?.find((kind) =>
    findObject(context, { ...target, kind }),
  );

/** Returns the object in reach that a missing one may have been confused with, unless there are several. */
export function findMeant(context: CheckContext, target: NamedObject): NamedObject | undefined {
  const twin = findTwinKind(context, target);
  const candidates = similarNames(context, target).map((name) => ({ ...target, name }));
  if (twin) candidates.push({ ...target, kind: twin });
  return candidates.length === 1 ? candidates[0] : undefined;
}

/** `twin` is the other kind that has an object of this name. */
export function describeNearMisses(context: CheckContext, target: NamedObject, twin?: string, ownName?: string) {
  const { kind, name } = target;
  const namespaces = name === "default" ? [] : namespacesWith(context, target);
  const similar = similarNames(context, target).filter((other) => other !== ownName);
  return [
    ...(twin ? [say`there is a ${twin} with this name`] : []),
    ...(namespaces.length > 0 ? [say`${kind} ${name} exists in namespace ${formatList(namespaces)}`] : []),
    ...similar.slice(0, MAX_SHOWN).map((other) => say`a similar name exists: ${other}`),
  ];
}

function explainMissing(context: CheckContext, subject: CheckSubject, target: NamedObject): Dangling {
  const { kind, namespace, name } = target;
  const shownName = namespace === subject.ref.namespace ? name : `${namespace}/${name}`;
  const message = say`${kind} ${shownName} does not exist`;
  const restoration = explainMissingBuiltIn(context, { kind, namespace: scopeOf(kind, namespace), name });
  if (restoration) return { message, ...restoration, hasCreator: true };
  const collection = describeCollection(context, target);
  if (collection) return { message, facts: [collection], hasCreator: true };
  const creator = describeCreator(context, subject, target);
  const cause = creator?.because ? say`${message}: ${creator.because}` : message;
  if (creator) return { message: cause, ...creator, hasCreator: true };
  // A reference to the hashed name would break with the generator's next edit, so that object is not `meant`.
  const generated = describeGenerated(context, target);
  if (generated.length > 0) return { message, facts: generated, miss: "similar" };
  const facts = describeNearMisses(context, target, findTwinKind(context, target));
  const miss = gradeMiss(resemblingNames(context, target).length > 0, facts.length > 0);
  return { message, facts, miss, meant: findMeant(context, target) };
}

function findMissingKey({ kind, name, keys = [] }: NameReference, config: ConfigObject): Dangling | undefined {
  const has = (key: string): boolean => [config.data, config.binaryData].some((map) => Object.hasOwn(map ?? {}, key));
  const key = keys.find((wanted) => !has(wanted));
  if (key === undefined) return undefined;
  const existing = Object.keys({ ...config.data, ...config.binaryData });
  const similar = rankSimilar(key, existing);
  return {
    message: say`${kind} ${name} has no key ${key}`,
    facts: [say`its keys are: ${formatList([...similar, ...existing]) || "<none>"}`],
    miss: gradeMiss(
      similar.length > 0,
      similar.some((other) => isTypo(key, other)),
    ),
    meant: similar.length > 0 ? { kind, name: similar[0] } : undefined,
    key,
  };
}

function findMissingPort({ name, port = {}, field }: NameReference, { spec }: Service): Dangling | undefined {
  const { type, ports = [] } = spec;
  // An ExternalName Service is only a DNS alias, so it need not list its ports.
  if (type === "ExternalName" && !port.name) return undefined;
  if (ports.some((other) => (port.name ? other.name === port.name : other.port === port.number))) return undefined;
  const choices = ports.map((other) => (other.name ? `${other.port} (${other.name})` : other.port));
  return {
    message: say`Service ${name} has no port ${port.name || port.number}`,
    facts: [say`its ports are: ${formatList(choices) || "<none>"}`],
    field: field.replace(/name$/, "port"),
    miss: "near",
  };
}

/** `subject` is the object that has the field. */
export function resolveName(
  context: CheckContext,
  subject: CheckSubject,
  reference: NameReference,
): Dangling | undefined {
  const target = { ...reference, namespace: reference.namespace ?? subject.ref.namespace };
  const object = findObject(context, target);
  if (!object) {
    const { kind, namespace, name } = target;
    return { ...explainMissing(context, subject, target), missing: { kind, namespace, name } };
  }
  const shown = { ...reference, name: nameFrom(subject.ref.namespace, object.metadata) };
  const missingPart = reference.port
    ? findMissingPort(shown, object as Service)
    : findMissingKey(shown, object as ConfigObject);
  return missingPart ?? reference.verify?.(context, object);
}
