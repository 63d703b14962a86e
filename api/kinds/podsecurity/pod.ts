/**
 * Converts a pod or pod template to the input of the Pod Security checks, and provides helpers for formatting
 * violations.
 */
import type { ObjectMeta } from "../object.js";
import type { Container, PodSecurityContext, PodSpec, SecurityContext } from "../schema/api/core.v1.js";

/** The security context of a pod or container. */
export interface ScopedSecurityContext {
  /** The container's name, or undefined for the pod's own security context. */
  readonly container?: string;
  readonly context: Pick<SecurityContext, keyof SecurityContext & keyof PodSecurityContext>;
}

export interface PodSecuritySubject {
  readonly spec: PodSpec;
  readonly annotations: Readonly<Record<string, string>>;
  /** All containers in the order init, regular, ephemeral. */
  readonly containers: readonly Container[];
  /** All security contexts, the pod's first. */
  readonly securityContexts: readonly ScopedSecurityContext[];
}

/** A failed Pod Security check. */
export interface PodViolation {
  /** A short text, the same for all pods with this violation. */
  readonly reason: string;
  /** The parts of the pod that are forbidden. */
  readonly detail: string;
}

export type PodSecurityCheck = (subject: PodSecuritySubject) => PodViolation | undefined;

export function toSubject(metadata: Pick<ObjectMeta, "annotations">, spec: PodSpec): PodSecuritySubject {
  const containers = [...(spec.initContainers ?? []), ...(spec.containers ?? []), ...(spec.ephemeralContainers ?? [])];
  const podContexts = spec.securityContext ? [{ context: spec.securityContext }] : [];
  const containerContexts = containers.flatMap(({ name, securityContext }) =>
    securityContext ? [{ container: name ?? "", context: securityContext }] : [],
  );
  return {
    spec,
    annotations: metadata.annotations ?? {},
    containers,
    securityContexts: [...podContexts, ...containerContexts],
  };
}

export const isInUserNamespace = ({ spec }: PodSecuritySubject): boolean => spec.hostUsers === false;
export const isForWindows = ({ spec }: PodSecuritySubject): boolean => spec.os?.name === "windows";

/** Sorts values and removes duplicates. */
export const sortedUnique = (values: Iterable<string>): string[] => [...new Set(values)].sort();

/** Quotes and joins values without escaping them, as in `"a", "b"`. */
export const joinQuoted = (values: readonly string[]): string => values.map((value) => `"${value}"`).join(", ");

export const plural = (word: string, { length }: readonly unknown[]): string => (length === 1 ? word : `${word}s`);

/** Formats a noun and names, as in `container "a"` or `containers "a", "b"`. */
export const formatNames = (word: string, names: readonly string[]): string =>
  `${plural(word, names)} ${joinQuoted(names)}`;

export const namesOf = (containers: readonly Container[]): string[] => containers.map(({ name }) => name ?? "");

/** Names the owners of security contexts, as in `pod and containers "a", "b"`. */
export function describeContextOwners(securityContexts: readonly ScopedSecurityContext[]): string {
  const names = securityContexts.flatMap(({ container }) => container ?? []);
  const includesPod = securityContexts.some(({ container }) => container === undefined);
  const owners = includesPod ? ["pod"] : [];
  if (names.length > 0) owners.push(formatNames("container", names));
  return owners.join(" and ");
}
