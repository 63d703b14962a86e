/**
 * Saves and loads a Redis server's data, as RDB snapshots and as an append-only file (AOF). In log calls, `*` is a
 * notice and `#` a warning.
 */

import type { Pausable } from "../../../api/machinery/work.js";
import { SystemError, tryCall, WriteError } from "../../errors.js";
import { runUnobserved } from "../../files/observer.js";
import type { Process } from "../../kernel/program.js";
import { replaceFile } from "../../lib/io/write.js";
import { describeSave, isOnVolume } from "../database/data-volume.js";
import { AppendOnlyFile } from "./aof.js";
import { AofLoader, type AofReplayer, LOGS_EXPIRY_FIELD } from "./aof-loader.js";
import type { RedisInstance } from "./instance.js";
import { createLogger } from "./log.js";
import { RedisError } from "./protocol.js";
import { FORMAT_FIELD, findFormatError, parseRdb, RdbError, serializeRdb } from "./rdb.js";

const FORK_MEMORY_MESSAGE = "Fork CoW for RDB: current 0 MB, peak 0 MB, average 0 MB";
/** Redis waits for 64 MiB (auto-aof-rewrite-min-size), but it replays commands much faster than mockube. */
const MIN_REWRITE_BYTES = 1024 * 1024;
/** Applies even if automatic rewrites are turned off. */
const FORCED_REWRITE_BYTES = 64 * 1024 * 1024;
/** The pause after a failed background save. Source: CONFIG_BGSAVE_RETRY_DELAY. */
const SAVE_RETRY_MS = 5000;
const SNAPSHOT_ERROR =
  "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. Commands that may modify the data set are disabled, because this instance is configured to report errors during writes if RDB snapshotting fails (stop-writes-on-bgsave-error option). Please check the Redis logs for details about the RDB error.";

/** The message is the last line of the real server's log. */
class LostAofError extends Error {}

/** Parses the `save` setting, which lists pairs of seconds and changes, such as "3600 1 300 100". */
function parseSaveRules(setting: string): { seconds: number; changes: number }[] {
  const numbers = setting.split(" ").filter(Boolean).map(Number);
  const rules: { seconds: number; changes: number }[] = [];
  for (let i = 0; i + 1 < numbers.length; i += 2) rules.push({ seconds: numbers[i], changes: numbers[i + 1] });
  return rules;
}

/** Whether the working directory is /data, and lies on a read-only root file system instead of a volume. */
function isDataOnReadOnlyRoot({ files }: Process): boolean {
  const dataMount = files.mounts().findLast(({ path }) => path === "/" || path === files.folder);
  return files.folder === "/data" && dataMount?.path === "/" && Boolean(dataMount.readOnly);
}

export class RedisPersistence {
  /** The time of the last save in seconds, as LASTSAVE reports it. */
  lastSaveSeconds: number;
  saveCount = 0;
  isSaving = false;
  /** False while the data is being loaded at startup. */
  isLoaded = false;
  /** False from a failed background save until the next successful save. */
  lastSaveSucceeded = true;
  /** The error of the last write to the AOF, if it failed. */
  aofError: SystemError | undefined;
  /** The earliest time at which a failed save is retried. */
  private nextRetryAt = 0;
  private lastCheckpoint: { readonly changeCount: number; readonly path: string } | undefined;
  private unreadData: string | undefined;
  private readonly pathAtStart: string;
  /** The server's change count at the last save. */
  private savedChanges = 0;
  private timer: { readonly at: number; readonly stop: () => void } | undefined;
  /** Whether the current AOF has `LOGS_EXPIRY_FIELD`. */
  private logsExpiry = false;
  /** The size of the AOF after its last rewrite, or an estimate. The next rewrite is due at twice this size. */
  private compactAofSize = 0;
  /** Whether a start reads the AOF instead of the RDB file. `CONFIG SET` does not change that. */
  private readonly startsFromAof: boolean;
  readonly aof: AppendOnlyFile;

