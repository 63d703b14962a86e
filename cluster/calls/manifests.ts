/** Reads what `apply` is given: text, files, folders or objects. */
import { fileURLToPath } from "node:url";
import type { ApiObject } from "../../api/kinds/object.js";
import { jsonText } from "../../api/machinery/exact.js";
import { badRequest } from "../../server/errors.js";
import { type ManifestObject, readObjects, readPath } from "../copies/import-export/read.js";
import { toPlainJson } from "./plain-json.js";

/**
 * Whether a string is the text of manifests, and not a path. An object in YAML has more than one line, and one in JSON
 * begins with a brace. So the result does not depend on the files that exist.
 */
export const isManifestText = (given: string): boolean => /[\r\n]/.test(given) || /^\s*[[{]/.test(given);

async function fromPath(place: string): Promise<ManifestObject[]> {
  if (/^https?:/.test(place)) throw badRequest(`apply: ${place} is not a local path. Save it to a file first`);
  try {
    return await readPath(place);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    throw badRequest(`apply: there is no file or folder ${JSON.stringify(place)} in ${process.cwd()}`);
  }
}

/** Also accepts a URL from another realm, because Jest gives tests their own classes. */
const isUrl = (given: unknown): given is URL =>
  typeof given === "object" && given !== null && "href" in given && "protocol" in given;

/** The objects of these manifests, in the same order. Errors say where the mistake is. */
export async function loadManifests(given: unknown): Promise<ManifestObject[]> {
  if (Array.isArray(given)) {
    const found: ManifestObject[] = [];
    for (const one of given) found.push(...(await loadManifests(one)));
    return found;
  }
  if (typeof given === "string") return isManifestText(given) ? readObjects(given, "the text") : fromPath(given);
  if (ArrayBuffer.isView(given)) return readObjects(given as Uint8Array, "the text");
  if (isUrl(given)) return fromPath(given.protocol === "file:" ? fileURLToPath(given) : given.href);
  if (typeof given !== "object" || given === null)
    throw badRequest(`apply takes text, files, folders and objects, not ${given === null ? "null" : typeof given}`);
  const { kind, metadata } = given as Partial<ApiObject>;
  return readObjects(
    jsonText(toPlainJson(given)).text,
    kind && metadata?.name ? `${kind} ${metadata.name}` : "the object",
  );
}
