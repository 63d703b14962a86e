import type { Cluster } from "../../cluster/index.js";
import type { FlagValues } from "../../cluster/options/flags/types.js";
import { printStderr } from "../print.js";
import { describeExport } from "./summary.js";

export async function exportOnExit({ url, ca, token }: Cluster, { exportOnExit: folder }: FlagValues): Promise<void> {
  if (folder === undefined) return;
  const { exportTo, createJsonApiClient } = await import("../../cluster/copies/import-export/index.js");
  const client = createJsonApiClient({ url, ca, token });
  try {
    printStderr(...describeExport(await exportTo(folder, client)));
  } finally {
    client.close();
  }
}
