/**
 * Finds the tag of an image reference, which determines the default `imagePullPolicy`. Source: pkg/util/parsers
 * ParseImageName, distribution/reference.
 */

import { type FieldError, invalid } from "../../../machinery/field.js";
import { validateOneOf } from "../../validation/core.js";

const MAX_NAME_LENGTH = 255;
const IMAGE_ID = /^[a-f0-9]{64}$/;
const PATH = "[a-z0-9]+(?:(?:\\.|_|__|-+)[a-z0-9]+)*";
const DOMAIN =
  "(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9])(?:\\.(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9]))*";
const HOST = `(?:${DOMAIN}|\\[(?:[a-fA-F0-9:]+)\\])(?::[0-9]+)?`;
/** Matches `[host/]path[:tag][@digest]`, and captures the name, the tag and the digest. */
const REFERENCE = new RegExp(
  `^((?:${HOST}/)?${PATH}(?:/${PATH})*)(?::([\\w][\\w.-]{0,127}))?(?:@([A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9a-fA-F]{32,}))?$`,
);

/** Returns an image's tag. It is "latest" without a tag or digest, and "" for digest-only or invalid references. */
export function imageTag(image: string): string {
  // A bare image ID is not a valid reference.
  if (IMAGE_ID.test(image)) return "";
  const match = REFERENCE.exec(image);
  if (!match) return "";
  const [, name, tag, digest] = match;
  if (name.length > MAX_NAME_LENGTH) return "";
  return tag ?? (digest ? "" : "latest");
}

/** Captures a first component that is a registry: `localhost`, or one with a dot, a colon or a capital letter. */
const REGISTRY_PREFIX = /^(?=localhost\/|[^/]*[.:A-Z])([^/]+)\//;
const DOCKER_HUB = "docker.io";

/** Spells out what a reference to Docker Hub may omit. */
function fullFormOf(text: string): { registry: string; rest: string } {
  const [prefix, registry] = REGISTRY_PREFIX.exec(text) ?? ["", DOCKER_HUB];
  const rest = text.slice(prefix.length);
  if (registry !== DOCKER_HUB && registry !== `index.${DOCKER_HUB}`) return { registry, rest };
  return { registry: DOCKER_HUB, rest: rest.includes("/") ? rest : `library/${rest}` };
}

/** Parses a reference that must be written out in full. Source: distribution/reference ParseNamed. */
export function parseCanonicalReference(text: string): { error?: string; tag?: string; digest?: string } {
  const { registry, rest } = fullFormOf(text);
  const fullForm = `${registry}/${rest}`;
  const [untagged] = rest.split(":", 1);
  const [, name = "", tag, digest] = REFERENCE.exec(fullForm) ?? [];
  if (IMAGE_ID.test(text))
    return { error: `invalid repository name (${text}), cannot specify 64-byte hexadecimal strings` };
  if (untagged !== untagged.toLowerCase())
    return { error: `invalid reference format: repository name (${untagged}) must be lowercase` };
  if (name === "") return { error: "invalid reference format" };
  if (name.length - `${registry}/`.length > MAX_NAME_LENGTH)
    return { error: `repository name must not be more than ${MAX_NAME_LENGTH} characters` };
  if (text !== fullForm) return { error: "repository name must be canonical" };
  return { tag, digest };
}

export const PULL_POLICIES = ["Always", "IfNotPresent", "Never"];
export const validatePullPolicy = (policy: string | undefined, path: string): FieldError[] =>
  validateOneOf(policy, PULL_POLICIES, path);
