/** Builds the command that starts another cluster with the options that the user has asked for. */
import { existsSync } from "node:fs";
import { namedClusterFolder } from "../../client/named-clusters.js";
import { FLAG_DEFAULTS, FLAGS } from "../../cluster/options/flags/definitions.js";
import type { FlagKey, FlagValues } from "../../cluster/options/flags/types.js";
import { filterFlags, overrideFlags } from "../../cluster/options/flags/values.js";
import { advisedCommand } from "../advised-command.js";
import { FREE_PORTS, formatFlags, type UpPlan } from "./plan.js";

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
  "dnsExtra",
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

/** Leaves out what only a config file can say: image mappings, node pools, and `false` for a flag without a `--no-` form. */
export function formatPastableFlags(values: FlagValues): string {
  const defaults: FlagValues = { ...FLAG_DEFAULTS, publishNodeports: true };
  const hasFlag = (key: FlagKey): boolean => key !== "run" && !(key === "nodePools" && Array.isArray(values[key]));
  return formatFlags(filterFlags(values, (key) => hasFlag(key) && (values[key] !== false || defaults[key] === true)));
}

const withoutSharedResources = (requested: FlagValues): FlagValues => ({
  ...filterFlags(requested, (key) => !UNSHARED.includes(key)),
  ...Object.fromEntries(OPTIONAL_PORTS.filter((key) => key in requested).map((key) => [key, 0])),
});

export function separateClusterCommand(
  { flags, resumedFlags, specifiedFlags, refusedEnvironment }: UpPlan,
  environment: string = refusedEnvironment ?? flags.environment,
): string {
  const { environment: _, ...kept } = withoutSharedResources(overrideFlags(resumedFlags, specifiedFlags));
  const state = namedClusterFolder(findUnusedName(environment));
  return advisedCommand("up", { state }, `--environment ${environment} ${formatPastableFlags(kept)}`.trimEnd());
}

/** Opens the cluster that `mockube exec` has kept, beside any other cluster, and without loading its manifests again. */
export function keptClusterCommand(state: string, specified: FlagValues): string {
  const kept = filterFlags(withoutSharedResources(specified), (key) => key !== "from" && !FLAGS[key].isTransient);
  return advisedCommand("up", { state }, formatPastableFlags({ ...kept, ...FREE_PORTS }));
}
