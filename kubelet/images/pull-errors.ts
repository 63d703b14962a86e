/** Why a simulated pull fails, in the words of containerd and the kubelet. */

import { fullName, type ImageReference } from "../../api/machinery/image-reference.js";
import type { ImagePullResult } from "../pod/prediction.js";
import { findMissingPart } from "./index.js";

/**
 * containerd's error for a tag that is not in the registry. Source: containerd 2.2,
 * internal/cri/server/images/image_pull.go, core/transfer/local/pull.go.
 */
export const describeMissingTag = (image: string): string =>
  `rpc error: code = NotFound desc = failed to pull and unpack image "${image}": failed to resolve image: ${image}: not found`;

/**
 * containerd's error for a repository that Docker Hub does not have, or that is private. Source:
 * core/remotes/docker/resolver.go.
 */
export const describeMissingRepository = (image: string): string =>
  `rpc error: code = Unknown desc = failed to pull and unpack image "${image}": failed to resolve image: pull access denied, repository does not exist or may require authorization: server message: insufficient_scope: authorization failed`;

/**
 * Builds containerd's error message for a registry that refuses the connection. Source:
 * core/remotes/docker/config/hosts.go, which asks localhost over HTTPS only.
 */
function describeMissingRegistry(reference: ImageReference): string {
  const { domain, path, tag = "latest", digest = tag } = reference;
  const request = `Head "https://${domain}/v2/${path}/manifests/${digest}": dial tcp [::1]:443: connect: connection refused`;
  return `rpc error: code = Unknown desc = failed to pull and unpack image "${fullName(reference)}": failed to resolve image: failed to do request: ${request}`;
}

/**
 * The kubelet's error for a missing image with `imagePullPolicy: Never`. Source: image_manager.go
 * imageNotPresentOnNeverPolicyError.
 */
export const imageNeverPullError = (image: string): ImagePullResult => ({
  ok: false,
  reason: "ErrImageNeverPull",
  message: `Container image "${image}" is not present with pull policy of Never`,
});

export function pullFromRegistry(reference: ImageReference, isPresent: boolean): ImagePullResult {
  const missingPart = findMissingPart(reference);
  // A missing registry is not an error if the node already has the image. The image may be a user-supplied program,
  // which can have any name.
  if (missingPart === undefined || (missingPart === "registry" && isPresent)) return { ok: true };
  if (missingPart === "registry") return { ok: false, message: describeMissingRegistry(reference) };
  if (missingPart === "tag") return { ok: false, message: describeMissingTag(fullName(reference)) };
  return { ok: false, message: describeMissingRepository(fullName(reference)) };
}
