import type { PortRange } from "../../server/pipeline/resources/node-ports.js";

/**
 * Parses `FIRST-LAST`, `FIRST+OFFSET` or a single port. An empty text selects the default. Source: apimachinery
 * pkg/util/net PortRange.Set.
 */
export function parsePortRange(text: string): PortRange | undefined {
  const value = text.trim();
  if (value === "") return undefined;
  const [, start, separator, end = start] = /^(\d+)(?:([-+])(\d+))?$/.exec(value) ?? [];
  if (start === undefined) throw new Error(`unable to parse port range: ${value}`);
  const first = Number(start);
  const last = Number(end) + (separator === "+" ? first : 0);
  if (Math.max(first, last) > 65535) throw new Error(`the port range cannot be greater than 65535: ${value}`);
  if (last < first) throw new Error(`end port cannot be less than start port: ${value}`);
  return [first, last];
}
