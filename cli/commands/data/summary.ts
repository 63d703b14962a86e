import type { ExportResult } from "../../../cluster/copies/import-export/index.js";

export const formatCount = (count: number, singular: string, plural = `${singular}s`): string =>
  `${count} ${count === 1 ? singular : plural}`;

export function describeEdit(edit: ExportResult["edits"][number]): string {
  if (edit.object === "changed")
    return `kept your version of ${edit.file} as ${edit.copy}: the file was edited, and its object has changed too`;
  return edit.object === "gone"
    ? `kept ${edit.file}: its object is gone, but the file was edited`
    : `kept ${edit.file}: the file was edited, and its object has not changed`;
}

/** Summarizes an export for the terminal. */
export function describeExport({
  fileCount,
  changedCount,
  removedCount,
  edits,
  readFailures,
}: ExportResult): readonly string[] {
  return [
    `${formatCount(fileCount, "object")}: ${formatCount(changedCount, "file")} written, ${removedCount} removed`,
    ...edits.map(describeEdit),
    ...readFailures.map(({ resource, reason }) => `skipped ${resource}: ${reason}`),
  ];
}
