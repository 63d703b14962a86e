/** Recognizes the names that a kustomization's generators give to ConfigMaps and Secrets. Pure. */
import type { NamedObject } from "../../client/explanations/phrase.js";

/** Ten characters of a hash of the content, in an alphabet of kustomize's own. */
const CONTENT_HASH = /-[2456789bcdfghkmt]{10}$/;
const GENERATED_KINDS = new Set(["ConfigMap", "Secret"]);

export const isGeneratedKind = (kind: string): boolean => GENERATED_KINDS.has(kind);

export const withoutContentHash = (name: string): string => name.replace(CONTENT_HASH, "");

export const hasGeneratedName = ({ kind, name }: Pick<NamedObject, "kind" | "name">): boolean =>
  isGeneratedKind(kind) && CONTENT_HASH.test(name);
