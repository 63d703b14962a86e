import { packTar } from "modern-tar";

/** Packs a tar archive of JSON files. */
export function packArchive(files: Readonly<Record<string, unknown>>): Promise<Uint8Array> {
  const entries = Object.entries(files).map(([name, content]) => {
    const body = JSON.stringify(content);
    return { header: { name, size: Buffer.byteLength(body) }, body };
  });
  return packTar(entries);
}
