import { type CorefileDirective, CorefileError } from "../../corefile/directive.js";
import { blockProperties, expectArgs, requireOnce } from "../../corefile/read.js";
import type { PluginSetup } from "../plugin.js";
import { pagePlugin, parseWebAddress } from "../web.js";

const DEFAULT_ADDRESS = ":8181";
const MONITOR_TYPES: readonly string[] = ["until-ready", "continuously"];

/**
 * Validates the `monitor` property. Both of its values behave the same in mockube, because the cluster's DNS zone stays
 * ready once it has synced.
 */
function checkMonitor(property: CorefileDirective): void {
  if (property.name !== "monitor") throw new CorefileError(property.line, `unknown property '${property.name}'`);
  const [type] = expectArgs(property, 1);
  if (!MONITOR_TYPES.includes(type)) throw new CorefileError(property.line, `monitor type '${type}' not supported`);
}

/**
 * Sets up `ready [ADDRESS] { monitor until-ready|continuously }`. /ready responds with OK, or names the plugin that is
 * not ready. Source: CoreDNS plugin/ready.
 */
export const setup: PluginSetup = (directive, { clusterZone, block }, directives) => {
  requireOnce(directives);
  const [address = DEFAULT_ADDRESS] = expectArgs(directive, 0, 1);
  for (const property of blockProperties(directive)) checkMonitor(property);
  const hasKubernetesPlugin = block.directives.some(({ name }) => name === "kubernetes");
  const respond = () =>
    hasKubernetesPlugin && !clusterZone.synced ? { code: 503, text: "kubernetes" } : { text: "OK" };
  return pagePlugin("ready", clusterZone, parseWebAddress(address, directive.line), { path: "/ready", respond });
};
