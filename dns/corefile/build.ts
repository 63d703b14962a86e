import type { DnsPlugin, PluginSetup, SetupContext } from "../plugin.js";
import { ORDER, PLUGINS } from "../plugins/registry.js";
import { CorefileError, type ServerBlock } from "./directive.js";

export interface BuiltBlock {
  readonly zones: readonly string[];
  /** The block's plugins, in execution order. */
  readonly plugins: readonly DnsPlugin[];
}

/** The setup function for each directive, in the order of the chain. Each is loaded on demand. */
export type Registry = Readonly<Record<string, () => Promise<PluginSetup>>>;

function describeUnknownDirective(name: string, registry: Registry): string {
  const understood = `understood are ${Object.keys(registry).toSorted().join(", ")}`;
  return ORDER.includes(name)
    ? `plugin '${name}' is not supported here; ${understood}`
    : `Unknown directive '${name}'; ${understood}`;
}

/**
 * Creates the plugins of all server blocks, without starting them. Throws a CorefileError. Like Caddy's
 * executeDirectives, it sets up one directive in every block before the next directive, so it reports the same first
 * error as CoreDNS.
 */
export async function buildBlocks(
  blocks: readonly ServerBlock[],
  parts: Omit<SetupContext, "block">,
  { registry = PLUGINS as Registry, file = "Corefile" } = {},
): Promise<BuiltBlock[]> {
  const errorAt = (line: number, reason: string): CorefileError => new CorefileError(line, reason, file);
  for (const { directives } of blocks) {
    for (const { name, line } of directives)
      if (!Object.hasOwn(registry, name)) throw errorAt(line, describeUnknownDirective(name, registry));
  }
  const built = blocks.map((block) => ({ block, context: { ...parts, block }, plugins: [] as DnsPlugin[] }));
  for (const [name, load] of Object.entries(registry)) {
    for (const { block, context, plugins } of built) {
      const occurrences = block.directives.filter((directive) => directive.name === name);
      if (occurrences.length === 0) continue;
      const setup = await load();
      try {
        const plugin = setup(occurrences[0], context, occurrences);
        if (plugin) plugins.push(plugin);
      } catch (error) {
        throw error instanceof CorefileError ? errorAt(error.line, `plugin/${name}: ${error.reason}`) : error;
      }
    }
  }
  return built.map(({ block, plugins }) => ({ zones: block.zones, plugins }));
}
