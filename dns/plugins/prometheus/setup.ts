import { type CorefileDirective, CorefileError } from "../../corefile/directive.js";
import { blockProperties, expectArgs, requireOnce } from "../../corefile/read.js";
import type { PluginSetup } from "../plugin.js";
import { pagePlugin, parseWebAddress } from "../web.js";

const DEFAULT_ADDRESS = "localhost:9153";

/** Validates a property. Only `runtime_metrics` is accepted, and it has no effect because there is no Go runtime. */
function checkProperty(property: CorefileDirective): void {
  if (property.name === "tls") throw new CorefileError(property.line, "tls is not supported");
  if (property.name !== "runtime_metrics") throw new CorefileError(property.line, `unknown option: ${property.name}`);
  expectArgs(property, 0);
}

/**
 * Sets up `prometheus [ADDRESS]`, which serves /metrics. The API server exposes these metrics too. Source: CoreDNS
 * plugin/metrics.
 */
export const setup: PluginSetup = (directive, { clusterZone, metrics }, directives) => {
  requireOnce(directives);
  const [address = DEFAULT_ADDRESS] = expectArgs(directive, 0, 1);
  for (const property of blockProperties(directive)) checkProperty(property);
  const page = {
    path: "/metrics",
    type: "text/plain; version=0.0.4; charset=utf-8",
    respond: () => ({ text: metrics.text() }),
  };
  return pagePlugin("prometheus", clusterZone, parseWebAddress(address, directive.line), page);
};
