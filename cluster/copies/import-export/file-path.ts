import { createHash } from "node:crypto";
import type { ApiObject } from "../../../api/kinds/object.js";
import { qualifiedResourceName, type ResourceDescription } from "./discovery.js";

/** The folder of cluster-scoped objects. No namespace can have this name. */
const CLUSTER_SCOPED_FOLDER = "_cluster";

/** The longest name in bytes: most file systems allow 255, and `.yaml` needs five. */
const MAX_NAME_BYTES = 240;

/**
 * Returns the path of an object's file, with slashes: `default/statefulsets.apps/web.yaml`,
 * `_cluster/nodes/node-0.yaml`. It is unique on every file system.
 */
export const exportFilePath = (
  resource: Pick<ResourceDescription, "name" | "apiVersion">,
  { metadata }: ApiObject,
): string =>
  [
    metadata.namespace ? escapePathSegment(metadata.namespace) : CLUSTER_SCOPED_FOLDER,
    qualifiedResourceName(resource),
    `${escapePathSegment(metadata.name ?? "")}.yaml`,
  ].join("/");

/** Names that Windows reserves for devices. */
const DEVICE = /^(?:con|prn|aux|nul|com\d|lpt\d)(?=$|\.)/i;

/**
 * Escapes a name for use as a path segment. Characters that a file system may refuse are percent-encoded, as in
 * `system%3anode`. Some file systems ignore case, so a name with capitals gets a suffix: a tilde and a hexadecimal bit
 * mask of their positions, as in `Admin~1`. A name that is too long is truncated, and ends in a hash.
 */
export function escapePathSegment(name: string): string {
  const safeName = name
    .replace(/[^A-Za-z0-9._-]|^\./gu, percentEncode)
    .replace(DEVICE, (device) => percentEncode(device[0]) + device.slice(1));
  const capitalsMask = [...safeName].reduce((bits, c, i) => (/[A-Z]/.test(c) ? bits | (1n << BigInt(i)) : bits), 0n);
  const uniqueName = capitalsMask ? `${safeName}~${capitalsMask.toString(16)}` : safeName;
  // Truncation leaves room for `~~` and the 32 digits of the hash.
  return uniqueName.length <= MAX_NAME_BYTES
    ? uniqueName
    : `${safeName.slice(0, MAX_NAME_BYTES - 40)}~~${createHash("sha256").update(name).digest("hex").slice(0, 32)}`;
}

const percentEncode = (text: string): string =>
  [...Buffer.from(text)].map((byte) => `%${byte.toString(16).padStart(2, "0")}`).join("");
