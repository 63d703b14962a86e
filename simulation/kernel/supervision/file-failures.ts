/**
 * Finds the refused file access that a command has failed on. Programs try many optional files, so an access counts only
 * if the command itself reports it in its last error message, wherever the script redirects that.
 */
import { posix } from "node:path";
import type { Errno, Operation } from "../../../containers/contract/index.js";
import { SystemError } from "../../errors.js";

type FileFailure = Operation & { readonly kind: "file" };

/** The shells have their own wordings, and dash's `cd` gives no reason. */
const WORDINGS = {
  ENOENT: /no such file|nonexistent|can't cd to [^:]*$/i,
  EACCES: /permission denied|has invalid permissions|has group or world access|can't cd to [^:]*$/i,
  EPERM: /not permitted/i,
  EROFS: /read-only file system/i,
  ENOSPC: /no space left|write error|I\/O error/i,
} satisfies Partial<Record<Errno, RegExp>>;
const MAX_ACCESSES = 16;

interface RefusedAccess extends Pick<FileFailure, "permissions" | "lacks" | "isOptional" | "capacity"> {
  readonly code: keyof typeof WORDINGS;
  readonly target: string;
}

export class FileFailures {
  private accesses: RefusedAccess[] = [];
  private reported: RefusedAccess | undefined;

  add(access: RefusedAccess): void {
    this.accesses.push(access);
    if (this.accesses.length > MAX_ACCESSES) this.accesses.shift();
  }

  /** Servers log their errors to either stream, but only another error replaces one. */
  onOutput(text: string, isError: boolean, isDiscarded: boolean): void {
    const candidates = this.accesses.filter(({ code }) => WORDINGS[code].test(text));
    // A denial is never routine, and its message may name a parent folder or the final path instead. A program may not
    // know the name of the file that it could not write.
    const access =
      candidates.findLast(({ code }) => code === "ENOSPC") ??
      candidates.findLast(({ target }) => text.includes(posix.basename(target))) ??
      candidates.findLast(({ code }) => code !== "ENOENT" && text.includes(new SystemError(code).message));
    if (access) this.reported = { ...access, isOptional: access.isOptional && isDiscarded };
    else if (isError) this.reported = undefined;
  }

  /** Returns the failure of the command that has ended, and starts afresh for a shell's next one. */
  take(): FileFailure | undefined {
    const { reported } = this;
    if (this.accesses.length > 0) this.accesses = [];
    this.reported = undefined;
    return reported && { ...reported, kind: "file", error: new SystemError(reported.code).message };
  }
}