  constructor(private readonly server: RedisInstance) {
    const { process, config, isVersionAtLeast } = server;
    this.lastSaveSeconds = Math.floor(process.now() / 1000);
    this.startsFromAof = config.get("appendonly") === "yes";
    this.pathAtStart = this.path;
    const folder = config.get("appenddirname");
    const name = config.get("appendfilename");
    this.aof = new AppendOnlyFile(process, { name, ...(isVersionAtLeast(7) ? { folder } : {}) });
  }

  /** Changes since the last snapshot. */
  get unsavedChanges(): number {
    return this.server.changeCount - this.savedChanges;
  }

  private get path(): string {
    return this.server.config.get("dbfilename");
  }

  /** Serializes all data in RDB format. `isBase` marks it as the base of an AOF. */
  snapshot(isBase = false): string {
    const { databases, replicationStream, process, version, master, rdbFormat } = this.server;
    const replicationFields = {
      "repl-stream-db": String(replicationStream.db ?? 0),
      "repl-id": replicationStream.id,
      "repl-offset": String(replicationStream.offset),
    };
    const auxFields = {
      "redis-ver": version,
      "redis-bits": "64",
      ...(rdbFormat ? { [FORMAT_FIELD]: String(rdbFormat) } : {}),
      ctime: String(Math.floor(process.now() / 1000)),
      "used-mem": String(this.server.totalMemory),
      ...(replicationStream.hasBacklog || master ? replicationFields : {}),
      "aof-base": isBase ? "1" : "0",
      ...(isBase ? { [LOGS_EXPIRY_FIELD]: "1" } : {}),
    };
    const entries = databases.map((db) => db.storedEntries);
    return serializeRdb(entries, new Map(Object.entries(auxFields)));
  }

  /** Replaces all data with a snapshot, including its expired keys, which later commands may need. Throws RdbError. */
  loadSnapshot(snapshot: string): ReturnType<typeof parseRdb> {
    const { databases, log, process, rdbFormat } = this.server;
    const formatError = findFormatError(snapshot, rdbFormat);
    if (formatError) throw new RdbError(formatError);
    for (const db of databases) db.clear();
    let loaded = 0;
    let expired = 0;
    const parsed = parseRdb(snapshot, ({ db, key, data, until }) => {
      if (until !== undefined && until <= process.now()) expired++;
      else loaded++;
      databases[db]?.put(key, data, until);
    });

    const { auxFields } = parsed;
    log("*", `Loading RDB produced by version ${auxFields.get("redis-ver")}`);
    log("*", `RDB age ${Math.max(0, Math.floor(process.now() / 1000) - Number(auxFields.get("ctime")))} seconds`);
    log("*", `RDB memory usage when created ${(Number(auxFields.get("used-mem")) / 1024 ** 2).toFixed(2)} Mb`);
    if (auxFields.get("aof-base") === "1") log("*", "RDB is base AOF");
    log("*", `Done loading RDB, keys loaded: ${loaded}, keys expired: ${expired}.`);
    return parsed;
  }

  /** Replaces all data with what the origin of a copy had only in memory. */
  loadUnsaved(snapshot: string): void {
    this.loadRdb(snapshot);
    this.server.removeExpiredKeys();
    this.savedChanges = this.server.changeCount - 1;
  }

  /** Loads persisted data at startup. Returns false if it is unreadable. */
  *load(replay: AofReplayer): Pausable<boolean> {
    const { log, process } = this.server;
    try {
      this.unreadData = runUnobserved(process.files, () => this.findUnreadData());
      if (this.startsFromAof) yield* this.loadAof(replay);
      else if (process.files.kind(this.path) === "file")
        this.loadRdb(Buffer.from(process.files.read(this.path)).toString("latin1"));
    } catch (error) {
      if (error instanceof LostAofError) {
        log("#", error.message);
        return false;
      }
      if (!(error instanceof RdbError || error instanceof SystemError || error instanceof RedisError)) throw error;
      if (error instanceof SystemError && this.startsFromAof) {
        const step =
          error instanceof WriteError ? "Write error writing append only file on disk" : this.aof.describeOpenFailure();
        log("#", `${step}: ${error.message}`);
        return false;
      }
      log(
        "#",
        error instanceof SystemError
          ? `Fatal error: can't open the RDB file ${this.path} for reading: ${error.message}`
          : error.message,
      );
      log("#", "Fatal error loading the DB, check server logs. Exiting.");
      return false;
    }
    this.isLoaded = true;
    this.server.removeExpiredKeys();
    this.compactAofSize = Math.min(this.aof.totalSize, this.server.dataSize);
    this.rewriteAofIfGrown();
    this.savedChanges = this.server.changeCount;
    return true;
  }

