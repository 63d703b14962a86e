/** Tells the user of `up --if-not-running` how the running cluster differs from the request. */
import { toGateOverrides } from "../../../api/kinds/releases/gate-overrides.js";
import { getRelease, isOlderVersion, parseKubernetesVersion } from "../../../api/kinds/releases/index.js";
import type { KubernetesVersion } from "../../../api/kinds/releases/types.js";
import { FLAGS } from "../../../cluster/options/flags/definitions.js";
import type { FlagValues } from "../../../cluster/options/flags/types.js";
import { readUpOptions, type StartSettings } from "../../../cluster/state/up-options.js";
import { resolveRelease } from "../../../cluster/state/version-file.js";
import { DEFAULT_CLUSTER_DOMAIN } from "../../../dns/domain.js";
import { formatFlags, type UpFlags, type UpPlan } from "../../flags/up-plan.js";
import type { FoundCluster } from "../../selection/find.js";
import { COMPARED_KEYS, CREATION_KEYS, compareSettings } from "./differences.js";
import { readRequestedSettings } from "./settings.js";
import { downCommandLine } from "./summary.js";

/** Returns what is known about a server that reports no settings: a lab or the library. */
function recordedSettings({ memory, state }: UpFlags): StartSettings {
  const options = memory ? undefined : readUpOptions(state)?.lastStart;
  const known = memory ? ["kubernetesVersion"] : ["kubernetesVersion", "featureGates"];
  const unknown = COMPARED_KEYS.filter((key) => !known.includes(key) && (!options || FLAGS[key].isTransient));
  return { options: options ?? {}, digests: {}, unknown };
}

/** Returns the gates that differ from the version's defaults, or undefined if there are none. */
function effectiveGates(gates: FlagValues["featureGates"], version: KubernetesVersion): FlagValues["featureGates"] {
  const defaults = new Map(Object.entries(getRelease(version).features));
  const switched = Object.entries(toGateOverrides(gates ?? {}, version)).filter(
    ([gate, isOn]) => isOn !== defaults.get(gate),
  );
  return switched.length > 0 ? Object.fromEntries(switched) : undefined;
}

const withOptions = (settings: StartSettings, options: FlagValues): StartSettings => ({
  ...settings,
  options: { ...settings.options, ...options },
});

export async function describeDifferences(plan: UpPlan, cluster: FoundCluster): Promise<string[]> {
  const { flags, defaults, isComplete } = plan;
  const running = cluster.settings ?? recordedSettings(flags);
  const { version, gateOverrides } = flags.memory
    ? resolveRelease(undefined, {
        ...running.options,
        kubernetesVersion: parseKubernetesVersion(cluster.status.kubernetesVersion ?? ""),
      })
    : resolveRelease(flags.state);
  const requestedVersion = getRelease(flags.kubernetesVersion ?? version).version;
  const keptGates = isComplete || requestedVersion !== version ? {} : gateOverrides;
  const { missing, removed, edited, unknown } = compareSettings(
    withOptions(await readRequestedSettings(plan), {
      featureGates: effectiveGates({ ...keptGates, ...flags.featureGates }, requestedVersion),
    }),
    withOptions(running, { kubernetesVersion: version, featureGates: effectiveGates(gateOverrides, version) }),
    {
      defaults: {
        // Once a cluster has its classes, a start with `eks` does the same as one that names no environment.
        environment: "eks",
        ...defaults,
        kubernetesVersion: getRelease().version,
        clusterDomain: DEFAULT_CLUSTER_DOMAIN,
      },
      isComplete,
    },
  );

  const clauses = [
    formatFlags(missing) && `without ${formatFlags(missing)}`,
    formatFlags(removed) && `with ${formatFlags(removed)}, which this command omits`,
    formatFlags(edited) && `before the files of ${formatFlags(edited)} changed`,
  ].filter(Boolean);
  // Some differences would survive a restart, because the state folder keeps them.
  const isPermanent =
    CREATION_KEYS.some((key) => key in missing || key in edited) ||
    COMPARED_KEYS.some((key) => key in removed && key !== "from" && FLAGS[key].isTransient) ||
    isOlderVersion(requestedVersion, version);
  const down = downCommandLine(flags);
  const advice =
    isPermanent && !flags.memory ? `delete the cluster and its data with \`${down} --delete\`` : `run \`${down}\``;
  return [
    clauses.length > 0
      ? `the running cluster was started ${clauses.join(", and ")}: to change that, ${advice} first`
      : "",
    formatFlags(unknown) &&
      `cannot tell whether the running cluster matches ${formatFlags(unknown)}: it has no record of that`,
  ].filter(Boolean);
}
