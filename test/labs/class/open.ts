import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { parse } from "csv-parse/sync";
import { onTestFinished } from "vitest";
import { type LabClass, openClass } from "../../../labs/class/class.js";
import type { ResultsFile } from "../../../ui/protocol/class.js";
import { createPageApi } from "../../../ui/requests/api.js";

export const tokenOf = (link: string): string => link.split("/#")[1];
export const pageAt = (link: string) => createPageApi(tokenOf(link), link.split("/#")[0]);

/** Returns the rows of the detailed results, without the headings. */
export async function readResults({ boardLink }: LabClass): Promise<string[][]> {
  const { csv } = await pageAt(boardLink).request<ResultsFile>("/board/results?detailed=true");
  return parse(csv, { bom: true, from_line: 2 });
}

/** Returns a class folder that lasts for one test, and a function that starts or restarts its class. */
export function useClassFolder() {
  const folder = mkdtempSync(path.join(os.tmpdir(), "class-"));
  let opened: LabClass | undefined;
  async function stop(): Promise<void> {
    await opened?.stop();
    opened = undefined;
  }
  onTestFinished(async () => {
    await stop();
    rmSync(folder, { recursive: true, force: true });
  });
  async function restart(settings: Partial<Parameters<typeof openClass>[0]> = {}): Promise<LabClass> {
    await stop();
    const address = { bindAddress: "127.0.0.1", host: "127.0.0.1" };
    opened = await openClass({ folder, address, port: 0, language: "en", pace: "instant", ...settings });
    return opened;
  }
  return { folder, restart, stop };
}
