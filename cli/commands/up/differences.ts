/** Compares what `up --if-not-running` requests with what the running cluster was started with. */
import { isDeepStrictEqual } from "node:util";
import { FLAGS } from "../../../cluster/options/flags/definitions.js";
import type { FlagKey, FlagValues } from "../../../cluster/options/flags/types.js";
import { filterFlags, flagKeys } from "../../../cluster/options/flags/values.js";
import type { StartSettings } from "../../../cluster/state/up-options.js";

export interface Differences {
  /** Requested options that the cluster lacks. */
  readonly missing: FlagValues;
  /** Options of the cluster that the request lacks. */
  readonly removed: FlagValues;
  /** Options whose files have other contents now. */
  readonly edited: FlagValues;
  /** Requested options for which the cluster's value is unknown. */
  readonly unknown: FlagValues;
}

interface ComparisonRules {
  readonly defaults: FlagValues;
  /**
   * Whether the request describes the whole cluster, as a config file does. Otherwise it need not repeat what a state
   * folder keeps, such as the nodes and the imported objects.
   */
  readonly isComplete: boolean;
}

export function compareSettings(
  requested: StartSettings,
  running: StartSettings,
  { defaults, isComplete }: ComparisonRules,
): Differences {
  const effectiveValue = ({ options }: StartSettings, key: FlagKey): unknown => options[key] ?? defaults[key] ?? false;
  const classify = (key: FlagKey): keyof Differences | undefined => {
    if (running.unknown?.includes(key)) return "unknown";
    const isEqual = isDeepStrictEqual(effectiveValue(requested, key), effectiveValue(running, key));
    if (requested.options[key] === undefined)
      return isEqual || (FLAGS[key].isTransient && !isComplete) ? undefined : "removed";

    const [requestedDigest, runningDigest] = [requested.digests[key], running.digests[key]];
    if (requestedDigest !== undefined && requestedDigest === runningDigest) return undefined;
    if (!isEqual) return "missing";
    return runningDigest === undefined ? undefined : "edited";
  };
  const select = ({ options }: StartSettings, kind: keyof Differences): FlagValues =>
    filterFlags(options, (key) => options[key] !== undefined && classify(key) === kind);
  return {
    missing: select(requested, "missing"),
    removed: select(running, "removed"),
    edited: select(requested, "edited"),
    unknown: select(requested, "unknown"),
  };
}

/** Flags that concern the command or select the cluster. `fromSnapshot` is ignored once the cluster exists. */
const COMMAND_KEYS: readonly FlagKey[] = [
  "detach",
  "ifNotRunning",
  "json",
  "endWithParent",
  "name",
  "state",
  "memory",
  "kubeconfig",
  "fromSnapshot",
];
/** Flags whose effect stays in the state folder, but that a restart can change. */
const UPDATABLE_KEYS: readonly FlagKey[] = ["from", "kubernetesVersion", "featureGates"];

export const COMPARED_KEYS = flagKeys(FLAGS).filter((key) => !COMMAND_KEYS.includes(key));
/** Flags that apply only to a new cluster, such as `nodes`. */
export const CREATION_KEYS = COMPARED_KEYS.filter((key) => FLAGS[key].isTransient && !UPDATABLE_KEYS.includes(key));
