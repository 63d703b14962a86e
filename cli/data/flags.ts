import type { Command } from "commander";
import type { Cluster } from "../../cluster/index.js";
import { printStderr } from "../print.js";
import { describeExport } from "./summary.js";

/** Flags for importing objects at startup and exporting them at shutdown. */
export interface DataFlags {
  readonly from?: string;
  readonly exportOnExit?: string;
}

export const addDataFlags = (command: Command): Command =>
  command
    .option(
      "--from <dir>",
      "load objects from this folder or file at startup: your manifests, or the output of `mockube export`",
    )
    .option("--export-on-exit <dir>", "export the cluster's objects to this folder on exit, as `mockube export` does");

export async function exportOnExit({ url, ca, token }: Cluster, { exportOnExit: folder }: DataFlags): Promise<void> {
  if (folder === undefined) return;
  const { exportTo, createJsonApiClient } = await import("../../cluster/copies/import-export/index.js");
  const client = createJsonApiClient({ url, ca, token });
  try {
    printStderr(...describeExport(await exportTo(folder, client)));
  } finally {
    client.close();
  }
}
