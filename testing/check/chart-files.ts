/** Reads the copy of a chart. */
import { glob, readFile } from "node:fs/promises";
import path from "node:path";
import { gunzipSync } from "node:zlib";
import { decodeText } from "../../api/kinds/text.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { MAX_ARCHIVE_BYTES } from "./archive.js";
import { parseYaml } from "./manifests.js";

export interface ChartDependency {
  readonly name: string;
  readonly version?: string;
  readonly repository?: string;
}

interface ChartFile {
  readonly name?: string;
  readonly type?: string;
  readonly version?: string;
  readonly dependencies?: readonly ChartDependency[];
}

/** Helm itself reports a file that is invalid. */
export const parseChartFile = async (content: Buffer): Promise<ChartFile> =>
  (await parseYaml(decodeText(content)).catch(() => undefined)) ?? {};

export const readOptional = (folder: string, name: string): Promise<Buffer> =>
  readFile(path.join(folder, name)).catch(() => Buffer.alloc(0));

/** Yields the files that `files` selects, and each packed dependency, or undefined for one that cannot be unpacked. */
export async function* readChartTexts(folder: string, files: string): AsyncGenerator<string | undefined> {
  for await (const file of glob([files, "**/*.tgz"], { cwd: folder })) {
    const bytes = await readOptional(folder, file);
    const unpack = () => gunzipSync(bytes, { maxOutputLength: MAX_ARCHIVE_BYTES });
    yield (file.endsWith(".tgz") ? unlessThrows(unpack) : bytes)?.toString("latin1");
  }
}

/** Whether a file that `files` selects, or a packed dependency, may match. A tar archive has its files as plain text. */
export async function mayContain(folder: string, files: string, pattern: RegExp): Promise<boolean> {
  for await (const text of readChartTexts(folder, files)) if (text === undefined || pattern.test(text)) return true;
  return false;
}
