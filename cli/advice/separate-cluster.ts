/** Builds the command that starts another cluster with the options that the user has asked for. */
import { existsSync } from "node:fs";
import { FLAG_DEFAULTS, FLAGS } from "../../cluster/options/flags/definitions.js";
import type { FlagKey, FlagValues } from "../../cluster/options/flags/types.js";
import { filterFlags, overrideFlags } from "../../cluster/options/flags/values.js";
import { namedClusterFolder } from "../../host/named-clusters.js";
import { quoteForHostShell } from "../../testing/process/shell-quote.js";
import { FREE_PORTS, formatFlags, type UpPlan } from "../flags/up-plan.js";
import { advisedCommand } from "./advised-command.js";

/** Two clusters cannot share these files and ports. A named cluster has its own folder, and picks free ports. */
const UNSHARED: readonly FlagKey[] = [
  "name",
  "state",
  "memory",
  "kubeconfig",
  "internalKubeconfig",
  "exportOnExit",
  "auditLogPath",
  "port",
  "dnsPort",
  "pagePort",
  "publishGateway",
];
/** These flags also turn a listener on, so they are kept with a free port. */
const OPTIONAL_PORTS: readonly FlagKey[] = [
  "controlPort",
  "etcdPort",
  "grpcPort",
  "publishIngress",
  "publishIngressTls",
];

function findUnusedName(base: string): string {
  let name = base;
  for (let number = 2; existsSync(namedClusterFolder(name)); number++) name = `${base}-${number}`;
  return name;
}

const needsConfigFile = (values: FlagValues, key: FlagKey): boolean =>
  (key === "run" || key === "nodePools") && Array.isArray(values[key]);

/** Returns a sentence to append to an advised command, or "" if the command has all of these options. */
export function describeOmitted(requested: FlagValues, kept: FlagValues): string {
  // A Gateway cannot be published on port 0.
  const isOmitted = (key: FlagKey): boolean => needsConfigFile(kept, key) || (key === "publishGateway" && !kept[key]);
  const omitted = formatFlags(filterFlags(requested, isOmitted));
  return omitted && `. This command leaves out ${omitted}`;
}

/** Leaves out what only a config file can say: image mappings, node pools, and `false` for a flag without a `--no-` form. */
export function formatPastableFlags(values: FlagValues): string {
  const defaults: FlagValues = { ...FLAG_DEFAULTS, publishNodeports: true };
  return formatFlags(
    filterFlags(values, (key) => !needsConfigFile(values, key) && (values[key] !== false || defaults[key] === true)),
  );
}

export const withoutSharedResources = (requested: FlagValues): FlagValues => ({
  ...filterFlags(requested, (key) => !UNSHARED.includes(key)),
  ...Object.fromEntries(OPTIONAL_PORTS.filter((key) => key in requested).map((key) => [key, 0])),
  ...(requested.dnsExtra && { dnsExtra: Object.fromEntries(Object.keys(requested.dnsExtra).map((mode) => [mode, 0])) }),
});

export function separateClusterCommand(
  { flags, resumedFlags, specifiedFlags, refusedEnvironment }: UpPlan,
  environment: FlagValues["environment"] = refusedEnvironment ?? flags.environment,
): string {
  const requested = overrideFlags(resumedFlags, specifiedFlags);
  const { environment: _, ...kept } = withoutSharedResources(requested);
  const state = namedClusterFolder(findUnusedName(environment ?? "second"));
  const command = advisedCommand(
    "up",
    { state },
    formatPastableFlags({ ...(environment && { environment }), ...kept }),
  );
  return command + describeOmitted(requested, kept);
}

/**
 * Opens the cluster that `mockube exec` has kept, beside any other cluster, and without loading its manifests again.
 * `programsConfig` is the file that has its mappings.
 */
export function keptClusterCommand(state: string, specified: FlagValues, programsConfig?: string): string {
  const requested = filterFlags(specified, (key) => key !== "run");
  const kept = filterFlags(withoutSharedResources(requested), (key) => key !== "from" && !FLAGS[key].isTransient);
  const config = programsConfig ? `--config ${quoteForHostShell(programsConfig)} ` : "";
  const options = config + formatPastableFlags({ ...kept, ...FREE_PORTS });
  return advisedCommand("up", { state }, options) + describeOmitted(requested, kept);
}
