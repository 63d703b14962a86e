import { createHash } from "node:crypto";
import { fullName, parseReference } from "./images/reference.js";

const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");

/** The full image name that a container runtime reports (`nginx` → `docker.io/library/nginx:latest`). */
export function canonicalImage(image: string): string {
  const reference = parseReference(image);
  return typeof reference === "string" ? image : fullName(reference);
}

/** The image reference with a digest. The digest is derived from the name, so that it is always the same. */
const withDigest = (full: string): string =>
  full.includes("@") ? full : `${full.replace(/:[^/:]*$/, "")}@sha256:${sha256(full)}`;

export const imageID = (image: string): string => withDigest(canonicalImage(image));

/** The image of a container. */
export interface ResolvedImage {
  /** The name in the pod's spec. */
  readonly name: string;
  readonly full: string;
  readonly id: string;
}

// Cache the last resolved image, because the pods of a workload share their image.
let lastResolved: ResolvedImage | undefined;

export function resolveImage(name: string): ResolvedImage {
  if (lastResolved?.name !== name) {
    const canonical = canonicalImage(name);
    lastResolved = { name, full: canonical, id: withDigest(canonical) };
  }
  return lastResolved;
}

/** A simulated image size of 4 to 120 MB, derived from the name. */
export const imageSize = (image: string): number =>
  4_000_000 + (Number.parseInt(sha256(`size/${canonicalImage(image)}`).slice(0, 12), 16) % 116_000_000);

/** Generates a container ID that is unique to the pod, container and attempt. */
export const containerID = (podUID: string, container: string, attempt: number): string =>
  `containerd://${sha256(`run/${podUID}/${container}/${attempt}`)}`;

/** The ID of a command that runs in a container: 64 hex digits. */
export const execID = (container: string, command: readonly string[], now: number): string =>
  sha256(`exec/${container}/${command.join(" ")}/${now}`);

/** The ID of a pod's sandbox: 64 hex digits. */
export const sandboxID = (podUID: string): string => sha256(`sandbox/${podUID}`);

/** The path of the sandbox's network namespace on the node. It ends in a hash that is formatted as a version 4 UUID. */
export const networkPath = (podUID: string): string =>
  `/var/run/netns/cni-${sha256(`netns/${podUID}`).replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*$/, "$1-$2-4$3-8$4-$5")}`;

/**
 * Whether an earlier version of mockube made the container ID. In that version only containers of Jobs ended by
 * themselves.
 */
export const isOldID = (id: string, podUID: string, container: string, attempt: number): boolean =>
  id === `containerd://${sha256(`${podUID}/${container}/${attempt}`)}`;

/** Whether the image is always pulled: by its policy or, without one, because it has no tag or the tag `latest`. */
export function pullsAlways(image: string, policy: string | undefined): boolean {
  if (policy) return policy === "Always";
  const reference = parseReference(image);
  return typeof reference !== "string" && reference.digest === undefined && (reference.tag ?? "latest") === "latest";
}
