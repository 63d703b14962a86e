import type { Stats } from "node:fs";
import { isErrno, SystemError } from "../errors.js";
import { LOCAL_FILE_SYSTEM } from "./host.js";

/** Calls the host's file system, and converts its errors to SystemError. */
export function callHost<T>(call: () => T): T {
  try {
    return call();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (error instanceof SystemError || code === undefined) throw error;
    if (code === "EDQUOT") throw new SystemError("ENOSPC");
    if (code === "EILSEQ") throw new SystemError("EINVAL", "the host's file system does not allow this name");
    if (isErrno(code)) throw new SystemError(code);
    throw new SystemError(code === "ERR_INVALID_ARG_VALUE" ? "EINVAL" : "EIO");
  }
}

export const lstatIfExists = (path: string): Stats | undefined => callHost(() => LOCAL_FILE_SYSTEM.lstat(path));
