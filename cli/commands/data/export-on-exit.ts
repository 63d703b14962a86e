import type { Cluster } from "../../../cluster/index.js";
import type { FlagValues } from "../../../cluster/options/flags/types.js";
import { printStderr } from "../../output/print.js";
import { describeEdit, describeExport } from "./summary.js";

/** Returns a notice about the user's edits, for a `mockube down` that does not see this process's output. */
export async function exportOnExit(
  { url, ca, token }: Cluster,
  { exportOnExit: folder }: FlagValues,
): Promise<string | undefined> {
  if (folder === undefined) return undefined;
  const { exportTo, createJsonApiClient } = await import("../../../cluster/copies/import-export/index.js");
  const client = createJsonApiClient({ url, ca, token });
  try {
    const result = await exportTo(folder, client);
    printStderr(...describeExport(result));
    return result.edits.length > 0 ? `--export-on-exit ${result.edits.map(describeEdit).join("; ")}` : undefined;
  } finally {
    client.close();
  }
}
