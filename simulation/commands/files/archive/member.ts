/** The headers of a tar file's members. */

/** A "link" is a symbolic link, and a "join" a hard link. */
type MemberKind = "file" | "directory" | "link" | "join";

export interface TarMember {
  readonly name: string;
  readonly kind: MemberKind;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly user: string;
  readonly group: string;
  readonly size: number;
  /** The modification time in milliseconds. */
  readonly mtimeMs: number;
  /** The target of a symlink or hard link. */
  readonly linkTarget: string;
}

export const TAR_BLOCK_SIZE = 512;
/** The length of an archive is padded to a multiple of this size. */
export const TAR_RECORD_SIZE = 20 * TAR_BLOCK_SIZE;
const TYPE_FLAG_BY_KIND: Readonly<Record<MemberKind, string>> = { file: "0", directory: "5", link: "2", join: "1" };
const KIND_BY_TYPE_FLAG: Readonly<Record<string, MemberKind>> = {
  "\0": "file",
  "0": "file",
  "1": "join",
  "2": "link",
  "5": "directory",
  "7": "file",
};
/** The longest text that fits into the fields for a name and a link's target. */
const MAX_NAME_LENGTH = 100;
/** The byte offsets of a header's fields. The name is at offset 0. */
const OFFSET = {
  mode: 100,
  uid: 108,
  gid: 116,
  size: 124,
  modified: 136,
  checksum: 148,
  flag: 156,
  target: 157,
  magic: 257,
  version: 263,
  user: 265,
  group: 297,
  prefix: 345,
};
const CHECKSUM_BYTES = 8;
const SPACE = 32;
/** In GNU's format for large numbers, a field starts with this byte and ends with the number in binary. */
const BINARY_NUMBER_MARKER = 0x80;
/** The size of the largest integer that `Buffer.readUIntBE` supports. */
const BINARY_NUMBER_BYTES = 6;

const padding = (size: number): number => (TAR_BLOCK_SIZE - (size % TAR_BLOCK_SIZE)) % TAR_BLOCK_SIZE;
export const paddingBytes = (size: number): Uint8Array => new Uint8Array(padding(size));

/** Computes a header's checksum, counting the checksum field itself as spaces. */
function computeChecksum(header: Buffer): number {
  let sum = CHECKSUM_BYTES * SPACE;
  for (let i = 0; i < TAR_BLOCK_SIZE; i++) {
    const isInChecksumField = i >= OFFSET.checksum && i < OFFSET.checksum + CHECKSUM_BYTES;
    if (!isInChecksumField) sum += header[i];
  }
  return sum;
}

/** Writes a number into a field of `length` bytes: in NUL-terminated octal if that fits, and otherwise in binary. */
function writeNumber(header: Buffer, offset: number, length: number, value: number): void {
  const octalDigits = length - 1;
  if (value < 8 ** octalDigits) {
    header.write(`${value.toString(8).padStart(octalDigits, "0")}\0`, offset, "latin1");
  } else {
    header[offset] = BINARY_NUMBER_MARKER;
    header.writeUIntBE(value, offset + length - BINARY_NUMBER_BYTES, BINARY_NUMBER_BYTES);
  }
}

function encodeHeaderBlock(member: Omit<TarMember, "kind">, flag: string): Buffer {
  const header = Buffer.alloc(TAR_BLOCK_SIZE);
  header.write(member.name, 0, MAX_NAME_LENGTH);
  writeNumber(header, OFFSET.mode, 8, member.mode & 0o7777);
  writeNumber(header, OFFSET.uid, 8, member.uid);
  writeNumber(header, OFFSET.gid, 8, member.gid);
  writeNumber(header, OFFSET.size, 12, member.size);
  writeNumber(header, OFFSET.modified, 12, Math.max(0, Math.floor(member.mtimeMs / 1000)));
  header.write(flag, OFFSET.flag, "latin1");
  header.write(member.linkTarget, OFFSET.target, MAX_NAME_LENGTH);
  header.write("ustar  \0", OFFSET.magic, "latin1");
  header.write(member.user.slice(0, 31), OFFSET.user);
  header.write(member.group.slice(0, 31), OFFSET.group);
  header.write(`${computeChecksum(header).toString(8).padStart(6, "0")}\0 `, OFFSET.checksum, "latin1");
  return header;
}

/**
 * Encodes a name that is too long for its header field as an extra member, in GNU's widely supported LongLink format.
 * The flag is `L` for a member's name, and `K` for a link's target.
 */
function longNameBlocks(text: string, flag: "L" | "K"): readonly Uint8Array[] {
  const bytes = Buffer.from(`${text}\0`);
  if (bytes.length <= MAX_NAME_LENGTH) return [];
  const owner = { mode: 0o644, uid: 0, gid: 0, user: "root", group: "root", mtimeMs: 0, linkTarget: "" };
  return [
    encodeHeaderBlock({ ...owner, name: "././@LongLink", size: bytes.length }, flag),
    bytes,
    paddingBytes(bytes.length),
  ];
}

export const encodeHeader = (member: TarMember): Buffer =>
  Buffer.concat([
    ...longNameBlocks(member.linkTarget, "K"),
    ...longNameBlocks(member.name, "L"),
    encodeHeaderBlock(member, TYPE_FLAG_BY_KIND[member.kind]),
  ]);

/** A raw header, before extended headers are applied. `typeFlag` is the tar type flag. */
export interface MemberHeader extends Omit<TarMember, "kind"> {
  readonly typeFlag: string;
}

const readString = (header: Buffer, offset: number, length: number): string => {
  const fieldEnd = offset + length;
  const nulIndex = header.indexOf(0, offset);
  return header.toString("utf8", offset, nulIndex < 0 ? fieldEnd : Math.min(nulIndex, fieldEnd));
};

function readNumber(header: Buffer, offset: number, length: number): number {
  if (header[offset] & BINARY_NUMBER_MARKER)
    return header.readUIntBE(offset + length - BINARY_NUMBER_BYTES, BINARY_NUMBER_BYTES);
  return Number.parseInt(readString(header, offset, length).trim() || "0", 8);
}

/** Parses a tar header. Returns undefined if the block is invalid. */
export function readHeader(header: Buffer): MemberHeader | undefined {
  if (readNumber(header, OFFSET.checksum, CHECKSUM_BYTES) !== computeChecksum(header)) return undefined;

  const isPosixFormat = header.toString("latin1", OFFSET.magic, OFFSET.version) === "ustar\0";
  const prefix = isPosixFormat ? readString(header, OFFSET.prefix, 155) : "";
  const name = readString(header, 0, MAX_NAME_LENGTH);
  return {
    name: prefix ? `${prefix}/${name}` : name,
    typeFlag: String.fromCharCode(header[OFFSET.flag]),
    mode: readNumber(header, OFFSET.mode, 8) & 0o7777,
    uid: readNumber(header, OFFSET.uid, 8),
    gid: readNumber(header, OFFSET.gid, 8),
    size: readNumber(header, OFFSET.size, 12),
    mtimeMs: readNumber(header, OFFSET.modified, 12) * 1000,
    linkTarget: readString(header, OFFSET.target, MAX_NAME_LENGTH),
    user: readString(header, OFFSET.user, 32),
    group: readString(header, OFFSET.group, 32),
  };
}

/** Returns a member's type. Older archives mark a folder only by a trailing slash. */
export const kindOf = ({ typeFlag, name }: MemberHeader): MemberKind | undefined =>
  name.endsWith("/") && KIND_BY_TYPE_FLAG[typeFlag] === "file" ? "directory" : KIND_BY_TYPE_FLAG[typeFlag];
