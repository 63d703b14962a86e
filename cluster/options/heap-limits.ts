/** The limits that follow from the size of V8's heap. */
import { getHeapSpaceStatistics, getHeapStatistics } from "node:v8";

const MIB = 1024 * 1024;

/**
 * Returns the old generation's size limit in bytes. Prefers `--max-old-space-size`, because V8's `heap_size_limit`
 * includes the young generation, which overstates a small heap.
 */
function readHeapSize(): number {
  const flags = [process.env.NODE_OPTIONS, ...process.execArgv].join(" ");
  const lastMatch = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1);
  const megabytes = Number(lastMatch?.[1] ?? 0);
  const v8Limit = getHeapStatistics().heap_size_limit;
  return megabytes > 0 ? Math.min(megabytes * MIB, v8Limit) : v8Limit;
}

export const HEAP_SIZE = readHeapSize();

/** The heap space reserved for serving requests, deleting pods and restarting. */
const RESERVE = Math.max(HEAP_SIZE / 4, 70 * MIB);

/**
 * Whether the old generation has grown into the reserve.
 *
 * The measured usage includes garbage, but V8 collects before garbage fills half of the free space. If live data takes
 * at most half of the heap, the usage therefore stays below three quarters, where the reserve of a large heap begins.
 */
export function isHeapLow(): boolean {
  const oldSpaces = getHeapSpaceStatistics().filter((space) => !space.space_name.startsWith("new_"));
  const used = oldSpaces.reduce((sum, space) => sum + space.space_used_size, 0);
  return used > HEAP_SIZE - RESERVE;
}

/** How many bytes the programs in the containers of one cluster may buffer by default. */
export const DEFAULT_PROGRAM_MEMORY = Math.floor(HEAP_SIZE / 8);
