import { statSync } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import path from "node:path";
import { decodeText } from "../../../api/kinds/text.js";
import { parseDuration } from "../../../api/kinds/time.js";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import { type CorefileDirective, CorefileError } from "../../corefile/directive.js";
import { blockProperties, type PropertyReaders, parseFlag, requireOnce, unknownProperty } from "../../corefile/read.js";
import { fallthroughZones, resolvePluginZones } from "../../corefile/zones.js";
import type { PluginSetup, SetupContext } from "../plugin.js";
import { type HostsFile, type HostsOptions, hosts } from "./serve.js";

const DEFAULTS = {
  ttl: 3600,
  reverse: true,
  reloadIntervalMs: 5000,
  fallthrough: [],
  fallthroughUnsupported: false,
  file: "/etc/hosts",
  inline: "",
};
const MAX_TTL = 65535;

function parseTtl({ args, line }: CorefileDirective): number {
  if (args.length === 0) throw new CorefileError(line, "ttl needs a time in second");
  if (!/^[+-]?\d+$/.test(args[0])) throw new CorefileError(line, "ttl needs a number of second");
  const ttl = Number(args[0]);
  if (ttl <= 0 || ttl > MAX_TTL) throw new CorefileError(line, "ttl provided is invalid");
  return ttl;
}

function parseReload({ args, line }: CorefileDirective): number {
  if (args.length !== 1) throw new CorefileError(line, "reload needs a duration (zero seconds to disable)");
  const reload = unlessThrows(() => parseDuration(args[0]));
  if (reload === undefined) throw new CorefileError(line, `invalid duration for reload '${args[0]}'`);
  if (reload < 0) throw new CorefileError(line, `invalid negative duration for reload '${args[0]}'`);
  return reload;
}

const PROPERTIES: PropertyReaders<HostsOptions> = {
  fallthrough: ({ args }) => ({ fallthrough: fallthroughZones(args) }),
  fallthrough_unsupported: (property) => ({ fallthroughUnsupported: parseFlag(property) }),
  no_reverse: () => ({ reverse: false }),
  ttl: (property) => ({ ttl: parseTtl(property) }),
  reload: (property) => ({ reloadIntervalMs: parseReload(property) }),
};

/**
 * Reads a `hosts` directive; relative file names start from `folder`. Throws CorefileError. Source: CoreDNS
 * plugin/hosts/setup.go.
 */
export function parseHostsOptions(
  directive: CorefileDirective,
  zones: readonly string[],
  folder: string,
): HostsOptions {
  const [file = DEFAULTS.file, ...zoneArgs] = directive.args;
  let options: HostsOptions = {
    ...DEFAULTS,
    file: path.resolve(folder, file),
    zones: resolvePluginZones(zoneArgs, zones),
  };
  const inline: string[] = [];
  for (const property of blockProperties(directive)) {
    if (Object.hasOwn(PROPERTIES, property.name)) {
      options = { ...options, ...PROPERTIES[property.name](property, options) };
      continue;
    }
    // Any other line is an inline hosts entry. Such entries must come before `fallthrough`.
    if (options.fallthrough.length > 0) throw unknownProperty(property);
    inline.push([property.name, ...property.args].join(" "));
  }
  if (options.fallthroughUnsupported && options.fallthrough.length === 0)
    throw new CorefileError(directive.line, "fallthrough_unsupported requires fallthrough");
  return { ...options, inline: inline.join("\n") };
}

/**
 * Creates a function that returns the file's text if its modification time or size has changed since the last call, and
 * undefined otherwise.
 */
function createChangeReader(file: string): HostsFile["read"] {
  let lastVersion = "";
  return async () => {
    try {
      const { mtimeMs, size } = await stat(file);
      const version = `${mtimeMs} ${size}`;
      if (version === lastVersion) return undefined;
      const text = decodeText(await readFile(file));
      lastVersion = version;
      return text;
    } catch {
      // Keep using the previous contents if the file was deleted.
      return undefined;
    }
  };
}

/**
 * Throws if the hosts file cannot be accessed. A missing file only causes a warning, because it may be created later.
 */
function checkHostsFile({ args, line }: CorefileDirective, file: string, log: SetupContext["log"]): void {
  const usesDefaultFile = args.length === 0;
  if (usesDefaultFile) return;
  try {
    if (statSync(file).isDirectory()) log.warn({ plugin: "hosts" }, `Hosts file "${file}" is a directory`);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== "ENOENT") throw new CorefileError(line, `unable to access hosts file '${file}': ${message}`);
    log.warn({ plugin: "hosts" }, `File does not exist: ${file}`);
  }
}

export const setup: PluginSetup = (directive, { block, clusterZone, folder, log }, directives) => {
  requireOnce(directives);
  const options = parseHostsOptions(directive, block.zones, folder);
  checkHostsFile(directive, options.file, log);
  return hosts(options, {
    read: createChangeReader(options.file),
    setInterval(ms, run) {
      const timer = setInterval(run, ms);
      timer.unref();
      return () => clearInterval(timer);
    },
    // Treat this as a zone change, so that cached responses are dropped.
    notifyChanged: () => clusterZone.generation++,
  });
};
