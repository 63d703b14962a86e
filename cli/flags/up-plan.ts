/** Decides the options of a start, from the command line, a config file and what the state folder has recorded. */
import path from "node:path";
import { fileURLToPath } from "node:url";
import { isDeepStrictEqual } from "node:util";
import { type DefaultedFlags, FLAG_DEFAULTS, FLAGS } from "../../cluster/options/flags/definitions.js";
import { selectSavedFlags } from "../../cluster/options/flags/saved.js";
import type { FlagKey, FlagValues } from "../../cluster/options/flags/types.js";
import {
  filterFlags,
  flagKeys,
  flagName,
  overrideFlags,
  resolveFlagPaths,
} from "../../cluster/options/flags/values.js";
import { defaultNodeCount } from "../../cluster/options/index.js";
import { resolveEnvironment } from "../../cluster/state/environment-file.js";
import type { UpOptionsRecord } from "../../cluster/state/up-options.js";
import { quoteForHostShell } from "../../testing/process/shell-quote.js";

export type UpFlags = DefaultedFlags & { readonly state: string };

export interface UpRequest {
  readonly commandLine: FlagValues;
  readonly config?: FlagValues;
  /** The absolute path of the config file, unless it was piped. */
  readonly configFile?: string | undefined;
  readonly state: string;
  readonly name?: string;
  /** Whether the state folder already has a cluster. */
  readonly exists: boolean;
  /** Whether that cluster has the environment `local`. */
  readonly isLocal?: boolean | undefined;
  /** The options that earlier starts recorded in the state folder. */
  readonly previous?: UpOptionsRecord;
}

export interface UpPlan {
  /** The effective options, including the defaults. */
  readonly flags: UpFlags;
  /** The options from the command line and the config file. */
  readonly specifiedFlags: FlagValues;
  /** The requested environment, if the existing cluster cannot take it. */
  readonly refusedEnvironment?: FlagValues["environment"];
  /** The saved options that this start uses. */
  readonly resumedFlags: FlagValues;
  /** Options that the previous start had, but this start lacks. */
  readonly droppedFlags: FlagValues;
  readonly defaults: DefaultedFlags;
  /** Whether the request describes the whole cluster: it has a config file, or nothing is stored. */
  readonly isComplete: boolean;
  /** Whether the options are known to be those of the last start. */
  readonly isUnchanged: boolean;
  /** What to record in the state folder for the next start. */
  readonly record: UpOptionsRecord;
}

export const FREE_PORTS = { port: 0, dnsPort: 0, pagePort: 0 } as const;

/** Returns the flags to save in the state folder: all but the transient ones, with absolute paths. */
const recordable = (values: FlagValues): FlagValues =>
  resolveFlagPaths(
    filterFlags(values, (key) => !FLAGS[key].isTransient),
    path.resolve,
  );

/** The test packages of other languages pass --end-with-parent. Like the library, they open no port unless asked. */
const localDefaults = ({ endWithParent }: FlagValues) =>
  ({ environment: "local", nodes: defaultNodeCount("local"), publishNodeports: !endWithParent }) as const;

/** Replaces an environment that the existing cluster cannot take with the environment of its last start. */
function withOwnEnvironment(options: FlagValues, isLocal: boolean | undefined, previous?: UpOptionsRecord): FlagValues {
  const { environment: requested, ...others } = options;
  if (requested === undefined || resolveEnvironment(requested, isLocal) === requested) return options;
  return { ...others, ...filterFlags(previous?.lastStart ?? {}, (key) => key === "environment") };
}

/** Returns the options that a start without a config file resumes with. An earlier release may have saved none. */
export const savedFlagsOf = ({ saved, lastStart }: UpOptionsRecord, isNamed: boolean): FlagValues =>
  recordable(saved ? selectSavedFlags(saved, isNamed) : selectSavedFlags(lastStart, false));

/** The record outlasts starts without a config file, so that each of them can name it. */
function recordMappings({ config, configFile, previous }: UpRequest): UpOptionsRecord["mappings"] {
  if (!config) return previous?.mappings;
  return config.run?.length ? { images: config.run.map(({ image }) => image), file: configFile } : undefined;
}

