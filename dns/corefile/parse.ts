/** Turns the sections of a Corefile into server blocks, and checks their zones. Source: CoreDNS core/dnsserver. */
import { PASS_ON_COMMENT } from "./default.js";
import { CorefileError, type ServerBlock } from "./directive.js";
import type { CorefileToken } from "./lexer.js";
import { SectionReader } from "./sections.js";
import { normalizeZone, splitHostPort, splitTransport } from "./zones.js";

interface ParseOptions {
  /** The file's name in errors. */
  readonly file?: string;
  /** The values for `{$NAME}` and `{%NAME%}`; by default the environment of the process. */
  readonly env?: Readonly<Record<string, string | undefined>>;
}

const DNS_PORT = 53;

function zonesOfKey({ text, line }: CorefileToken, file: string): string[] {
  try {
    const { transport, rest } = splitTransport(text);
    if (transport !== "dns") throw new Error(`${text}: transport ${transport} is not supported, only dns`);
    const { hosts, port = DNS_PORT } = splitHostPort(rest);
    if (port !== DNS_PORT)
      throw new Error(
        `${text}: port ${port} is not supported: ${DNS_PORT} stands for the port of the responder, whatever that is`,
      );
    return hosts.map(normalizeZone);
  } catch (error) {
    throw new CorefileError(line, (error as Error).message, file);
  }
}

/** Reads a Corefile: its server blocks in order, with snippets imported. Throws a CorefileError. */
export function parseCorefile(
  text: string,
  { file = "Corefile", env = process.env }: ParseOptions = {},
): ServerBlock[] {
  const passOnLine = text.split("\n").findIndex((line) => line.trim() === PASS_ON_COMMENT) + 1;
  const servedZones = new Set<string>();
  return Array.from(new SectionReader(text, file, env).sections(), ({ keys, directives, lastLine }): ServerBlock => {
    const [{ line }] = keys;
    const zones = keys.flatMap((key) => zonesOfKey(key, file));
    const isRoot = zones.length === 1 && zones[0] === "";
    if (isRoot && line < passOnLine && passOnLine < lastLine) return { zones, line, directives, passesOn: true };

    for (const zone of zones) {
      if (servedZones.has(zone))
        throw new CorefileError(line, `cannot serve dns://${zone}.:${DNS_PORT} - it is already defined`, file);
      servedZones.add(zone);
    }
    return { zones, line, directives };
  });
}
