import { CorefileError, type ServerBlock } from "../corefile/directive.js";
import type { DnsPlugin, SetupContext } from "../plugins/plugin.js";
import { PLUGIN_ORDER, PLUGINS, type Registry } from "../plugins/registry.js";

export interface BuiltBlock extends Pick<ServerBlock, "zones" | "passesOn"> {
  /** The block's plugins, in execution order. */
  readonly plugins: readonly DnsPlugin[];
}

function describeUnknownDirective(name: string, registry: Registry): string {
  const understood = `understood are ${Object.keys(registry).toSorted().join(", ")}`;
  return PLUGIN_ORDER.includes(name)
    ? `plugin '${name}' is not supported here; ${understood}`
    : `Unknown directive '${name}'; ${understood}`;
}

function rejectUnknownDirectives(blocks: readonly ServerBlock[], registry: Registry, file: string): void {
  for (const { name, line } of blocks.flatMap((block) => block.directives)) {
    if (!Object.hasOwn(registry, name)) throw new CorefileError(line, describeUnknownDirective(name, registry), file);
  }
}

/** Adds the names of the plugin and the file to a CorefileError. Returns any other error unchanged. */
function withPluginAndFile(error: unknown, plugin: string, file: string): unknown {
  if (!(error instanceof CorefileError)) return error;
  return new CorefileError(error.line, `plugin/${plugin}: ${error.reason}`, file);
}

/**
 * Creates the plugins of all server blocks, without starting them. Throws a CorefileError. Like Caddy's
 * executeDirectives, it sets up one directive in every block before the next directive, so it reports the same first
 * error as CoreDNS.
 */
export async function buildBlocks(
  blocks: readonly ServerBlock[],
  sharedContext: Omit<SetupContext, "block">,
  { registry = PLUGINS as Registry, file = "Corefile" } = {},
): Promise<BuiltBlock[]> {
  rejectUnknownDirectives(blocks, registry, file);

  const built = blocks.map((block) => ({ block, context: { ...sharedContext, block }, plugins: [] as DnsPlugin[] }));
  for (const [name, load] of Object.entries(registry)) {
    for (const { block, context, plugins } of built) {
      const occurrences = block.directives.filter((directive) => directive.name === name);
      if (occurrences.length === 0) continue;
      const setup = await load();
      try {
        const plugin = setup(occurrences[0], context, occurrences);
        if (plugin) plugins.push(plugin);
      } catch (error) {
        throw withPluginAndFile(error, name, file);
      }
    }
  }
  return built.map(({ block, plugins }) => ({ zones: block.zones, passesOn: block.passesOn, plugins }));
}
