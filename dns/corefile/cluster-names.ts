/** Says whether a Corefile answers for the names of a cluster, without running its plugins. Pure. */
import type { CorefileDirective, ServerBlock } from "./directive.js";
import { isInZone, resolvePluginZones } from "./zones.js";

/** With `customized`, the `kubernetes` plugin serves the domain, but other settings could hide some of its names. */
export type ClusterNames = "served" | "customized" | "not-served";

/** These plugins and properties of `kubernetes` never hide a Service's name for long. */
const HARMLESS_PLUGINS = "cache errors forward health loadbalance log loop prometheus ready reload".split(" ");
const HARMLESS_PROPERTIES = ["pods", "ttl", "fallthrough"];

const isHarmless = ({ name, block = [] }: CorefileDirective): boolean =>
  name === "kubernetes"
    ? block.every((property) => HARMLESS_PROPERTIES.includes(property.name))
    : HARMLESS_PLUGINS.includes(name);

export function judgeClusterNames(blocks: readonly ServerBlock[], domain: string): ClusterNames {
  const services = `svc.${domain}`;
  const relevant = blocks.filter(({ zones }) =>
    zones.some((zone) => isInZone(services, zone) || isInZone(zone, services)),
  );
  const servesDomain = ({ zones, directives }: ServerBlock): boolean =>
    directives.some(({ name, args }) => name === "kubernetes" && resolvePluginZones(args, zones).includes(domain));
  const serving = relevant.filter(servesDomain);
  if (serving.length === 0) return "not-served";
  // A query goes to the block with the longest zone, so only a block for all names cannot take it away.
  const rivals = relevant.filter((block) => !serving.includes(block) && block.zones.some((zone) => zone !== ""));
  return rivals.length === 0 && serving.every(({ directives }) => directives.every(isHarmless))
    ? "served"
    : "customized";
}
