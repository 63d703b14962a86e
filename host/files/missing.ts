/** Pass this to `catch`, so that an operation on a missing file results in undefined. It rethrows any other error. */
export function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== "ENOENT") throw error;
}
