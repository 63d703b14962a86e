/**
 * Resolves a number or a percentage of `total`, rounding up or down. Source:
 * intstr.GetScaledValueFromIntOrPercent.
 */
export function scaledValueFromIntOrPercent(
  value: number | string | undefined,
  total: number,
  roundUp: boolean,
): number {
  if (value === undefined) return 0;
  if (typeof value === "number") return value;
  const percent = Number(/^(-?\d+)%$/.exec(value)?.[1] ?? 0);
  return roundUp ? Math.ceil((percent * total) / 100) : Math.floor((percent * total) / 100);
}
