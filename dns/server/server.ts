import type { ServerBlock } from "../corefile/directive.js";
import type { DnsPlugin, SetupContext } from "../plugins/plugin.js";
import type { Registry } from "../plugins/registry.js";
import { followsMetricsPlugin, type RunningBlock, ServerBlockRouter } from "./blocks.js";
import { buildBlocks } from "./build.js";

type PluginContext = Omit<SetupContext, "block" | "resolve">;

/**
 * A DNS server that is configured by a Corefile. `applyBlocks` replaces the configuration atomically, and queries in
 * flight finish with the old configuration.
 */
export class CorefileServer {
  #blocks = new ServerBlockRouter([]);
  #plugins: readonly DnsPlugin[] = [];

  /**
   * If `isSecondary` is set, plugins that open ports are not started, because the primary server already holds those
   * ports. `registry` defaults to all plugins.
   */
  constructor(
    private readonly context: PluginContext,
    private readonly isSecondary = false,
    private readonly registry?: Registry,
  ) {}

  get blocks(): ServerBlockRouter {
    return this.#blocks;
  }

  /**
   * Applies a configuration. Throws if it is invalid or a plugin cannot open its port. `file` is the Corefile's name in
   * error messages.
   */
  async applyBlocks(blocks: readonly ServerBlock[], file?: string): Promise<void> {
    const built = await buildBlocks(
      blocks,
      { ...this.context, resolve: (request) => newBlocks.resolve(request) },
      { file, registry: this.registry },
    );
    const newBlocks = new ServerBlockRouter(built);
    const oldPlugins = this.#plugins;
    const plugins = built.flatMap((block) => block.plugins).filter((plugin) => !(this.isSecondary && plugin.bindsPort));

    // Stop the old plugins that hold a port first, so that the new plugins can open the same ports.
    const portHolders = oldPlugins.filter((plugin) => plugin.bindsPort);
    await stopAll(portHolders);
    try {
      await startAll(plugins);
    } catch (error) {
      await startAll(portHolders);
      throw error;
    }

    this.#blocks = newBlocks;
    this.#plugins = plugins;
    if (!this.isSecondary) this.#publishPluginMetrics(built);
    await stopAll(oldPlugins.filter((plugin) => !plugin.bindsPort));
  }

  /** Publishes which plugins each block uses. Source: CoreDNS plugin/metrics/setup.go. */
  #publishPluginMetrics(blocks: readonly RunningBlock[]): void {
    const { metrics, serverLabel } = this.context;
    const name = "coredns_plugin_enabled";
    metrics.forget(name);
    for (const { zones, plugins } of blocks) {
      const handlers = plugins.filter((plugin) => plugin.name === "prometheus" || followsMetricsPlugin(plugin.name));
      for (const zone of zones) {
        for (const plugin of handlers) {
          const labels = { name: plugin.name, server: serverLabel, view: "", zone: `${zone}.` };
          const gauge = metrics.gauge(
            name,
            "A metric that indicates whether a plugin is enabled on per server and zone basis.",
            labels,
          );
          gauge.value = 1;
        }
      }
    }
  }

  async stop(): Promise<void> {
    await stopAll(this.#plugins);
    this.#plugins = [];
  }
}

async function stopAll(plugins: readonly DnsPlugin[]): Promise<void> {
  for (const plugin of plugins.toReversed()) await plugin.stop?.();
}

/** Starts all plugins, or none if one fails. */
async function startAll(plugins: readonly DnsPlugin[]): Promise<void> {
  for (const [i, plugin] of plugins.entries()) {
    try {
      await plugin.start?.();
    } catch (error) {
      await stopAll(plugins.slice(0, i));
      throw error;
    }
  }
}
