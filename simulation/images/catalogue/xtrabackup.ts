/** Percona XtraBackup, with which a new replica of MySQL copies the data of a running server. */

import { SEED_FILE } from "../../../containers/databases/database.js";
import { ncat } from "../../commands/network/ncat.js";
import type { Process, Program } from "../../kernel/program.js";
import { CommandError, readOptions } from "../../lib/command-line/options.js";
import { readLine, takeBytes } from "../../lib/io/streams.js";
import { makeFolders, writeAndReturn } from "../../lib/io/write.js";
import { CONNECTION_OPTIONS, connectMysql, mysqlClient } from "../../servers/mysql/client.js";
import { readClientOptions, readServerSettings } from "../../servers/mysql/settings.js";
import { DATA_FILE } from "../../servers/sql/store.js";
import { debianSystem } from "../base/debian.js";
import { createProgramLayer, mergeLayers } from "../base/system.js";
import type { Image, ImageCatalogue } from "../image.js";

/** This file is written last, so that only a complete backup looks like a data directory. */
const MARKER = "mysql/xtrabackup_checkpoints";

function writeWithParents({ files }: Process, path: string, bytes: Uint8Array, { append = false } = {}): void {
  const absolutePath = path[0] === "/" ? path : `${files.folder}/${path}`;
  const parentFolder = absolutePath.replace(/[^/]*$/, "");
  makeFolders(files, parentFolder);
  files.write(path, bytes, { append });
}

/** Connects to the server, and returns the contents of the backup's files by name. */
async function collectBackup(
  process: Process,
  options: ReturnType<typeof readClientOptions>,
): Promise<Map<string, Uint8Array>> {
  const { files } = process;
  const { channel, error } = await connectMysql(process, options);
  if (!channel) throw new CommandError(`Failed to connect to MySQL server: ${error?.message}`);

  const contents = new Map<string, Uint8Array>();
  try {
    const { binlog, source } = (await channel.request<{ binlog?: string; source?: string }>({ backup: true })) ?? {};
    const dataDirectory = readServerSettings(process).get("datadir");
    for (const name of [SEED_FILE, DATA_FILE]) contents.set(name, files.read(`${dataDirectory}/${name}`));
    if (binlog) contents.set("xtrabackup_binlog_info", Buffer.from(`${binlog}\n`));
    if (source && options.has("slave-info")) contents.set("xtrabackup_slave_info", Buffer.from(`${source}\n`));
  } finally {
    channel.close();
  }
  contents.set(MARKER, Buffer.from("backup_type = full-backuped\n"));
  return contents;
}

const xtrabackup: Program = async (process) => {
  const { files, stdout, stderr } = process;
  const optionSpec = `${CONNECTION_OPTIONS} --backup --prepare --stream: --target-dir: --datadir: --slave-info --parallel:`;
  const options = readClientOptions(process, "xtrabackup", optionSpec);
  const target = options.value("target-dir") ?? "xtrabackup_backupfiles";
  if (options.has("prepare")) {
    if (!files.kind(`${target}/${MARKER}`)) throw new CommandError(`cannot open ${target}/xtrabackup_checkpoints`);
    return writeAndReturn(stderr, "completed OK!\n");
  }
  if (!options.has("backup")) throw new CommandError("only --backup and --prepare are simulated by mockube");

  for (const [name, bytes] of await collectBackup(process, options)) {
    process.allocate(bytes.length);
    if (options.has("stream")) await stdout.write(Buffer.concat([Buffer.from(`${name} ${bytes.length}\n`), bytes]));
    else writeWithParents(process, `${target}/${name}`, bytes);
  }
  return writeAndReturn(stderr, "completed OK!\n");
};

const MAX_HEADER_BYTES = 100;

/** Extracts a backup stream, in which each file follows a header line with its name and size. */
const xbstream: Program = async (process) => {
  const options = readOptions(process.args, "x,extract v,verbose C,directory: p,parallel:");
  const readHeader = () => readLine(process, process.stdin, MAX_HEADER_BYTES);
  for (let line = await readHeader(); line; line = await readHeader()) {
    const [, name, size] = /^((?:mysql\/)?\w[\w.]*) (\d+)\n$/.exec(line.toString()) ?? [];
    if (!name) throw new CommandError("backups of real servers are not simulated by mockube");
    const path = `${options.value("C") ?? "."}/${name}`;
    writeWithParents(process, path, new Uint8Array());
    const throwTruncated = (): never => {
      throw new CommandError("the stream ends too early");
    };
    for await (const bytes of takeBytes(process.stdin, Number(size), throwTruncated))
      writeWithParents(process, path, bytes, { append: true });
  }
  return 0;
};

const mysql = mysqlClient({ product: "MySQL", isPostgres: false, version: "8.4.7" });
const image = (): Image => ({
  hasOwnWireProtocol: true,
  command: ["xtrabackup"],
  layer: mergeLayers(debianSystem(), createProgramLayer({ mysql, ncat, xbstream, xtrabackup }, "bin")),
});

export const XTRABACKUP: ImageCatalogue = { "google-samples/xtrabackup": image, "percona/percona-xtrabackup": image };
