import {
  BRANCH_OFFSET,
  BUCKET_LEAF_FLAG,
  checksum,
  HEADER_OFFSET,
  LEAF_OFFSET,
  MAGIC,
  META_OFFSET,
  PAGE_FLAG,
  SIZE,
  VERSION,
} from "./format.js";

const CHECKSUM_BYTES = 8;
const MIN_PAGE_SIZE = 1024;
const MAX_PAGE_SIZE = 65_536;

const invalidDatabase = (why: string): Error => new Error(`not an etcd database: ${why}`);

interface BoltMeta {
  readonly pageSize: number;
  /** The ID of the root bucket's page. */
  readonly root: number;
  readonly transaction: bigint;
}

/**
 * The possible offsets of meta pages. The second one starts one page into the file, but the page size is unknown if the
 * first one is damaged.
 */
function* metaPageOffsets(): Generator<number> {
  yield 0;
  for (let pageSize = MIN_PAGE_SIZE; pageSize <= MAX_PAGE_SIZE; pageSize *= 2) yield pageSize;
}

/**
 * Reads the newest valid meta page. Either of the two meta pages may be invalid if the file was copied during a write.
 */
function readMeta(file: Buffer): BoltMeta {
  const metas: BoltMeta[] = [];
  for (const offset of metaPageOffsets()) {
    if (offset + SIZE.header + SIZE.meta + CHECKSUM_BYTES > file.length) break;
    const meta = file.subarray(offset + SIZE.header);
    if (meta.readUInt32LE(META_OFFSET.magic) !== MAGIC || meta.readUInt32LE(META_OFFSET.version) !== VERSION) continue;
    if (meta.readBigUInt64LE(SIZE.meta) !== checksum(meta.subarray(0, SIZE.meta))) continue;
    metas.push({
      pageSize: meta.readUInt32LE(META_OFFSET.pageSize),
      root: Number(meta.readBigUInt64LE(META_OFFSET.root)),
      transaction: meta.readBigUInt64LE(META_OFFSET.transaction),
    });
  }
  if (metas.length === 0) throw invalidDatabase("it has no valid first page");
  return metas.reduce((a, b) => (b.transaction > a.transaction ? b : a));
}

interface BoltEntry {
  readonly key: Buffer;
  readonly value: Buffer;
  readonly isBucket: boolean;
}

function readLeafElement(page: Buffer, offset: number): BoltEntry {
  const keyStart = offset + page.readUInt32LE(offset + LEAF_OFFSET.keyPosition);
  const valueStart = keyStart + page.readUInt32LE(offset + LEAF_OFFSET.keySize);
  const end = valueStart + page.readUInt32LE(offset + LEAF_OFFSET.valueSize);
  if (end > page.length) throw invalidDatabase("a page is damaged");
  return {
    key: page.subarray(keyStart, valueStart),
    value: page.subarray(valueStart, end),
    isBucket: (page.readUInt32LE(offset + LEAF_OFFSET.flags) & BUCKET_LEAF_FLAG) !== 0,
  };
}

/** The keys and values of a bucket, sorted by key. Throws if the file is damaged. */
export function* readBolt(file: Buffer, bucket: string): Generator<BoltEntry> {
  const { pageSize, root } = readMeta(file);
  const pageAt = (id: number): Buffer => {
    const offset = id * pageSize;
    if (offset + SIZE.header > file.length) throw invalidDatabase("a part of it is missing");
    // A large page continues in the overflow pages that follow it.
    const pageCount = 1 + file.readUInt32LE(offset + HEADER_OFFSET.overflow);
    return file.subarray(offset, offset + pageCount * pageSize);
  };

  const seen = new Set<number>();
  const followBranchElement = (page: Buffer, offset: number): Buffer => {
    const id = Number(page.readBigUInt64LE(offset + BRANCH_OFFSET.childPage));
    // A page that is found twice means that the tree has a loop.
    if (seen.has(id)) throw invalidDatabase("a page is damaged");
    seen.add(id);
    return pageAt(id);
  };

  function* walk(page: Buffer): Generator<BoltEntry> {
    const flags = page.readUInt16LE(HEADER_OFFSET.flags);
    const count = page.readUInt16LE(HEADER_OFFSET.count);
    for (let i = 0; i < count; i++) {
      const offset = SIZE.header + i * SIZE.element;
      if (offset + SIZE.element > page.length) throw invalidDatabase("a page is damaged");
      if (flags & PAGE_FLAG.branch) yield* walk(followBranchElement(page, offset));
      else if (flags & PAGE_FLAG.leaf) yield readLeafElement(page, offset);
      else throw invalidDatabase("a page is damaged");
    }
  }

  for (const { key, value, isBucket } of walk(pageAt(root))) {
    if (!isBucket || key.toString() !== bucket) continue;
    const page = Number(value.readBigUInt64LE(0));
    // A root page of 0 means that the bucket is stored inline, after its header.
    yield* walk(page === 0 ? value.subarray(SIZE.bucket) : pageAt(page));
    return;
  }
}
