import { chmodSync, type Stats } from "node:fs";
import { isErrno } from "../../containers/contract/index.js";
import { SystemError } from "../errors.js";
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

/** Sets a file's mode, unless its file system refuses that, as shared drives do whose files all have another owner. */
export function setHostMode(path: string, mode: number): void {
  callHost(() => {
    try {
      chmodSync(path, mode);
    } catch (error) {
      if (!["EPERM", "ENOTSUP"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
    }
  });
}

export const lstatIfExists = (path: string): Stats | undefined => callHost(() => LOCAL_FILE_SYSTEM.lstat(path));
