/**
 * Stores container logs on disk, below the state folder. Each run of a container has a folder of numbered files
 * ("segments"). The output of a program's startup is backdated: it is stamped with the container's start time.
 */

import { closeSync, type Dirent, fstatSync, openSync, readdirSync, readSync, statSync } from "node:fs";
import path from "node:path";
import type { PodLogOptions } from "../../api/kinds/schema/api/core.v1.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import type { ByteSink } from "../../containers/contract/index.js";
import { removeTreeSync } from "../../host/files/remove-tree.js";
import { isPodFolder } from "../folders/index.js";
import type { ContainerAttempt, LogWriter } from "../pod/program-state.js";
import { LogFollower } from "./follower.js";
import { createLogLineFilter, formatLogTime, LogLineSplitter, type OutputName } from "./lines.js";
import { readLog } from "./reading.js";
import { LogSegments, listSegments, segmentPath } from "./segments.js";
import { createSkippedCommands, SKIPPED_SUFFIX, type SkippedCommands } from "./skipped.js";

/** Chunks of a log. They share a buffer, so each is valid only until the next one is read. */
export interface LogChunks extends AsyncIterable<Uint8Array> {
  /** Stops reading early. */
  end(): void;
}

export interface ContainerLogs {
  /** Opens a log for writing. `startedAt` is the container's start time in milliseconds. */
  openWriter(attempt: ContainerAttempt, startedAt?: number): LogWriter;
  /**
   * Reads a log as `kubectl logs` shows it. With `follow`, reading continues until the container exits. Yields nothing
   * if the container has no output.
   */
  read(attempt: ContainerAttempt, options: PodLogOptions): LogChunks;
  /** Reads a log as it is on the disk. */
  readRaw(attempt: ContainerAttempt): LogChunks;
  /** Returns the size of a log's files, in bytes. */
  size(attempt: ContainerAttempt): number;
  /** Returns the last `lines` lines of a log, truncated to `bytes` bytes. `isNewOnly` omits what a fork has inherited. */
  tail(attempt: ContainerAttempt, lines: number, bytes: number, isNewOnly?: boolean): string;
  readonly skipped: SkippedCommands;
  /** Writes buffered output to the disk. */
  flush(): void;
  /** Removes the logs of a deleted pod. */
  forget(uid: string): void;
  /** Returns the UIDs of the pods that have logs, but no longer exist. `listPodUids` is called only if there are logs. */
  listOrphans(listPodUids: () => readonly string[]): string[];
  stop(): void;
}

interface LogsOptions {
  /** Where the logs are stored. */
  readonly folder: string;
  /** The clock in milliseconds. */
  now(): number;
  /**
   * Returns true if the state folder was removed or replaced. Nothing may be written then, because its path may now
   * belong to another cluster.
   */
  isFolderLost?(): boolean;
}

/** Output of one turn of the event loop is written together, up to this size. */
const MAX_BUFFERED_BYTES = 256 * 1024;

/** A log that is being written. */
class OpenLog implements LogWriter {
  readonly stdout = this.createSink("stdout");
  readonly stderr = this.createSink("stderr");
  private readonly splitters: LogLineSplitter[] = [];
  private buffered: Uint8Array[] = [];
  private bufferedBytes = 0;
  private isFlushScheduled = false;
  private hasEnded = false;
  private readonly followers = new Set<LogFollower>();

  private readonly segments: LogSegments;
  /**
   * Whether this log was started before the cluster restarted. If so, it already contains the container's startup
   * output.
   */
  private readonly isResumed: boolean;

  constructor(
    folder: string,
    private readonly options: LogsOptions,
    private readonly onEnd: () => void,
    private readonly onAppend: (bytes: number) => void,
    /** The timestamp for output while the program is starting up. Undefined afterwards. */
    private backdateTo?: number,
  ) {
    this.isResumed = backdateTo !== undefined && listSegments(folder).length > 0;
    const oldestFollowedSegment = (): number => Math.min(...[...this.followers].map(({ segment }) => segment));
    this.segments = new LogSegments(folder, oldestFollowedSegment);
  }

  backdate(time: number | undefined): void {
    this.backdateTo = time;
  }

  /** Returns the timestamp for new output. */
  private now(): number {
    return this.backdateTo ?? this.options.now();
  }

  follow(): LogFollower {
    const follower = new LogFollower();
    this.followers.add(follower);
    return follower;
  }

  unfollow(follower: LogFollower): void {
    this.followers.delete(follower);
    follower.end();
    if (!this.options.isFolderLost?.()) this.segments.prune();
  }

