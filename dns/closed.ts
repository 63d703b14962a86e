/**
 * The plugins for Corefiles of users who may not use this machine: they read no file here, open no port, and ask no
 * other server.
 */
import type { Registry } from "./corefile/build.js";
import { isBelow, zoneOf } from "./corefile/zones.js";
import type { PluginSetup } from "./plugin.js";
import { hosts } from "./plugins/hosts/serve.js";
import { hostsOptions } from "./plugins/hosts/setup.js";
import { PLUGINS } from "./plugins/registry.js";
import { emptyAnswer, RCODE } from "./wire/records.js";

/** Valid, without an effect. */
const idle = async (): Promise<PluginSetup> => () => undefined;
export const IDLE: Registry = {
  bind: idle,
  debug: idle,
  health: idle,
  loop: idle,
  prometheus: idle,
  ready: idle,
  reload: idle,
};

const never = (): void => {};

/** `text`: what stands in all files. */
export const hostsWith =
  (text: string): PluginSetup =>
  (directive, { block }) =>
    hosts(hostsOptions(directive, block.zones, "/"), { read: async () => text, every: () => never, changed: never });

/** As without the directive: names outside the cluster are refused. */
const forward: PluginSetup = (_directive, _context, all) => {
  const zones = all.map(({ args: [from = "."] }) => zoneOf(from));
  return {
    name: "forward",
    serve: (request, next) =>
      zones.some((zone) => isBelow(request.name, zone)) ? emptyAnswer(RCODE.REFUSED) : next(request),
  };
};

export const CLOSED: Registry = { ...PLUGINS, ...IDLE, hosts: async () => hostsWith(""), forward: async () => forward };