  /** Returns the saved data that this start will not read, if the file that it would read is missing. */
  private findUnreadData(): string | undefined {
    const { process, config, isVersionAtLeast } = this.server;
    const [name, folder] = [config.get("appendfilename"), config.get("appenddirname")];
    const exists = (path: string): boolean => process.files.kind(path) !== undefined;
    if (!this.startsFromAof) {
      const aofPath = exists(this.path) ? undefined : [folder, name].find(exists);
      return aofPath && `${aofPath} without appendonly yes, and there is no ${this.path}`;
    }
    if (!isVersionAtLeast(7) && exists(folder)) return `${folder}, which Redis 7 or later wrote`;
    if (exists(name) || exists(`${folder}/${name}.manifest`)) return undefined;
    if (this.aof.listDataFiles().length > 0) return `the files in ${folder}, because ${name}.manifest is missing`;
    return exists(this.path) ? `${this.path} with appendonly yes, and there is no append-only file` : undefined;
  }

  /** A real Redis overlooks such files without a word, which looks as if mockube had lost the keys. */
  warnOfUnreadData(): void {
    const { process, version, dataSize } = this.server;
    if (this.unreadData === undefined || dataSize > 0) return;
    const warning = `Redis ${version} starts empty, as a real one does: it does not read ${this.unreadData}`;
    process.background(process.stderr.write(`mockube: warning: ${warning}\n`));
  }

  private loadRdb(snapshot: string): void {
    const { log, replicationStream, master } = this.server;
    const { auxFields } = this.loadSnapshot(snapshot);
    const id = auxFields.get("repl-id");
    if (id !== undefined) {
      replicationStream.adopt(id, Number(auxFields.get("repl-offset")), Number(auxFields.get("repl-stream-db") ?? 0));
      if (!master) {
        replicationStream.rotateId();
        replicationStream.forceSelect();
      }
    }
    log("*", "DB loaded from disk: 0.000 seconds");
  }

  private *loadAof(replay: AofReplayer): Pausable<void> {
    const { log, config, process } = this.server;
    const [name, folder] = [config.get("appendfilename"), config.get("appenddirname")];
    if (this.aof.migrate())
      log("*", `Successfully migrated an old-style AOF file (${name}) into the AOF directory (${folder}).`);
    const lostFile = this.aof.findLostFile();
    if (lostFile) {
      // A placeholder must not take over and become ready.
      process.trace?.supervisor.release();
      throw new LostAofError(`Unable to obtain the AOF file ${lostFile} length. stat: No such file or directory`);
    }
    const paths = this.aof.findFiles();
    if (paths === undefined) {
      this.startAof(" on server start");
      return;
    }
    const loader = new AofLoader(process, (snapshot) => this.loadSnapshot(snapshot), replay);
    for (const path of paths) yield* loader.loadFile(path);
    const { logsExpiry, openTransaction, incompleteLength } = loader;
    this.logsExpiry = logsExpiry;
    if (incompleteLength > 0 && config.get("aof-load-truncated") === "no")
      throw new RedisError(`Unexpected end of file reading the append only file ${paths.at(-1)}.`);
    if (openTransaction) log("#", "Revert incomplete MULTI/EXEC transaction in AOF file");
    this.aof.open(incompleteLength);
    if (incompleteLength > 0) log("#", "AOF loaded anyway because aof-load-truncated is enabled");
    log("*", "DB loaded from append only file: 0.000 seconds");
  }

