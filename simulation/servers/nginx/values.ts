/** The types of plain values, such as sizes and times. Source: probes of nginx 1.14, 1.29 and 1.31. */
import type { NginxDirective } from "./config.js";

/** Returns the bytes of a size such as `16k`, or NaN. */
export function parseSize(text: string): number {
  const [, count, unit = ""] = /^(\d+)([kmg]?)$/i.exec(text) ?? [];
  return Number(count) * 1024 ** ["", "k", "m", "g"].indexOf(unit.toLowerCase());
}

const DAY_MS = 86_400_000;
const UNIT_MS = { y: 365 * DAY_MS, M: 30 * DAY_MS, w: 7 * DAY_MS, d: DAY_MS, h: 3_600_000, m: 60_000, s: 1000, ms: 1 };
const TIME_PARTS = Object.keys(UNIT_MS).map((unit) => `(?:(\\d*)${unit} *)?`);
const TIME = new RegExp(`^(?=.*\\d)${TIME_PARTS.join("")}(\\d*) *$`);

/** Returns the milliseconds of a time such as `1m30s`, or NaN. A number without a unit means seconds. */
export function parseTime(text: string): number {
  const counts = TIME.exec(text)?.slice(1);
  if (!counts) return Number.NaN;
  return [...Object.values(UNIT_MS), UNIT_MS.s].reduce((total, ms, i) => total + ms * Number(counts[i] ?? 0), 0);
}

interface ValueType {
  readonly names: RegExp;
  accepts(value: string): boolean;
  /** What the error message calls the value. */
  readonly noun?: "number";
}

/** The first entry whose `names` match applies. */
const VALUE_TYPES: readonly ValueType[] = [
  {
    names: /_hash_(?:bucket|max)_size$|_(?:tries|min_uses|verify_depth|comp_level|rlimit_nofile)$|^keepalive_requests$/,
    accepts: (value) => /^\d+$/.test(value),
    noun: "number",
  },
  { names: /^worker_processes$/, accepts: (value) => /^(?:\d+|auto)$/.test(value) },
  { names: /^(?:client_max_body_size|worker_rlimit_core)$/, accepts: (value) => parseSize(value) >= 0 },
  { names: /(?<!recycled)_buffers$/, accepts: (value) => /^0*[1-9]\d*[km]?$/i.test(value) },
  {
    names: /_(?:buffers?_size|temp_file(?:_write)?_size|min_length|max_chunk)$/,
    accepts: (value) => /^\d+[km]?$/i.test(value),
  },
  { names: /^ssl_session_timeout$|_file_cache_valid$/, accepts: (value) => parseTime(value) >= 0 && !/ms/.test(value) },
  {
    names: /_(?:timeout|delay)$|^(?:keepalive|lingering)_time$/,
    accepts: (value) => parseTime(value) >= 0 && !/[yM]/.test(value),
  },
];

/** Newer versions accept any value for these directives, and any number of them. */
export const isObsolete = (name: string): boolean => /^(?:http2|spdy)_/.test(name);

export const valueTypeOf = (name: string): ValueType | undefined =>
  isObsolete(name) ? undefined : VALUE_TYPES.find(({ names }) => names.test(name));

const KEYWORDS: Readonly<Record<string, RegExp>> = {
  proxy_http_version: /^(?:1\.[01]|2)$/,
  satisfy: /^(?:all|any)$/i,
  server_tokens: /^(?:on|off|build)$/i,
  ssl_protocols: /^(?:SSLv[23]|TLSv1(?:\.[123])?)$/i,
};

export function findValueError({ name, args }: NginxDirective): string | undefined {
  const type = valueTypeOf(name);
  if (type && !args.every(type.accepts)) return `"${name}" directive invalid ${type.noun ?? "value"}`;
  const wrongKeyword = args.find((arg) => KEYWORDS[name]?.test(arg) === false);
  return wrongKeyword === undefined ? undefined : `invalid value "${wrongKeyword}"`;
}
