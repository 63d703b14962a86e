import { isIP } from "node:net";
import { isLoopbackHost } from "../../../api/machinery/addresses.js";
import { type CorefileDirective, CorefileError } from "../../corefile/directive.js";
import { blockProperties } from "../../corefile/read.js";
import type { PluginSetup } from "../plugin.js";

function checkAddresses({ args, line }: CorefileDirective): void {
  if (args.length === 0) throw new CorefileError(line, "at least one address or interface name is expected");
  for (const address of args) {
    if (address === "lo" || (isIP(address) && isLoopbackHost(address))) continue;
    const isAddress = isIP(address) > 0;
    throw new CorefileError(
      line,
      isAddress
        ? `only loopback addresses are listened on here, not ${address}`
        : `not a valid IP address or interface name: ${JSON.stringify(address)}`,
    );
  }
}

function checkProperties(directive: CorefileDirective): void {
  for (const property of blockProperties(directive)) {
    if (property.name !== "except")
      throw new CorefileError(property.line, `invalid option ${JSON.stringify(property.name)}`);
    if (property.args.length === 0)
      throw new CorefileError(property.line, "at least one address or interface must be given to except subdirective");
  }
}

/**
 * Validates `bind ADDRESS...`. Only loopback addresses are accepted, because the listen address is fixed when the
 * cluster starts. Source: CoreDNS plugin/bind.
 */
export const setup: PluginSetup = (_directive, _context, occurrences) => {
  for (const directive of occurrences) {
    checkAddresses(directive);
    checkProperties(directive);
  }
  return undefined;
};
