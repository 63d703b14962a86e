import { expectArgs } from "../../corefile/read.js";
import type { PluginSetup } from "../../plugin.js";

/** `debug` has no effect: an error in a plugin does not end this server anyway. Source: CoreDNS plugin/debug. */
export const setup: PluginSetup = (_directive, _context, directives) => {
  for (const directive of directives) expectArgs(directive, 0);
  return undefined;
};
