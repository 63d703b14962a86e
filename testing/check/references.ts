/** Lists the other objects that one object of a path names. The object may be malformed in any way. Pure. */
import { isKind } from "../../api/kinds/conventions.js";
import type { ApiObject } from "../../api/kinds/object.js";
import { KINDS } from "../../api/kinds/registry.js";
import type { PersistentVolumeClaim, PersistentVolumeClaimSpec } from "../../api/kinds/schema/api/core.v1.js";
import { DecodeError } from "../../api/machinery/decode-error.js";
import { isRecord } from "../../api/machinery/exact.js";
import { resultOrError } from "../../api/machinery/unless-throws.js";
import { ShimConfigError } from "../../controllers/cert-manager/annotations.js";
import { chooseIssuer } from "../../controllers/cert-manager/shim-plan.js";
import { type CheckSubject, podSpecOf, subjectOf } from "../../diagnosis/objects/workloads.js";
import { podReferences, referencesOf, usedKeys } from "../../diagnosis/references/table.js";
import { decodeLoosely } from "../../server/codec/decode.js";
import type { DefinedObject, NamedNeed } from "./types.js";

/** It names an object in the namespace of its user, or in none. */
export type PathReference = Pick<NamedNeed, "kind" | "name" | "keys" | "isOptional">;

const SCHEMAS = new Map(KINDS.map(({ kind, schema }) => [kind, schema]));

/** Gives an object of a built-in kind its declared types. The API server reports one that cannot have them. */
export function decodeBuiltIn({ object }: DefinedObject): ApiObject | undefined {
  const schema = SCHEMAS.get(object.kind);
  const decoded = schema && resultOrError(DecodeError, () => decodeLoosely(schema, object));
  return decoded instanceof DecodeError ? undefined : decoded;
}

/** For an object that has not been decoded. */
export function fieldOf(value: unknown, ...names: string[]): unknown {
  return names.reduce((parent, name) => (isRecord(parent) ? parent[name] : undefined), value);
}

function refer(kind: unknown, name: unknown): PathReference[] {
  return typeof kind === "string" && typeof name === "string" && name !== "" ? [{ kind, name }] : [];
}

export function listClaimSpecs(subject: CheckSubject): PersistentVolumeClaimSpec[] {
  const object: ApiObject = subject.object;
  if (object.kind === "PersistentVolumeClaim") return [(object as PersistentVolumeClaim).spec];
  const templates = isKind(object, "StatefulSet") ? object.spec.volumeClaimTemplates : undefined;
  const ephemeral = podSpecOf(subject).volumes?.flatMap(({ ephemeral }) => ephemeral?.volumeClaimTemplate ?? []);
  return [...(templates ?? []), ...(ephemeral ?? [])].map(({ spec }) => spec);
}

/** cert-manager reads the issuer of an Ingress or a Gateway from its annotations. */
function referToAnnotatedIssuer({ metadata: { annotations } }: ApiObject): PathReference[] {
  if (!isRecord(annotations)) return [];
  const issuer = resultOrError(ShimConfigError, () => chooseIssuer(annotations, { name: "" }));
  return issuer instanceof ShimConfigError ? [] : refer(issuer.kind, issuer.name);
}

export function listCustomReferences({ object }: DefinedObject): PathReference[] {
  if (object.kind === "Gateway") return referToAnnotatedIssuer(object);
  if (object.kind !== "Certificate") return [];
  const issuer = fieldOf(object.spec, "issuerRef");
  return refer(fieldOf(issuer, "kind") ?? "Issuer", fieldOf(issuer, "name"));
}

export function listBuiltInReferences(item: DefinedObject): PathReference[] {
  const object = decodeBuiltIn(item);
  if (!object) return [];
  const subject = subjectOf(item.object.kind, object);
  const references: PathReference[] = [];
  for (const { kind, name, isOptional } of podReferences(subject))
    references.push({ kind, name, keys: usedKeys(subject, { kind, name }), isOptional });
  for (const { storageClassName, volumeName } of listClaimSpecs(subject))
    references.push(...refer("StorageClass", storageClassName), ...refer("PersistentVolume", volumeName));
  if (!isKind(object, "Ingress")) return references;

  for (const target of referencesOf(subject)) if ("name" in target) references.push(...refer(target.kind, target.name));
  if (object.spec?.tls?.length) references.push(...referToAnnotatedIssuer(object));
  return references;
}
