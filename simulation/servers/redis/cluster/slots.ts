/** Hash slots and slot ranges. Source: crc16.c, and keyHashSlot in cluster.h. */

export const SLOT_COUNT = 16_384;

/** The first and the last slot. */
export type SlotRange = readonly [from: number, to: number];

/** The lookup table of CRC-16/XMODEM, whose polynomial is 0x1021. */
const TABLE = Uint16Array.from({ length: 256 }, (_, byte) => {
  let crc = byte << 8;
  for (let bit = 0; bit < 8; bit++) crc = crc & 0x8000 ? (crc << 1) ^ 0x1021 : crc << 1;
  return crc;
});

function crc16(text: string): number {
  let crc = 0;
  for (let i = 0; i < text.length; i++) crc = ((crc << 8) & 0xffff) ^ TABLE[(crc >> 8) ^ text.charCodeAt(i)];
  return crc;
}

/** Returns a key's hash slot. Keys with the same `{hash tag}` share a slot. */
export function hashSlot(key: string): number {
  const hashTag = /^[^{]*\{([^}]+)\}/s.exec(key)?.[1];
  return crc16(hashTag ?? key) % SLOT_COUNT;
}

/** Formats a slot range as `0-5460`, or a single slot as one number. */
export const formatRange = ([from, to]: SlotRange): string => (from === to ? String(from) : `${from}-${to}`);

export const sizeOfRanges = (ranges: readonly SlotRange[]): number =>
  ranges.reduce((sum, [from, to]) => sum + to - from + 1, 0);

/** Groups slots into ordered ranges per owner. `owners` is indexed by slot. */
export function rangesByOwner(owners: readonly (string | undefined)[]): ReadonlyMap<string, readonly SlotRange[]> {
  const found = new Map<string, SlotRange[]>();
  let from = 0;
  while (from < SLOT_COUNT) {
    const owner = owners[from];
    let to = from;
    while (to + 1 < SLOT_COUNT && owners[to + 1] === owner) to++;
    if (owner !== undefined) found.set(owner, [...(found.get(owner) ?? []), [from, to]]);
    from = to + 1;
  }
  return found;
}

/** Maps each slot to the ID of the node that owns it. */
export class SlotOwners {
  private readonly owners = new Array<string | undefined>(SLOT_COUNT).fill(undefined);
  /** A cache of each node's ranges, which is discarded whenever a slot changes its owner. */
  private ranges: ReadonlyMap<string, readonly SlotRange[]> | undefined;

  ownerOf = (slot: number): string | undefined => this.owners[slot];

  rangesFor(id: string): readonly SlotRange[] {
    this.ranges ??= rangesByOwner(this.owners);
    return this.ranges.get(id) ?? [];
  }

  assign(slot: number, id: string | undefined): void {
    this.owners[slot] = id;
    this.ranges = undefined;
  }

  /** Gives all slots of the node `from` to the node `to`. If `to` is undefined, the slots become unassigned. */
  reassign(from: string, to: string | undefined): void {
    for (const [slot, owner] of this.owners.entries()) if (owner === from) this.assign(slot, to);
  }

  clear(): void {
    this.owners.fill(undefined);
    this.ranges = undefined;
  }
}
