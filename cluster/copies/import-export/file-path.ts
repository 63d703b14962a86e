import { createHash } from "node:crypto";
import type { ApiObject } from "../../../api/kinds/object.js";
import { percentEncode } from "../../../simulation/files/stored-name.js";
import { qualifiedResourceName, type ResourceDescription } from "./discovery.js";

/** The folder of cluster-scoped objects. No namespace can have this name. */
const CLUSTER_SCOPED_FOLDER = "_cluster";

/** The longest name in bytes: most file systems allow 255, and `.yaml` needs five. */
const MAX_NAME_BYTES = 240;
/** The length of a truncated name, which leaves room for `~~` and a hash of 32 digits. */
const TRUNCATED_NAME_BYTES = MAX_NAME_BYTES - 40;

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

/** Returns a bit mask of the positions of the capital letters. The lowest bit is the first character. */
function capitalsMaskOf(name: string): bigint {
  let mask = 0n;
  for (const [i, char] of [...name].entries()) {
    if (/[A-Z]/.test(char)) mask |= 1n << BigInt(i);
  }
  return mask;
}

/** Escapes a name for use as a path segment, so that it is valid and unique on every file system. */
export function escapePathSegment(name: string): string {
  // Percent-encode whatever a file system may refuse, as in `system%3anode`.
  const safeName = name
    .replace(/[^A-Za-z0-9._-]|^\./gu, percentEncode)
    .replace(DEVICE, (device) => percentEncode(device[0]) + device.slice(1));

  // Some file systems ignore case, so record the positions of capitals in a suffix, as in `Admin~1`.
  const capitalsMask = capitalsMaskOf(safeName);
  const uniqueName = capitalsMask ? `${safeName}~${capitalsMask.toString(16)}` : safeName;
  if (uniqueName.length <= MAX_NAME_BYTES) return uniqueName;

  const hash = createHash("sha256").update(name).digest("hex").slice(0, 32);
  return `${safeName.slice(0, TRUNCATED_NAME_BYTES)}~~${hash}`;
}
