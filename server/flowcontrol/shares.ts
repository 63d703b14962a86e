/**
 * Divides the server's seats (concurrent requests) among the priority levels. Sources: apiserver pkg/util/flowcontrol
 * apf_controller.go finishQueueSetReconfigsLocked and updateBorrowingLocked, conc_alloc.go.
 */
import type { PriorityLevelConfigurationSpec } from "../../api/kinds/schema/api/flowcontrol.v1.js";

/** The sum of the defaults of --max-requests-inflight and --max-mutating-requests-inflight. */
const SERVER_SEATS = 600;

/** The configuration of a level, in seats. */
export interface SeatBounds {
  readonly nominal: number;
  /** The lower limit: nominal minus lendable seats. */
  readonly least: number;
  /** The upper limit: nominal plus borrowable seats. */
  readonly most: number;
}

/** The seats that a level needed recently. */
export interface SeatDemand {
  /** The highest number of seats needed at once. */
  readonly peak: number;
  /** A moving average of the seats needed, which decays slowly when demand drops. */
  readonly smoothed: number;
}

/** A lower limit for targets, which prevents a division by zero in `fairShares`. */
const MIN_TARGET = 0.001;

const sumOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);

const sharesOf = ({ limited, exempt }: PriorityLevelConfigurationSpec): number =>
  limited?.nominalConcurrencyShares ?? exempt?.nominalConcurrencyShares ?? 0;

export function computeSeatBounds(
  levels: readonly PriorityLevelConfigurationSpec[],
  seats = SERVER_SEATS,
): SeatBounds[] {
  const totalShares = sumOf(levels.map(sharesOf));
  return levels.map((level) => {
    const { lendablePercent = 0 } = level.limited ?? level.exempt ?? {};
    const { borrowingLimitPercent } = level.limited ?? {};
    const nominal = Math.ceil((seats * sharesOf(level)) / totalShares);
    const lendable = Math.round((nominal * lendablePercent) / 100);
    const borrowable =
      borrowingLimitPercent === undefined ? seats : Math.round((nominal * borrowingLimitPercent) / 100);
    return { nominal, least: nominal - lendable, most: nominal + borrowable };
  });
}

/** Allocates seats to the Limited levels, after satisfying the exempt level's demand. */
export function allocateSeats(
  levels: readonly (SeatBounds & SeatDemand)[],
  exempt: SeatBounds & Pick<SeatDemand, "peak">,
): number[] {
  const total = exempt.nominal + sumOf(levels.map(({ nominal }) => nominal));
  // Every level keeps its `least`. Beyond that, it may claim its own seats back as far as it has needed them.
  const spare = total - Math.max(exempt.least, exempt.peak) - sumOf(levels.map(({ least }) => least));
  const claims = levels.map(({ least, nominal, peak }) => Math.max(0, Math.min(nominal, peak) - least));
  const claimed = sumOf(claims);
  if (spare <= claimed)
    return levels.map(({ least }, i) => (spare > 0 ? Math.round(least + (claims[i] * spare) / claimed) : least));

  const bounds = levels.map(({ least, most, smoothed }, i) => {
    const lower = least + claims[i];
    return { lower, upper: most, target: Math.max(lower, smoothed, MIN_TARGET) };
  });
  return fairShares(total, bounds).map(Math.round);
}

interface Bounded {
  readonly lower: number;
  readonly upper: number;
  readonly target: number;
}

/** Divides `sum` among the levels in proportion to their targets, within their bounds. */
function fairShares(sum: number, levels: readonly Bounded[]): number[] {
  const sharesAt = (factor: number): number[] =>
    levels.map(({ lower, upper, target }) => Math.max(lower, Math.min(upper, factor * target)));
  const totalAt = (factor: number): number => sumOf(sharesAt(factor));

  // Each level gets its target times a common factor, clamped to its bounds. Find the factor at which the shares add up
  // to `sum`. A breakpoint is a factor at which a level reaches a bound. Between breakpoints the total grows linearly,
  // so the factor can be interpolated.
  const breakpoints = levels
    .flatMap(({ lower, upper, target }) => [lower / target, upper / target])
    .sort((a, b) => a - b);
  const next = breakpoints.findIndex((breakpoint) => totalAt(breakpoint) >= sum);
  if (next < 0) return sharesAt(breakpoints.at(-1) ?? 0);

  const lowFactor = breakpoints[next - 1] ?? 0;
  const highFactor = breakpoints[next];
  const lowTotal = totalAt(lowFactor);
  const highTotal = totalAt(highFactor);
  return sharesAt(
    highTotal > lowTotal
      ? lowFactor + ((highFactor - lowFactor) * (sum - lowTotal)) / (highTotal - lowTotal)
      : highFactor,
  );
}
