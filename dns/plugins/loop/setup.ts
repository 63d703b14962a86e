import { expectArgs, requireOnce } from "../../corefile/read.js";
import type { PluginSetup } from "../plugin.js";

/**
 * Accepts `loop`, which has no effect. In CoreDNS it stops a server that forwards to itself. Here such a query times
 * out with SERVFAIL. Source: CoreDNS plugin/loop.
 */
export const setup: PluginSetup = (directive, _context, directives) => {
  requireOnce(directives);
  expectArgs(directive, 0);
  return undefined;
};
