/** The plugins for untrusted Corefiles. They read no files, open no ports and contact no other servers. */

import { emptyAnswer, RCODE } from "../../api/dns-wire/records.js";
import { isInZone, normalizeZone } from "../corefile/zones.js";
import { hosts } from "./hosts/serve.js";
import { parseHostsOptions } from "./hosts/setup.js";
import type { PluginSetup } from "./plugin.js";
import { PLUGINS, type Registry } from "./registry.js";

/** Accepts the directive and does nothing. */
const noopPlugin = async (): Promise<PluginSetup> => () => undefined;
export const NOOP_PLUGINS: Registry = {
  bind: noopPlugin,
  debug: noopPlugin,
  health: noopPlugin,
  loop: noopPlugin,
  prometheus: noopPlugin,
  ready: noopPlugin,
  reload: noopPlugin,
};

const noop = (): void => {};

/** A `hosts` plugin that reads `text` instead of a file. */
export const hostsSetupFromText =
  (text: string): PluginSetup =>
  (directive, { block }) =>
    hosts(parseHostsOptions(directive, block.zones, "/"), {
      read: async () => text,
      setInterval: () => noop,
      notifyChanged: noop,
    });

/** Refuses queries instead of forwarding them. */
const forward: PluginSetup = (_directive, _context, directives) => {
  const zones = directives.map(({ args: [from = "."] }) => normalizeZone(from));
  return {
    name: "forward",
    serve: (request, next) =>
      zones.some((zone) => isInZone(request.name, zone)) ? emptyAnswer(RCODE.REFUSED) : next(request),
  };
};

export const SANDBOXED_PLUGINS: Registry = {
  ...PLUGINS,
  ...NOOP_PLUGINS,
  hosts: async () => hostsSetupFromText(""),
  forward: async () => forward,
};
