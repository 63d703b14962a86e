/** The limits that follow from the size of V8's heap. */
import { getHeapSpaceStatistics, getHeapStatistics } from "node:v8";

const MIB = 1024 * 1024;

/**
 * The maximum size of the old generation. V8's own figure includes the young generation, which would distort a small
 * heap.
 */
function readHeapSize(): number {
  const flags = [process.env.NODE_OPTIONS, ...process.execArgv].join(" ");
  const megabytes = Number([...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1]);
  return Math.min(megabytes * MIB || Number.POSITIVE_INFINITY, getHeapStatistics().heap_size_limit);
}

export const HEAP_SIZE = readHeapSize();

/** The heap space reserved for serving requests, deleting pods and restarting. */
const RESERVE = Math.max(HEAP_SIZE / 4, 70 * MIB);

/**
 * Whether the heap is nearly full, counting garbage. V8 collects before usage is halfway from the live size to the
 * limit, so garbage alone cannot trigger this on a large heap that is half free.
 */
export function isHeapLow(): boolean {
  const used = getHeapSpaceStatistics().reduce(
    (sum, space) => sum + (space.space_name.startsWith("new_") ? 0 : space.space_used_size),
    0,
  );
  return used > HEAP_SIZE - RESERVE;
}

/** How many bytes the programs in the containers of one cluster may buffer by default. */
export const DEFAULT_PROGRAM_MEMORY = Math.floor(HEAP_SIZE / 8);
