/** Client-side apply copies an object into one of its annotations, which may have only 256 KiB together. Pure. */
import { stringifyLossless } from "../../api/machinery/exact.js";
import { LAST_APPLIED } from "../../cluster/manifests/recording-file.js";
import type { DefinedObject } from "./types.js";

const MAX_ANNOTATION_BYTES = 256 * 1024;

export function needsServerSideApply(
  { object, written = object }: DefinedObject,
  namespace: string | undefined,
): boolean {
  // An object with a generated name is created, and not applied.
  if (!object.metadata.name) return false;
  const { [LAST_APPLIED]: _, ...annotations } = object.metadata.annotations ?? {};
  const copy = stringifyLossless({ ...written, metadata: { ...written.metadata, namespace, annotations } });
  // Go writes each of these characters as an escape sequence.
  const escaped = copy.replace(/[<>&\u2028\u2029]/g, "\\u0000");
  const texts = Object.entries({ ...annotations, [LAST_APPLIED]: `${escaped}\n` }).flat();
  return Buffer.byteLength(texts.join("")) > MAX_ANNOTATION_BYTES;
}
