/**
 * Loads SQLite, compiled to WebAssembly, and lets it keep its files in a container's file system. WebAssembly has no
 * access to the machine, so these are the only files that a statement can reach.
 */
import type { Database, Sqlite3Static } from "@sqlite.org/sqlite-wasm";
import { SystemError } from "../../errors.js";
import type { Handle, ProcessFiles } from "../../files/files.js";

export interface SqliteFile {
  readonly sqlite: Sqlite3Static;
  /** Opens another connection. SQLite's locks do nothing, so the caller must allow only one writer at a time. */
  connect(): Database;
  /** Cuts all connections off from the file, because another server may now own it. */
  detach(): void;
}

const VFS_NAME = "container";
/** The heap limit shared by all databases in this thread. */
const HEAP_BYTES = 256 * 1024 * 1024;

/**
 * The container file systems, by ID. A file name that is passed to SQLite starts with this ID, as in
 * `7/var/lib/mysql/…`.
 */
const fileSystems = new Map<number, ProcessFiles>();
let lastFileSystemId = 0;
let loading: Promise<Sqlite3Static> | undefined;

/**
 * Registers a SQLite virtual file system (VFS) on top of container files. In its methods, names, files, buffers and
 * results are pointers into WebAssembly memory.
 */
function installVfs({ capi, wasm, vfs }: Sqlite3Static): void {
  const handles = new Map<number, Handle>();
  const resolveFileName = (name: number): readonly [ProcessFiles, string] => {
    const text = wasm.cstrToJs(name) ?? "";
    const files = fileSystems.get(Number.parseInt(text, 10));
    if (!files) throw new SystemError("EBADF");
    return [files, text.slice(text.indexOf("/"))];
  };
  const seek = (file: number, position: number): Handle => {
    handles.get(file)?.seek(Number(position));
    return handles.get(file) as Handle;
  };
  /** Wraps methods so that they return a SQLite result code: 0 unless they return a number, and an error code if they throw. */
  const withResultCodes = (methods: Record<string, (...args: number[]) => unknown>) =>
    Object.fromEntries(
      Object.entries(methods).map(([name, method]) => [
        name,
        (...args: number[]) => {
          try {
            const code = method(...args);
            return typeof code === "number" ? code : 0;
          } catch (error) {
            return error instanceof SystemError && error.code === "ENOSPC" ? capi.SQLITE_FULL : capi.SQLITE_IOERR;
          }
        },
      ]),
    );
  const noop = (): void => {};
  const io = Object.assign(new capi.sqlite3_io_methods(), { $iVersion: 1 });
  const fileMethods = withResultCodes({
    xRead(file, buffer, length, position) {
      const bytes = seek(file, position).read(length);
      wasm
        .heap8u()
        .fill(0, buffer, buffer + length)
        .set(bytes, buffer);
      return bytes.length < length && capi.SQLITE_IOERR_SHORT_READ;
    },
    xWrite: (file, buffer, length, position) =>
      seek(file, position).write(wasm.heap8u().slice(buffer, buffer + length)),
    xTruncate: (file, size) => seek(file, 0).truncate(Number(size)),
    xFileSize: (file, result) => wasm.poke(result, BigInt(seek(file, 0).stat().size) as never, "i64"),
    xClose(file) {
      handles.get(file)?.close();
      handles.delete(file);
    },
    xCheckReservedLock: (_, result) => wasm.poke32(result, 0),
    xFileControl: () => capi.SQLITE_NOTFOUND,
    ...{ xSync: noop, xLock: noop, xUnlock: noop, xSectorSize: noop, xDeviceCharacteristics: noop },
  });
  const methods = withResultCodes({
    xOpen(_, name, file) {
      // The file struct starts with a pointer to its methods, which stays null if opening fails.
      wasm.pokePtr(file, 0);
      const [files, path] = resolveFileName(name);
      handles.set(file, files.open(path, { read: true, write: true, create: true, mode: 0o660 }));
      wasm.pokePtr(file, io.pointer);
    },
    xDelete(_, name) {
      const [files, path] = resolveFileName(name);
      return files.remove(path);
    },
    xAccess(_, name, __, result) {
      const [files, path] = resolveFileName(name);
      wasm.poke32(result, Number(files.kind(path) === "file" && files.stat(path).size > 0));
    },
    xFullPathname: (_, name, length, result) => void wasm.cstrncpy(result, name, length),
  });
  const struct = Object.assign(new capi.sqlite3_vfs(), { $iVersion: 1, $szOsFile: 8, $mxPathname: 4096 });
  vfs.installVfs({ io: { struct: io, methods: fileMethods }, vfs: { struct, methods, name: VFS_NAME } });
}

async function load(): Promise<Sqlite3Static> {
  const sqlite = await (await import("@sqlite.org/sqlite-wasm")).default();
  // The SQLite package leaks its loader as a global, so remove it from the user's process.
  Reflect.deleteProperty(globalThis, "sqlite3InitModule");
  // errors of statements go to clients, not to the console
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
  fileSystems.set(fileSystemId, files);
  return {
    sqlite,
    detach: () => void fileSystems.delete(fileSystemId),
    connect() {
      const database = new sqlite.oo1.DB(`${fileSystemId}${path}`, "c", VFS_NAME);
      try {
        // `cache_spill = OFF` makes SQLite write to the file only during a commit. A commit is synchronous, so readers
        // and snapshots always see a consistent file. The journal matters only if mockube dies during a commit.
        database.exec(`PRAGMA hard_heap_limit = ${HEAP_BYTES}; PRAGMA cache_size = -512; PRAGMA cache_spill = OFF;
          PRAGMA page_size = 4096; PRAGMA journal_mode = TRUNCATE; PRAGMA temp_store = MEMORY`);
        return database;
      } catch (error) {
        database.close();
        throw error;
      }
    },
  };
}