  end(): void {
    if (this.hasEnded) return;
    for (const splitter of this.splitters) this.addToBuffer(splitter.flushPartial(this.now()));
    this.flush();
    this.hasEnded = true;
    this.segments.close();
    this.onEnd();
    for (const follower of this.followers) follower.end();
  }

  flush(): void {
    if (this.buffered.length === 0) return;
    const { buffered, bufferedBytes: size } = this;
    this.buffered = [];
    this.bufferedBytes = 0;
    if (this.options.isFolderLost?.()) return;
    try {
      this.segments.append(buffered, size);
      this.onAppend(size);
    } catch {
      // As in containerd, output that cannot be written to a full disk is dropped, and the container keeps running.
    }
    for (const follower of this.followers) follower.notify();
  }

  private createSink(stream: OutputName): ByteSink {
    let splitter: LogLineSplitter | undefined;
    return {
      write: (bytes, done) => {
        const now = this.now();
        // A resumed log already contains the startup output.
        const isRepeatedStartupOutput = this.isResumed && this.backdateTo !== undefined;
        if (!isRepeatedStartupOutput) {
          if (!splitter) {
            splitter = new LogLineSplitter(stream);
            this.splitters.push(splitter);
          }
          if (!this.hasEnded) this.addToBuffer(splitter.split(bytes, now));
        }

        // The write always completes at once, so there is nothing to cancel.
        done(true);
        return () => {};
      },
    };
  }

  private addToBuffer(parts: readonly Uint8Array[]): void {
    if (parts.length === 0) return;
    for (const part of parts) {
      this.buffered.push(part);
      this.bufferedBytes += part.length;
    }
    if (this.bufferedBytes > MAX_BUFFERED_BYTES) this.flush();
    else if (!this.isFlushScheduled) {
      this.isFlushScheduled = true;
      setImmediate(() => {
        this.isFlushScheduled = false;
        this.flush();
      });
    }
  }
}

const parseStreamName = (stream: string | undefined): OutputName | undefined => {
  if (stream === "Stdout") return "stdout";
  return stream === "Stderr" ? "stderr" : undefined;
};

/**
 * Removes a log directory synchronously. An asynchronous removal could delete logs that a snapshot restore has since
 * put at the same path.
 */
function remove(folder: string): void {
  // A failure to remove a log must not block the pod.
  unlessThrows(() => removeTreeSync(folder));
}

/** Returns undefined if the folder does not exist or cannot be read. */
const listEntries = (folder: string): Dirent[] | undefined =>
  unlessThrows(() => readdirSync(folder, { withFileTypes: true }));

/**
 * Whether a folder holds only logs and records of skipped commands. A namespace's history for `mockube check` is also
 * in a folder that is named by a UID, and must outlive the pods that it tells of.
 */
const holdsOnlyLogs = (folder: string): boolean =>
  listEntries(folder)?.every((entry) => entry.isDirectory() || entry.name.endsWith(SKIPPED_SUFFIX)) ?? false;

/** Reads the log in `logFolder`. `log` is its writer, if the log is still being written. */
function readLogChunks(
  logFolder: string,
  log: OpenLog | undefined,
  options: PodLogOptions,
  now: () => number,
): LogChunks {
  const { follow, tailLines, limitBytes, sinceSeconds, sinceTime, timestamps = false, stream } = options;
  const since = sinceSeconds === undefined ? sinceTime && Date.parse(sinceTime) : now() - sinceSeconds * 1000;
  const readOptions = {
    timestamps,
    tail: tailLines,
    limitBytes,
    stream: parseStreamName(stream),
    since: since ? formatLogTime(since) : undefined,
  };

  const follower = follow ? log?.follow() : undefined;
  const unfollow = (): void => {
    if (follower) log?.unfollow(follower);
  };
  async function* readChunks(): AsyncGenerator<Uint8Array> {
    try {
      yield* readLog(logFolder, {
        ...readOptions,
        waitForMore: follower?.waitForOutput,
        onSegment: follower?.setSegment,
      });
    } finally {
      unfollow();
    }
  }
  return { [Symbol.asyncIterator]: readChunks, end: unfollow };
}

const MAX_TAIL_BYTES = 256 * 1024;

