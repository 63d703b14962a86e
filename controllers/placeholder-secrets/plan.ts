/**
 * Decides which Secrets with dummy values ("placeholders") to write, so that pods can start. It has no side effects.
 */
import type * as core from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import {
  type ConfigReference,
  configReferences,
  containersWithFields,
} from "../../client/helpers/config-references.js";
import { isPodActive } from "../../client/helpers/pod-util.js";

export type Secret = core.Secret;

const PLACEHOLDER_LABEL = "mockube.dev/placeholder";
/** The value of every placeholder key. It is not empty, because programs reject an empty password. */
const PLACEHOLDER_VALUE = Buffer.from("placeholder").toString("base64");
/** A valid Secret key: up to 253 letters, digits, `-`, `_` or `.`. It may not be `.` or start with `..`. */
const VALID_KEY = /^(?!\.$|\.\.)[-.\w]{1,253}$/;

/** Whether this controller created the Secret, and it still holds only dummy values. */
export const isPlaceholderSecret = ({ metadata, data = {} }: Secret): boolean =>
  metadata.labels?.[PLACEHOLDER_LABEL] === "true" && Object.values(data).every((value) => value === PLACEHOLDER_VALUE);

/**
 * Whether a Secret holds only dummy values, or no values at all. Some charts ship an empty Secret for their operator to
 * fill in.
 */
export const lacksRealData = (secret: Secret): boolean =>
  isPlaceholderSecret(secret) || Object.keys(secret.data ?? {}).length === 0;

/**
 * Whether the pod has yet to start. Running pods are excluded, so that a Secret deleted before its pods is not
 * recreated.
 */
function isStarting(pod: Pod): boolean {
  if (!isPodActive(pod)) return false;
  if (pod.status?.phase !== "Running") return true;
  const containers = pod.status.containerStatuses ?? [];
  return containers.some(({ state }) => state?.waiting?.reason === "CreateContainerConfigError");
}

/** The references to Secrets that the pod needs in order to start. */
export const neededSecrets = (pod: Pod): ConfigReference[] =>
  isStarting(pod) ? configReferences(pod.spec).filter(({ kind, isOptional }) => kind === "Secret" && !isOptional) : [];

/** Returns the Secret keys that a reference needs. For a volume without `items`, each `subPath` names a key. */
function referencedKeys({ spec }: Pod, { keys, volume }: ConfigReference): readonly string[] {
  if (keys.length > 0) return keys;
  const isSecretVolume = spec.volumes?.some(({ name, secret }) => name === volume && secret);
  if (!isSecretVolume) return [];
  const mounts = containersWithFields(spec).flatMap(([container]) => container.volumeMounts ?? []);
  return mounts.flatMap(({ name, subPath }) => (name === volume && subPath ? [subPath] : []));
}

/**
 * Builds a Secret with a dummy value for each key that the pods need, or adds missing keys to such a Secret. Returns
 * undefined if there is nothing to write.
 */
export function planPlaceholder(name: string, existing: Secret | undefined, pods: readonly Pod[]): Secret | undefined {
  if (pods.length === 0) return undefined;
  if (existing && (!isPlaceholderSecret(existing) || existing.immutable)) return undefined;

  const keysNeededBy = (pod: Pod): string[] =>
    neededSecrets(pod)
      .filter((reference) => reference.name === name)
      .flatMap((reference) => referencedKeys(pod, reference));
  const missingKeys = pods
    .flatMap(keysNeededBy)
    .filter((key) => VALID_KEY.test(key) && !Object.hasOwn(existing?.data ?? {}, key));
  const data = Object.fromEntries(missingKeys.map((key) => [key, PLACEHOLDER_VALUE]));

  if (existing) return missingKeys.length > 0 ? { ...existing, data: { ...existing.data, ...data } } : undefined;
  return { apiVersion: "v1", kind: "Secret", metadata: { name, labels: { [PLACEHOLDER_LABEL]: "true" } }, data };
}
