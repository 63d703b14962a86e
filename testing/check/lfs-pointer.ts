/** Source: the specification of Git LFS, which limits a pointer to this size. */
const MAX_POINTER_BYTES = 1024;
const POINTER = /^version https:\/\/git-lfs\.github\.com\/spec\/v1\r?\n(?:.*\r?\n)*?oid sha256:([\da-f]{64})\r?\n/;

/** Returns the digest of the file that the content stands for, if it is a pointer. */
export function readLfsPointer(content: Buffer): string | undefined {
  return content.length < MAX_POINTER_BYTES ? POINTER.exec(content.toString("latin1"))?.[1] : undefined;
}
