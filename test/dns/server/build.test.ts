import { describe, expect, it } from "vitest";
import type { CorefileError } from "../../../dns/corefile/directive.js";
import { parseCorefile } from "../../../dns/corefile/parse.js";
import { requireOnce, unknownProperty } from "../../../dns/corefile/read.js";
import type { PluginSetup, SetupContext } from "../../../dns/plugins/plugin.js";
import type { Registry } from "../../../dns/plugins/registry.js";
import { PLUGIN_ORDER, PLUGINS } from "../../../dns/plugins/registry.js";
import { type BuiltBlock, buildBlocks } from "../../../dns/server/build.js";
import { DEFAULTS } from "../corefile/defaults.js";
import { setupContext } from "../corefile/support.js";

const parts = {} as Omit<SetupContext, "block">;

/** Plugins that keep their arguments in their name. */
const named: PluginSetup = (directive, _, all) => {
  for (const line of directive.block ?? []) throw unknownProperty(line);
  return { name: all.map((d) => [d.name, ...d.args].join(" ")).join("+"), serve: (request, next) => next(request) };
};
const single: PluginSetup = (directive, context, all) => {
  requireOnce(all);
  return named(directive, context, all);
};
const registry: Registry = {
  errors: async () => single,
  debug: async () => () => undefined,
  rewrite: async () => named,
  forward: async () => named,
};

const build = (text: string): Promise<BuiltBlock[]> => buildBlocks(parseCorefile(text), parts, { registry });
const failure = (text: string): Promise<string> =>
  build(text).then(
    () => "no error",
    (error: CorefileError) => error.message,
  );

describe("building plugins from a Corefile", () => {
  it("orders plugins by the plugin chain, not by the file", async () => {
    const built = await build(
      "a.org b.org {\n forward . 1\n debug\n errors\n rewrite x\n rewrite y\n}\nc.org {\n errors\n}",
    );
    expect(built.map((b) => [b.zones, b.plugins.map((p) => p.name)])).toEqual([
      [
        ["a.org", "b.org"],
        ["errors", "rewrite x+rewrite y", "forward . 1"],
      ],
      [["c.org"], ["errors"]],
    ]);
  });

  it.each([
    [
      "an unknown directive",
      ". {\n errors\n podz\n}",
      "Corefile:3: Unknown directive 'podz'; understood are debug, errors, forward, rewrite",
    ],
    [
      "an unsupported plugin",
      ". {\n dnssec\n}",
      "Corefile:2: plugin 'dnssec' is not supported here; understood are debug, errors, forward, rewrite",
    ],
    // `constructor` is no directive, either
    [
      "'constructor' as an unknown directive",
      ". {\n constructor\n}",
      "Corefile:2: Unknown directive 'constructor'; understood are debug, errors, forward, rewrite",
    ],
    [
      "a repeated plugin",
      ". {\n errors\n errors\n}",
      "Corefile:3: plugin/errors: this plugin can only be used once per Server Block",
    ],
    ["an unknown property", ". {\n rewrite {\n  x\n }\n}", "Corefile:3: plugin/rewrite: unknown property 'x'"],
    // the error of the earlier plugin in the chain wins
    [
      "the earlier plugin's error within a block",
      ". {\n rewrite {\n  x\n }\n errors {\n  y\n }\n}",
      "Corefile:6: plugin/errors: unknown property 'y'",
    ],
    [
      "the earlier plugin's error across blocks",
      "a.org {\n rewrite {\n  x\n }\n}\nb.org {\n errors {\n  y\n }\n}",
      "Corefile:8: plugin/errors: unknown property 'y'",
    ],
  ])("reports %s", async (_title, text, message) => expect(await failure(text)).toBe(message));

  it("includes the file name in errors", async () => {
    await expect(
      buildBlocks(parseCorefile(". {\n x\n}"), parts, { registry, file: "the coredns ConfigMap" }),
    ).rejects.toThrow("the coredns ConfigMap:2: ");
  });

  it("registers plugins with the names and order of CoreDNS's plugin.cfg", async () => {
    const names = Object.keys(PLUGINS);
    expect(names).toEqual(PLUGIN_ORDER.filter((name) => names.includes(name)));
    for (const load of Object.values(PLUGINS)) expect(typeof (await load())).toBe("function");
  });
});

describe("default Corefiles", () => {
  it.each(Object.entries(DEFAULTS))("builds the plugin chain of %s", async (_, { text }) => {
    const [block] = await buildBlocks(parseCorefile(text.replace("/etc/resolv.conf", "127.0.0.1")), setupContext());
    const wanted = [
      "ready",
      "health",
      "prometheus",
      "errors",
      "log",
      "loadbalance",
      "cache",
      "hosts",
      "kubernetes",
      "forward",
    ];
    expect(block.plugins.map(({ name }) => name)).toEqual(
      wanted.filter((name) => new RegExp(`^ *${name}\\b`, "m").test(text)),
    );
  });
});
