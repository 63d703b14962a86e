import type { ExportResult } from "../../cluster/copies/import-export/index.js";

export const formatCount = (count: number, singular: string, plural = `${singular}s`): string =>
  `${count} ${count === 1 ? singular : plural}`;

/** Summarizes an export for the terminal. */
export function describeExport({
  fileCount,
  changedCount,
  removedCount,
  keptFiles,
  readFailures,
}: ExportResult): readonly string[] {
  return [
    `${formatCount(fileCount, "object")}: ${formatCount(changedCount, "file")} written, ${removedCount} removed`,
    ...keptFiles.map((file) => `kept ${file}: its object is gone, but the file was edited`),
    ...readFailures.map(({ resource, reason }) => `skipped ${resource}: ${reason}`),
  ];
}