/** Reads the complete records within the last MAX_TAIL_BYTES of a segment. */
function readLastRecords(file: string): Buffer {
  const descriptor = openSync(file, "r");
  try {
    const { size } = fstatSync(descriptor);
    const buffer = Buffer.alloc(Math.min(size, MAX_TAIL_BYTES));
    readSync(descriptor, buffer, 0, buffer.length, size - buffer.length);
    return size > MAX_TAIL_BYTES ? buffer.subarray(buffer.indexOf("\n") + 1) : buffer;
  } finally {
    closeSync(descriptor);
  }
}

/** Returns the last `lines` lines within the last `recordBytes` of the newest segment, truncated to `bytes` bytes. */
function readTail(logFolder: string, lines: number, bytes: number, recordBytes = Number.POSITIVE_INFINITY): string {
  const newest = listSegments(logFolder).at(-1);
  if (newest === undefined) return "";

  const extractOutput = createLogLineFilter({ timestamps: false });
  const records = readLastRecords(segmentPath(logFolder, newest));
  const text = extractOutput(records.subarray(Math.max(0, records.length - recordBytes))).toString();
  // Split after each newline, so that the lines keep their terminators.
  const lastLines = text
    .split(/(?<=\n)/)
    .slice(-lines)
    .join("");
  return Buffer.from(lastLines).subarray(-bytes).toString();
}

export function createLogs(options: LogsOptions): ContainerLogs {
  const { folder, now, isFolderLost } = options;
  const openLogs = new Map<string, OpenLog>();
  /** How many bytes each log has grown by since these logs were opened, by its pod's UID and its folder. */
  const growth = new Map<string, Map<string, number>>();
  const folderOf = ({ uid, container, restartCount }: ContainerAttempt): string =>
    path.join(folder, uid, container, String(restartCount));
  const flushAndGetFolder = (attempt: ContainerAttempt): string => {
    const logFolder = folderOf(attempt);
    openLogs.get(logFolder)?.flush();
    return logFolder;
  };

  return {
    skipped: createSkippedCommands(folder, isFolderLost),
    openWriter(attempt, startedAt) {
      const logFolder = folderOf(attempt);
      openLogs.get(logFolder)?.end();
      const ofPod = growth.getOrInsertComputed(attempt.uid, () => new Map());
      const onAppend = (bytes: number): void => void ofPod.set(logFolder, (ofPod.get(logFolder) ?? 0) + bytes);
      const log = new OpenLog(logFolder, options, () => openLogs.delete(logFolder), onAppend, startedAt);
      openLogs.set(logFolder, log);
      // Like a real kubelet, keep only the logs of the current and the previous run.
      if (attempt.restartCount > 1 && !isFolderLost?.()) {
        const outdated = folderOf({ ...attempt, restartCount: attempt.restartCount - 2 });
        remove(outdated);
        ofPod.delete(outdated);
      }
      return log;
    },
    read(attempt, readOptions) {
      const logFolder = flushAndGetFolder(attempt);
      return readLogChunks(logFolder, openLogs.get(logFolder), readOptions, now);
    },
    readRaw(attempt) {
      const logFolder = flushAndGetFolder(attempt);
      return Object.assign(readLog(logFolder, { timestamps: true, isRaw: true }), { end: () => {} });
    },
    size(attempt) {
      const logFolder = flushAndGetFolder(attempt);
      return listSegments(logFolder).reduce(
        (bytes, segment) => bytes + (statSync(segmentPath(logFolder, segment), { throwIfNoEntry: false })?.size ?? 0),
        0,
      );
    },
    tail(attempt, lines, bytes, isNewOnly) {
      const logFolder = flushAndGetFolder(attempt);
      const recordBytes = isNewOnly ? (growth.get(attempt.uid)?.get(logFolder) ?? 0) : undefined;
      return readTail(logFolder, lines, bytes, recordBytes);
    },
    flush() {
      for (const log of openLogs.values()) log.flush();
    },
    forget(uid) {
      growth.delete(uid);
      const podFolder = path.join(folder, uid);
      // A client of the etcd API can store any string as a UID.
      if (path.basename(podFolder) !== uid) return;
      for (const [logFolder, log] of openLogs) {
        if (logFolder.startsWith(podFolder + path.sep)) log.end();
      }
      if (!isFolderLost?.()) remove(podFolder);
    },
    listOrphans(listPodUids) {
      const orphans = new Set(
        listEntries(folder)
          ?.map(({ name }) => name)
          .filter(isPodFolder),
      );
      if (orphans.size > 0) for (const uid of listPodUids()) orphans.delete(uid);
      return [...orphans].filter((uid) => holdsOnlyLogs(path.join(folder, uid)));
    },
    stop() {
      for (const log of openLogs.values()) log.end();
    },
  };
}
