import { mkdir, open, readdir, rename, rm } from "node:fs/promises";
import path from "node:path";
import { escapeJsonControls } from "../../api/kinds/text.js";

export interface LogFileOptions {
  /** The path of the log file, or `-` for standard output. */
  readonly path: string;
  /**
   * In "batch" mode, requests do not wait for the disk. In "blocking" mode, each line is written before the response.
   */
  readonly mode: "batch" | "blocking";
  /** The size in megabytes at which the file is rotated. 0 disables rotation. */
  readonly maxSize: number;
  /** The number of rotated files to keep, or 0 for no limit. */
  readonly maxBackup: number;
  /** The number of days to keep rotated files, or 0 for no limit. */
  readonly maxAge: number;
  /** Called when lines were lost. */
  onError(error: Error): void;
}

interface LogFile {
  write(line: string): void;
  /** Resolves when all lines are written. */
  close(): Promise<void>;
}

/** The maximum number of bytes buffered for a slow disk. Further lines are lost, as in kube-apiserver. */
const MAX_WAITING_BYTES = 64 * 1024 * 1024;
const MEGABYTE = 1024 * 1024;
const DAY_MS = 86_400_000;
const STDOUT_FD = 1;

/** Creates the file and its folder if they are missing, and returns the file's size. */
async function ensureLogFile(file: string): Promise<number> {
  await mkdir(path.dirname(file), { recursive: true, mode: 0o700 });
  const handle = await open(file, "a", 0o600);
  const { size } = await handle.stat();
  await handle.close();
  return size;
}

/**
 * Opens a file to which lines are appended. Old files are named and kept like kube-apiserver's:
 * `audit-2026-07-01T08-00-00.000.log` (lumberjack). Throws if the file cannot be written.
 */
export async function openLogFile(options: LogFileOptions): Promise<LogFile> {
  const { path: file, mode, maxSize, onError } = options;
  const isFile = file !== "-";
  let size = isFile ? await ensureLogFile(file) : 0;

  // pino's writer, sonic-boom, keeps one write in flight, and batches the lines that arrive meanwhile.
  const { destination } = (await import("pino")).default;
  const stream = destination({
    dest: isFile ? file : STDOUT_FD,
    sync: mode === "blocking",
    maxLength: MAX_WAITING_BYTES,
    mode: 0o600,
  });
  // Wait until the file is open. Otherwise, a long first line would trigger a rotation before the line is written.
  const opened = new Promise<void>((resolve) => stream.once("ready", resolve).once("error", () => resolve()));

  // Only the first error is reported, until the stream drains again.
  let hasReportedError = false;
  const reportError = (error: Error): void => {
    if (!hasReportedError) onError(error);
    hasReportedError = true;
  };
  stream.on("error", (error) => {
    // Let stdout's existing listeners handle errors such as a closed pipe.
    if (!isFile && process.stdout.listenerCount("error") > 0) process.stdout.emit("error", error);
    else reportError(error);
  });
  stream.on("drop", () => reportError(new Error("the disk is too slow for the audit log: events were lost")));
  stream.on("drain", () => {
    hasReportedError = false;
  });

  await opened;

  let rotation: Promise<void> | undefined;
  const rotate = async (): Promise<void> => {
    await rename(file, backupName(file, new Date()));
    stream.reopen();
    size = 0;
    await removeOldBackups(options, Date.now());
  };
  const startRotationIfIdle = (): void => {
    rotation ??= rotate()
      .catch(reportError)
      .finally(() => {
        rotation = undefined;
      });
  };

  return {
    write(line) {
      const sanitized = escapeJsonControls(line);
      stream.write(sanitized);
      size += sanitized.length;
      if (isFile && maxSize > 0 && size >= maxSize * MEGABYTE) startRotationIfIdle();
    },
    async close() {
      await rotation;
      await new Promise<void>((resolve) => {
        stream.once("close", () => resolve()).once("error", () => resolve());
        stream.end();
      });
    },
  };
}

function backupName(file: string, time: Date): string {
  const { dir, name, ext } = path.parse(file);
  return path.join(dir, `${name}-${time.toISOString().slice(0, -1).replaceAll(":", "-")}${ext}`);
}

async function removeOldBackups({ path: file, maxBackup, maxAge }: LogFileOptions, now: number): Promise<void> {
  const { dir, name, ext } = path.parse(file);
  const backups = (await readdir(dir || "."))
    .filter((fileName) => fileName.startsWith(`${name}-`) && fileName.endsWith(ext))
    .map((fileName) => {
      const timestamp = fileName.slice(name.length + 1, fileName.length - ext.length);
      return { fileName, rotatedAt: parseBackupTime(timestamp) };
    })
    .filter(({ rotatedAt }) => !Number.isNaN(rotatedAt))
    .sort((a, b) => b.rotatedAt - a.rotatedAt);
  const expired = backups.filter(({ rotatedAt }, index) => {
    const isSurplus = maxBackup > 0 && index >= maxBackup;
    const isTooOld = maxAge > 0 && now - rotatedAt > maxAge * DAY_MS;
    return isSurplus || isTooOld;
  });
  for (const { fileName } of expired) await rm(path.join(dir, fileName), { force: true });
}

/** Reads the time in a file name: `2026-07-01T08-00-00.000`. */
function parseBackupTime(text: string): number {
  if (!/^\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d\.\d{3}$/.test(text)) return Number.NaN;
  const [date, time] = text.split("T");
  return Date.parse(`${date}T${time.replaceAll("-", ":")}Z`);
}