  /** Writes a new AOF from the current data, and appends every later change to it. */
  startAof(logSuffix = ""): void {
    const { log, isVersionAtLeast, databases } = this.server;
    this.server.releaseHeldChanges();
    const needsBase = isVersionAtLeast(7) || databases.some((db) => db.storedEntries.size > 0 || db.hasUsedExpiry);
    const names = this.aof.rewrite(needsBase ? this.snapshot(true) : "");
    if (isVersionAtLeast(7)) {
      const fileKinds = ["base", "incr"];
      for (const [i, name] of names.entries()) log("*", `Creating AOF ${fileKinds[i]} file ${name}${logSuffix}`);
    }
    this.logsExpiry = needsBase;
    this.compactAofSize = this.aof.totalSize;
  }

  /** A rewrite needs extra space. If it fails, the old files still take writes. */
  private rewriteAofIfGrown(): void {
    const { aof, server } = this;
    const isOff = server.config.get("auto-aof-rewrite-percentage") === "0";
    const limit = Math.max(isOff ? FORCED_REWRITE_BYTES : MIN_REWRITE_BYTES, 2 * this.compactAofSize);
    if (!aof.isOpen || aof.totalSize <= limit) return;
    try {
      server.removeExpiredKeys();
      this.startAof();
    } catch (error) {
      if (!(error instanceof SystemError) || !aof.isOpen) throw error;
      server.log("#", `Background AOF rewrite terminated with error: ${error.message}`);
      this.compactAofSize = aof.totalSize;
    }
  }

  /** Writes the queued changes to the AOF. A failed write does not undo them. */
  commit(): void {
    try {
      this.aof.flush();
      const needsExpiryField =
        this.aof.isOpen && !this.logsExpiry && this.server.databases.some((db) => db.hasUsedExpiry);
      if (needsExpiryField) this.startAof();
      else this.rewriteAofIfGrown();
      if (this.aofError) this.server.log("#", "AOF write error looks solved, Redis can write again.");
      if (this.aofError) this.reportSave(undefined);
      this.aofError = undefined;
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      if (!this.aofError) this.server.log("#", `Error writing to the AOF file: ${error.message}`);
      this.aofError = error;
      this.reportSave(error);
      if (this.server.config.get("appendfsync") === "always" && !this.server.hasStopped) {
        this.server.log("#", "Can't recover from AOF write error when the AOF fsync policy is 'always'. Exiting...");
        this.server.stop(1);
      }
    }
    this.scheduleSave();
  }

  /**
   * Throws a MISCONF error if the last write to disk failed and a retry does not succeed. Retrying here, instead of
   * periodically, means that an idle server needs no timer. Source: server.c, writeCommandsDeniedByDiskError.
   */
  assertWritable(): void {
    const { config, process } = this.server;
    const aofError = this.flushAof();
    if (aofError) throw new RedisError(`MISCONF Errors writing to the AOF file: ${aofError.message}`);

    if (this.lastSaveSucceeded || config.get("save") === "" || config.get("stop-writes-on-bgsave-error") === "no")
      return;
    // Ignore a failure caused by readOnlyRootFilesystem. The real image declares /data as a VOLUME, which would stay
    // writable, but mockube does not create such volumes.
    if (isDataOnReadOnlyRoot(process)) return;

    const isRetryDue = this.nextSave !== undefined && process.now() >= Math.max(this.nextSave.at, this.nextRetryAt);
    if (!isRetryDue) throw new RedisError(SNAPSHOT_ERROR);
    const saveError = this.save();
    if (saveError) throw new RedisError(SNAPSHOT_ERROR);
  }

  /**
   * Writes what a shutdown would write, without affecting LASTSAVE or the `save` rules. Returns the error if a volume
   * now lacks data.
   */
  checkpoint(): SystemError | undefined {
    return this.findLoss(this.flushAof(), this.checkpointSnapshot());
  }

