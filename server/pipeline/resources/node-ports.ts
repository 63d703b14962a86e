/** Allocates the node ports of Services. Source: pkg/registry/core/service/portallocator. */

/** The first and the last port, both included. */
export type PortRange = readonly [first: number, last: number];

const MIN_BAND_SIZE = 16;
const MAX_BAND_SIZE = 128;
const BAND_DIVISOR = 32;

/**
 * Returns the size of the static band: the ports at the start of the range that are kept for Services that request a
 * specific port. It is 1/32 of the range, within fixed bounds. Source: calculateRangeOffset.
 */
export function staticBand([first, last]: PortRange): number {
  const size = last - first + 1;
  if (size <= MIN_BAND_SIZE) return 0;
  return Math.min(MAX_BAND_SIZE, Math.max(MIN_BAND_SIZE, Math.floor(size / BAND_DIVISOR)));
}

/**
 * A dry run reports made-up ports, which count up from the port after this one. They are outside the usual node port
 * range.
 */
const DRY_RUN_PORT = 32768;

/**
 * Allocates the node ports for one write of a Service. `taken` includes the Service's existing ports, which are
 * released only after the write. A dry run returns made-up ports, and does not check the range.
 */
export class PortOperation {
  private readonly taken: Set<number>;
  private readonly allocated = new Set<number>();
  private highestPort = DRY_RUN_PORT;

  constructor(
    private readonly range: PortRange,
    taken: Iterable<number>,
    private readonly random: () => number,
    private readonly dryRun: boolean,
  ) {
    this.taken = new Set(taken);
  }

  /** Allocates this port; returns the error if that is not possible. */
  allocate(port: number): string | undefined {
    const [first, last] = this.range;
    const isOutOfRange = port < first || port > last;
    if (isOutOfRange && !this.dryRun)
      return `provided port is not in the valid range. The range of valid ports is ${first}-${last}`;
    if ((!isOutOfRange && this.taken.has(port)) || this.allocated.has(port))
      return "provided port is already allocated";
    this.take(port);
    return undefined;
  }

  /** Allocates a random port, preferring ports above the static band. Returns undefined if none is free. */
  allocateNext(): number | undefined {
    if (this.dryRun) return this.allocateDryRun();
    const [first, last] = this.range;
    const band = staticBand(this.range);
    return this.allocateRandom(first + band, last - first - band + 1) ?? this.allocateRandom(first, band);
  }

  /** Takes the first free port from a random offset, wrapping around at the end of the range. */
  private allocateRandom(base: number, size: number): number | undefined {
    const start = Math.floor(this.random() * size);
    for (let i = 0; i < size; i++) {
      const port = base + ((start + i) % size);
      if (this.taken.has(port) || this.allocated.has(port)) continue;
      return this.take(port);
    }
    return undefined;
  }

  /** Takes the port after the highest one allocated so far. Only ports below 100 are checked for conflicts. */
  private allocateDryRun(): number {
    const highest = this.allocated.size > 0 ? this.highestPort : DRY_RUN_PORT;
    for (let port = highest + 1; port < 100; port++) if (this.allocate(port) === undefined) return port;
    return this.take(highest + 1);
  }

  private take(port: number): number {
    this.highestPort = Math.max(this.allocated.size > 0 ? this.highestPort : 0, port);
    this.allocated.add(port);
    return port;
  }
}
