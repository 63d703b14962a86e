import { argsOf, requireOnce } from "../../corefile/read.js";
import type { PluginSetup } from "../../plugin.js";

/**
 * `loop` has no effect. It stops a CoreDNS that forwards to itself; here such a question ends with SERVFAIL after its
 * time limit. Source: CoreDNS plugin/loop.
 */
export const setup: PluginSetup = (directive, _context, all) => {
  requireOnce(all);
  argsOf(directive, 0);
  return undefined;
};
