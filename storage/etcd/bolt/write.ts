import {
  BRANCH_OFFSET,
  BUCKET_LEAF_FLAG,
  checksum,
  HEADER_OFFSET,
  LEAF_OFFSET,
  MAGIC,
  MAX_PAGE_ELEMENTS,
  META_OFFSET,
  PAGE_FLAG,
  PAGE_SIZE,
  SIZE,
  VERSION,
} from "./format.js";

/** The key-value pairs of a bucket. The keys must be unique, and sorted by their bytes. */
export type BucketEntries = Iterable<readonly [key: Uint8Array, value: Uint8Array]>;

interface PageElement {
  readonly key: Uint8Array;
  /** Set only in leaf pages. */
  readonly value?: Uint8Array;
  /** The child's page number. Set only in branch pages. */
  readonly page?: number;
}

/** Collects the pages of a new file, in order. Content that exceeds one page continues in overflow pages. */
class PageWriter {
  readonly #written: Buffer[] = [];
  /** The number of the next page to write. Pages 0 and 1 are the meta pages. */
  nextPage = 2;

  /** Appends a page with `count` elements and a body of `size` bytes, and returns its page number. */
  add(flags: number, count: number, body: readonly Uint8Array[], size: number): number {
    const pageNumber = this.nextPage;
    const pages = Math.max(Math.ceil((SIZE.header + size) / PAGE_SIZE), 1);
    const page = Buffer.alloc(pages * PAGE_SIZE);
    page.writeBigUInt64LE(BigInt(pageNumber), HEADER_OFFSET.id);
    page.writeUInt16LE(flags, HEADER_OFFSET.flags);
    page.writeUInt16LE(count, HEADER_OFFSET.count);
    page.writeUInt32LE(pages - 1, HEADER_OFFSET.overflow);

    let offset: number = SIZE.header;
    for (const part of body) {
      page.set(part, offset);
      offset += part.length;
    }

    this.#written.push(page);
    this.nextPage += pages;
    return pageNumber;
  }

  allPages(): Buffer[] {
    return this.#written;
  }
}

const elementSize = ({ key, value }: PageElement): number => SIZE.element + key.length + (value?.length ?? 0);

/** Writes a page: first the headers of all elements, then their keys and values in the same order. */
function writePage(pages: PageWriter, elements: readonly PageElement[], size: number, holdsBuckets: boolean): number {
  const elementHeaders = Buffer.alloc(elements.length * SIZE.element);
  const body: Uint8Array[] = [elementHeaders];
  let offset = elementHeaders.length;
  elements.forEach(({ key, value, page }, index) => {
    const headerStart = index * SIZE.element;
    if (value) {
      elementHeaders.writeUInt32LE(holdsBuckets ? BUCKET_LEAF_FLAG : 0, headerStart + LEAF_OFFSET.flags);
      elementHeaders.writeUInt32LE(offset - headerStart, headerStart + LEAF_OFFSET.keyPosition);
      elementHeaders.writeUInt32LE(key.length, headerStart + LEAF_OFFSET.keySize);
      elementHeaders.writeUInt32LE(value.length, headerStart + LEAF_OFFSET.valueSize);
    } else {
      elementHeaders.writeUInt32LE(offset - headerStart, headerStart + BRANCH_OFFSET.keyPosition);
      elementHeaders.writeUInt32LE(key.length, headerStart + BRANCH_OFFSET.keySize);
      elementHeaders.writeBigUInt64LE(BigInt(page ?? 0), headerStart + BRANCH_OFFSET.childPage);
    }
    body.push(key);
    offset += key.length;
    if (value) {
      body.push(value);
      offset += value.length;
    }
  });
  const isLeaf = elements[0]?.page === undefined;
  return pages.add(isLeaf ? PAGE_FLAG.leaf : PAGE_FLAG.branch, elements.length, body, size);
}

/** Writes the elements as a B+ tree, and returns the root's page number. */
function writeTree(pages: PageWriter, elements: Iterable<PageElement>, { holdsBuckets = false } = {}): number {
  /** The elements of the next level up: one for each page of this level. */
  const parents: PageElement[] = [];
  let pending: PageElement[] = [];
  let pendingBytes = 0;
  const flushPage = (): void => {
    const page = writePage(pages, pending, pendingBytes, holdsBuckets);
    parents.push({ key: pending[0]?.key ?? new Uint8Array(), page });
    pending = [];
    pendingBytes = 0;
  };

  for (const element of elements) {
    const addedBytes = elementSize(element);
    const isPageFull = SIZE.header + pendingBytes + addedBytes > PAGE_SIZE || pending.length === MAX_PAGE_ELEMENTS;
    if (isPageFull && pending.length > 0) flushPage();
    pending.push(element);
    pendingBytes += addedBytes;
  }
  // Write the last page. For an empty tree, this is an empty leaf.
  flushPage();
  return parents.length === 1 ? (parents[0].page as number) : writeTree(pages, parents);
}

function bucketHeader(page: number): Buffer {
  const bucket = Buffer.alloc(SIZE.bucket);
  bucket.writeBigUInt64LE(BigInt(page), 0);
  return bucket;
}

function metaPage(id: number, root: number, freelist: number, pageCount: number): Buffer {
  const page = Buffer.alloc(PAGE_SIZE);
  page.writeBigUInt64LE(BigInt(id), HEADER_OFFSET.id);
  page.writeUInt16LE(PAGE_FLAG.meta, HEADER_OFFSET.flags);
  const meta = page.subarray(SIZE.header);
  meta.writeUInt32LE(MAGIC, META_OFFSET.magic);
  meta.writeUInt32LE(VERSION, META_OFFSET.version);
  meta.writeUInt32LE(PAGE_SIZE, META_OFFSET.pageSize);
  meta.writeBigUInt64LE(BigInt(root), META_OFFSET.root);
  meta.writeBigUInt64LE(BigInt(freelist), META_OFFSET.freelist);
  meta.writeBigUInt64LE(BigInt(pageCount), META_OFFSET.pageCount);
  // Write the transaction ID. Readers use the meta page with the higher ID.
  meta.writeBigUInt64LE(BigInt(id), META_OFFSET.transaction);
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
      return { key: Buffer.from(name), value: bucketHeader(writeTree(pages, elements)) };
    });
  const root = writeTree(pages, roots, { holdsBuckets: true });
  // A new file has no free pages, so its freelist is empty.
  const freelist = pages.add(PAGE_FLAG.freelist, 0, [], 0);
  const meta = [0, 1].map((id) => metaPage(id, root, freelist, pages.nextPage));
  return Buffer.concat([...meta, ...pages.allPages()]);
}
