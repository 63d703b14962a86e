/** The messages of strerror. */
export const ERRNO_MESSAGES = {
  EPERM: "Operation not permitted",
  ENODEV: "No such device",
  ENOENT: "No such file or directory",
  ESRCH: "No such process",
  EIO: "Input/output error",
  ENOEXEC: "Exec format error",
  EBADF: "Bad file descriptor",
  EAGAIN: "Resource temporarily unavailable",
  EACCES: "Permission denied",
  EBUSY: "Resource busy",
  EEXIST: "File exists",
  EXDEV: "Cross-device link",
  ENOTDIR: "Not a directory",
  EISDIR: "Is a directory",
  EINVAL: "Invalid argument",
  EMFILE: "No file descriptors available",
  EFBIG: "File too large",
  ENOSPC: "No space left on device",
  EROFS: "Read-only file system",
  EPIPE: "Broken pipe",
  ENAMETOOLONG: "File name too long",
  ENOTEMPTY: "Directory not empty",
  ELOOP: "Too many levels of symbolic links",
  EADDRINUSE: "Address in use",
  EHOSTUNREACH: "Host is unreachable",
  ECONNREFUSED: "Connection refused",
  ECONNRESET: "Connection reset by peer",
  ETIMEDOUT: "Connection timed out",
} as const;

export type Errno = keyof typeof ERRNO_MESSAGES;

export const isErrno = (code: unknown): code is Errno =>
  typeof code === "string" && Object.hasOwn(ERRNO_MESSAGES, code);
