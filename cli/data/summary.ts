import type { ExportResult } from "../../cluster/copies/import-export/index.js";

export const formatCount = (count: number, singular: string, plural = `${singular}s`): string =>
  `${count} ${count === 1 ? singular : plural}`;

/** Summarizes an export for the terminal. */
export function describeExport({ files, changed, removed, kept, unread }: ExportResult): readonly string[] {
  return [
    `${formatCount(files, "object")}: ${formatCount(changed, "file")} written, ${removed} removed`,
    ...kept.map((file) => `kept ${file}: its object is gone, but the file was edited`),
    ...unread.map(({ what, why }) => `skipped ${what}: ${why}`),
  ];
}
