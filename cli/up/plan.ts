/** Decides the options of a start, from the command line, a config file and what the state folder has recorded. */
import path from "node:path";
import { fileURLToPath } from "node:url";
import { isDeepStrictEqual } from "node:util";
import { type DefaultedFlags, FLAG_DEFAULTS, FLAGS } from "../../cluster/options/flags/definitions.js";
import type { FlagKey, FlagValues } from "../../cluster/options/flags/types.js";
import {
  filterFlags,
  flagKeys,
  flagName,
  overrideFlags,
  resolveFlagPaths,
} from "../../cluster/options/flags/values.js";
import type { UpOptionsRecord } from "../../cluster/state/up-options.js";
import { quote } from "../../testing/process/shell-quote.js";

export type UpFlags = DefaultedFlags & { readonly state: string };

export interface UpRequest {
  readonly commandLine: FlagValues;
  readonly config?: FlagValues;
  readonly state: string;
  readonly name?: string;
  /** Whether the state folder already has a cluster. */
  readonly exists: boolean;
  readonly previous?: UpOptionsRecord;
}

export interface UpPlan {
  readonly flags: UpFlags;
  /** The options from the command line and the config file. */
  readonly specified: FlagValues;
  /** The saved options of a named cluster that this start uses. */
  readonly resumed: FlagValues;
  /** Options that the previous start had, but this start lacks. */
  readonly dropped: FlagValues;
  /** The specified options that differ from those of the last start. */
  readonly changed: FlagValues;
  /** Whether the options are known to be those of the last start. */
  readonly isUnchanged: boolean;
  readonly record: UpOptionsRecord;
}

const FREE_PORTS = { port: 0, dnsPort: 0, pagePort: 0 } as const;

/** Returns the flags to save in the state folder: all but the transient ones, with absolute paths. */
const recordable = (values: FlagValues): FlagValues =>
  resolveFlagPaths(
    filterFlags(values, (key) => !FLAGS[key].isTransient),
    path.resolve,
  );

/**
 * Merges the options. The command line overrides the config file. Without a config file, it overrides a named cluster's
 * saved options. Those are saved when the cluster is created, and whenever it is started with a config file.
 */
export function planUp({ commandLine, config, state, name, exists, previous }: UpRequest): UpPlan {
  // Ignore `fromSnapshot` for an existing cluster, so that the same config file works for restarts.
  const fromFile = filterFlags(config ?? {}, (key) => !(exists && key === "fromSnapshot"));
  const specified = overrideFlags(fromFile, commandLine);
  const saved = name === undefined || config ? undefined : previous?.saved;
  const options = overrideFlags(recordable(saved ?? {}), specified);
  const defaults: DefaultedFlags = { ...FLAG_DEFAULTS, ...(name === undefined ? {} : FREE_PORTS) };
  const current = recordable(options);
  const last = previous?.lastStart ?? current;
  const differsFromLastStart = (key: FlagKey): boolean =>
    !isDeepStrictEqual(last[key] ?? defaults[key] ?? false, current[key] ?? defaults[key] ?? false);
  return {
    flags: { ...defaults, ...options, state, name },
    specified,
    resumed: filterFlags(current, (key) => !(key in specified)),
    dropped: filterFlags(last, (key) => !(key in specified) && differsFromLastStart(key)),
    changed: filterFlags(current, (key) => key in specified && differsFromLastStart(key)),
    isUnchanged: previous !== undefined && !flagKeys({ ...last, ...current }).some(differsFromLastStart),
    record: { lastStart: current, saved: name === undefined ? undefined : (saved ?? current) },
  };
}

/** The list and map flags that take one comma-separated argument, instead of being repeated. */
const COMMA_SEPARATED: readonly FlagKey[] = ["controllers", "dnsExtra"];

function formatFlag(key: FlagKey, value: FlagValues[FlagKey]): string[] {
  if (typeof value === "boolean") return [`--${value ? "" : "no-"}${flagName(key)}`];
  const items =
    typeof value === "object" && !Array.isArray(value)
      ? Object.entries(value).map(([name, item]) => `${name}=${key === "image" ? fileURLToPath(item) : item}`)
      : [value].flat().map(String);
  return (COMMA_SEPARATED.includes(key) ? [items.join(",")] : items).map((item) => `--${flagName(key)} ${quote(item)}`);
}

/** Formats options as a command line. Returns "" if there are none. */
export const formatFlags = (values: FlagValues): string =>
  flagKeys(values)
    .flatMap((key) => formatFlag(key, values[key]))
    .join(" ");
