/**
 * Passes values between SQLite and JavaScript through SQLite's C API. The package's convenient wrappers cost several
 * microseconds for each value, which is most of the time of a statement that changes many rows.
 */
import type { Sqlite3Static } from "@sqlite.org/sqlite-wasm";
import type { SqlScalar } from "./types.js";

const POINTER_BYTES = 4;

export class NativeValues {
  private view: Buffer = Buffer.alloc(0);

  constructor(private readonly sqlite: Sqlite3Static) {}

  /** When the WebAssembly memory grows, the old view is detached and has length 0. */
  get heap(): Buffer {
    if (this.view.length === 0) this.view = Buffer.from(this.sqlite.wasm.heap8u().buffer);
    return this.view;
  }

  readText(pointer: number): string {
    return this.heap.toString("utf8", pointer, this.heap.indexOf(0, pointer));
  }

  /** Reads an element of an array of `sqlite3_value` pointers. */
  read(array: number, index: number): SqlScalar {
    const { capi, wasm } = this.sqlite;
    const value = this.heap.readUInt32LE(array + index * POINTER_BYTES);
    switch (wasm.exports.sqlite3_value_type(value)) {
      case capi.SQLITE_TEXT:
        return this.readText(wasm.exports.sqlite3_value_text(value));
      case capi.SQLITE_FLOAT:
        return wasm.exports.sqlite3_value_double(value);
      case capi.SQLITE_INTEGER: {
        const integer: bigint = wasm.exports.sqlite3_value_int64(value);
        return Number.isSafeInteger(Number(integer)) ? Number(integer) : integer;
      }
      default:
        return capi.sqlite3_value_to_js(value) as SqlScalar;
    }
  }

  /** Sets the result of a SQL function. `sqlite3_result_js` would turn a large bigint into a float, and -0 into 0. */
  setResult(call: number, result: SqlScalar): void {
    const { capi, wasm } = this.sqlite;
    if (typeof result === "string") {
      const pointer = wasm.alloc(Buffer.byteLength(result) + 1);
      wasm.exports.sqlite3_result_text(call, pointer, this.heap.write(result, pointer), capi.SQLITE_WASM_DEALLOC);
    } else if (typeof result === "bigint") wasm.exports.sqlite3_result_int64(call, result);
    else if (Object.is(result, -0)) wasm.exports.sqlite3_result_double(call, -0);
    else capi.sqlite3_result_js(call, result);
  }
}
