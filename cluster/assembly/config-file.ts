/** Implements the library's `config` option. */

import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { isObject } from "../arguments/rules.js";
import { openAuditLog } from "../audit/flags.js";
import { readConfigFile, readConfigFileFor } from "../options/config-file/read.js";
import { toClusterOptions } from "../options/flags/cluster-options.js";
import { FLAG_DEFAULTS } from "../options/flags/definitions.js";
import type { ClusterOptions } from "../options/index.js";
import { launcherSettings } from "../options/launcher-settings.js";
import { notify } from "../options/notify.js";
import { validateClusterOptions } from "../options/validate.js";
import { hasPendingSnapshot } from "../state/pending-snapshot.js";
import { hasCluster } from "../state/up-options.js";

/** Object-valued options that are shallow-merged with the file's value instead of replacing it. */
const MERGED_OPTIONS = [
  "admission",
  "dns",
  "featureGates",
  "programs",
  "publishGateway",
  "publishIngress",
  "services",
] as const;

const withoutUndefined = (values: object = {}): object =>
  Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined));

/**
 * Returns the config file's settings, overridden by `options`. If the file names an audit log, it is opened here and
 * closed by `shutdown`.
 */
export async function applyConfigFile(
  file: string,
  options: ClusterOptions,
  shutdown: ShutdownStack,
): Promise<ClusterOptions> {
  const warn = (notice: string): void => notify(options, notice);
  const flags = await readConfigFileFor("library", file, warn);
  const fileOptions = validateClusterOptions(await toClusterOptions(flags, warn));
  const audit = options.audit ? undefined : await openAuditLog({ ...FLAG_DEFAULTS, ...flags }, warn);
  if (audit) shutdown.add(audit.close);

  const mergedEntries = MERGED_OPTIONS.filter((key) => isObject(options[key])).map((key) => [
    key,
    { ...fileOptions[key], ...withoutUndefined(options[key]) },
  ]);
  const state = options.state ?? fileOptions.state;
  return {
    ...fileOptions,
    // If the launcher writes the kubeconfig itself, the cluster must not write it too.
    kubeconfig: launcherSettings(options).writesKubeconfig ? undefined : fileOptions.kubeconfig,
    audit: audit?.settings,
    // A node count in `options` overrides the file's node pools.
    nodePools: options.nodes === undefined ? fileOptions.nodePools : undefined,
    // The file's snapshot only initializes a new cluster.
    fromSnapshot: hasCluster(state) && !hasPendingSnapshot(state) ? undefined : fileOptions.fromSnapshot,
    ...withoutUndefined(options),
    ...Object.fromEntries(mergedEntries),
  };
}

/** Adds the file's state folder and kubeconfig to the options, for a launcher that writes the kubeconfig itself. */
export async function withConfigLocations(file: string, options: ClusterOptions): Promise<ClusterOptions> {
  const { state, memory, kubeconfig } = await readConfigFile(file);
  return { state: memory ? undefined : state, kubeconfig, ...withoutUndefined(options) };
}
