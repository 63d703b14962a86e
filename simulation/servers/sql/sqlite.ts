/**
 * Loads SQLite, compiled to WebAssembly, and lets it keep its files in a container's file system. WebAssembly has no
 * access to the machine, so these are the only files that a statement can reach.
 */
import { posix } from "node:path";
import type { Database, Sqlite3Static } from "@sqlite.org/sqlite-wasm";
import { SystemError, WriteError } from "../../errors.js";
import type { Handle, ProcessFiles } from "../../files/files.js";

export interface SqliteFile {
  readonly sqlite: Sqlite3Static;
  /** Opens another connection. SQLite's locks do nothing, so the caller must allow only one writer at a time. */
  connect(): Database;
  /** Returns the write that the volume has refused since the last call. SQLite has one code for that and its own limit. */
  takeRefusedWrite(): WriteError | undefined;
  /** Cuts all connections off from the file, because another server may now own it. */
  detach(): void;
}

interface SqliteFileSystem {
  readonly id: number;
  readonly files: ProcessFiles;
  /**
   * The paths that are known to hold nothing to recover from. Before each transaction, even a read, SQLite looks for a
   * journal and a write-ahead log. Only this server writes those, so one lookup holds until it does.
   */
  readonly cleanPaths: Set<string>;
  /** The journal, which SQLite opens and closes for each transaction that writes. It stays open in between. */
  idleJournal?: OpenSqliteFile | undefined;
  refusedWrite?: WriteError | undefined;
}

interface OpenSqliteFile {
  readonly fileSystem: SqliteFileSystem;
  readonly path: string;
  readonly handle: Handle;
  flush(): void;
}

const VFS_NAME = "container";
/** The heap limit shared by all databases in this thread. */
const HEAP_BYTES = 256 * 1024 * 1024;

/**
 * The container file systems, by ID. A file name that is passed to SQLite starts with this ID, as in
 * `7/var/lib/mysql/…`.
 */
const fileSystems = new Map<number, SqliteFileSystem>();
let lastFileSystemId = 0;
let loading: Promise<Sqlite3Static> | undefined;

/** Methods that SQLite calls. Names, files, buffers and results are passed as pointers into WebAssembly memory. */
type SqliteVfsMethods = Record<string, (...args: number[]) => unknown>;

/**
 * Wraps methods so that they return a SQLite result code. The code is SQLITE_OK unless a method throws or returns a
 * number.
 */
function withResultCodes(
  { capi }: Sqlite3Static,
  methods: SqliteVfsMethods,
): Record<string, (...args: number[]) => number> {
  const wrapped: Record<string, (...args: number[]) => number> = {};
  for (const [name, method] of Object.entries(methods)) {
    wrapped[name] = (...args) => {
      try {
        const code = method(...args);
        return typeof code === "number" ? code : capi.SQLITE_OK;
      } catch (error) {
        return error instanceof SystemError && error.code === "ENOSPC" ? capi.SQLITE_FULL : capi.SQLITE_IOERR;
      }
    };
  }
  return wrapped;
}

function openPath(fileSystem: SqliteFileSystem, path: string): OpenSqliteFile {
  const { files, idleJournal } = fileSystem;
  if (idleJournal?.path === path) {
    fileSystem.idleJournal = undefined;
    // A journal that someone has removed could not repair the database after a crash.
    if (idleJournal.handle.stat().links > 0) return idleJournal;
    idleJournal.handle.close();
  }
  let isNew = files.kind(path) === undefined;
  const handle = files.open(path, { read: true, write: true, create: true, mode: 0o660 });
  const flush = (): void => {
    files.flush(path);
    if (isNew) files.flush(posix.dirname(path));
    isNew = false;
  };
  return { fileSystem, path, handle, flush };
}

function release(file: OpenSqliteFile): void {
  const { fileSystem, path, handle } = file;
  const isKept = path.endsWith("-journal") && !fileSystem.idleJournal && fileSystems.has(fileSystem.id);
  if (isKept) fileSystem.idleJournal = file;
  else handle.close();
}

/** Implements `sqlite3_io_methods`, the operations on an open file. */
function createFileMethods({ capi, wasm }: Sqlite3Static, handles: Map<number, OpenSqliteFile>): SqliteVfsMethods {
  const seek = (file: number, position: number): Handle => {
    const { handle } = handles.get(file) as OpenSqliteFile;
    handle.seek(Number(position));
    return handle;
  };
  const noop = (): void => {};
  return {
    xRead(file, buffer, length, position) {
      const bytes = seek(file, position).read(length);
      // SQLite requires the rest of the buffer to be zero after a short read.
      const heap = wasm.heap8u();
      heap.fill(0, buffer, buffer + length);
      heap.set(bytes, buffer);
      return bytes.length < length ? capi.SQLITE_IOERR_SHORT_READ : capi.SQLITE_OK;
    },
    xWrite(file, buffer, length, position) {
      const { fileSystem, path } = handles.get(file) as OpenSqliteFile;
      const bytes = wasm.heap8u().slice(buffer, buffer + length);
      // SQLite ignores a journal that starts with a zero, as it does until a commit begins. Source: hasHotJournal.
      if (Number(position) === 0 && bytes[0] !== 0) fileSystem.cleanPaths.delete(path);
      try {
        seek(file, position).write(bytes);
      } catch (error) {
        if (error instanceof WriteError) fileSystem.refusedWrite = error;
        throw error;
      }
    },
    xTruncate(file, size) {
      const { fileSystem, path, handle } = handles.get(file) as OpenSqliteFile;
      handle.truncate(Number(size));
      if (Number(size) === 0) fileSystem.cleanPaths.add(path);
    },
    xFileSize: (file, result) => wasm.poke(result, BigInt(seek(file, 0).stat().size) as never, "i64"),
    xClose(file) {
      const openFile = handles.get(file);
      handles.delete(file);
      if (openFile) release(openFile);
    },
    xCheckReservedLock: (_, result) => wasm.poke32(result, 0),
    xFileControl: () => capi.SQLITE_NOTFOUND,
    xSync: (file) => handles.get(file)?.flush(),
    xLock: noop,
    xUnlock: noop,
    xSectorSize: noop,
    xDeviceCharacteristics: noop,
  };
}

