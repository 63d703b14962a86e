import type { ProgramInput } from "../../../kernel/program.js";
import { refuse } from "../../../lib/command-line/options.js";
import { takeBytes } from "../../../lib/io/streams.js";
import {
  kindOf,
  type MemberHeader,
  paddingBytes,
  readHeader,
  TAR_BLOCK_SIZE,
  TAR_RECORD_SIZE,
  type TarMember,
} from "./member.js";

/** The input is not a tar file, or is truncated. */
export class ArchiveError extends Error {}

/** The longest extra header that is accepted. */
const MAX_EXTENDED_HEADER_BYTES = 1024 * 1024;

const throwTruncated = (): never => {
  throw new ArchiveError("short read");
};

async function readExactly(input: ProgramInput, length: number): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  for await (const bytes of takeBytes(input, length, throwTruncated)) chunks.push(bytes);
  return Buffer.concat(chunks);
}

async function skip(input: ProgramInput, length: number): Promise<void> {
  for await (const _ of takeBytes(input, length, throwTruncated));
}

/** Parses the records of a pax extended header, such as `25 path=a/long/name\n`. */
function parsePaxRecords(text: Buffer): ReadonlyMap<string, string> {
  const records = new Map<string, string>();
  for (let index = 0; index < text.length;) {
    const space = text.indexOf(" ", index);
    const length = Number(text.toString("latin1", index, space));
    if (space < 0 || !(length > space - index)) break;
    const [, name, value] = /^([^=]*)=(.*)\n$/s.exec(text.toString("utf8", space + 1, index + length)) ?? [];
    if (name !== undefined) records.set(name, value);
    index += length;
  }
  return records;
}

/** Values from extended headers, which override those in the next member's own header. */
interface ArchiveExtension {
  readonly name?: string;
  readonly target?: string;
  readonly pax?: ReadonlyMap<string, string>;
}

function applyExtensions(header: MemberHeader, { name, target, pax }: ArchiveExtension): TarMember {
  const paxNumber = (key: string, factor = 1): number | undefined =>
    pax?.has(key) ? Math.floor(Number(pax.get(key)) * factor) : undefined;
  const full = {
    ...header,
    name: pax?.get("path") ?? name ?? header.name,
    linkTarget: pax?.get("linkpath") ?? target ?? header.linkTarget,
  };
  const kind = kindOf(full);
  if (!kind || pax?.has("GNU.sparse.major") || pax?.has("GNU.sparse.size"))
    refuse("a device, a named pipe or a sparse file in an archive");
  return {
    ...full,
    kind,
    size: kind === "file" ? (paxNumber("size") ?? header.size) : 0,
    mtimeMs: paxNumber("mtime", 1000) ?? header.mtimeMs,
    uid: paxNumber("uid") ?? header.uid,
    gid: paxNumber("gid") ?? header.gid,
  };
}

/** Reads the next header. Returns undefined at the end of the archive. Throws if there is no input at all. */
async function readNextHeader(input: ProgramInput, isFirst: boolean): Promise<MemberHeader | undefined> {
  const peeked = await input.read();
  if (!peeked) return isFirst ? throwTruncated() : undefined;
  input.unread(peeked);

  const block = await readExactly(input, TAR_BLOCK_SIZE);
  // A block of zeros ends the archive.
  if (block.every((byte) => byte === 0)) return undefined;
  const header = readHeader(block);
  if (!header) throw new ArchiveError("invalid tar magic");
  return header;
}

/**
 * The flags of extended headers: GNU's long name (L) and long link target (K), pax records for the next member (x), and
 * global pax records (g).
 */
const EXTENDED_HEADER_FLAGS = "LKxg";

/** Reads the content of an extended header. Global pax records are skipped. */
async function readExtension(input: ProgramInput, header: MemberHeader): Promise<ArchiveExtension> {
  if (header.size > MAX_EXTENDED_HEADER_BYTES) throw new ArchiveError("invalid tar header");
  const bytes = await readExactly(input, header.size);
  await skip(input, paddingBytes(header.size).length);

  const text = bytes.toString("utf8").replace(/\0.*$/s, "");
  if (header.typeFlag === "L") return { name: text };
  if (header.typeFlag === "K") return { target: text };
  return header.typeFlag === "x" ? { pax: parsePaxRecords(bytes) } : {};
}

type MemberConsumer = (member: TarMember, bytes: AsyncGenerator<Uint8Array, void>) => Promise<void>;

/**
 * Passes each member with its bytes to `consume`, and skips bytes that are not read. Then it reads the padding, so that
 * the writer does not get SIGPIPE: to the end of the input, or only of the last record. Throws ArchiveError.
 */
export async function readArchive(
  source: ProgramInput,
  endsAt: "input" | "record",
  consume: MemberConsumer,
): Promise<void> {
  let offset = 0;
  const input: ProgramInput = {
    async read() {
      const bytes = await source.read();
      offset += bytes?.length ?? 0;
      return bytes;
    },
    unread(bytes) {
      offset -= bytes.length;
      source.unread(bytes);
    },
  };
  await readMembers(input, consume);
  // The end marker has a second block.
  const recordEnd = Math.ceil((offset + TAR_BLOCK_SIZE) / TAR_RECORD_SIZE) * TAR_RECORD_SIZE;
  for await (const _ of takeBytes(input, endsAt === "record" ? recordEnd - offset : Number.POSITIVE_INFINITY));
}

async function readMembers(input: ProgramInput, consume: MemberConsumer): Promise<void> {
  let extensions: ArchiveExtension = {};
  for (let isFirst = true; ; isFirst = false) {
    const header = await readNextHeader(input, isFirst);
    if (!header) return;
    if (EXTENDED_HEADER_FLAGS.includes(header.typeFlag)) {
      extensions = { ...extensions, ...(await readExtension(input, header)) };
      continue;
    }

    const member = applyExtensions(header, extensions);
    extensions = {};
    const { size } = member;
    let unreadBytes = size;
    const bytes = (async function* () {
      for await (const piece of takeBytes(input, size, throwTruncated)) {
        unreadBytes -= piece.length;
        yield piece;
      }
    })();
    await consume(member, bytes);
    await skip(input, unreadBytes + paddingBytes(size).length);
  }
}
