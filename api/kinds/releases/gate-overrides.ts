/** Parses and validates `--feature-gates`. */
import { didYouMean } from "../nearest.js";
import { FEATURE_GATES } from "./feature-gates.js";
import { getGateState } from "./index.js";
import type { FeatureGate, GateOverrides, KubernetesVersion } from "./types.js";

/** Settings by gate name, before validation. */
export type GateSettings = Readonly<Record<string, boolean>>;

/**
 * The gates that mockube can simulate both on and off. A gate that adds an API or changes the default roles cannot be
 * listed, because APIs and roles depend only on the Kubernetes version.
 */
export const SWITCHABLE_GATES: readonly FeatureGate[] = [
  "ComponentFlagz",
  "ComponentStatusz",
  "DRAFractionalCapacityRange",
  "DeploymentReplicaSetTerminatingReplicas",
  "EnvFiles",
  "ExcludeAdmissionWebhookVirtualResources",
  "HPAConfigurableTolerance",
  "HostnameOverride",
  "ImageVolume",
  "MatchLabelKeysInPodTopologySpreadSelectorMerge",
  "MaxUnavailableStatefulSet",
  "MutablePodResourcesForSuspendedJobs",
  "PersistentVolumeClaimUnusedSinceTime",
  "PodObservedGenerationTracking",
  "PodTopologyLabelsAdmission",
  "PreferSameTrafficDistribution",
  "RelaxedServiceNameValidation",
  "RestartAllContainersOnContainerExits",
  "StatefulSetRecreateStrategy",
  "StorageCapacityScoring",
  "StrictIPCIDRValidation",
  "WatchList",
  "WatchListCompression",
];

const isFeatureGate = (name: string): name is FeatureGate => Object.hasOwn(FEATURE_GATES, name);

/** Matches `NAME=VALUE` with an optional `kube:` prefix. Captures the name, and the value only if it means true. */
const GATE_SETTING = /^(?:(?:kube)?:)?(\w+)\s*=\s*(?:(1|t|true)|0|f|false)$/i;

function parseGateSetting(setting: string): [name: string, isOn: boolean] {
  const [, name, enabledValue] = GATE_SETTING.exec(setting) ?? [];
  if (!name) throw new Error(`expected NAME=true or NAME=false, but got ${JSON.stringify(setting)}`);
  return [name, enabledValue !== undefined];
}

/** Parses `A=true,kube:B=false`. Throws if it is malformed. Source: component-base featuregate Set. */
export function parseGateSettings(text: string): GateSettings {
  const settings = text.split(",").map((setting) => setting.trim());
  return Object.fromEntries(settings.filter((setting) => setting !== "").map(parseGateSetting));
}

export const formatGateSettings = (settings: GateOverrides): string =>
  Object.entries(settings)
    .map(([name, isOn]) => `${name}=${isOn}`)
    .sort()
    .join(",");

/** Returns the reason why a gate cannot have a value, or undefined if it can. A gate's default is always accepted. */
export function validateGate(name: string, isOn: boolean, version: KubernetesVersion): string | undefined {
  if (name === "AllAlpha" && !isOn) return undefined;
  if (name === "AllAlpha" || name === "AllBeta") return "mockube switches only individual gates";
  if (!isFeatureGate(name)) return `Kubernetes ${version} has no such gate.${didYouMean(name, SWITCHABLE_GATES)}`;

  // The state is "on" or "off", optionally after "locked" or "unknown".
  const state = getGateState(name, version);
  const isOnByDefault = state.endsWith("on");
  if (isOn === isOnByDefault) return undefined;
  if (state.startsWith("unknown")) return `Kubernetes ${version} has no such gate`;
  if (state.startsWith("locked")) return `it is locked to ${!isOn} in Kubernetes ${version}`;
  return SWITCHABLE_GATES.includes(name)
    ? undefined
    : `mockube simulates only ${name}=${!isOn} in Kubernetes ${version}`;
}

/** Returns the settings of switchable gates. Throws if any setting cannot take effect. */
export function toGateOverrides(settings: GateSettings, version: KubernetesVersion): GateOverrides {
  const errors = Object.entries(settings).flatMap(([name, isOn]) => {
    const reason = validateGate(name, isOn, version);
    return reason ? [`cannot set feature gate ${name} to ${isOn}: ${reason}`] : [];
  });
  if (errors.length > 0) throw new Error(errors.join("; "));
  return Object.fromEntries(SWITCHABLE_GATES.filter((gate) => gate in settings).map((gate) => [gate, settings[gate]]));
}
