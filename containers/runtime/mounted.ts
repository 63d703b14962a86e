import type { Mount } from "../container.js";

/** The text of a file from a volume such as a ConfigMap; undefined when there is none at the path. */
export function textIn(mounts: readonly Mount[], path: string): string | undefined {
  for (const { path: folder, source, subPath } of mounts) {
    const isFile = path === folder && subPath !== undefined;
    if (source.kind !== "files" || !(isFile || path.startsWith(`${folder}/`))) continue;
    const name = isFile ? subPath : [subPath, path.slice(folder.length + 1)].filter(Boolean).join("/");
    const content = source.files().find((file) => file.path === name)?.content;
    if (content !== undefined) return Buffer.from(content).toString();
  }
  return undefined;
}
