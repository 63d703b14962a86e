import { CorefileError } from "../../corefile/directive.js";
import { blockProperties, requireOnce, unknownProperty } from "../../corefile/read.js";
import type { PluginSetup } from "../plugin.js";
import { loadbalance } from "./serve.js";

/** Sets up the `loadbalance [round_robin]` directive. Source: CoreDNS plugin/loadbalance/setup.go. */
export const setup: PluginSetup = (directive, _context, directives) => {
  requireOnce(directives);
  const [policy = "round_robin", ...extraArgs] = directive.args;
  if (policy === "weighted")
    throw new CorefileError(directive.line, "the policy weighted is not supported; round_robin is");
  if (policy !== "round_robin") throw new CorefileError(directive.line, `unknown policy: ${policy}`);
  if (extraArgs.length > 0) throw new CorefileError(directive.line, `unknown property for ${policy}`);
  for (const property of blockProperties(directive)) {
    if (property.name === "prefer") throw new CorefileError(property.line, "prefer is not supported");
    throw unknownProperty(property);
  }
  return loadbalance();
};
