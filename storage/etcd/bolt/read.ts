import { checksum, FLAG, IS_BUCKET, MAGIC, SIZE, VERSION } from "./format.js";

const invalidDatabase = (why: string): Error => new Error(`not an etcd database: ${why}`);

/**
 * Reads the newest valid meta page. Either of the two meta pages may be invalid if the file was copied during a write.
 */
function readMeta(file: Buffer): { readonly pageSize: number; readonly root: number } {
  const metas: { readonly pageSize: number; readonly root: number; readonly transaction: bigint }[] = [];
  // The offset of the second meta page depends on the page size, which is unknown if the first one is damaged.
  for (
    let offset = 0;
    offset + SIZE.header + SIZE.meta + 8 <= file.length && offset <= 65_536;
    offset = offset === 0 ? 1024 : offset * 2
  ) {
    const meta = file.subarray(offset + SIZE.header);
    if (meta.readUInt32LE(0) !== MAGIC || meta.readUInt32LE(4) !== VERSION) continue;
    if (meta.readBigUInt64LE(SIZE.meta) !== checksum(meta.subarray(0, SIZE.meta))) continue;
    metas.push({
      pageSize: meta.readUInt32LE(8),
      root: Number(meta.readBigUInt64LE(16)),
      transaction: meta.readBigUInt64LE(48),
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

/** The keys and values of a bucket, sorted by key. Throws if the file is damaged. */
export function* readBolt(file: Buffer, bucket: string): Generator<BoltEntry> {
  const { pageSize, root } = readMeta(file);
  const pageAt = (id: number): Buffer => {
    const offset = id * pageSize;
    if (offset + SIZE.header > file.length) throw invalidDatabase("a part of it is missing");
    return file.subarray(offset, offset + (file.readUInt32LE(offset + 12) + 1) * pageSize);
  };
  // a page that is found twice means that the tree has a loop
  const seen = new Set<number>();
  function* walk(page: Buffer): Generator<BoltEntry> {
    const flags = page.readUInt16LE(8);
    const count = page.readUInt16LE(10);
    for (let i = 0; i < count; i++) {
      const offset = SIZE.header + i * SIZE.element;
      if (offset + SIZE.element > page.length) throw invalidDatabase("a page is damaged");
      if (flags & FLAG.branch) {
        const id = Number(page.readBigUInt64LE(offset + 8));
        if (seen.has(id)) throw invalidDatabase("a page is damaged");
        seen.add(id);
        yield* walk(pageAt(id));
      } else if (flags & FLAG.leaf) {
        const from = offset + page.readUInt32LE(offset + 4);
        const middle = from + page.readUInt32LE(offset + 8);
        const end = middle + page.readUInt32LE(offset + 12);
        if (end > page.length) throw invalidDatabase("a page is damaged");
        yield {
          key: page.subarray(from, middle),
          value: page.subarray(middle, end),
          isBucket: (page.readUInt32LE(offset) & IS_BUCKET) !== 0,
        };
      } else throw invalidDatabase("a page is damaged");
    }
  }
  for (const { key, value, isBucket } of walk(pageAt(root))) {
    if (!isBucket || key.toString() !== bucket) continue;
    const page = Number(value.readBigUInt64LE(0));
    // small buckets are stored inline in the parent page
    yield* walk(page === 0 ? value.subarray(SIZE.bucket) : pageAt(page));
    return;
  }
}
