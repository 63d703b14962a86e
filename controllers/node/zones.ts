/**
 * Rate-limits node evictions by zone. Times are in milliseconds. Source: pkg/controller/nodelifecycle handleDisruption,
 * scheduler/rate_limited_queue.go.
 */

import { BETA_REGION_LABEL, BETA_ZONE_LABEL, REGION_LABEL, ZONE_LABEL } from "../../api/kinds/core/node/labels.js";
import type { Node } from "../../client/api.js";
import { isNodeReady } from "../../client/helpers/nodes.js";

/** Evicted nodes per second (--node-eviction-rate). */
const RATE = 0.1;
/** Evicted nodes per second in a large, partially disrupted zone (--secondary-node-eviction-rate). */
const SECONDARY_RATE = 0.01;
/** A partially disrupted zone with at most this many nodes evicts nothing (--large-cluster-size-threshold). */
const LARGE_ZONE = 50;
/** Nodes with this label do not count toward the state of their zone. */
const EXCLUDE_DISRUPTION = "node.kubernetes.io/exclude-disruption";
/** The fraction of unready nodes at which a zone is unhealthy (--unhealthy-zone-threshold). */
const UNHEALTHY_FRACTION = 0.55;

/**
 * Builds a key from the node's region and zone labels. It is empty if the node has neither. Source: component-helpers
 * node/topology GetZoneKey.
 */
export function zoneOf({ metadata: { labels = {} } }: Node): string {
  const zone = labels[BETA_ZONE_LABEL] ?? labels[ZONE_LABEL] ?? "";
  const region = labels[BETA_REGION_LABEL] ?? labels[REGION_LABEL] ?? "";
  return zone || region ? `${region}:\u0000:${zone}` : "";
}

/**
 * How much of a zone is down. `whole` means that no node is ready (upstream's FullDisruption). `part` means that at
 * least 3 nodes, and at least 55% of the nodes, are not ready (PartialDisruption).
 */
type ZoneState = "normal" | "part" | "whole";

/** Classifies a zone by its numbers of ready and unready nodes. Source: ComputeZoneState. */
export function zoneState(ready: number, unready: number): ZoneState {
  if (ready === 0 && unready > 0) return "whole";
  return unready > 2 && unready / (unready + ready) >= UNHEALTHY_FRACTION ? "part" : "normal";
}

/** A token bucket with room for one token. */
interface Bucket {
  /** Tokens added per second. */
  readonly rate: number;
  tokens: number;
  refilledAt: number;
}

function rateOf(state: ZoneState, size: number): number {
  if (state !== "part") return RATE;
  return size > LARGE_ZONE ? SECONDARY_RATE : 0;
}

/** Takes a token and returns 0, or returns the milliseconds until there is one. */
function takeToken(bucket: Bucket, now: number): number {
  if (bucket.rate === 0) return Number.POSITIVE_INFINITY;
  bucket.tokens = Math.min(1, bucket.tokens + ((now - bucket.refilledAt) / 1000) * bucket.rate);
  bucket.refilledAt = now;
  // Allow for floating-point error.
  if (bucket.tokens < 1 - 1e-9) return Math.ceil(((1 - bucket.tokens) / bucket.rate) * 1000);
  bucket.tokens = 0;
  return 0;
}

function countNodesByZone(nodes: readonly Node[]): Map<string, { ready: number; unready: number }> {
  const counts = new Map<string, { ready: number; unready: number }>();
  for (const node of nodes) {
    if (node.metadata.labels?.[EXCLUDE_DISRUPTION] !== undefined) continue;
    const key = zoneOf(node);
    const count = counts.getOrInsertComputed(key, () => ({ ready: 0, unready: 0 }));
    if (isNodeReady(node)) count.ready++;
    else count.unready++;
  }
  return counts;
}

/** Changes a bucket's rate. A whole token carries over, but a fraction does not. */
function withRate(bucket: Bucket, rate: number, now: number): Bucket {
  if (rate === bucket.rate) return bucket;
  return { rate, tokens: takeToken(bucket, now) === 0 ? 1 : 0, refilledAt: now };
}

interface EvictionZone {
  /** Absent until a node of the zone has been counted. */
  readonly state?: ZoneState;
  readonly bucket: Bucket;
}

/** The zones of a cluster and their states. */
export class Zones {
  private zones = new Map<string, EvictionZone>();

  /**
   * Updates the zone states. If no node is ready any more, the control plane is probably at fault, so evictions pause
   * and the result is `stop`. The result is `resume` when a node is ready again.
   */
  update(nodes: readonly Node[], now: number): "stop" | "resume" | undefined {
    const zoneAt = (key: string): EvictionZone =>
      this.zones.get(key) ?? { bucket: { rate: RATE, tokens: 1, refilledAt: now } };
    this.zones = new Map([...new Set(nodes.map(zoneOf))].map((key) => [key, zoneAt(key)]));
    const observed = [...countNodesByZone(nodes)].map(([key, { ready, unready }]) => ({
      key,
      before: zoneAt(key),
      state: zoneState(ready, unready),
      size: ready + unready,
    }));
    const wasOutage = observed.every(({ before }) => before.state === "whole");
    const isOutage = observed.every(({ state }) => state === "whole");

    const affected = observed.filter(({ before, state }) => isOutage !== wasOutage || state !== before.state);
    for (const { key, before, state, size } of affected)
      this.zones.set(key, { state, bucket: withRate(before.bucket, isOutage ? 0 : rateOf(state, size), now) });
    if (isOutage === wasOutage) return undefined;
    return isOutage ? "stop" : "resume";
  }

  /**
   * Consumes a token of the node's zone and returns 0, or returns the milliseconds until a token is available. Returns
   * Infinity if the zone allows no evictions.
   */
  takeEvictionToken(node: Node, now: number): number {
    const zone = this.zones.get(zoneOf(node));
    return zone ? takeToken(zone.bucket, now) : Number.POSITIVE_INFINITY;
  }
}
