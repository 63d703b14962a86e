/**
 * Migrates the AOF of a Redis before 7 whose image has a tag and a digest. mockube 1.11.0 and earlier ignored such a
 * tag, and wrote the folder of Redis 7, without recording a format.
 */

import type { Process } from "../../kernel/program.js";
import { listFiles, replaceFile } from "../../lib/io/write.js";
import { AppendOnlyFile } from "./aof.js";
import type { RedisConfig } from "./config.js";
import { FORMAT_FIELD } from "./rdb.js";

/** Joins the folder's files. The manifest is removed next, so the next start repeats an interrupted migration. */
export function migratePinnedAof(process: Process, config: RedisConfig): void {
  const { files } = process;
  const [name, folder] = [config.get("appendfilename"), config.get("appenddirname")];
  const aof = new AppendOnlyFile(process, { name, folder });
  // An incomplete folder is left as it is, so that it can be repaired.
  if (aof.findLostFile()) return;
  const parts = aof.findFiles()?.map((path) => Buffer.from(files.read(path)));
  if (!parts?.length || parts[0].includes(FORMAT_FIELD)) return;
  replaceFile(process, name, Buffer.concat(parts));
  files.remove(`${folder}/${name}.manifest`);
  files.flush(folder);
  for (const path of listFiles(files, folder)) if (path.startsWith(`${folder}/${name}.`)) files.remove(path);
  if (files.names(folder).length === 0) files.removeFolder(folder);
}
