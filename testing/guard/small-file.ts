import { readFileSync, statSync } from "node:fs";
import { decodeText } from "../../api/kinds/text.js";

/** People also keep programs and archives in ~/.kube. */
const MAX_FILE_BYTES = 16 * 1024 * 1024;

/** Returns no bytes for a file that cannot be read, because that gives no client a cluster. */
export function readSmallBytes(file: string): Buffer {
  try {
    const stats = statSync(file, { throwIfNoEntry: false });
    // Reading a pipe, as in KUBECONFIG=<(…), would block or use it up.
    return stats?.isFile() && stats.size <= MAX_FILE_BYTES ? readFileSync(file) : Buffer.alloc(0);
  } catch {
    return Buffer.alloc(0);
  }
}

export const readSmallFile = (file: string): string => decodeText(readSmallBytes(file));