/** Implements the methods of `sqlite3_vfs`, the operations on file names. */
function createFileSystemMethods(
  { wasm }: Sqlite3Static,
  handles: Map<number, OpenSqliteFile>,
  fileMethodsPointer: number,
): SqliteVfsMethods {
  const resolveFileName = (name: number): { fileSystem: SqliteFileSystem; files: ProcessFiles; path: string } => {
    const text = wasm.cstrToJs(name) ?? "";
    const fileSystem = fileSystems.get(Number.parseInt(text, 10));
    if (!fileSystem) throw new SystemError("EBADF");
    return { fileSystem, files: fileSystem.files, path: text.slice(text.indexOf("/")) };
  };
  return {
    xOpen(_vfs, name, file) {
      // The file struct starts with a pointer to its methods, which stays null if opening fails.
      wasm.pokePtr(file, 0);
      const { fileSystem, path } = resolveFileName(name);
      handles.set(file, openPath(fileSystem, path));
      wasm.pokePtr(file, fileMethodsPointer);
    },
    xDelete(_vfs, name) {
      const { files, path } = resolveFileName(name);
      return files.remove(path);
    },
    xAccess(_vfs, name, _flags, result) {
      const { fileSystem, files, path } = resolveFileName(name);
      const hasContent = !fileSystem.cleanPaths.has(path) && files.kind(path) === "file" && files.stat(path).size > 0;
      if (!hasContent) fileSystem.cleanPaths.add(path);
      wasm.poke32(result, Number(hasContent));
    },
    xFullPathname: (_vfs, name, length, result) => void wasm.cstrncpy(result, name, length),
  };
}

/** Registers a SQLite virtual file system (VFS) on top of container files. */
function installVfs(sqlite: Sqlite3Static): void {
  const { capi, vfs } = sqlite;
  /** The open files, keyed by the pointer to SQLite's file struct. */
  const handles = new Map<number, OpenSqliteFile>();
  const io = Object.assign(new capi.sqlite3_io_methods(), { $iVersion: 1 });
  const fileMethods = withResultCodes(sqlite, createFileMethods(sqlite, handles));
  const methods = withResultCodes(sqlite, createFileSystemMethods(sqlite, handles, io.pointer));
  const struct = Object.assign(new capi.sqlite3_vfs(), { $iVersion: 1, $szOsFile: 8, $mxPathname: 4096 });
  vfs.installVfs({ io: { struct: io, methods: fileMethods }, vfs: { struct, methods, name: VFS_NAME } });
}

async function load(): Promise<Sqlite3Static> {
  const sqlite = await (await import("@sqlite.org/sqlite-wasm")).default();
  // The SQLite package leaks its loader as a global, so remove it from the user's process.
  Reflect.deleteProperty(globalThis, "sqlite3InitModule");
  // Errors in statements are sent to clients, so keep them off the console.
  Object.assign(sqlite.config, { warn() {} });
  installVfs(sqlite);
  return sqlite;
}

export async function openSqlite(files: ProcessFiles, path: string): Promise<SqliteFile> {
  loading ??= load().catch((error) => {
    // The cause may be temporary, such as a lack of memory or file descriptors, so the next statement tries again.
    loading = undefined;
    throw error;
  });
  const sqlite = await loading;
  const fileSystemId = ++lastFileSystemId;
  const fileSystem: SqliteFileSystem = { id: fileSystemId, files, cleanPaths: new Set() };
  fileSystems.set(fileSystemId, fileSystem);
  return {
    sqlite,
    takeRefusedWrite() {
      const { refusedWrite } = fileSystem;
      fileSystem.refusedWrite = undefined;
      return refusedWrite;
    },
    detach() {
      fileSystems.delete(fileSystemId);
      fileSystem.idleJournal?.handle.close();
      fileSystem.idleJournal = undefined;
    },
    connect() {
      // The flag "c" creates the file if it is missing.
      const database = new sqlite.oo1.DB(`${fileSystemId}${path}`, "c", VFS_NAME);
      try {
        // `cache_spill = OFF` makes SQLite write to the file only during a commit. A commit is synchronous, so readers
        // and snapshots always see a consistent file. The journal matters only if mockube dies during a commit.
        database.exec(`PRAGMA hard_heap_limit = ${HEAP_BYTES}; PRAGMA cache_size = -512; PRAGMA cache_spill = OFF;
          PRAGMA page_size = 4096; PRAGMA journal_mode = TRUNCATE; PRAGMA synchronous = FULL; PRAGMA temp_store = MEMORY`);
        return database;
      } catch (error) {
        database.close();
        throw error;
      }
    },
  };
}