/**
 * Merges the options. The command line overrides the config file. Without a config file, it overrides the cluster's
 * saved options. Those are saved when the cluster is created, and whenever it is started with a config file.
 */
export function planUp(request: UpRequest): UpPlan {
  const { commandLine, config, state, name, exists, isLocal, previous } = request;
  // Ignore `fromSnapshot` for an existing cluster, so that the same config file works for restarts.
  const fromFile = filterFlags(config ?? {}, (key) => !(exists && key === "fromSnapshot"));
  const requested = overrideFlags(fromFile, commandLine);
  const specifiedFlags = withOwnEnvironment(requested, isLocal, previous);
  const isNamed = name !== undefined;
  const saved = previous && !config ? savedFlagsOf(previous, isNamed) : undefined;
  const options = overrideFlags(saved ?? {}, specifiedFlags);
  const defaults: DefaultedFlags = {
    ...FLAG_DEFAULTS,
    ...(isNamed ? FREE_PORTS : {}),
    ...((isLocal ?? options.environment === "local") ? localDefaults(options) : {}),
  };

  const current = recordable(options);
  const last = previous?.lastStart ?? current;
  const effectiveValue = (values: FlagValues, key: FlagKey): unknown => values[key] ?? defaults[key] ?? false;
  const differsFromLastStart = (key: FlagKey): boolean =>
    !isDeepStrictEqual(effectiveValue(last, key), effectiveValue(current, key));

  return {
    // The log is the only place where a background cluster can report an error.
    flags: { ...defaults, ...(options.detach && { logLevel: "error" }), ...options, state, name },
    specifiedFlags,
    refusedEnvironment: specifiedFlags === requested ? undefined : requested.environment,
    resumedFlags: filterFlags(current, (key) => !(key in specifiedFlags)),
    droppedFlags: filterFlags(last, (key) => !(key in specifiedFlags) && differsFromLastStart(key)),
    defaults,
    isComplete: config !== undefined || Boolean(options.memory),
    isUnchanged: previous !== undefined && !flagKeys({ ...last, ...current }).some(differsFromLastStart),
    record: {
      lastStart: current,
      saved: saved ?? selectSavedFlags(current, isNamed),
      settings: previous?.settings,
      mappings: recordMappings(request),
    },
  };
}

/** The list and map flags that take one comma-separated argument, instead of being repeated. */
const COMMA_SEPARATED: readonly FlagKey[] = ["controllers", "dnsExtra", "realImages"];

/** Converts a flag's value to text, with one item for each element of a list or entry of a map. */
function formatItems(key: FlagKey, value: FlagValues[FlagKey]): string[] {
  if (Array.isArray(value)) return value.map(String);
  if (typeof value !== "object") return [String(value)];
  return Object.entries(value).map(([name, item]) => `${name}=${key === "program" ? fileURLToPath(item) : item}`);
}

function formatFlag(key: FlagKey, value: FlagValues[FlagKey]): string[] {
  if (typeof value === "boolean") return [`--${value ? "" : "no-"}${flagName(key)}`];
  // Only a config file can list node pools and image mappings.
  if (key === "nodePools" && Array.isArray(value))
    return [`the nodePools ${value.map(({ name, count = 1 }) => `${name} (${count})`).join(", ")}`];
  if (key === "run" && Array.isArray(value))
    return [`the run entries for ${value.map(({ image }) => image).join(", ")}`];
  const items = formatItems(key, value);
  const args = COMMA_SEPARATED.includes(key) ? [items.join(",")] : items;
  return args.map((arg) => `--${flagName(key)} ${quoteForHostShell(arg)}`);
}

/** Formats options as a command line, followed by those that have no flag. Returns "" if there are none. */
export function formatFlags(values: FlagValues): string {
  const options = flagKeys(values).flatMap((key) => formatFlag(key, values[key]));
  const commandLine = options.filter((option) => option.startsWith("--")).join(" ");
  const withoutFlag = options.filter((option) => !option.startsWith("--"));
  return [commandLine, ...withoutFlag].filter(Boolean).join(" and ");
}