  /** The last writes before the server exits. Returns the error if a volume now lacks data. */
  saveFinally(savesSnapshot: boolean): SystemError | undefined {
    const { log } = this.server;
    if (this.aof.isOpen) log("*", "Calling fsync() on the AOF file.");
    const aofError = this.flushAof();
    if (!savesSnapshot) return this.findLoss(aofError, undefined);
    log("*", "Saving the final RDB snapshot before exiting.");
    const snapshotError = this.save();
    return this.findLoss(aofError, this.isSnapshotOutdated ? snapshotError : undefined);
  }

  /** Only the file that the next start reads counts. */
  private findLoss(aofError: SystemError | undefined, snapshotError: SystemError | undefined): SystemError | undefined {
    const error = this.startsFromAof && this.aof.isOpen ? aofError : snapshotError;
    const { process } = this.server;
    return error && isOnVolume(process, process.files.folder) ? error : undefined;
  }

  /** Whether the settings keep even a checkpoint from saving the latest changes. */
  get isLeavingChangesUnsaved(): boolean {
    return !this.aof.isOpen && this.server.config.get("save") === "" && this.isSnapshotBehind;
  }

  /** A copy of the server has its current settings, so it reads the current RDB file once the AOF is turned off. */
  private get isSnapshotBehind(): boolean {
    const hasLeftAof = this.startsFromAof && !this.aof.isOpen;
    return this.unsavedChanges > 0 || hasLeftAof || this.path !== this.pathAtStart;
  }

  /** Whether the RDB file lacks changes, even after the last checkpoint. */
  private get isSnapshotOutdated(): boolean {
    const { lastCheckpoint: last } = this;
    return this.isSnapshotBehind && !(last?.changeCount === this.server.changeCount && last.path === this.path);
  }

  private checkpointSnapshot(): SystemError | undefined {
    const { process, config, changeCount } = this.server;
    if (!this.isSnapshotOutdated || config.get("save") === "") return undefined;
    const error = this.writeSnapshot(process, this.snapshot());
    if (!error) this.lastCheckpoint = { changeCount, path: this.path };
    return error;
  }

  /** Retries the changes that could not be written to the AOF. Returns the error if that fails again. */
  private flushAof(): SystemError | undefined {
    if (this.aofError) this.commit();
    return this.aofError;
  }

  /** When a `save` rule next triggers a snapshot, and the message to log then. Source: serverCron. */
  private get nextSave(): { readonly at: number; readonly message: string } | undefined {
    const [earliestRule] = parseSaveRules(this.server.config.get("save"))
      .filter(({ changes }) => this.unsavedChanges >= changes)
      .sort((a, b) => a.seconds - b.seconds);
    if (!earliestRule) return undefined;

    const { seconds, changes } = earliestRule;
    return {
      at: (this.lastSaveSeconds + seconds + 1) * 1000,
      message: `${changes} changes in ${seconds} seconds. Saving...`,
    };
  }

  /** Sets a timer for the next time that a `save` rule triggers a snapshot. */
  scheduleSave(): void {
    const { process } = this.server;
    const { nextSave } = this;
    if (!nextSave || this.isSaving) return;
    if (this.timer && this.timer.at <= nextSave.at) return;

    this.timer?.stop();
    const delayMs = Math.max(0, nextSave.at - process.now());
    this.timer = { at: nextSave.at, stop: process.after(delayMs, () => this.onSaveTimer()) };
  }

  private onSaveTimer(): void {
    const { process, log } = this.server;
    const { nextSave } = this;
    this.timer = undefined;
    if (nextSave && nextSave.at <= process.now()) {
      log("*", nextSave.message);
      this.backgroundSave();
    } else this.scheduleSave();
  }

  /** Writes a snapshot. On failure, logs the error and returns it. */
  save(): SystemError | undefined {
    const { log, process } = this.server;
    const error = this.writeSnapshot(process, this.snapshot());
    this.reportSave(error);
    if (error) return error;
    this.lastSaveSucceeded = true;
    log("*", "DB saved on disk");
    this.markSaved(this.server.changeCount);
    return undefined;
  }

