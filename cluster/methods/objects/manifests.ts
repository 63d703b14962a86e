/** Loads the input of `apply`: text, files, folders or objects. */
import { fileURLToPath } from "node:url";
import type { ApiObject } from "../../../api/kinds/object.js";
import { serializeJson } from "../../../api/machinery/exact.js";
import { badRequest } from "../../../server/errors.js";
import { withModelKind } from "../../arguments/client-models.js";
import { toPlainJson } from "../../arguments/plain-json.js";
import { type ManifestObject, parseManifests, readManifestsAtPath } from "../../manifests/read.js";

/**
 * Whether a string is manifest content rather than a path: multi-line YAML, or JSON that starts with a brace. It does
 * not check the file system.
 */
export const isManifestText = (input: string): boolean => /[\r\n]/.test(input) || /^\s*[[{]/.test(input);

async function fromPath(filePath: string): Promise<ManifestObject[]> {
  if (/^https?:/.test(filePath)) throw badRequest(`apply: ${filePath} is not a local path. Save it to a file first`);
  try {
    return await readManifestsAtPath(filePath);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    throw badRequest(`apply: there is no file or folder ${JSON.stringify(filePath)} in ${process.cwd()}`);
  }
}

/** Checks for a URL by its shape. `instanceof` would fail under Jest, which runs tests in another realm. */
const isUrl = (input: unknown): input is URL =>
  typeof input === "object" && input !== null && "href" in input && "protocol" in input;

function fromObject(input: unknown): Promise<ManifestObject[]> {
  if (typeof input !== "object" || input === null)
    throw badRequest(`apply takes text, files, folders and objects, not ${input === null ? "null" : typeof input}`);
  const { kind, metadata } = input as Partial<ApiObject>;
  const sourceName = kind && metadata?.name ? `${kind} ${metadata.name}` : "the object";
  return parseManifests(serializeJson(toPlainJson(input)).text, sourceName);
}

/** Loads the objects in these manifests, preserving their order. Errors include the source location. */
export async function loadManifests(input: unknown, afterRead: () => unknown): Promise<ManifestObject[]> {
  if (Array.isArray(input)) {
    const objects: ManifestObject[] = [];
    for (const item of input) objects.push(...(await loadManifests(item, afterRead)));
    return objects;
  }
  if (typeof input === "string")
    return isManifestText(input) ? parseManifests(input, "the text") : fromPath(input).finally(afterRead);
  if (ArrayBuffer.isView(input)) return parseManifests(input as Uint8Array, "the text");
  if (isUrl(input)) return fromPath(input.protocol === "file:" ? fileURLToPath(input) : input.href).finally(afterRead);
  return fromObject(withModelKind(input));
}
