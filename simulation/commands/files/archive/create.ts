import type { Handle } from "../../../files/files.js";
import type { Stat } from "../../../files/node.js";
import { lookUpName, readGroups, readUsers } from "../../../files/users.js";
import type { Process } from "../../../kernel/program.js";
import { tryOrReport } from "../../../lib/command-line/complain.js";
import { refuse } from "../../../lib/command-line/options.js";
import { join } from "../copying.js";
import { encodeHeader, paddingBytes, TAR_BLOCK_SIZE, TAR_RECORD_SIZE, type TarMember } from "./member.js";

export interface ArchiveOptions {
  /** Stores the targets of links instead of the links. */
  readonly followLinks: boolean;
  isExcluded(path: string): Promise<boolean>;
  /** Called before each member is written. */
  onMember(member: TarMember): Promise<void>;
  warn(text: string): Promise<void>;
}

const CHUNK_BYTES = 65_536;

/** Strips the leading components that would escape the extraction folder. */
function safeName(path: string): string {
  const parts = path.split("/");
  const from = parts.lastIndexOf("..") + 1;
  return parts.slice(from).join("/").replace(/^\/+/, "");
}

/** Yields exactly `size` bytes, as the member's header says, even if the file's size has changed. Closes the file. */
function* readContents(handle: Handle, size: number): Generator<Uint8Array, void> {
  try {
    let remaining = size;
    while (remaining > 0) {
      const chunkSize = Math.min(remaining, CHUNK_BYTES);
      const bytes = handle.read(chunkSize);
      const chunk = bytes.length > 0 ? bytes : new Uint8Array(chunkSize);
      yield chunk;
      remaining -= chunk.length;
    }
  } finally {
    handle.close();
  }
}

/** Archives the paths recursively, yielding chunks. `onFailure` is called if a file cannot be read. */
export async function* createArchive(
  process: Process,
  paths: readonly string[],
  options: ArchiveOptions,
  onFailure: () => void,
): AsyncGenerator<Uint8Array, void> {
  const { files } = process;
  const users = readUsers(files);
  const groups = readGroups(files);
  let hasWarnedOfPrefix = false;
  /** The member that holds the contents of each file with several names, by inode. */
  const firstNames = new Map<number, string>();

  const describeMember = (path: string, name: string, stat: Stat): TarMember => ({
    ...stat,
    mtimeMs: stat.modified,
    name: stat.kind === "directory" ? `${name.replace(/\/+$/, "") || "."}/` : name,
    user: lookUpName(users, stat.uid) ?? "",
    group: lookUpName(groups, stat.gid) ?? "",
    size: stat.kind === "file" ? stat.size : 0,
    linkTarget: stat.kind === "link" ? files.readLink(path) : "",
  });

  async function* archivePath(path: string): AsyncGenerator<Uint8Array, void> {
    await process.turn();
    if (await options.isExcluded(path)) return;
    const found = await tryOrReport(process, path, () => {
      const stat = options.followLinks ? files.stat(path) : files.lstat(path);
      if (stat.pipe || stat.isDevice) refuse("archiving a named pipe or a device");
      return {
        stat,
        handle: stat.kind === "file" && !stat.isSocket ? files.open(path, { read: true }) : undefined,
        names: stat.kind === "directory" ? files.names(path) : [],
      };
    });
    if (!found) return onFailure();

    const { stat, handle, names } = found;
    if (stat.isSocket) return options.warn(`${path}: socket ignored`);
    const name = safeName(path);
    if (name !== path && !hasWarnedOfPrefix) {
      hasWarnedOfPrefix = true;
      await options.warn(`removing leading '${path.slice(0, path.length - name.length)}' from member names`);
    }
    let member = describeMember(path, name, stat);
    if (stat.kind === "file" && stat.links > 1) {
      const linkTarget = firstNames.get(stat.inode);
      if (linkTarget === undefined) firstNames.set(stat.inode, name);
      else member = { ...member, kind: "join", size: 0, linkTarget };
    }
    await options.onMember(member);

    yield encodeHeader(member);
    if (handle) yield* readContents(handle, member.size);
    yield paddingBytes(member.size);
    for (const child of names) yield* archivePath(join(path, child));
  }

  let bytesWritten = 0;
  for (const path of paths) {
    for await (const bytes of archivePath(path)) {
      bytesWritten += bytes.length;
      if (bytes.length > 0) yield bytes;
    }
  }
  // End with two blocks of zeros, padded to a whole record.
  yield new Uint8Array(
    Math.ceil((bytesWritten + 2 * TAR_BLOCK_SIZE) / TAR_RECORD_SIZE) * TAR_RECORD_SIZE - bytesWritten,
  );
}
