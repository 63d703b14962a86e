import { expectArgs } from "../../corefile/read.js";
import type { PluginSetup } from "../plugin.js";

/**
 * `debug` is accepted but has no effect, because plugin errors never crash this server. Source: CoreDNS plugin/debug.
 */
export const setup: PluginSetup = (_directive, _context, directives) => {
  for (const directive of directives) expectArgs(directive, 0);
  return undefined;
};
