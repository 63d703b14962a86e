/** Allocates the node ports of Services. Source: pkg/registry/core/service/portallocator. */
import type { ServicePort } from "../../../api/kinds/schema/api/core.v1.js";

/** The first and the last port, both included. */
export type PortRange = readonly [first: number, last: number];

const MIN_BAND_SIZE = 16;
const MAX_BAND_SIZE = 128;
const BAND_DIVISOR = 32;
const FIRST_DRY_RUN_PORT = 32769;
/** A dry run looks for a free port only below this one. */
const DRY_RUN_SEARCH_END = 100;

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
 * Allocates the node ports for one write of a Service. `taken` includes the Service's existing ports, which are
 * released only after the write. A dry run returns made-up ports, and does not check the range.
 */
export class NodePortPool {
  readonly #taken: ReadonlySet<number>;
  readonly #claimed = new Set<number>();
  #highestClaimed: number | undefined;

  constructor(
    private readonly range: PortRange,
    taken: Iterable<number>,
    private readonly random: () => number,
    private readonly dryRun: boolean,
  ) {
    this.#taken = new Set(taken);
  }

  /** Claims a specific port, or returns why it is refused. */
  claim(port: number): string | undefined {
    const refusal = this.#refusalOf(port);
    if (refusal === undefined) this.#record(port);
    return refusal;
  }

  /** Claims a free port, outside the static band if possible. Returns undefined if the range is full. */
  claimAny(): number | undefined {
    const [first, last] = this.range;
    const bandEnd = first + staticBand(this.range);
    const port = this.dryRun
      ? this.#madeUpPort()
      : (this.#findFree(bandEnd, last + 1, this.random()) ?? this.#findFree(first, bandEnd, this.random()));
    if (port !== undefined) this.#record(port);
    return port;
  }

  #record(port: number): void {
    this.#claimed.add(port);
    this.#highestClaimed = Math.max(port, this.#highestClaimed ?? port);
  }

  #refusalOf(port: number): string | undefined {
    const [first, last] = this.range;
    const isInRange = port >= first && port <= last;
    if (!isInRange && !this.dryRun)
      return `provided port is not in the valid range. The range of valid ports is ${first}-${last}`;
    const isInUse = this.#claimed.has(port) || (isInRange && this.#taken.has(port));
    return isInUse ? "provided port is already allocated" : undefined;
  }

  /** Searches the ports from `start` up to `end` cyclically, beginning at a fraction of the way. */
  #findFree(start: number, end: number, fraction: number): number | undefined {
    const size = end - start;
    const offset = Math.floor(fraction * size);
    for (let step = 0; step < size; step++) {
      const port = start + ((offset + step) % size);
      if (this.#refusalOf(port) === undefined) return port;
    }
    return undefined;
  }

  #madeUpPort(): number {
    if (this.#highestClaimed === undefined) return FIRST_DRY_RUN_PORT;
    const next = Math.max(0, this.#highestClaimed) + 1;
    return this.#findFree(next, DRY_RUN_SEARCH_END, 0) ?? next;
  }
}

/** A port that the entry at `index` of `spec.ports` claims (0 for any), and the entries that then receive it. */
interface NodePortClaim {
  readonly index: number;
  readonly wanted: number;
  readonly receivers: ServicePort[];
}

/**
 * Lists the claims of a new Service in order. Entries with the same `port` share one, unless they name different node
 * ports. Those that name none take part only with `fillsBlanks`. Source: pkg/registry/core/service/storage/alloc.go.
 */
export function planNodePortClaims(entries: readonly ServicePort[], fillsBlanks: boolean): NodePortClaim[] {
  const named = entries.filter(({ nodePort }) => nodePort);
  const firstNamed = new Map(named.reverse().map(({ port, nodePort }) => [port, nodePort]));
  const sharedClaims = new Map<number, NodePortClaim>();
  const claims: NodePortClaim[] = [];
  for (const [index, entry] of entries.entries()) {
    const { port, nodePort } = entry;
    if (!nodePort && !fillsBlanks) continue;
    const shared = sharedClaims.getOrInsertComputed(port, () => ({
      index,
      wanted: firstNamed.get(port) ?? 0,
      receivers: [],
    }));
    const claim: NodePortClaim =
      nodePort && nodePort !== shared.wanted ? { index, wanted: nodePort, receivers: [] } : shared;
    claim.receivers.push(entry);
    if (claim.index === index) claims.push(claim);
  }
  return claims;
}
