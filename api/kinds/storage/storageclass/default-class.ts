import type { ApiObject } from "../../object.js";
import type { StorageClass } from "../../schema/api/storage.v1.js";

export const DEFAULT_CLASS_ANNOTATION = "storageclass.kubernetes.io/is-default-class";
const BETA_DEFAULT_CLASS = "storageclass.beta.kubernetes.io/is-default-class";

/** Source: pkg/volume/util IsDefaultAnnotation. */
export const isDefaultClass = ({ metadata: { annotations } }: ApiObject): boolean =>
  annotations?.[DEFAULT_CLASS_ANNOTATION] === "true" || annotations?.[BETA_DEFAULT_CLASS] === "true";

/** Returns the most recently created class; the first by name if there is a tie. */
export function newestClass<T extends ApiObject>(classes: readonly T[]): T | undefined {
  const created = ({ metadata }: T): number => Date.parse(metadata.creationTimestamp ?? "") || 0;
  const byName = (a: T, b: T): number => ((a.metadata.name ?? "") < (b.metadata.name ?? "") ? -1 : 1);
  return classes.toSorted((a, b) => created(b) - created(a) || byName(a, b))[0];
}

/** Source: pkg/volume/util GetDefaultClass. */
export const defaultClass = (classes: readonly StorageClass[]): StorageClass | undefined =>
  newestClass(classes.filter(isDefaultClass));