  /** A replica stores the snapshot of a full synchronization as its RDB file, even without `save` rules. */
  keepMasterSnapshot(snapshot: string): void {
    const { process, changeCount } = this.server;
    if (!isDataOnReadOnlyRoot(process) && !this.writeSnapshot(process, snapshot)) this.savedChanges = changeCount;
  }

  private reportSave(failure: SystemError | undefined): void {
    const { process } = this.server;
    const { files } = process;
    // The real image's VOLUME would be writable: see `assertWritable`.
    if (isDataOnReadOnlyRoot(process)) return;
    const stat = failure?.code === "EACCES" ? tryCall(() => files.stat(files.folder)) : undefined;
    const permissions = stat && { ...stat, user: files.user.uid, path: files.folder };
    process.reportAttempt({ ...describeSave(process, files.folder, failure), permissions });
  }

  private markSaved(changes: number): void {
    this.savedChanges = changes;
    this.lastSaveSeconds = Math.floor(this.server.process.now() / 1000);
    this.saveCount++;
  }

  /**
   * Writes a snapshot to a temporary file, which then replaces the RDB file. On failure, logs the error and returns
   * it.
   */
  private writeSnapshot(process: Process, text: string): SystemError | undefined {
    const { files, pid } = process;
    const temporary = `temp-${pid}.rdb`;
    try {
      replaceFile(process, this.path, Buffer.from(text, "latin1"), temporary);
      return undefined;
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      this.nextRetryAt = process.now() + SAVE_RETRY_MS;
      const writeFailure = this.server.isVersionAtLeast(7, 2)
        ? "Write error while saving DB to the disk(fflush)"
        : "Write error saving DB on disk";
      const openFailure = `Failed opening the temp RDB file ${temporary} (in server root dir ${files.folder}) for saving`;
      this.server.log("#", `${error instanceof WriteError ? writeFailure : openFailure}: ${error.message}`);
      return error;
    }
  }

  /** `BGSAVE`: a child process writes the current data. */
  backgroundSave(): void {
    const { log, changeCount } = this.server;
    this.server.removeExpiredKeys();
    const text = this.snapshot();
    this.isSaving = true;
    const pid = this.runInChildProcess(
      "redis-rdb-bgsave",
      (child) => {
        const error = this.writeSnapshot(child, text);
        this.reportSave(error);
        this.lastSaveSucceeded = !error;
        if (this.lastSaveSucceeded) this.logFromChild(child, "DB saved on disk");
      },
      () => {
        this.isSaving = false;
        if (this.lastSaveSucceeded) {
          this.markSaved(changeCount);
          log("*", "Background saving terminated with success");
          this.scheduleSave();
        } else log("#", "Background saving error");
      },
    );
    log("*", `Background saving started by pid ${pid}`);
  }

  /**
   * Runs `work` in a child process, as a fork would, and returns the child's pid. Calls `done` when the child exits,
   * unless the server has stopped.
   */
  runInChildProcess(name: string, work: (child: Process) => void, done: () => void): number {
    const { process, config } = this.server;
    const child = process.run({
      args: [name, `*:${config.get("port")}`],
      program: (self) => {
        // Redis kills its children when it shuts down, so that their older data cannot replace its final snapshot.
        if (this.server.hasStopped) return 0;
        work(self);
        this.logFromChild(self, FORK_MEMORY_MESSAGE);
        return 0;
      },
    });
    process.background(
      child.exited.then(() => {
        if (!this.server.hasStopped) done();
      }),
    );
    return child.pid;
  }

  /** Logs a notice with the role letter of a child process. */
  private logFromChild(child: Process, message: string): void {
    createLogger(child, () => "C", this.server.config)("*", message);
  }

  /** Closes the append-only file after its last complete command. */
  close(): void {
    this.aof.close();
  }
}
