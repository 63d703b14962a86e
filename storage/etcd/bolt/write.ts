import { checksum, FLAG, IS_BUCKET, MAGIC, MAX_PAGE_ELEMENTS, PAGE_SIZE, SIZE, VERSION } from "./format.js";

/** Keys in byte order, without duplicates. */
export type BucketEntries = Iterable<readonly [key: Uint8Array, value: Uint8Array]>;

interface PageElement {
  readonly key: Uint8Array;
  /** Set only in leaf pages. */
  readonly value?: Uint8Array;
  /** The child's page number. Set only in branch pages. */
  readonly page?: number;
}

/** The pages of a new file, in their order, each with its overflow pages. */
class PageWriter {
  readonly #written: Buffer[] = [];
  /** The first two pages are the meta pages. */
  next = 2;

  add(flags: number, count: number, body: readonly Uint8Array[], size: number): number {
    const pages = Math.max(Math.ceil((SIZE.header + size) / PAGE_SIZE), 1);
    const page = Buffer.alloc(pages * PAGE_SIZE);
    page.writeBigUInt64LE(BigInt(this.next), 0);
    page.writeUInt16LE(flags, 8);
    page.writeUInt16LE(count, 10);
    page.writeUInt32LE(pages - 1, 12);
    let offset: number = SIZE.header;
    for (const part of body) {
      page.set(part, offset);
      offset += part.length;
    }
    this.#written.push(page);
    this.next += pages;
    return this.next - pages;
  }

  take(): Buffer[] {
    return this.#written;
  }
}

const elementSize = ({ key, value }: PageElement): number => SIZE.element + key.length + (value?.length ?? 0);

/** Writes a page: first the headers of all elements, then their keys and values in the same order. */
function writePage(pages: PageWriter, elements: readonly PageElement[], size: number, isBuckets: boolean): number {
  const heads = Buffer.alloc(elements.length * SIZE.element);
  const body: Uint8Array[] = [heads];
  let offset = heads.length;
  elements.forEach(({ key, value, page }, index) => {
    const head = index * SIZE.element;
    if (value) {
      heads.writeUInt32LE(isBuckets ? IS_BUCKET : 0, head);
      heads.writeUInt32LE(offset - head, head + 4);
      heads.writeUInt32LE(key.length, head + 8);
      heads.writeUInt32LE(value.length, head + 12);
    } else {
      heads.writeUInt32LE(offset - head, head);
      heads.writeUInt32LE(key.length, head + 4);
      heads.writeBigUInt64LE(BigInt(page ?? 0), head + 8);
    }
    body.push(key);
    offset += key.length;
    if (value) {
      body.push(value);
      offset += value.length;
    }
  });
  return pages.add(elements[0]?.page === undefined ? FLAG.leaf : FLAG.branch, elements.length, body, size);
}

/** Writes the elements as a B+ tree, and returns the root's page number. */
function writeTree(pages: PageWriter, elements: Iterable<PageElement>, isBuckets = false): number {
  const parents: PageElement[] = [];
  let page: PageElement[] = [];
  let size = 0;
  const flushPage = (): void => {
    parents.push({ key: page[0]?.key ?? new Uint8Array(), page: writePage(pages, page, size, isBuckets) });
    page = [];
    size = 0;
  };
  for (const element of elements) {
    const addedBytes = elementSize(element);
    if (page.length > 0 && (SIZE.header + size + addedBytes > PAGE_SIZE || page.length === MAX_PAGE_ELEMENTS))
      flushPage();
    page.push(element);
    size += addedBytes;
  }
  if (page.length > 0 || parents.length === 0) flushPage();
  return parents.length === 1 ? (parents[0].page as number) : writeTree(pages, parents);
}

function bucketAt(page: number): Buffer {
  const bucket = Buffer.alloc(SIZE.bucket);
  bucket.writeBigUInt64LE(BigInt(page), 0);
  return bucket;
}

function metaPage(id: number, root: number, freelist: number, pageCount: number): Buffer {
  const page = Buffer.alloc(PAGE_SIZE);
  page.writeBigUInt64LE(BigInt(id), 0);
  page.writeUInt16LE(FLAG.meta, 8);
  const meta = page.subarray(SIZE.header);
  meta.writeUInt32LE(MAGIC, 0);
  meta.writeUInt32LE(VERSION, 4);
  meta.writeUInt32LE(PAGE_SIZE, 8);
  meta.writeBigUInt64LE(BigInt(root), 16);
  meta.writeBigUInt64LE(BigInt(freelist), 32);
  meta.writeBigUInt64LE(BigInt(pageCount), 40);
  // Write the transaction ID. Readers use the meta page with the higher ID.
  meta.writeBigUInt64LE(BigInt(id), 48);
  meta.writeBigUInt64LE(checksum(meta.subarray(0, SIZE.meta)), SIZE.meta);
  return page;
}

/** Serializes the named buckets as a bbolt file. */
export function writeBolt(buckets: Readonly<Record<string, BucketEntries>>): Buffer {
  const pages = new PageWriter();
  const roots = Object.keys(buckets)
    .sort()
    .map((name) => {
      const elements = Array.from(buckets[name], ([key, value]) => ({ key, value }));
      return { key: Buffer.from(name), value: bucketAt(writeTree(pages, elements)) };
    });
  const root = writeTree(pages, roots, true);
  const freelist = pages.add(FLAG.freelist, 0, [], 0);
  const meta = [0, 1].map((id) => metaPage(id, root, freelist, pages.next));
  return Buffer.concat([...meta, ...pages.take()]);
}
