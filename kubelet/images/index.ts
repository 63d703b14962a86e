/** Looks up well-known images, to tell which tags exist and how a container without a command behaves. */

import type { ImageReference } from "../../api/machinery/image-reference.js";
import { COMMUNITY_IMAGES } from "./community.js";
import type { ImageProfile } from "./facts.js";
import { KUBERNETES_IMAGES, MIRRORS } from "./kubernetes.js";
import { MISSPELT_IMAGES } from "./misspelt.js";
import { OFFICIAL_IMAGES } from "./official.js";
import { hasTag } from "./tags.js";

export type { ImageProfile } from "./facts.js";

/** Matches the path of a Docker Official Image, such as `library/nginx`, and captures the name. */
const OFFICIAL_PATH = /^library\/([^/]+)$/;
const lookup = (table: Readonly<Record<string, ImageProfile>>, name: string): ImageProfile | undefined =>
  Object.hasOwn(table, name) ? table[name] : undefined;

/** Maps an image on a mirror registry to the name under which the image tables list it. */
function resolveMirror({ domain, path }: ImageReference): { domain: string; path: string } {
  const name = `${domain}/${path}`;
  const mirror = MIRRORS.find(([from]) => name.startsWith(from));
  const [mirrorPrefix, canonicalPrefix] = mirror ?? ["", ""];
  const canonical = canonicalPrefix + name.slice(mirrorPrefix.length);
  const slash = canonical.indexOf("/");
  return { domain: canonical.slice(0, slash), path: canonical.slice(slash + 1) };
}

/** Applies a tag's variant overrides to an image's entry. */
function withVariant(profile: ImageProfile, tag: string): ImageProfile {
  const { variants = {} } = profile;
  const variant = tag.split("-").find((word) => Object.hasOwn(variants, word));
  return variant ? { ...profile, ...variants[variant] } : profile;
}

function findDockerHubProfile(path: string): ImageProfile | undefined {
  const officialName = OFFICIAL_PATH.exec(path)?.[1];
  return officialName ? lookup(OFFICIAL_IMAGES, officialName) : lookup(COMMUNITY_IMAGES, path);
}

/** Looks up an image in the table of well-known images. */
export function findImageProfile(reference: ImageReference): ImageProfile | undefined {
  const { domain, path } = resolveMirror(reference);
  const profile = domain === "docker.io" ? findDockerHubProfile(path) : undefined;
  const found = profile ?? lookup(KUBERNETES_IMAGES, `${domain}/${path}`);
  return found && withVariant(found, reference.tag ?? "latest");
}

/**
 * Returns which part of an image reference does not exist, if any. Images that are not in the tables are assumed to
 * exist.
 */
export function findMissingPart(reference: ImageReference): "registry" | "repository" | "tag" | undefined {
  const { domain, path, tag = "latest", digest } = reference;
  // Podman names local builds `localhost/…`, but nodes run no registry there. `localhost:PORT` is accepted, because it
  // may be a real registry.
  if (domain === "localhost") return "registry";
  if (domain === "docker.io" && MISSPELT_IMAGES.has(OFFICIAL_PATH.exec(path)?.[1] ?? "")) return "repository";
  const profile = digest === undefined ? findImageProfile(reference) : undefined;
  return profile && !hasTag(profile, tag) ? "tag" : undefined;
}
