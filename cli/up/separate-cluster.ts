/** Builds the command that starts another cluster with the options that the user has asked for. */
import { existsSync } from "node:fs";
import { namedClusterFolder } from "../../client/named-clusters.js";
import type { FlagKey, FlagValues } from "../../cluster/options/flags/types.js";
import { filterFlags, overrideFlags } from "../../cluster/options/flags/values.js";
import { formatFlags, type UpPlan } from "./plan.js";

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

export function separateClusterCommand(
  { flags, defaults, resumedFlags, specifiedFlags, refusedEnvironment }: UpPlan,
  environment: string = refusedEnvironment ?? flags.environment,
): string {
  const requested = overrideFlags(resumedFlags, specifiedFlags);
  // Only a config file can list image mappings and node pools.
  const hasFlag = (key: FlagKey): boolean => key !== "run" && !(key === "nodePools" && Array.isArray(requested[key]));
  const kept: FlagValues = {
    ...filterFlags(requested, (key) => key !== "environment" && !UNSHARED.includes(key) && hasFlag(key)),
    ...Object.fromEntries(OPTIONAL_PORTS.filter((key) => key in requested).map((key) => [key, 0])),
  };
  // A config file can turn off a flag that has no `--no-` form.
  const options = formatFlags(
    filterFlags(kept, (key) => kept[key] !== false || key === "publishNodeports" || defaults[key] === true),
  );
  return `mockube up --name ${findUnusedName(environment)} --environment ${environment} ${options}`.trimEnd();
}
