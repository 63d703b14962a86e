import { parseDuration } from "../../../api/kinds/time.js";
import { type CorefileDirective, CorefileError } from "../../corefile/directive.js";
import { blockProperties, expectArgs } from "../../corefile/read.js";
import type { PluginSetup } from "../plugin.js";
import { pagePlugin, parseWebAddress } from "../web.js";

const DEFAULT_ADDRESS = ":8080";

/** Validates the `lameduck` property, which mockube accepts but ignores. */
function checkLameduck(property: CorefileDirective): void {
  if (property.name !== "lameduck") throw new CorefileError(property.line, `unknown property '${property.name}'`);
  const [text] = expectArgs(property, 1);
  try {
    parseDuration(text);
  } catch (error) {
    throw new CorefileError(
      property.line,
      `unable to parse lameduck duration value: '${text}' : ${(error as Error).message}`,
    );
  }
}

/** Sets up `health [ADDRESS] { lameduck DURATION }`, which serves /health. Source: CoreDNS plugin/health. */
export const setup: PluginSetup = (_directive, { clusterZone }, directives) => {
  let address = parseWebAddress(DEFAULT_ADDRESS, directives[0].line);
  for (const directive of directives) {
    const [text] = expectArgs(directive, 0, 1);
    if (text !== undefined) address = parseWebAddress(text, directive.line);
    for (const property of blockProperties(directive)) checkLameduck(property);
  }
  return pagePlugin("health", clusterZone, address, { path: "/health", respond: () => ({ text: "OK" }) });
};
